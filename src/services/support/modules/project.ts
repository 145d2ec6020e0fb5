// Reads the package.json and tsconfig.json that apply to a file.
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type * as GetTsconfig from 'get-tsconfig';
import { memoized } from '../../../support/memoized.ts';
import { readText } from '../../../support/read-text.ts';

export interface Tsconfig {
  /** Includes the options inherited through `extends`. */
  readonly compilerOptions: GetTsconfig.TsConfigJson.CompilerOptions;
  /** The absolute paths that `paths` and `baseUrl` give for a specifier. */
  readonly pathsOf: (specifier: string) => readonly string[];
}

export function isTypeScript(file: string): boolean {
  return file.endsWith('ts') && /\.[cm]?ts$/.test(file);
}

export function isInstalled(file: string): boolean {
  return /[\\/]node_modules[\\/]/.test(file);
}

/** `module` or `commonjs`, if the file's extension or its package says which it is. */
export const declaredFormatOf: (file: string) => string | undefined = memoized((file: string) => {
  if (/\.[cm][jt]s$/.test(file)) return file.at(-3) === 'm' ? 'module' : 'commonjs';
  const manifest = /\.[jt]s$/.test(file) ? nearestFile(dirname(file), 'package.json') : undefined;
  // The scope of a package ends at node_modules.
  return manifest === undefined || isInstalled(manifest) !== isInstalled(file) ? undefined : typeOfPackage(manifest);
});

const typeOfPackage = memoized((manifest: string) => (JSON.parse(readText(manifest)) as { type?: string }).type);

/** Whether Node runs the file as an ES module, whatever its syntax. */
export function isModuleFile(file: string): boolean {
  return declaredFormatOf(file) === 'module';
}

/**
 * The nearest tsconfig.json of a TypeScript file that belongs to no installed package.
 *
 * @throws Error if it is invalid
 */
export function tsconfigOf(file: string): Tsconfig | undefined {
  const path = isTypeScript(file) && !isInstalled(file) ? nearestFile(dirname(file), 'tsconfig.json') : undefined;
  return path === undefined ? undefined : readTsconfig(path);
}

const readTsconfig = memoized((path: string): Tsconfig => {
  const { parseTsconfig, createPathsMatcher } = createRequire(import.meta.url)('get-tsconfig') as typeof GetTsconfig;
  try {
    const config = parseTsconfig(path);
    return {
      compilerOptions: config.compilerOptions ?? {},
      pathsOf: createPathsMatcher({ path, config }) ?? (() => []),
    };
  } catch (cause) {
    throw new Error(`cannot read ${path}: ${(cause as Error).message}`, { cause });
  }
});

/** The path of the file or folder with this name in a folder, or else in the nearest of its ancestors. */
export const nearestFile: (folder: string, name: string) => string | undefined = memoized(
  (folder: string, name: string) => {
    if (existsSync(join(folder, name))) return join(folder, name);
    return folder === dirname(folder) ? undefined : nearestFile(dirname(folder), name);
  },
);
