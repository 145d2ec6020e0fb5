import { resolve } from 'node:path';
import { fileNameOf, flagOf } from '../history/text/plain-text.ts';
import { contentOf, defineTest, isDefinedTest } from '../services/definition/tests/define-test.ts';
import { hasPrograms, type TestContent, type TestOverrides } from '../services/definition/tests/test.ts';
import { testArraysOf, withArrayMembers } from '../services/definition/tests/test-arrays.ts';
import type { TestDefinition } from '../services/definition/tests/test-definition.ts';
import { variantName } from '../services/definition/tests/test-names.ts';
import { withSecrets } from '../services/runs/with-secrets.ts';
import { ModuleError, requireFields } from '../support/module-error.ts';
import { importFile } from '../support/user-code.ts';
import type { RecordedOptions } from './plan.ts';
import type { CodeSource, HasSource } from './systems/code-source.ts';
import { systemNamed } from './systems/look-up.ts';
import type { System } from './systems/system.ts';
import { refuseUnusedGuarantees, watchDefinitions } from './unused-guarantees.ts';

/** A test file, with the changes that flags make to its tests. Plain data. */
export interface TestModule {
  /**
   * The test file's path. If `definition` is set, only the folder matters: the test's relative paths are resolved
   * against it.
   */
  readonly file: string;
  /** A test built from command-line flags. If set, the file is not imported. */
  readonly definition?: TestDefinition;
  /** With `definition`: the program as the user named it. */
  readonly bin?: CodeSource['bin'];
  /** Whether the file is part of this package, so that a command finds its systems without `--module`. */
  readonly isBundled?: boolean;
  /** Overrides the `name` of the file's tests. */
  readonly name?: string;
  /** Whether to run the file's tests with real processes. */
  readonly isLive?: boolean;
  readonly overrides?: TestOverrides;
  /** The flags that the other fields were derived from. Plans record them. */
  readonly options?: RecordedOptions;
}

/** A `TestModule`, the path of a JavaScript or TypeScript file, or the `file:` URL of a module that exports `systems`. */
export type Module = string | TestModule;

/** Systems, with the modules from which other threads and processes can load them again. */
export interface Catalog extends HasSource {
  readonly systems: readonly System[];
  /** The systems that a command runs if none is named. */
  readonly defaults: readonly System[];
  /** The last module's individually exported tests and systems, keyed by `--variant` name. */
  readonly variants: ReadonlyMap<string, System>;
  /** The tests in each array that the last module exports, keyed by `--variant` name. */
  readonly arrays?: ReadonlyMap<string, readonly Pick<System, 'name'>[]> | undefined;
  /** The argument of `loadCatalog`. */
  readonly modules: readonly Module[];
}

type Exports = Omit<Catalog, 'modules'>;

const SYSTEM_FIELDS = {
  name: 'string',
  title: 'string',
  claim: 'object',
  variants: 'array',
  phases: 'object',
  drawTopology: 'function',
  drawSettings: 'function',
  drawOperations: 'function',
  build: 'function',
};

/**
 * Loads the tests and systems that the modules export, whether individually, in test arrays, or in a `systems` list. A
 * system replaces any earlier system with the same name.
 *
 * The last module determines what runs by default: its `systems` list, or else its default export, or else all of its
 * exports.
 *
 * @throws ModuleError if a file can't be loaded or has no valid systems
 */
export async function loadCatalog(modules: readonly Module[]): Promise<Catalog> {
  const loaded: Exports[] = [];
  for (const module of modules) loaded.push(await loadModule(module));
  const byName = new Map(loaded.flatMap(({ systems }) => systems).map((system) => [system.name, system]));
  const { defaults = [], variants = new Map<string, System>(), arrays } = loaded.at(-1) ?? {};
  const source = sourceOf(modules.at(-1), [...byName.values()]);
  for (const [name, system] of byName) byName.set(name, { ...system, source });
  const withSource = ({ name }: System): System => byName.get(name)!;
  return {
    systems: [...byName.values()],
    defaults: defaults.filter(({ runsByDefault }) => runsByDefault !== false).map(withSource),
    variants: new Map([...variants].map(([name, system]) => [name, withSource(system)])),
    arrays,
    modules,
    source,
  };
}

function sourceOf(module: Module | undefined, systems: readonly System[]): CodeSource | undefined {
  if (module === undefined) return undefined;
  const { file, bin, options = {}, isBundled = file.startsWith('file:') } = asTestModule(module);
  const codeHashes = systems.flatMap(({ codeHash }) => codeHash ?? []);
  return { options, codeHashes, ...(bin ? { bin } : !isBundled && { module: file }) };
}

