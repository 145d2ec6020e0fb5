// Keeps `dist` up to date in a checkout. Vitest runs the sources but the CLI runs the build, so with a stale build, a
// seed that fails in a test could pass on replay.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { filesBelow } from './files-below.ts';
import { packageFile } from './package-files.ts';

const ROOT = fileURLToPath(packageFile(''));
const BUILD_SCRIPT = `${ROOT}scripts/build/build.ts`;
const INPUT_FOLDERS = ['src', 'vendor/porcupine-ts/src', 'histories/schema', 'scripts/build'];

/** The file in which a build records its `SourceStamp`. */
export const STAMP_FILE: string = `${ROOT}dist/sources.json`;

/** Two hashes of the build's input files. */
interface SourceStamp {
  /** A hash of file sizes and change times, which is quick to compute. */
  readonly metadata: string;
  /** A hash of file contents, which stays the same when a checkout is copied. */
  readonly contents: string;
}

export function stampSources(): SourceStamp {
  return { metadata: hashInputs(metadataOf), contents: hashInputs(readFileSync) };
}

/**
 * In a checkout, rebuilds `dist` if the sources have changed, and says so on standard error. An installed package has no
 * build script, and is left alone.
 *
 * @throws Error if the build fails
 */
export function refreshBuild(): void {
  if (!existsSync(BUILD_SCRIPT) || isBuildCurrent()) return;
  process.stderr.write('capcheck: the sources have changed; rebuilding.\n');
  const { status } = process
    .getBuiltinModule('node:child_process')
    .spawnSync(process.execPath, ['--import', 'tsx', BUILD_SCRIPT, '--no-types'], {
      cwd: ROOT,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
  if (status !== 0) throw new Error('the build failed, so nothing was run. Fix the errors above, and try again.');
}

function isBuildCurrent(): boolean {
  if (!existsSync(STAMP_FILE)) return false;
  const { metadata, contents } = JSON.parse(readFileSync(STAMP_FILE, 'utf8')) as SourceStamp;
  return metadata === hashInputs(metadataOf) || contents === hashInputs(readFileSync);
}

function metadataOf(path: string): string {
  const { size, ctimeMs } = statSync(path);
  return `${size} ${ctimeMs}`;
}

function hashInputs(read: (path: string) => string | Buffer): string {
  const paths = INPUT_FOLDERS.flatMap((folder) => filesBelow(ROOT + folder).map((path) => `${folder}/${path}`));
  // Editors keep hidden lock and swap files beside the sources.
  const inputs = paths.filter((path) => !path.includes('/.') && /\.(tsx?|json)$/.test(path));
  // Load `node:crypto` lazily, since an installed package never gets here and starts faster without it.
  const hash = process.getBuiltinModule('node:crypto').createHash('sha256');
  for (const path of ['package.json', ...inputs.sort()]) hash.update(path).update(read(ROOT + path));
  return hash.digest('hex');
}
