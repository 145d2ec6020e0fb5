// Transpiles with the project's own TypeScript, for settings that do more than strip types.
import { readFileSync } from 'node:fs';
import { createRequire, SourceMap, type SourceMapPayload } from 'node:module';
import { dirname, join } from 'node:path';
import type * as TypeScript from 'typescript';
import type * as Acorn from 'acorn';
import { hashOf } from '../../../support/disk-cache.ts';
import { memoized } from '../../../support/memoized.ts';
import { isInstalled, isModuleFile, isTypeScript, nearestFile, type Tsconfig, tsconfigOf } from './project.ts';
import { resolveAsTypeScript } from './resolve.ts';

export interface Transpiled {
  /** The output code, which keeps the source's line numbers. */
  readonly code: string;
  readonly format: 'commonjs' | 'module';
}

export interface Transpilation {
  /** Everything but the source that the result depends on. */
  readonly inputs: readonly string[];
  /** @throws SyntaxError with the file and the line */
  run(): Transpiled;
}

/** This module's URL, for use in cache keys. */
export const COMPILER_CODE: string = import.meta.url;

const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"]([^'"\n]+)['"]/g;
/** Version 7 is a native program without this API. */
const LAST_VERSION_WITH_API = 6;

/** The settings that change what a program does. */
function settingsOf({ compilerOptions: given }: Tsconfig, major: number) {
  const target = given.target?.toLowerCase() ?? (major >= 6 || /^node/i.test(given.module ?? '') ? 'esnext' : 'es5');
  const isCommonJs = (given.module ?? 'commonjs').toLowerCase() === 'commonjs';
  return {
    experimentalDecorators: given.experimentalDecorators === true,
    emitDecoratorMetadata: given.emitDecoratorMetadata === true,
    useDefineForClassFields: given.useDefineForClassFields ?? (target === 'esnext' || Number(target.slice(2)) >= 2022),
    // Without it, `import * as` can be called.
    esModuleInterop: given.esModuleInterop ?? (major >= 6 || !isCommonJs),
    // Decides whether the metadata of `string | null` is `String` or `Object`.
    strictNullChecks: given.strictNullChecks ?? given.strict ?? major >= 6,
    alwaysStrict: true,
    ...(given.verbatimModuleSyntax === true && { verbatimModuleSyntax: true }),
  };
}

const installedCompiler = memoized((folder: string) => {
  const manifest = nearestFile(folder, join('node_modules', 'typescript', 'package.json'));
  if (manifest === undefined) return undefined;
  const { version } = JSON.parse(readFileSync(manifest, 'utf8')) as { version: string };
  return Number.parseInt(version) > LAST_VERSION_WITH_API ? undefined : { folder: dirname(manifest), version };
});

function importsIn(source: string, file: string): ReadonlyMap<string, string> {
  const found = [...source.matchAll(IMPORT)].flatMap(([, specifier = '']) => {
    const target = resolveAsTypeScript(specifier, file);
    return target !== undefined && isTypeScript(target) && !isInstalled(target) ? [[specifier, target] as const] : [];
  });
  return new Map(found);
}

function describeSource(source: string, file: string) {
  const imports = importsIn(source, file);
  return { source, imports, hash: hashOf([file, source, ...[...imports].flat()]) };
}

type Source = ReturnType<typeof describeSource>;

const sourceAt = memoized((file: string) => describeSource(readFileSync(file, 'utf8'), file));

/** Whether the file needs a compiler that reads tsconfig.json, and its project has one. */
export function usesProjectCompiler(file: string): boolean {
  return compilerOf(file) !== undefined;
}

function compilerOf(file: string) {
  const tsconfig = tsconfigOf(file);
  const compiler = tsconfig && installedCompiler(dirname(file));
  if (tsconfig === undefined || compiler === undefined) return undefined;
  const settings = settingsOf(tsconfig, Number.parseInt(compiler.version));
  return settings.experimentalDecorators || !settings.useDefineForClassFields ? { ...compiler, settings } : undefined;
}

/** How the project's TypeScript transpiles a file; undefined unless `usesProjectCompiler`. */
export function transpilationOf(file: string, source: string): Transpilation | undefined {
  const compiler = compilerOf(file);
  if (compiler === undefined) return undefined;
  const { folder, version, settings } = compiler;
  const sources = new Map([[file, describeSource(source, file)]]);
  // An imported enum's or alias's metadata is `String` or `Number`, and only its declaring file shows which.
  if (settings.emitDecoratorMetadata && /(^|[\s(,])@[\w$]/.test(source))
    for (const { imports } of sources.values())
      for (const target of imports.values()) if (!sources.has(target)) sources.set(target, sourceAt(target));
  return {
    inputs: [version, JSON.stringify(settings), ...[...sources.values()].map(({ hash }) => hash)],
    run() {
      const ts = createRequire(import.meta.url)(folder) as typeof TypeScript;
      const emitAs = (format: Transpiled['format']): Transpiled => {
        const isModule = format === 'module';
        const options: TypeScript.CompilerOptions = {
          ...settings,
          ...(!isModule && { verbatimModuleSyntax: false }),
          module: isModule ? ts.ModuleKind.ESNext : ts.ModuleKind.CommonJS,
          target: ts.ScriptTarget.ES2022 ?? ts.ScriptTarget.ESNext,
          noLib: true,
          types: [],
          preserveConstEnums: true,
          sourceMap: true,
          suppressOutputPathCheck: true,
        };
        const [code, map] = emit(ts, file, sources, options);
        return { code: keepLines(code, map, isModule ? 'module' : 'script'), format };
      };
      try {
        return emitAs(isModuleFile(file) ? 'module' : 'commonjs');
      } catch {
        // Top-level await and `import.meta` compile only as an ES module. Any other error is thrown again by this
        // attempt.
        return emitAs('module');
      }
    },
  };
}

/** Parsed files by their hash, since most are imported by many others. */
const parsed = new Map<string, TypeScript.SourceFile>();

function emit(
  ts: typeof TypeScript,
  file: string,
  sources: ReadonlyMap<string, Source>,
  options: TypeScript.CompilerOptions,
): [code: string, map: string] {
  const sourceOf = (name: string): Source | undefined => sources.get(join(name));
  const host: TypeScript.CompilerHost = {
    ...ts.createCompilerHost(options),
    fileExists: (name) => sourceOf(name) !== undefined,
    readFile: (name) => sourceOf(name)?.source,
    getSourceFile(name, version) {
      const found = sourceOf(name);
      if (found === undefined) return undefined;
      const key = `${ts.version} ${found.hash}`;
      if (!parsed.has(key)) parsed.set(key, ts.createSourceFile(name, found.source, version));
      return parsed.get(key);
    },
    // This method is deprecated, but `resolveModuleNameLiterals` needs TypeScript 5.
    resolveModuleNames: (specifiers, importer) =>
      specifiers.map((specifier) => {
        const target = sourceOf(importer)?.imports.get(specifier);
        return target !== undefined && sources.has(target)
          ? { resolvedFileName: target.replaceAll('\\', '/'), extension: ts.Extension.Ts }
          : undefined;
      }),
  };
  const program = ts.createProgram([file], options, host);
  const root = program.getSourceFile(file)!;
  const [problem] = program.getSyntacticDiagnostics(root);
  if (problem !== undefined) {
    const { line, character } = root.getLineAndCharacterOfPosition(problem.start);
    const message = ts.flattenDiagnosticMessageText(problem.messageText, ' ');
    throw new SyntaxError(`${file}:${line + 1}:${character + 1}: ${message}`);
  }
  const output: [string, string] = ['', '{"version":3,"sources":[],"names":[],"mappings":""}'];
  program.emit(root, (name, text) => void (output[name.endsWith('.map') ? 1 : 0] = text));
  return output;
}

/**
 * Moves the lines of generated code to the lines of its source, so that stacks and pages need no source map. The code
 * must have all its semicolons.
 *
 * @throws SyntaxError if the code is not of this type
 */
function keepLines(code: string, sourceMap: string, sourceType: 'script' | 'module'): string {
  const { Parser } = createRequire(import.meta.url)('acorn') as typeof Acorn;
  const map = new SourceMap(JSON.parse(sourceMap) as SourceMapPayload);
  let result = '';
  let line = 0;
  let previous = { end: 0, line: 1 };
  const onToken = ({ start, end, loc }: Acorn.Token): void => {
    if (loc!.start.line === previous.line && previous.end > 0) result += code.slice(previous.end, start);
    else {
      const { originalLine = 0 } = map.findEntry(loc!.start.line - 1, loc!.start.column) as { originalLine?: number };
      if (originalLine > line) result += '\n'.repeat(originalLine - line) + ' '.repeat(loc!.start.column);
      else result += ' ';
      line = Math.max(line, originalLine);
    }
    result += code.slice(start, end);
    line += loc!.end.line - loc!.start.line;
    previous = { end, line: loc!.end.line };
  };
  Parser.parse(code, { ecmaVersion: 'latest', sourceType, locations: true, allowReturnOutsideFunction: true, onToken });
  return result;
}
