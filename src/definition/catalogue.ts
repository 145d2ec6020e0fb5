import { dirname } from 'node:path';
import type { Guarantee } from '../checkers/core/guarantee.ts';
import { fileNameOf } from '../history/text/plain-text.ts';
import { ModuleError, requireFields } from '../support/errors.ts';
import { importFile } from '../support/user-code.ts';
import { variantName } from './export-names.ts';
import type { RecordedOptions } from './plan.ts';
import { knownSecrets, withKnownSecrets } from './secrets/known-secrets.ts';
import { systemNamed } from './systems/look-up.ts';
import type { CodeSource, HasSource, System } from './systems/system.ts';
import { refuseUnusedGuarantees, watchDefinitions } from './unused-guarantees.ts';

/** A module, with the way in which the user named it. Plain data, to which a `TestLoader` may add its own fields. */
export interface FileModule {
  /** The module's path, or its `file:` URL. */
  readonly file: string;
  /** For a test that flags define: the program as the user named it. */
  readonly bin?: CodeSource['bin'];
  /** Whether the file is part of this package, so that a command finds its systems without `--module`. */
  readonly isBundled?: boolean;
  /** Whether the file defines one reference system. It then stands for a `systems` list of only that system. */
  readonly isModel?: boolean;
  /** Whether the user has named it beside the last module. Its systems then run by default too, and keep it as their source. */
  readonly isBesideLast?: boolean;
  /** The flags that change the module's tests. Plans record them. */
  readonly options?: RecordedOptions;
}

/** A `FileModule`, the path of a JavaScript or TypeScript file, or the `file:` URL of a module that exports `systems`. */
export type Module = string | FileModule;

export type ModuleExports = Readonly<Record<string, unknown>>;

/** Turns tests of real software into systems. The rest of the harness then treats them like any other system. */
export interface TestLoader {
  /** Returns the exports of a module that is not read from its file; otherwise undefined. */
  define(module: FileModule): ModuleExports | undefined;
  /** @throws ModuleError for an invalid test */
  open(module: FileModule, exports: ModuleExports): Promise<OpenedTests>;
}

/** The tests of a module. */
export interface OpenedTests {
  /** The system of each test, by the name of its export. */
  readonly systems: ReadonlyMap<string, System>;
  /** The tests in each exported array, keyed by `--variant` name. */
  readonly arrays: ReadonlyMap<string, readonly System[]>;
  /** The guarantees that the tests use, even if no claim lists them. */
  readonly guarantees: readonly Guarantee[];
}

/** Systems, with the modules from which other threads and processes can load them again. */
export interface Catalogue extends HasSource {
  readonly systems: readonly System[];
  /** The systems that a command runs if none is named. */
  readonly defaults: readonly System[];
  /** The last module's individually exported tests and systems, keyed by `--variant` name. */
  readonly variants: ReadonlyMap<string, System>;
  /** The tests in each array that the last module exports, keyed by `--variant` name. */
  readonly arrays?: ReadonlyMap<string, readonly Pick<System, 'name'>[]> | undefined;
  /** The first argument of `catalogueOf`. */
  readonly modules: readonly Module[];
}

type Exports = Omit<Catalogue, 'modules'>;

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
  runner: 'object',
};

/**
 * Loads the systems that the modules export. `loadCatalogue` describes which of them run by default.
 *
 * @param loader without it, only the results of `defineSystem` are loaded
 * @throws ModuleError if a file can't be loaded or has no valid systems
 */
