import { type LiveTest, loadLiveTests } from '../live/live-test.ts';
import { STORE_NAMES, storeFile } from '../live/stores/catalogue.ts';
import { shellWord } from '../text/plain-text.ts';
import { UnknownNameError } from '../unknown-name-error.ts';

/** A setting of a test file or a bundled store. */
export interface OpenedTest extends LiveTest {
  /** The path as the user gave it; undefined for a bundled store. */
  readonly module: string | undefined;
}

/**
 * Loads all settings, the default first.
 *
 * @param source the name of a bundled store, or a path, which contains a dot or a slash
 * @throws UnknownNameError for an unknown store; ModuleError for an invalid file
 */
export async function openSettings(source: string): Promise<readonly OpenedTest[]> {
  const module = /[./\\]/.test(source) ? source : undefined;
  if (module === undefined && !isStore(source)) throw new UnknownNameError('store', source, STORE_NAMES);
  return (await loadLiveTests(module ?? storeFile(source))).map((test) => ({ ...test, module }));
}

/** @throws UnknownNameError for an unknown setting; and as `openSettings` */
export async function openTest(source: string, setting: string | undefined): Promise<OpenedTest> {
  const tests = await openSettings(source);
  const test = setting === undefined ? tests[0] : tests.find((known) => known.setting === setting);
  if (test !== undefined) return test;
  const known = tests.map((one) => one.setting);
  throw new UnknownNameError('setting', String(setting), known);
}

export function isStore(name: string): boolean {
  return STORE_NAMES.some((known) => known === name);
}

/** Such as `etcd/serializable`; only the name for the setting `default`. */
export function titleOf(name: string, setting: string): string {
  return setting === 'default' ? name : `${name}/${setting}`;
}

/** A command for a case of this test. It names the test file, since a case never does. */
export function liveCaseCommand(command: 'replay' | 'shrink', caseFile: string, { module }: OpenedTest): string {
  const flags = module === undefined ? '' : ` --module ${shellWord(module)}`;
  return `npx capcheck ${command} ${shellWord(caseFile)}${flags}`;
}
