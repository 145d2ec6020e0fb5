// Connects the two halves: each `defineTest` becomes a `System` with a runner, which is all that the harness sees.
import { resolve } from 'node:path';
import {
  type Catalogue,
  catalogueOf,
  type FileModule,
  type ModuleExports,
  type OpenedTests,
} from '../definition/catalogue.ts';
import { undoubled, variantName } from '../definition/export-names.ts';
import { knownSecrets } from '../definition/secrets/known-secrets.ts';
import { Redactor } from '../definition/secrets/redactor.ts';
import type { System } from '../definition/systems/system.ts';
import { flagOf } from '../history/text/plain-text.ts';
import { ModuleError } from '../support/errors.ts';
import { withoutExperiments } from './atomicity/plan.ts';
import { contentOf, type DefinedTest, defineTest, isDefinedTest } from './definition/tests/define-test.ts';
import { hasPrograms, isAtomic, type Test, type TestContent, type TestOverrides } from './definition/tests/test.ts';
import { testArraysOf, withArrayMembers } from './definition/tests/test-arrays.ts';
import type { TestDefinition } from './definition/tests/test-definition.ts';
import { withSecrets } from './runs/with-secrets.ts';
import { checkSupervised, withEngines } from './simulated/node-engines.ts';

/** A test file, with the changes that flags make to its tests. Plain data. */
export interface TestModule extends FileModule {
  /**
   * A test built from command-line flags. If set, the file is not imported, and only its folder matters: the test's
   * relative paths are resolved against it.
   */
  readonly definition?: TestDefinition;
  /** Overrides the `name` of the file's tests. */
  readonly name?: string;
  /** Whether to run the file's tests with real processes. */
  readonly isLive?: boolean;
  readonly overrides?: TestOverrides;
  /** The `engines` of the case for which the module is loaded. */
  readonly engines?: Readonly<Record<string, string>> | undefined;
}

/**
 * Loads the tests and systems that the modules export, whether individually, in test arrays, or in a `systems` list. A
 * system replaces any earlier system with the same name.
 *
 * The last module determines what runs by default: its `systems` list, or else its default export, or else all of its
 * exports.
 *
 * @param modules each a `TestModule`, the path of a JavaScript or TypeScript file, or a `file:` URL
 * @throws ModuleError if a file can't be loaded or has no valid systems
 */
export function loadCatalogue(modules: readonly (string | TestModule)[]): Promise<Catalogue> {
  // Makes `assertAgreed` refuse calls in this thread, which would otherwise check nothing.
  Reflect.set(process, Symbol.for('capcheck.checksAgreement'), false);
  return catalogueOf(modules, { define, open }).catch((error: unknown) => {
    throw new Redactor(knownSecrets()).redactError(error);
  });
}

function define({ definition }: TestModule): ModuleExports | undefined {
  try {
    return definition && { default: defineTest(definition) };
  } catch (error) {
    throw new ModuleError((error as Error).message);
  }
}

async function open(module: TestModule, given: ModuleExports): Promise<OpenedTests> {
  const exports = withArrayMembers(module.file, given);
  const tests = Object.entries(exports).filter((entry): entry is [string, DefinedTest] => isDefinedTest(entry[1]));
  checkSupervised(
    tests.map(([, test]) => contentOf(test)),
    module.overrides?.supervised ?? [],
  );
  const systems = new Map<string, System>();
  let main: System | undefined;
  for (const [exportName, test] of tests) {
    // If a named export is also the default export, load it only once.
    const isMain = test === exports['default'];
    const openAs = (name: string): Promise<System> => openTest(contentOf(test), name, module);
    systems.set(exportName, isMain ? (main ??= await openAs('default')) : await openAs(exportName));
  }
  // A test whose export repeats its name needs that only once, unless another test has taken it.
  for (const [exportName, system] of systems) {
    const name = undoubled(system.name);
    if ([...systems.values()].every((other) => other.name !== name)) systems.set(exportName, { ...system, name });
  }
  const systemOf = (member: unknown): System => systems.get(tests.find(([, test]) => test === member)![0])!;
  return {
    systems,
    arrays: new Map(testArraysOf(exports).map(([name, members]) => [variantName(name), members.map(systemOf)])),
    // An atomicity test checks its invariants in each trial, so its claim does not list them.
    guarantees: tests.flatMap(([, test]) => contentOf(test).guarantees ?? []),
  };
}

/** Chooses the runner of a test. Runners are loaded on demand, since most commands need none or one. */
async function openTest(definition: TestContent, exportName: string, module: TestModule): Promise<System> {
  const { completeTest } = await import('./definition/tests/load-test.ts');
  const { file, name, overrides = {}, options = {} } = module;
  const origin = { file: resolve(file), exportName, overrides };
  const test = completeTest({ ...definition, ...(name && { name }) }, origin);
  const system = hasPrograms(test) ? await describePrograms(test, module) : await describeServices(test, module);
  const redacted = withSecrets({ ...system, options }, test);
  if (!isAtomic(test)) return withoutExperiments(redacted);
  const page = { pageOf: (await import('./atomicity/page/experiments-page.tsx')).experimentsPageOf };
  return { ...redacted, ...page };
}

async function describeServices(test: Test, { isLive = false }: TestModule): Promise<System> {
  const { asServiceTest } = await import('./definition/tests/load-test.ts');
  const describe = isLive
    ? (await import('./live/live-system.ts')).liveSystem
    : (await import('./simulated/service-system.ts')).serviceSystem;
  return describe(asServiceTest(isLive ? test : withEngines(test)));
}

async function describePrograms(test: Test, { definition, engines, isLive = false }: TestModule): Promise<System> {
  const { maelstromSystem } = await import('./maelstrom/maelstrom-system.ts');
  const { openProgramTest } = await import('./maelstrom/program-test.ts');
  const label = (setting: string): string => (definition ? flagOf(setting) : `"maelstrom.${setting}"`);
  const overrides = { ...test.overrides, ...(isLive && { isLive }) };
  const loaded = { ...test, overrides, flagDefinition: definition, recordedEngines: engines };
  return maelstromSystem(openProgramTest(loaded, label));
}