function asTestModule(module: Module): TestModule {
  return typeof module === 'string' ? { file: module } : module;
}

async function loadModule(given: Module): Promise<Exports> {
  const module = asTestModule(given);
  const { file } = module;
  const loaded = await watchDefinitions(() => importModule(module));
  const exports = withArrayMembers(file, loaded.exports);
  const { systems: list = [] } = exports;
  const variants = new Map<string, System>();
  let main: System | undefined;
  for (const [exportName, value] of Object.entries(exports)) {
    if (!isDefinedTest(value) && !isDefinedSystem(value)) continue;
    // If a named export is also the default export, load it only once.
    const isMain = value === exports['default'];
    const open = async (name: string) => (isDefinedTest(value) ? openTest(contentOf(value), name, module) : value);
    variants.set(variantName(exportName), isMain ? (main ??= await open('default')) : await open(exportName));
  }
  // The list of bundled systems may be empty.
  if (!Array.isArray(list) || (list.length + variants.size === 0 && !file.startsWith('file:')))
    throw new ModuleError(
      `${file} exports no test or system; expected: export default defineTest({ … }); or export const systems = [defineSystem({ … })];`,
    );
  for (const system of list) requireFields(file, 'system', system, SYSTEM_FIELDS);
  const systems = [...new Set([...variants.values(), ...(list as readonly System[])])];
  // Compare file names rather than system names, since `shop/fixed` and `shop-fixed` would overwrite each other's
  // reports.
  const fileNames = systems.map(({ name }) => fileNameOf(name));
  const repeated = fileNames.find((name, i) => fileNames.indexOf(name) < i);
  if (repeated !== undefined) throw new ModuleError(`${file} exports two systems named "${repeated}"; rename one.`);
  // An atomicity test checks its invariants in each trial, so its claim does not list them.
  const own = Object.values(exports).flatMap((value) =>
    isDefinedTest(value) ? (contentOf(value).guarantees ?? []) : [],
  );
  refuseUnusedGuarantees(file, loaded, [...systems.flatMap(({ claim }) => claim.guarantees), ...own]);
  const systemOf = (test: unknown): System =>
    variants.get(variantName(Object.keys(exports).find((name) => exports[name] === test)!))!;
  const arrays = new Map(testArraysOf(exports).map(([name, tests]) => [variantName(name), tests.map(systemOf)]));
  return {
    systems,
    variants,
    arrays,
    defaults: list.length > 0 ? list : main ? [main] : (arrays.get('default') ?? systems),
  };
}

async function importModule({ file, definition }: TestModule): Promise<Readonly<Record<string, unknown>>> {
  if (definition === undefined) return file.startsWith('file:') ? import(file) : importFile(file);
  try {
    return { default: defineTest(definition) };
  } catch (error) {
    throw new ModuleError((error as Error).message);
  }
}

function isDefinedSystem(value: unknown): value is System {
  return typeof Reflect.get(Object(value), 'mechanismsOf') === 'function';
}

/** Chooses the runner of a test. Runners are loaded on demand, since most commands need none or one. */
async function openTest(definition: TestContent, exportName: string, module: TestModule): Promise<System> {
  const { asServiceTest, completeTest } = await import('../services/definition/tests/load-test.ts');
  const { file, name, isLive = false, overrides = {}, options = {} } = module;
  const test = completeTest({ ...definition, ...(name && { name }) }, { file: resolve(file), exportName, overrides });
  if (!hasPrograms(test)) {
    const describe = isLive
      ? (await import('../services/live/live-system.ts')).liveSystem
      : (await import('../services/simulated/service-system.ts')).serviceSystem;
    return withSecrets({ ...describe(asServiceTest(test)), options }, test);
  }
  const { maelstromSystem } = await import('../services/maelstrom/maelstrom-system.ts');
  const label = (setting: string): string => (module.definition ? flagOf(setting) : `"maelstrom.${setting}"`);
  return { ...maelstromSystem(test, label), options };
}

/**
 * The named systems, each once, or the defaults if there are no names. The path of the last module stands for the
 * defaults.
 *
 * @throws UnknownNameError for an unknown system; ModuleError if there are neither names nor defaults
 */
export function selectSystems({ systems, defaults, modules }: Catalog, names: readonly string[]): readonly System[] {
  const last = modules.at(-1);
  const file = typeof last === 'object' ? last.file : last;
  const select = (name: string): readonly System[] => (name === file ? defaults : [systemNamed(systems, name)]);
  if (names.length > 0) return [...new Set(names.flatMap(select))];
  if (defaults.length === 0) throw new ModuleError('no system runs by default; name one, or pass --module FILE.');
  return defaults;
}
