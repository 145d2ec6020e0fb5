import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';

/** Folders whose code influences a run. */
const DECIDES_RUNS: readonly string[] = ['simulation', 'models', 'nemesis', 'workloads'];

/** Further folders whose code influences plans and verdicts. */
const DECIDES_VERDICTS: readonly string[] = ['history', 'checkers', 'claims', 'search'];

const ROOT: URL = new URL('../', import.meta.url);
const HASH_LENGTH = 16;

/** Hashes of the code in these two groups of folders. */
interface Hashes {
  readonly runs: string;
  readonly verdicts: string;
}

/** Defined in the bundle, as JSON, which spares each command the reading of some hundred files. */
declare const HASHES_OF_BUILD: string | undefined;

let hashes = typeof HASHES_OF_BUILD === 'string' ? (JSON.parse(HASHES_OF_BUILD) as Hashes) : undefined;
let knownCodeVersion: string | undefined;

/**
 * Version of the code that influences runs: the package's version and a SHA-256 hash of the installed simulation,
 * models, nemesis and workloads, without comments, and of the file of `--module`. Runs of a plan under equal versions
 * have equal digests.
 */
export function codeVersion(): string {
  const module = process.env['CAPCHECK_MODULE'];
  return (knownCodeVersion ??= versionOf('runs', module ? readFileSync(module, 'utf8') : ''));
}

/** Version of the code that influences runs and verdicts. Equal requests under equal versions have equal results. */
export function resultVersion(): string {
  return versionOf('verdicts', codeVersion());
}

/** The version in package.json. */
export function packageVersion(): string {
  const manifest = JSON.parse(readFileSync(new URL('../package.json', ROOT), 'utf8')) as { version: string };
  return manifest.version;
}

function versionOf(group: keyof Hashes, basis: string): string {
  hashes ??= hashFolders();
  const hash = createHash('sha256').update(hashes[group]).update(basis).digest('hex');
  return `${packageVersion()}+${hash.slice(0, HASH_LENGTH)}`;
}

/** Hashes the installed code. */
export function hashFolders(): Hashes {
  return { runs: hashSources(DECIDES_RUNS), verdicts: hashSources(DECIDES_VERDICTS) };
}

function hashSources(folders: readonly string[]): string {
  const hash = createHash('sha256');
  for (const folder of folders) {
    for (const path of listSources(new URL(`${folder}/`, ROOT), folder)) {
      hash.update(path);
      hash.update(withoutComments(readFileSync(new URL(path, ROOT), 'utf8')));
    }
  }
  return hash.digest('hex');
}

/** Removes comments that have their own lines. */
export function withoutComments(source: string): string {
  return source.replaceAll(/^[ \t]*(?:\/\/.*|\/\*(?:(?!\*\/)[^])*\*\/[ \t]*)\r?\n/gm, '');
}

/** Source files in a folder and its subfolders, sorted. Excludes declarations and source maps. */
function listSources(folder: URL, name: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((path) => `${name}/${path.replaceAll('\\', '/')}`)
    .filter((path) => /(?<!\.d)\.(ts|js)$/.test(path))
    .sort();
}
