// Linking and evaluation, after the section "Source Text Module Records" of the ECMAScript specification.
import { codedError } from '../../platform/node-errors.ts';
import { type ExportBinding, ModuleRecord, type Resolution, type Resolving } from './module-record.ts';
import type { Imported, ModuleInterface, ModuleRequest } from './translate.ts';

/** The translated code of a module calls this before its first statement. */
export type Declare = (
  variables: readonly ExportBinding[],
  setImports: (imports: readonly ExportBinding[]) => void,
) => void;

interface Source {
  readonly file: string;
  readonly linking: ModuleInterface;
  readonly isAsync: boolean;
  /** Returns the function that runs the module's statements. */
  instantiate(declare: Declare): () => unknown;
  load(request: ModuleRequest): ModuleRecord;
}

/** An instance of an ES module. */
export class SourceModule extends ModuleRecord {
  readonly #source: Source;
  readonly #run: () => unknown;
  #variables!: readonly ExportBinding[];
  #setImports!: (imports: readonly ExportBinding[]) => void;
  #dependencies: readonly ModuleRecord[] = [];
  /** Maps each name to the `export *` modules that provide it. */
  #stars: Map<string, ModuleRecord[]> | undefined = undefined;
  /** A module is `running` while it is on the stack, and `started` afterwards. */
  #state: 'new' | 'linked' | 'running' | 'started' = 'new';
  #pending: Promise<unknown> | undefined = undefined;
  #failure: { readonly error: unknown } | undefined = undefined;

  constructor(source: Source) {
    super();
    this.#source = source;
    this.#run = source.instantiate((variables, setImports) => {
      this.#variables = variables;
      this.#setImports = setImports;
    });
  }

  /** Loads all that the module imports, and connects the names. @throws Node's error, before any module has run */
  link(): void {
    const graph = new Set<SourceModule>(this.#state === 'new' ? [this] : []);
    for (const module of graph) {
      module.#dependencies = module.#source.linking.requests.map((request) => module.#source.load(request));
      for (const each of module.#dependencies) if (#state in each && each.#state === 'new') graph.add(each);
    }
    for (const module of [...graph].reverse()) {
      const { imports, exports } = module.#source.linking;
      for (const target of exports.values()) if (typeof target !== 'number') module.#bind(target);
      module.#setImports(imports.map((imported) => module.#bind(imported)));
    }
    for (const module of graph) module.#state = 'linked';
  }

  evaluate(): Promise<unknown> | undefined {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#state !== 'linked') return this.#pending;
    this.#state = 'running';
    try {
      const waits = this.#dependencies.flatMap((module) => module.evaluate() ?? []);
      const result = waits.length === 0 ? this.#run() : Promise.all(waits).then(this.#run);
      if (result instanceof Promise) this.#pending = result.then(() => (this.#pending = undefined));
      // If another import of the parent throws, nothing awaits this promise. Its rejection must not count as unhandled.
      this.#pending?.catch(() => undefined);
      return this.#pending;
    } catch (error) {
      this.#failure = { error };
      throw error;
    } finally {
      this.#state = 'started';
    }
  }

  /** Links and runs the module for `require`, and returns its result. */
  require(): unknown {
    const { file } = this.#source;
    this.link();
    if (this.#state === 'running')
      throw codedError('ERR_REQUIRE_CYCLE_MODULE', `Cannot require() ES Module ${file} in a cycle.`);
    const graph = new Set<SourceModule>([this]);
    for (const module of graph) {
      if (module.#source.isAsync) throw asyncModuleError(module.#source.file);
      for (const each of module.#dependencies) if (#state in each) graph.add(each);
    }
    void this.evaluate();
    const namespace = this.namespace();
    if ('module.exports' in namespace) return namespace['module.exports'];
    const needsMarker = 'default' in namespace && !('__esModule' in namespace);
    return needsMarker ? this.createNamespace({ __esModule: { value: true, enumerable: true } }) : namespace;
  }

  exportedNames(seen: Set<ModuleRecord> = new Set()): readonly string[] {
    if (seen.has(this)) return [];
    seen.add(this);
    const { exports, stars } = this.#source.linking;
    return [...exports.keys(), ...stars.flatMap((request) => this.#dependencies[request]!.exportedNames(seen))];
  }

  resolveExport(name: string, resolving: Resolving = []): Resolution {
    const target = this.#source.linking.exports.get(name);
    if (typeof target === 'number') return this.#variables[target];
    if (resolving.some(([module, each]) => module === this && each === name)) return 'circular';
    const further: Resolving = [...resolving, [this, name]];
    if (target !== undefined) return this.#resolve(target, further);
    if (name === 'default') return undefined;
    const found = new Set(this.#starsWith(name).flatMap((module) => module.resolveExport(name, further) ?? []));
    found.delete('circular');
    return found.size > 1 ? 'ambiguous' : [...found][0];
  }

  #starsWith(name: string): readonly ModuleRecord[] {
    if (this.#stars === undefined) {
      this.#stars = new Map();
      for (const module of this.#source.linking.stars.map((request) => this.#dependencies[request]!))
        for (const each of new Set(module.exportedNames()))
          this.#stars.set(each, [...(this.#stars.get(each) ?? []), module]);
    }
    return this.#stars.get(name) ?? [];
  }

  #resolve({ request, name }: Imported, resolving?: Resolving): Resolution {
    const module = this.#dependencies[request]!;
    return name === undefined ? module.namespace : module.resolveExport(name, resolving);
  }

  #bind(imported: Imported): ExportBinding {
    const found = this.#resolve(imported);
    if (typeof found === 'function') return found;
    const { request, name = '' } = imported;
    const { specifier } = this.#source.linking.requests[request]!;
    const messages = {
      ambiguous: `The requested module '${specifier}' contains conflicting star exports for name '${name}'`,
      circular: `Detected cycle while resolving name '${name}' in '${specifier}'`,
      missing: this.#dependencies[request]!.describeMissing(specifier, name),
    };
    const error = new SyntaxError(messages[found ?? 'missing']);
    throw Object.assign(error, { stack: `${String(error)}\n    at ${this.#source.file}` });
  }
}

export function asyncModuleError(file: string): Error {
  return codedError(
    'ERR_REQUIRE_ASYNC_MODULE',
    `require() cannot load ${file}, which has top-level await. Use import() instead.`,
  );
}