export async function catalogueOf(modules: readonly Module[], loader?: TestLoader): Promise<Catalogue> {
  const loaded: Exports[] = [];
  for (const module of modules) loaded.push(await loadModule(asFileModule(module), loader));
  const byName = new Map(loaded.flatMap(({ systems }) => systems).map((system) => [system.name, system]));
  const { variants = new Map<string, System>(), arrays } = loaded.at(-1) ?? {};
  const source = sourceOf(modules.at(-1), [...byName.values()]);
  for (const [name, system] of byName) byName.set(name, { ...system, source });
  const named = modules
    .map((module, i) => ({ module: asFileModule(module), ...loaded[i]! }))
    .filter(({ module }, i) => module.isBesideLast === true || i === modules.length - 1);
  refuseSameNames(named);
  const others = named.slice(0, -1);
  for (const { module, systems } of others) {
    const own = sourceOf(module, systems);
    for (const system of systems) byName.set(system.name, { ...system, source: own });
  }
  const defaults = named.flatMap((one) => one.defaults);
  const withSource = ({ name }: System): System => byName.get(name)!;
  return {
    systems: [...byName.values()],
    defaults: defaults.filter(({ runsByDefault }) => runsByDefault !== false).map(withSource),
    variants: new Map([...variants].map(([name, system]) => [name, withSource(system)])),
    arrays,
    modules,
    source: source && others.length > 0 ? { ...source, otherModules: others.map(({ module }) => module.file) } : source,
  };
}

/** One system would silently replace the other. */
function refuseSameNames(named: readonly (Exports & { readonly module: FileModule })[]): void {
  const files = new Map<string, string>();
  for (const { module, systems } of named)
    for (const { name } of systems) {
      if (files.has(name))
        throw new ModuleError(
          `${files.get(name)} and ${module.file} both export a system named "${name}"; rename one.`,
        );
      files.set(name, module.file);
    }
}

function sourceOf(module: Module | undefined, systems: readonly System[]): CodeSource | undefined {
  if (module === undefined) return undefined;
  const { file, bin, options = {}, isBundled = file.startsWith('file:') } = asFileModule(module);
  const codeHashes = systems.flatMap(({ codeHash }) => codeHash ?? []);
  return { options, codeHashes, ...(bin ? { bin } : !isBundled && { module: file }) };
}

function asFileModule(module: Module): FileModule {
  return typeof module === 'string' ? { file: module } : module;
}

async function loadModule(module: FileModule, loader: TestLoader | undefined): Promise<Exports> {
  const { file } = module;
  const loaded = await watchDefinitions(
    async () => loader?.define(module) ?? (file.startsWith('file:') ? import(file) : importFile(file)),
  );
  const exports = module.isModel === true ? { systems: Object.values(loaded.exports) } : loaded.exports;
  const tests = await loader?.open(module, exports);
  const { systems: list = [] } = exports;
  const byExport = new Map<string, System>();
  for (const name of new Set([...Object.keys(exports), ...(tests?.systems.keys() ?? [])])) {
    const system = isDefinedSystem(exports[name]) ? exports[name] : tests?.systems.get(name);
    if (system !== undefined) byExport.set(name, system);
  }
  const variants = new Map([...byExport].map(([name, system]) => [variantName(name), system]));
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
  const claimed = systems.flatMap(({ claim }) => claim.guarantees);
  refuseUnusedGuarantees(file, loaded, [...claimed, ...(tests?.guarantees ?? [])]);
  const main = byExport.get('default');
  const arrays = tests?.arrays;
  const ofTests = new Set(tests?.systems.values());
  return {
    systems: systems.map((system) => (ofTests.has(system) ? system : withSecretsOfModel(system, file))),
    variants,
    arrays,
    defaults: list.length > 0 ? list : main ? [main] : (arrays?.get('default') ?? systems),
  };
}

function withSecretsOfModel(system: System, file: string): System {
  if (system.secrets === false) return system;
  return withKnownSecrets(system, knownSecrets(system.secrets, { folders: [dirname(file)] }));
}

function isDefinedSystem(value: unknown): value is System {
  return typeof Reflect.get(Object(value), 'mechanismsOf') === 'function';
}

/**
 * The named systems, each once, or the defaults if there are no names. The path of a module stands for its
 * defaults.
 *
 * @throws UnknownNameError for an unknown system; ModuleError if there are neither names nor defaults
 */
export function selectSystems({ systems, defaults, modules }: Catalogue, names: readonly string[]): readonly System[] {
  const files = modules.map((module) => asFileModule(module).file);
  const select = (name: string): readonly System[] =>
    files.includes(name)
      ? defaults.filter(({ source }) => (source?.module ?? name) === name)
      : [systemNamed(systems, name)];
  if (names.length > 0) return [...new Set(names.flatMap(select))];
  if (defaults.length === 0) throw new ModuleError('no system runs by default; name one, or pass --module FILE.');
  return defaults;
}
