import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';

/** Folders whose code influences a run. */
const DECIDES_RUNS: readonly string[] = ['simulation', 'models', 'nemesis', 'workloads'];

/** Further folders whose code influences plans and verdicts. */
const DECIDES_VERDICTS: readonly string[] = ['history', 'checkers', 'claims', 'search'];

const ROOT: URL = new URL('../', import.meta.url);
const HASH_LENGTH = 16;

const known = new Map<readonly string[], string>();

/**
 * Version of the code that influences runs: the package's version and a SHA-256 hash of the installed simulation,
 * models, nemesis and workloads, without comments, and of the file of `--module`. Runs of a plan under equal versions
 * have equal digests.
 */
export function codeVersion(): string {
  const module = process.env['CAPCHECK_MODULE'];
  return versionOf(DECIDES_RUNS, module ? readFileSync(module, 'utf8') : '');
}

/** Version of the code that influences runs and verdicts. Equal requests under equal versions have equal results. */
export function resultVersion(): string {
  return versionOf(DECIDES_VERDICTS, codeVersion());
}

/** The version in package.json. */
export function packageVersion(): string {
  const manifest = JSON.parse(readFileSync(new URL('../package.json', ROOT), 'utf8')) as { version: string };
  return manifest.version;
}

function versionOf(folders: readonly string[], basis = ''): string {
  const version = known.get(folders) ?? `${packageVersion()}+${hashSources(folders, basis)}`;
  known.set(folders, version);
  return version;
}

function hashSources(folders: readonly string[], basis: string): string {
  const hash = createHash('sha256').update(basis);
  for (const folder of folders) {
    for (const path of listSources(new URL(`${folder}/`, ROOT), folder)) {
      hash.update(path);
      hash.update(withoutComments(readFileSync(new URL(path, ROOT), 'utf8')));
    }
  }
  return hash.digest('hex').slice(0, HASH_LENGTH);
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
