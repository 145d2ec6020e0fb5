import { createHash } from 'node:crypto';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Jiti } from 'jiti';
import type { CodeSource, HasSource } from '../../definition/systems/system.ts';
import { attempt } from '../../support/attempt.ts';
import { hashPackage } from '../../support/hash-package.ts';
import { createJiti } from '../../support/jiti.ts';
import { CODE_ROOT, readManifest } from '../../support/package-files.ts';

const HASH_LENGTH = 16;

const CODE = /\.[cm]?[jt]s$/;
const SOURCE = /\.([cm]?[jt]s|sql)$/;
const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"]([^'"\n]+)['"]/g;
const PATH = /['"`]([\w./-]*[./]\w[\w-]*)\/?['"`]/g;
/** The folder of the installed package that contains a file. */
const PACKAGE = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;

/** Files are read once for each loaded module, since later changes do not affect the running code. */
const hashes = new Map<CodeSource | undefined, string>();

/**
 * Identifies the running code, as in `0.1.0+a9a82a9502e3398a`. The string consists of the package version and a hash of
 * capcheck's code and the user's sources. If there are programs under test, or flags that change the test, a second
 * hash is appended. Under the same code version, the same request produces the same digest and verdicts.
 */
export function codeVersion({ source }: HasSource): string {
  const { module, otherModules = [], codeHashes = [], options = {} } = source ?? {};
  const key = module === undefined ? undefined : source;
  const version =
    hashes.get(key) ?? `${readManifest().version}+${hashCode(fileURLToPath(CODE_ROOT), module, otherModules)}`;
  hashes.set(key, version);
  const identity = [...codeHashes, ...Object.entries(options)];
  if (identity.length === 0) return version;
  return `${version}.${createHash('sha256').update(JSON.stringify(identity)).digest('hex').slice(0, HASH_LENGTH)}`;
}

/** A code version without the hash of programs and flags. */
export function withoutTestIdentity(version: string): string {
  return version.replace(/(\+\w+)\.\w+$/, '$1');
}

/** Whether a code version is of an earlier release of capcheck. It then can't tell whether the test has changed too. */
export function isOfEarlierRelease(version: string): boolean {
  // With numbers of equal width, releases sort as texts do. The last character puts 1.5.0 after 1.5.0-dev.
  const releaseOf = (text: string): string =>
    `${text.split('+')[0]!.replace(/\d+/g, (number) => number.padStart(6, '0'))}~`;
  return releaseOf(version) < releaseOf(readManifest().version);
}

/** Hashes all code below `root`, and the modules with their sources. */
export function hashCode(root: string, module?: string, others: readonly string[] = []): string {
  return hashPackage(root, module ? [...others, module].flatMap(sourcesOf) : []).slice(0, HASH_LENGTH);
}

/**
 * Lists a module and the files that it depends on, by scanning its source text for imports and for paths to programs,
 * SQL files and migration folders. An installed package is represented by its package.json alone.
 */
export function sourcesOf(module: string): readonly string[] {
  const files = new Set([resolve(module)]);
  const resolveImport = importResolver();
  for (const file of files) {
    if (!CODE.test(file)) continue;
    const text = readFileSync(file, 'utf8');
    const imported = [...text.matchAll(IMPORT)].flatMap(([, specifier = '']) => resolveImport(specifier, file) ?? []);
    const named = [...text.matchAll(PATH)].flatMap(([, path = '']) => filesAt(path, dirname(file)));
    for (const found of [...imported, ...named]) {
      const [folder] = PACKAGE.exec(found) ?? [];
      const source = folder === undefined ? found : join(folder, 'package.json');
      if (attempt(() => statSync(source))?.isFile() === true) files.add(source);
    }
  }
  return [...files];
}

function importResolver(): (specifier: string, from: string) => string | undefined {
  const byFolder = new Map<string, Jiti>();
  return (specifier, from) => {
    if (/^capcheck(\/|$)/.test(specifier)) return undefined;
    const folder = dirname(from);
    if (!byFolder.has(folder)) byFolder.set(folder, createJiti(from, { tsconfigPaths: from.endsWith('ts') }));
    const url = byFolder.get(folder)!.esmResolve(specifier, { parentURL: pathToFileURL(from), try: true });
    return url?.startsWith('file:') === true ? fileURLToPath(url) : undefined;
  };
}

/**
 * Returns the source files that a path-like string refers to. Absolute paths are ignored, because most of them are HTTP
 * routes.
 */
function filesAt(path: string, folder: string): readonly string[] {
  const target = resolve(folder, path);
  if (path.startsWith('/') || PACKAGE.test(path)) return [];
  if (attempt(() => statSync(target))?.isDirectory() !== true) return SOURCE.test(target) ? [target] : [];
  const names = readdirSync(target, { recursive: true, encoding: 'utf8' });
  return names.flatMap((name) => (name.endsWith('.sql') ? [join(target, name)] : [])).sort();
}
