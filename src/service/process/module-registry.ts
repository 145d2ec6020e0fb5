import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ServiceError } from '../../system/service-error.ts';
import { BOUND_GLOBALS, compileModule, isModuleFile, isTypeScript, type Loader, resolveModule } from './compile.ts';
import { outside, type ProcessContext } from './context.ts';

type Exports = Record<string, unknown>;

/** The `module` variable of a file. */
interface Module {
  readonly id: string;
  readonly filename: string;
  readonly path: string;
  readonly paths: string[];
  readonly children: Module[];
  readonly parent: Module | undefined;
  require?: (specifier: string) => unknown;
  exports: unknown;
  loaded: boolean;
}

/** The modules of one process. Each is evaluated once, so its state belongs to the process and ends with it. */
export class ModuleRegistry {
  readonly #process: ProcessContext;
  /** By path. Exposed as `require.cache`. */
  readonly #cache: Record<string, Module> = Object.create(null) as Record<string, Module>;
  readonly #esModules = new Set<Module>();
  /** The modules that were loaded by `import`, and so may wait at their top level. */
  readonly #evaluations = new Map<Module, Promise<unknown>>();
  #main: Module | undefined = undefined;

  constructor(process: ProcessContext) {
    this.#process = process;
  }

  /** The `require` of a module at this path. */
  requireFrom(file: string): (specifier: string) => unknown {
    const require = (specifier: string): unknown => this.#load(specifier, file, 'require', 'require').exports;
    const resolve = (specifier: string): string => this.#resolve(specifier, file, 'require');
    return Object.assign(require, { resolve, cache: this.#cache, main: this.#main, extensions: {} });
  }

  /** The `import()` of a module at this path. */
  async importFrom(file: string, specifier: string): Promise<Exports> {
    const module = this.#load(specifier, file, conditionsOf(file), 'import');
    if (!module.loaded && !this.#isImportedBy(file, module)) await this.#evaluations.get(module);
    return this.#namespaceOf(module, file);
  }

  /** Whether the module is waiting for this file, so that waiting for it in turn would never end. */
  #isImportedBy(file: string, module: Module): boolean {
    for (let importer = this.#cache[file]; importer !== undefined; importer = importer.parent)
      if (importer === module) return true;
    return false;
  }

  #namespaceOf(module: Module, importer: string): Exports {
    const exports = Object(module.exports) as Exports;
    // TypeScript that is compiled to CommonJS trusts the marker of transpiled modules. Node doesn't.
    const isEsm =
      this.#esModules.has(module) || (conditionsOf(importer) === 'require' && exports['__esModule'] === true);
    return isEsm ? exports : namespaceOfCommonJs(module.exports);
  }

  #resolve(specifier: string, from: string, conditions: Loader): string {
    const file = outside(() => resolveModule(specifier, from, conditions));
    if (typeof file === 'string') return file;
    throw Object.assign(new Error(file.message), { code: Reflect.get(file, 'code') as unknown });
  }

  #load(specifier: string, from: string, conditions: Loader, loader: Loader): Module {
    const { sharedModules = {} } = this.#process.options;
    if (Object.hasOwn(sharedModules, specifier)) return loadedModule(specifier, sharedModules[specifier]);
    const file = this.#resolve(specifier, from, conditions);
    if (file.startsWith('node:')) return loadedModule(file, this.#process.builtin(file.slice('node:'.length)));
    // Packages catch this error to fall back to JavaScript, so it fails the run only if it is uncaught.
    if (file.endsWith('.node'))
      throw new ServiceError(`a native add-on cannot be simulated: ${file}. Use a JavaScript or WebAssembly package.`);
    return this.#cache[file] ?? this.#evaluate(file, this.#cache[from], loader);
  }

  #evaluate(file: string, parent: Module | undefined, loader: Loader): Module {
    const { isEsm, isAsync, bind } = outside(() => compileModule(file, loader));
    const module: Module = { ...loadedModule(file, {}), parent, loaded: false };
    this.#cache[file] = module;
    if (file === this.#process.options.entry) this.#main = module;
    if (isEsm) this.#esModules.add(module);
    module.require = this.requireFrom(file);
    const body = bind(...BOUND_GLOBALS.map((name) => this.#process.globals[name]));
    const importLater = (specifier: unknown): Promise<Exports> => this.importFrom(file, String(specifier));
    const importNow = (specifier: unknown): Exports =>
      this.#namespaceOf(this.#load(String(specifier), file, conditionsOf(file), 'require'), file);
    const resolve = (specifier: string): string => {
      const found = this.#resolve(specifier, file, 'import');
      return found.startsWith('node:') ? found : pathToFileURL(found).href;
    };
    try {
      const { exports, require, path } = module;
      const result = body.call(exports, exports, require, module, file, path, importLater, importNow, resolve);
      if (isAsync)
        this.#evaluations.set(
          module,
          (result as Promise<void>).then(() => (module.loaded = true)),
        );
      else module.loaded = true;
      return module;
    } catch (error) {
      Reflect.deleteProperty(this.#cache, file);
      throw error;
    }
  }
}

/** TypeScript outside an ES package is compiled to CommonJS, so its imports get the exports for `require`. */
function conditionsOf(importer: string): Loader {
  return isTypeScript(importer) && !outside(() => isModuleFile(importer)) ? 'require' : 'import';
}

function loadedModule(id: string, exports: unknown): Module {
  return { id, filename: id, path: dirname(id), paths: [], children: [], parent: undefined, exports, loaded: true };
}

/** As in Node, `default` is `module.exports`, and its properties are the named exports. */
function namespaceOfCommonJs(exports: unknown): Exports {
  const named = Object(exports) as Exports;
  const get = (_: unknown, key: string): unknown =>
    key === 'default' ? exports : key === 'then' ? undefined : named[key];
  const has = (_: unknown, key: string): boolean => key === 'default' || key in named;
  return new Proxy<Exports>(
    {},
    {
      get,
      has,
      ownKeys: () => [...new Set([...Object.keys(named), 'default'])],
      getOwnPropertyDescriptor: (_, key: string) =>
        has(_, key) ? { value: get(_, key), enumerable: true, configurable: true } : undefined,
    },
  );
}
