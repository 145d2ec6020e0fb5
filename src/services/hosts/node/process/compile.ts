// Compiles each file once per thread, and keeps the result on disk. A process only calls the resulting function.
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { fileURLToPath } from 'node:url';
import { cachedDataVersionTag, deserialize, serialize } from 'node:v8';
import { compileFunction, Script } from 'node:vm';
import { cached, cacheEntry, hashOf } from '../../../../support/disk-cache.ts';
import { createJiti } from '../../../../support/jiti.ts';
import { memoized } from '../../../../support/memoized.ts';
import { packageFile } from '../../../../support/package-files.ts';
import { declaredFormatOf, isInstalled, isModuleFile, isTypeScript } from '../../../support/modules/project.ts';
import { COMPILER_CODE, type Transpiled, transpilationOf } from '../../../support/modules/project-compiler.ts';
import type { Loader } from '../../../support/modules/resolve.ts';
import { asyncModuleError } from './esm/source-module.ts';
import { HOST, type ModuleInterface, TRANSLATE_CODE, translateModule } from './esm/translate.ts';
import { IMPORT_FUNCTION, IMPORT_META, instrument, INSTRUMENT_CODE } from './instrument.ts';
import { readRealFile } from './read-files.ts';

/** Globals that each module gets as variables of its own process. */
export const BOUND_GLOBALS = ['process', 'globalThis', 'global', 'Reflect'] as const;
/** The CPU time in which a process finds and evaluates a typical module. */
export const MODULE_WORK_MICROS = 500;
const IMPORT_NOW = 'jitiImportNow';
const COMMONJS_VARIABLES = ['exports', 'require', 'module', '__filename', '__dirname'];
const PARAMETERS = `${COMMONJS_VARIABLES.join()},${IMPORT_FUNCTION},${IMPORT_NOW},jitiESMResolve,${IMPORT_META}`;
/** Detects a decorated property in jiti's output. Such code needs a Babel plugin that jiti lacks. */
const DECORATED_PROPERTY = /_initializerWarningHelper\(|Definitely assigned fields cannot be initialized/;

interface Translation {
  readonly script: string;
  /** Whether the file is CommonJS in JavaScript. */
  readonly isPlain?: boolean;
  /** Whether the file has `import` and `export` statements. */
  readonly isEsm: boolean;
  /** Whether its body is asynchronous. */
  readonly isAsync: boolean;
  /** Set for an ES module under Node's rules. Its body is a generator function; see `translateModule`. */
  readonly linking?: ModuleInterface | undefined;
}

export interface CompiledModule extends Omit<Translation, 'script' | 'isPlain'> {
  readonly source: string;
  /** Takes the `BOUND_GLOBALS` values and returns the module's body, which takes the `PARAMETERS` values. */
  readonly bind: (...globals: unknown[]) => (...parameters: unknown[]) => unknown;
}

export interface CompileOptions {
  /** Either Node's rules, or jiti's rules for the given loader. Jiti converts ESM to CommonJS and links nothing. */
  readonly rules: 'node' | Loader;
  /** Whether tsconfig.json applies. False for test files, which must behave the same as when the CLI loads them. */
  readonly isProgram: boolean;
}

const ownFiles = new Set<string>();
let hasOwnProgram = false;
const compiled = new Map<string, Map<string, CompiledModule>>();
const commonJs = new Map<string, CompiledModule>();
const unsaved: (() => void)[] = [];
const jiti = memoized(() => createJiti(import.meta.url, { interopDefault: false }));

/** A cache key that changes whenever the translator's source or its pinned dependencies change. */
export const translatorVersion: () => string = memoized(() => {
  const urls = new Set([
    import.meta.url,
    INSTRUMENT_CODE,
    TRANSLATE_CODE,
    COMPILER_CODE,
    packageFile('package.json').href,
  ]);
  return hashOf([...urls].map((url) => readFileSync(fileURLToPath(url), 'utf8')));
});

/** The text of a real file, as it was at its first use in this thread. */
export const readSource: (file: string) => string = memoized((file: string) => readRealFile(file).toString());

/** Whether a process has loaded this file, and it belongs to no installed package. */
export function isUserFile(file: string): boolean {
  return ownFiles.has(file);
}

/** Whether a server has loaded a file that belongs to no installed package. */
export function runsUserCode(): boolean {
  return hasOwnProgram;
}

/** @throws SyntaxError with the file and the line */
export function compileModule(file: string, source: string, options: CompileOptions): CompiledModule {
  hasOwnProgram ||= options.isProgram && !isInstalled(file);
  // Plain CommonJS compiles identically under Node's and jiti's rules, so clients and services can share the result.
  if (commonJs.get(file)?.source === source) return commonJs.get(file)!;
  const kind = options.isProgram || !isTypeScript(file) ? options.rules : (`${options.rules} in a test` as const);
  if (!compiled.has(kind)) compiled.set(kind, new Map());
  const modules = compiled.get(kind)!;
  if (modules.get(file)?.source !== source) modules.set(file, compile(file, source, kind, options));
  return modules.get(file)!;
}

/**
 * Writes newly compiled modules to the disk cache. Call it after a run, when V8's code cache also covers the functions
 * that ran.
 */
export function saveCompiledModules(): void {
  for (const save of unsaved.splice(0)) save();
}

function compile(file: string, source: string, kind: string, { rules, isProgram }: CompileOptions): CompiledModule {
  if (!isInstalled(file)) ownFiles.add(file);
  const text = source.replace(/^\uFEFF?(#!.*)?/, '');
  const transpilation = isProgram ? transpilationOf(file, text) : undefined;
  const inputs = [translatorVersion(), String(declaredFormatOf(file)), text, ...(transpilation?.inputs ?? [])];
  // V8's code cache is valid for only one set of V8 flags, and different commands use different flags.
  const withCode = cacheEntry(file, `${kind} ${cachedDataVersionTag()}`, inputs);
  const bytes = withCode.read();
  const [translation, cachedData] =
    bytes === undefined
      ? [cached(cacheEntry(file, kind, inputs), () => translate(text, file, rules, transpilation?.run()))]
      : (deserialize(bytes) as [Translation, Buffer]);
  const { isEsm, isAsync, linking } = translation;
  const signature = linking === undefined ? `(${PARAMETERS})` : `*(${HOST},${IMPORT_FUNCTION})`;
  const head = `(function(${BOUND_GLOBALS.join()}){return(${isAsync ? 'async ' : ''}function${signature}{`;
  const script = new Script(`${head}${translation.script}\n})})`, {
    filename: file,
    columnOffset: -head.length,
    cachedData,
  });
  if (cachedData === undefined || script.cachedDataRejected === true)
    unsaved.push(() => withCode.write(serialize([translation, script.createCachedData()])));
  const module = { source, isEsm, isAsync, linking, bind: script.runInThisContext() as CompiledModule['bind'] };
  if (translation.isPlain) commonJs.set(file, module);
  return module;
}

function translate(
  source: string,
  file: string,
  rules: CompileOptions['rules'],
  transpiled: Transpiled | undefined,
): Translation {
  const isStripped = transpiled === undefined && rules === 'node' && isTypeScript(file);
  const code = isStripped ? stripTypeScriptTypes(source) : (transpiled?.code ?? source);
  const format = transpiled?.format ?? (isTypeScript(file) ? 'module' : formatOf(source, file, rules));
  if (format === 'commonjs')
    return { script: instrument(code, false), isEsm: false, isAsync: false, isPlain: transpiled === undefined };
  if (rules !== 'node') return translateWithJiti(code, file, rules, transpiled === undefined && isTypeScript(file));
  try {
    return { ...translateModule(code), isEsm: true };
  } catch (error) {
    const { loc, message } = error as Error & { loc?: { line: number; column: number } };
    throw loc === undefined
      ? error
      : new SyntaxError(`${file}:${loc.line}:${loc.column + 1}: ${message.replace(/ \(\d+:\d+\)$/, '')}`);
  }
}

function formatOf(source: string, file: string, rules: CompileOptions['rules']): Transpiled['format'] {
  if (isModuleFile(file)) return 'module';
  try {
    compileFunction(source, COMMONJS_VARIABLES, { filename: file });
    return 'commonjs';
  } catch (error) {
    if (rules === 'node' && declaredFormatOf(file) === 'commonjs') throw error;
    // Like Node, retry a file as an ES module if its package has no type. A real syntax error is reported by that
    // attempt.
    return 'module';
  }
}

function translateWithJiti(source: string, file: string, loader: Loader, ts: boolean): Translation {
  // Babel changes these settings at its first use. Unless they are restored, stack traces depend on whether the file
  // was cached.
  const { prepareStackTrace, stackTraceLimit } = Error;
  const script = jiti().transform({ source, filename: file, ts, async: true });
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const failure = /^exports\.__JITI_ERROR__ = (.*)/.exec(script)?.[1];
  if (ts && DECORATED_PROPERTY.test(script))
    throw new SyntaxError(
      `${file} has a decorated property. That needs "experimentalDecorators" in tsconfig.json and the package ` +
        'typescript, version 6 or earlier, in the project. Alternatively, point node() at the build output.',
    );
  if (failure !== undefined) {
    const { line, column, message } = JSON.parse(failure) as { line: number; column: number; message: string };
    throw new SyntaxError(`${file}:${line}:${column + 1}: ${message.replace(`${file}: `, '').trim()}`);
  }
  // TypeScript may also be written with `require` and `module.exports`.
  const isEsm = isModuleFile(file) || script.includes('"__esModule"');
  if (loader === 'import') return { script: instrument(script, true), isEsm, isAsync: true };
  try {
    const synchronous = script.replaceAll(`await ${IMPORT_FUNCTION}(`, `${IMPORT_NOW}(`);
    return { script: instrument(synchronous, false), isEsm, isAsync: false };
  } catch {
    throw asyncModuleError(file);
  }
}
