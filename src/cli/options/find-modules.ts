import { existsSync } from 'node:fs';
import { extname } from 'node:path';
import { parseDesign } from '../../definition/systems/designs.ts';
import type { TestModule } from '../../services/load-catalogue.ts';
import { SIMULATED_STORES, STORE_NAMES, storeFile } from '../../services/stores/catalogue.ts';
import { UsageError } from '../../support/errors.ts';
import { parseName } from '../../support/unknown-name-error.ts';

/** Whether an argument is the path of a JavaScript or TypeScript file. Names of systems contain no dots. */
export function isSourceFile(argument: string): boolean {
  return /\.[cm]?[jt]s$/.test(argument);
}

/** The code that a user asks for. */
export interface WantedCode {
  /** The module that exports the reference systems. */
  readonly bundled: URL;
  /** The path of the user's module. */
  readonly file: string | undefined;
  /** The paths of further modules, which are loaded before it. */
  readonly otherFiles?: readonly string[];
  /** Names of systems and stores, or the path again. */
  readonly names: readonly string[];
  /** Whether to load all reference systems even if one is named, as a scenario, guarantee or canary may be of another. */
  readonly needsAll?: boolean;
}

/**
 * The modules that have the wanted systems.
 *
 * @param changes applies to their tests
 * @throws UsageError or UnknownNameError for a live run of anything but one file or store
 */
export function findModules(
  { bundled, file, otherFiles = [], names: given, needsAll }: WantedCode,
  changes: Pick<TestModule, 'isLive' | 'overrides' | 'options'>,
): readonly (string | TestModule)[] {
  // The catalogue would treat a URL as bundled code.
  const url = [...otherFiles, file].find((one) => one?.startsWith('file:'));
  if (url !== undefined) throw new UsageError(`expected a file path, not the URL ${url}.`);
  const others = otherFiles.map((other) => ({ ...changes, file: other, isBesideLast: true }));
  // Loading the bundled systems takes longer than a run, and a command that names only a file cannot mean them.
  if (file && given.length > 0 && given.every(isSourceFile)) return [...others, { ...changes, file }];
  if (file) return [bundled.href, ...others, { ...changes, file }];
  const own = { ...changes, isBundled: true };
  const names = [...new Set(given.map((name) => parseDesign(name).system.split('/')[0]!))];
  const stores = names.flatMap((name) => {
    const store = SIMULATED_STORES.get(name);
    return store === undefined ? [] : [{ ...own, file: storeFile(store), name }];
  });
  if (names.length === 1 && stores.length === 1) return stores;
  const model = new URL(`./${encodeURIComponent(names.join())}/system${extname(bundled.pathname)}`, bundled);
  if (changes.isLive !== true && !needsAll && existsSync(model)) return [{ ...own, file: model.href, isModel: true }];
  if (changes.isLive !== true) return [{ ...own, file: bundled.href }, ...stores];
  const [name, another] = names;
  if (name === undefined || another !== undefined)
    throw new UsageError(`a live run needs one test: a file, or one of ${STORE_NAMES.join(', ')}.`);
  return [{ ...own, file: storeFile(parseName('store', name, STORE_NAMES)) }];
}
