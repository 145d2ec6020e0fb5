import { isBuiltin } from 'node:module';
import { dirname, extname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import { memoized } from '../../../../../support/memoized.ts';
import { isModuleFile, isTypeScript } from '../../../../support/modules/project.ts';
import { usesProjectCompiler } from '../../../../support/modules/project-compiler.ts';
import { resolveAsTypeScript, TYPESCRIPT_HOOK } from '../../../../support/modules/resolve.ts';
import { File } from '../../../files/inode.ts';
import { realBuiltin } from '../../platform/builtins.ts';
import { mountOf } from '../../platform/fs/mount.ts';
import { codedError } from '../../platform/node-errors.ts';
import { moduleSource } from '../commonjs.ts';
import { BOUND_GLOBALS, type CompiledModule, compileModule, MODULE_WORK_MICROS } from '../compile.ts';
import { outside, type ProcessContext } from '../context.ts';
import { CommonJsModule, commonJsNames, UncheckedModule, ValueModule } from './foreign-modules.ts';
import type { ModuleRecord } from './module-record.ts';
import { SourceModule } from './source-module.ts';
import type { ModuleRequest } from './translate.ts';

type Exports = Record<string, unknown>;

/** The process's other modules. */
interface Registry {
  require(file: string): unknown;
  importUnchecked(file: string): Exports | Promise<Exports>;
  /** The `import()` of a file. */
  importerOf(file: string): unknown;
  /** Runs the code of a file. */
  whileLoading<T>(file: string, run: () => T): T;
}

interface Target {
  /** Identifies a module instance. A different query or fragment creates a separate instance. */
  readonly url: string;
  /** The file path, or the URL itself if it isn't a file URL. */
  readonly file: string;
}

const CONDITIONS = new Set(['node', 'import', 'module-sync', 'node-addons']);

const builtinNames = memoized((url: string) => Object.keys(realBuiltin(url.slice('node:'.length))));

/** Whether a file is TypeScript that `capcheck live` would load with jiti, not with the project's compiler. */
export const needsJiti: (file: string) => boolean = memoized(
  (file: string) => isTypeScript(file) && !outside(() => usesProjectCompiler(file)),
);

/** The `import.meta` of a module. */
export function importMetaOf(
  { options }: ProcessContext,
  file: string,
  resolve: (specifier: string) => string,
  url: string = pathToFileURL(file).href,
): object {
  return { __proto__: null, dirname: dirname(file), filename: file, main: file === options.entry, resolve, url };
}

/** The ES modules of one process, loaded by Node's rules. */
export class EsmLoader {
  readonly #process: ProcessContext;
  readonly #registry: Registry;
  /** By URL. */
  readonly #records = new Map<string, ModuleRecord>();
  readonly #substitutes = new Set<string>();
  /** Whether TypeScript is loaded as by Node itself, which only strips the types of an ES module. */
  #stripsTypes = true;
  #hasTriedStripping = false;

  constructor(process: ProcessContext, registry: Registry) {
    this.#process = process;
    this.#registry = registry;
  }

  async import(request: ModuleRequest, from: string): Promise<Exports> {
    return this.#run(this.#link(this.#resolve(request, from)));
  }

  /** Runs the main module, whose extension doesn't matter. */
  async importMain(file: string): Promise<unknown> {
    const record = this.#link(fileTarget(file));
    return record instanceof SourceModule ? this.#run(record) : record.evaluate();
  }

  require(file: string, compiled: CompiledModule): unknown {
    return (this.find(file) ?? this.#instantiate(fileTarget(file), compiled)).require();
  }

  /** The instance of an ES module, if it has been loaded. */
  find(file: string): SourceModule | undefined {
    const record = this.#records.size === 0 ? undefined : this.#records.get(fileTarget(file).url);
    return record instanceof SourceModule ? record : undefined;
  }

  syncBuiltins(): void {
    for (const record of this.#records.values()) if (record instanceof ValueModule) record.sync();
  }

  /**
   * Loads a module and all that it imports, without running any. TypeScript that Node itself cannot load, because it has
   * an enum or imports a type as a value, was written for a compiler. It is loaded again, by jiti's rules.
   */
  #link(target: Target): ModuleRecord {
    const earlier = this.#records.size;
    try {
      const record = this.#load(target);
      if (record instanceof SourceModule) record.link();
      return record;
    } catch (error) {
      const added = [...this.#records.keys()].slice(earlier);
      if (!this.#stripsTypes || !this.#hasTriedStripping) throw error;
      for (const url of added) this.#records.delete(url);
      this.#stripsTypes = false;
      return this.#link(target);
    }
  }

  async #run(record: ModuleRecord): Promise<Exports> {
    // As in Node, modules run in a promise job. By then, asynchronous generators have stopped at their first `yield`.
    await Promise.resolve();
    await record.evaluate();
    return record.namespace();
  }

  #resolve({ specifier, attributes }: ModuleRequest, from: string): Target {
    if (TYPESCRIPT_HOOK.test(specifier)) return this.#substitute(specifier);
    const { replace } = this.#process.options;
    const named = outside(() => replace?.(specifier, from, 'import'));
    if (named !== undefined) return this.#substitute(named);
    const target = this.#locate(specifier, from);
    if (needsJiti(from) && target.url !== outside(() => resolveAsNode(specifier, from)).url)
      throw new Error(`Node cannot resolve ${specifier} without a compiler`);
    const file = outside(() => replace?.(target.file, from, 'import'));
    if (file !== undefined) return this.#substitute(file);
    checkImport(target, attributes);
    return target;
  }

  #substitute(file: string): Target {
    this.#substitutes.add(file);
    return fileTarget(file);
  }

  /** @param mayBeMissing whether the URL of a file is wanted even if it doesn't exist */
  #locate(specifier: string, from: string, mayBeMissing = false): Target {
    try {
      return outside(() => resolveImport(specifier, from));
    } catch (error) {
      const { url } = error as { url?: string };
      const target = url === undefined ? undefined : targetOf(new URL(url));
      // The file may exist only on the host's simulated disk.
      if (target && (mayBeMissing || mountOf(this.#process).find(target.file) instanceof File)) return target;
      throw error;
    }
  }

  #load(target: Target): ModuleRecord {
    if (!this.#records.has(target.url)) this.#records.set(target.url, this.#create(target));
    return this.#records.get(target.url)!;
  }

  #create(target: Target): ModuleRecord {
    const { file } = target;
    const registry = this.#registry;
    const unchecked = (): ModuleRecord => new UncheckedModule(() => registry.importUnchecked(file));
    if (isBuiltin(file))
      return new ValueModule(
        this.#process.builtin(file.slice('node:'.length)),
        outside(() => builtinNames(file)),
      );
    if (TYPESCRIPT_HOOK.test(file)) return unchecked();
    if (needsJiti(file)) {
      if (!this.#stripsTypes || !outside(() => isModuleFile(file))) return unchecked();
      this.#hasTriedStripping = true;
    }
    const isData = file.startsWith('data:');
    const source = isData ? textOfDataUrl(file) : moduleSource(this.#process, file);
    if (isJson(target)) return new ValueModule(isData ? JSON.parse(source) : registry.require(file));
    const compiled = outside(() =>
      compileModule(isData ? '/[data].mjs' : file, source, { rules: 'node', isProgram: true }),
    );
    if (compiled.linking !== undefined) return this.#instantiate(target, compiled);
    if (this.#substitutes.has(file) || isTypeScript(file)) return unchecked();
    return new CommonJsModule(
      () => outside(() => commonJsNames(file, source)),
      () => registry.require(file),
    );
  }

  #instantiate({ url, file }: Target, { linking, isAsync, bind }: CompiledModule): SourceModule {
    this.#process.machine.addWork(MODULE_WORK_MICROS);
    const { globals } = this.#process;
    const meta = importMetaOf(this.#process, file, (specifier) => this.#locate(specifier, file, true).url, url);
    const record = new SourceModule({
      file,
      isAsync,
      linking: linking!,
      instantiate: (declare) => {
        const body = bind(...BOUND_GLOBALS.map((name) => globals[name]));
        const statements = body({ declare, meta }, this.#registry.importerOf(file)) as Iterator<unknown>;
        statements.next();
        return () => this.#registry.whileLoading(file, () => statements.next());
      },
      load: (request) => this.#load(this.#resolve(request, file)),
    });
    this.#records.set(url, record);
    return record;
  }
}

function textOfDataUrl(url: string): string {
  const [, type = '', data = ''] = /^([^,]*),(.*)/s.exec(url) ?? [];
  return Buffer.from(decodeURIComponent(data), type.endsWith(';base64') ? 'base64' : 'utf8').toString();
}

function targetOf(url: URL): Target {
  return { url: url.href, file: url.protocol === 'file:' ? fileURLToPath(url) : url.href };
}

function fileTarget(file: string): Target {
  return { url: isBuiltin(file) ? file : pathToFileURL(file).href, file };
}

/**
 * Resolves an import against the real file system.
 * @throws the same error as Node. For a missing file, the error has a `url` field.
 */
const resolveImport: (specifier: string, from: string) => Target = memoized((specifier: string, from: string) => {
  const source = resolveAsTypeScript(specifier, from);
  return source === undefined ? resolveAsNode(specifier, from) : fileTarget(source);
});

const resolveAsNode: (specifier: string, from: string) => Target = memoized((specifier: string, from: string) =>
  targetOf(moduleResolve(specifier, pathToFileURL(from), CONDITIONS, false)),
);

function isJson({ file }: Target): boolean {
  return file.startsWith('data:') ? file.startsWith('data:application/json') : file.endsWith('.json');
}

function unknownExtension(file: string): Error {
  return codedError('ERR_UNKNOWN_FILE_EXTENSION', `Unknown file extension "${extname(file)}" for ${file}`, TypeError);
}

/** @throws Node's error for an unknown kind of module, or for attributes that don't fit it */
function checkImport(target: Target, attributes: ModuleRequest['attributes']): void {
  const { url, file } = target;
  if (url.startsWith('file:')) {
    if (!/^(\.[cm]?[jt]s|\.json)?$/.test(extname(file))) throw unknownExtension(file);
  } else if (url.startsWith('node:')) {
    if (!isBuiltin(url)) throw codedError('ERR_UNKNOWN_BUILTIN_MODULE', `No such built-in module: ${url}`);
  } else if (!url.startsWith('data:'))
    throw codedError('ERR_UNSUPPORTED_ESM_URL_SCHEME', `Cannot import ${url}: the scheme must be file, data or node`);
  const refuse = (code: string, problem: string): never => {
    throw codedError(`ERR_IMPORT_ATTRIBUTE_${code}`, `Module "${url}" ${problem}`, TypeError);
  };
  const { type, ...others } = attributes;
  for (const key of Object.keys(others)) refuse('UNSUPPORTED', `cannot have the import attribute "${key}"`);
  if (type === (isJson(target) ? 'json' : undefined)) return;
  if (type === undefined) refuse('MISSING', 'needs an import attribute of "type: json"');
  if (type === 'json') refuse('TYPE_INCOMPATIBLE', 'is not of type "json"');
  refuse('UNSUPPORTED', `cannot have the type ${JSON.stringify(type)}`);
}
