// Resolves and compiles each file once per thread. A process only calls the resulting function.
import { existsSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { createJiti, type Jiti } from 'jiti';
import { IMPORT_FUNCTION, instrument } from './instrument.ts';

/** Globals that each module gets as variables of its own process. */
export const BOUND_GLOBALS = ['process', 'globalThis', 'global', 'Reflect'] as const;
const IMPORT_NOW = 'jitiImportNow';
const PARAMETERS = `exports,require,module,__filename,__dirname,${IMPORT_FUNCTION},${IMPORT_NOW},jitiESMResolve`;
const TYPESCRIPT = /\.[cm]?ts$/;

/** The loader that a file is loaded with. It selects conditional exports, and only `import` can wait. */
export type Loader = 'require' | 'import';

export interface CompiledModule {
  /** Whether the file has `import` and `export` statements. */
  readonly isEsm: boolean;
  /** Whether its body returns a promise. */
  readonly isAsync: boolean;
  /** Takes the values of `BOUND_GLOBALS`, and returns the module's body, which takes those of `PARAMETERS`. */
  readonly bind: (...globals: unknown[]) => (...parameters: unknown[]) => unknown;
}

function memoized<A extends readonly string[], T>(compute: (...args: A) => T): (...args: A) => T {
  const results = new Map<string, T>();
  return (...args) => {
    const key = args.join('\0');
    if (!results.has(key)) results.set(key, compute(...args));
    return results.get(key)!;
  };
}

const nearestFile: (folder: string, name: string) => string | undefined = memoized((folder: string, name: string) => {
  if (existsSync(join(folder, name))) return join(folder, name);
  return folder === dirname(folder) ? undefined : nearestFile(dirname(folder), name);
});

const jitiWith = memoized((tsconfig: string): Jiti =>
  createJiti(import.meta.url, { interopDefault: false, tsconfigPaths: tsconfig === '' ? false : tsconfig }),
);

/** Whether Node runs the file as an ES module, by its extension and its package. */
export const isModuleFile: (file: string) => boolean = memoized((file: string) => {
  if (!/\.[jt]s$/.test(file)) return /\.m[jt]s$/.test(file);
  const manifest = nearestFile(dirname(file), 'package.json');
  return manifest !== undefined && (JSON.parse(readFileSync(manifest, 'utf8')) as { type?: string }).type === 'module';
});

export function isTypeScript(file: string): boolean {
  return TYPESCRIPT.test(file);
}

/** An absolute path, `node:` and the name of a built-in module, or the error to throw. */
export const resolveModule: (specifier: string, from: string, loader: Loader) => string | Error = memoized(
  (specifier: string, from: string, loader: Loader) => {
    if (isBuiltin(specifier)) return specifier.startsWith('node:') ? specifier : `node:${specifier}`;
    try {
      if (loader === 'require') return createRequire(from).resolve(specifier);
    } catch (error) {
      if (!isTypeScript(from)) return error as Error;
    }
    // jiti also follows TypeScript's rules: `paths`, and `.js` or no extension for a `.ts` file.
    const tsconfig = isTypeScript(from) ? nearestFile(dirname(from), 'tsconfig.json') : undefined;
    const url = jitiWith(tsconfig ?? '').esmResolve(specifier, { parentURL: pathToFileURL(from), try: true });
    if (url !== undefined) return url.startsWith('file:') ? fileURLToPath(url) : url;
    const code = loader === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
    return Object.assign(new Error(`Cannot find module '${specifier}' imported from ${from}`), { code });
  },
);

const ownFiles = new Set<string>();

/** Whether a process has loaded this file, and it belongs to no installed package. */
export function isUserFile(file: string): boolean {
  return ownFiles.has(file);
}

/** @throws SyntaxError with the file and the line */
export const compileModule: (file: string, loader: Loader) => CompiledModule = memoized(
  (file: string, loader: Loader) => {
    if (!/[\\/]node_modules[\\/]/.test(file)) ownFiles.add(file);
    const source = readFileSync(file, 'utf8').replace(/^\uFEFF?(#!.*)?/, '');
    if (file.endsWith('.json')) return wrap(`module.exports=JSON.parse(${JSON.stringify(source)})`, file, false, false);
    if (isTypeScript(file) || isModuleFile(file)) return compileEsm(source, file, loader);
    try {
      return wrap(instrument(source, file, false), file, false, false);
    } catch {
      // Like Node, accept the syntax of an ES module in a package without a type. Other errors occur again.
      return compileEsm(source, file, loader);
    }
  },
);

function compileEsm(source: string, file: string, loader: Loader): CompiledModule {
  const script = jitiWith('').transform({ source, filename: file, ts: isTypeScript(file), async: true });
  const failure = /^exports\.__JITI_ERROR__ = (.*)/.exec(script)?.[1];
  if (failure !== undefined) {
    const { line, column, message } = JSON.parse(failure) as { line: number; column: number; message: string };
    throw new SyntaxError(`${file}:${line}:${column + 1}: ${message.replace(`${file}: `, '').trim()}`);
  }
  // TypeScript may also be written with `require` and `module.exports`.
  const isEsm = isModuleFile(file) || script.includes('"__esModule"');
  if (loader === 'import') return wrap(instrument(script, file, true), file, isEsm, true);
  try {
    return wrap(
      instrument(script.replaceAll(`await ${IMPORT_FUNCTION}(`, `${IMPORT_NOW}(`), file, false),
      file,
      isEsm,
      false,
    );
  } catch (cause) {
    const message = `require() cannot load ${file}, which has top-level await. Use import() instead.`;
    throw Object.assign(new Error(message, { cause }), { code: 'ERR_REQUIRE_ASYNC_MODULE' });
  }
}

function wrap(script: string, filename: string, isEsm: boolean, isAsync: boolean): CompiledModule {
  const head = `return ${isAsync ? 'async ' : ''}function(${PARAMETERS}){`;
  const bind = compileFunction(`${head}${script}\n}`, [...BOUND_GLOBALS], { filename, columnOffset: -head.length });
  return { isEsm, isAsync, bind: bind as CompiledModule['bind'] };
}
