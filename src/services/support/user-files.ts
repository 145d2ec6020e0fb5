// Keeps real processes from changing the user's files. In a mount namespace, they get overlays, and all else is
// read-only. Without one, they get a copy of the project; see also `restrict-writes.ts`. These guard against accidents,
// and not against hostile code.
import { spawnSync } from 'node:child_process';
import {
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { attempt } from '../../support/attempt.ts';
import { cacheFolder } from '../../support/build-cache.ts';
import { ModuleError } from '../../support/errors.ts';
import { findProgram, SEARCH_PATH } from '../../support/find-program.ts';
import { memoized } from '../../support/memoized.ts';
import { inOwnLoopback, rights } from './machine.ts';
import { quoteForShell } from './processes.ts';
import { makeTemporaryFolder } from './temporary-folder.ts';

/** Programs expect to write here, as they do to their project and their home folder. */
const STATE_FOLDERS = ['/tmp', '/var', '/var/tmp', '/run'];
/** These hold no files of the user. */
const KERNEL_FOLDERS = ['/proc', '/sys', '/dev'];
const KERNEL_TYPES = ['autofs', 'nsfs', 'rpc_pipefs'];

const MANIFESTS = ['package.json', 'go.mod', 'pyproject.toml', 'requirements.txt', 'Cargo.toml', 'pom.xml', 'Gemfile'];
/** Python's virtual environments and the build folders of Cargo have one of these files. */
const MARKS_OF_PACKAGES = ['pyvenv.cfg', 'CACHEDIR.TAG'];

/** Whether an absolute path is the folder, or lies below it. */
function isWithin(path: string, folder: string): boolean {
  return join(path, sep).startsWith(join(folder, sep));
}

function ancestorsOf(path: string): readonly string[] {
  return path === dirname(path) ? [] : [dirname(path), ...ancestorsOf(dirname(path))];
}

/** Whether a folder holds many projects, as the home folder does. */
function isShared(folder: string): boolean {
  return realPaths([homedir(), tmpdir(), '/tmp']).some((shared) => isWithin(shared, folder));
}

function realPaths(paths: readonly string[]): readonly string[] {
  return [...new Set(paths.flatMap((path) => attempt(() => realpathSync(path)) ?? []))];
}

/** The repository that contains a folder, or else the outermost package, the working directory, or the folder itself. */
function projectOf(folder: string): string {
  const candidates = [folder, ...ancestorsOf(folder)].filter((one) => !isShared(one));
  return (
    candidates.find((one) => existsSync(join(one, '.git'))) ??
    candidates.findLast((one) => one === process.cwd() || MANIFESTS.some((name) => existsSync(join(one, name)))) ??
    folder
  );
}

/** The mounts that this process can reach, and that may hold files of the user. */
function listMounts(): readonly { readonly path: string; readonly isWritable: boolean }[] {
  const lines = readFileSync('/proc/self/mounts', 'utf8').trim().split('\n');
  return lines.flatMap((line) => {
    const [, escaped = '', type = '', options = ''] = line.split(' ');
    const path = escaped.replaceAll(/\\(\d{3})/g, (_, octal: string) =>
      String.fromCodePoint(Number.parseInt(octal, 8)),
    );
    const isOfKernel = KERNEL_TYPES.includes(type) || KERNEL_FOLDERS.some((folder) => isWithin(path, folder));
    return isOfKernel || !existsSync(path) ? [] : { path, isWritable: options.startsWith('rw') };
  });
}

/** The options of every overlay. With `xino`, folders have the same inode number in each run. */
export function overlayOptions(): string {
  return `index=off,xino=on${rights() === 'root' ? '' : ',userxattr'}`;
}

/** An empty folder, on which each namespace mounts its own layers. */
const stageFolder = memoized(() => realpathSync(makeTemporaryFolder('capcheck-layers-')));

export interface Overlays {
  /** A shell script that mounts them. Run it as root of a new mount namespace, in which its changes stay. */
  readonly script: string;
  /** Inside that namespace, the layers of the given folder, with the top one first. */
  readonly layers: readonly string[];
}

/**
 * Plans an overlay in memory on a folder, its project, and the folders in which programs keep state.
 * A folder that Linux refuses to overlay is read-only, like all others.
 *
 * @param kept folders that stay real and writable, as capcheck's cache does
 */
export function planOverlays(folder: string, kept: readonly string[]): Overlays {
  const stage = stageFolder();
  const own = realpathSync(folder);
  const real = realPaths([...kept, attempt(cacheFolder) ?? []].flat());
  const wanted = realPaths([own, projectOf(own), homedir(), tmpdir(), ...STATE_FOLDERS]);
  const roots = wanted.filter((path) => path !== '/');
  const mounts = listMounts();
  // An overlay doesn't show the mounts below its folder, so each of them needs a view of its own.
  const hidden = mounts.map(({ path }) => path).filter((path) => roots.some((root) => isWithin(path, root)));
  const views = [...new Set([...roots, ...hidden, ...real])].map((path, i) => {
    const isKept = real.includes(path) && !roots.includes(path);
    return { path, name: String(i), steps: isKept ? keepReal(path, String(i)) : overlay(path, String(i)) };
  });
  const script = [
    'set -e',
    'start=$PWD',
    `mount -t tmpfs tmpfs ${quoteForShell(stage)}`,
    `cd ${quoteForShell(stage)}`,
    ...mounts.filter(({ isWritable }) => isWritable).map(({ path }) => makeReadOnly(path)),
    'mkdir real',
    `mount --rbind ${quoteForShell(own)} real`,
    // Prepare all views before moving any, since a folder's view hides the real folders below it.
    ...views.map(({ name, steps }) => `if ${steps}; then : > ${name}.ready; fi 2> /dev/null`),
    ...views
      .toSorted((a, b) => a.path.length - b.path.length)
      .map(({ path, name }) => `[ ! -e ${name}.ready ] || mount -nc --move ${name}.view ${quoteForShell(path)}`),
    `mount -nc --rbind . ${quoteForShell(stage)}`,
    'cd "$start"',
  ].join('\n');
  return { script, layers: [join(stage, '0'), join(stage, 'real')] };
}

/** The table of mounts also lists those that later ones have covered. They can be neither changed nor reached. */
function makeReadOnly(path: string): string {
  const quoted = quoteForShell(path);
  return `mount -o remount,bind,ro ${quoted} || ! mountpoint -q ${quoted}`;
}

function keepReal(path: string, name: string): string {
  return `mkdir ${name}.view && mount --bind ${quoteForShell(path)} ${name}.view && mount -o remount,bind,rw ${name}.view`;
}

function overlay(path: string, name: string): string {
  const status = statSync(path);
  if (!status.isDirectory()) return `: > ${name}.view && mount --bind ${quoteForShell(path)} ${name}.view`;
  // The top of an overlay has the mode of its upper layer. A descriptor needs no escaping, unlike a path.
  const mode = ((status.mode & 0o7777) | 0o700).toString(8);
  const options = `lowerdir=/proc/self/fd/9,upperdir=${name},workdir=${name}.work,${overlayOptions()}`;
  return `mkdir -m ${mode} ${name} ${name}.work ${name}.view && mount -t overlay -o ${options} overlay ${name}.view 9< ${quoteForShell(path)}`;
}

/** Leaves a process in the background, which keeps the namespaces while capcheck and a file exist. Prints its id. */
const HOLD = ': > "$1"; while kill -0 "$0" && [ -e "$1" ]; do sleep 0.2; done < /dev/null > /dev/null 2>&1 & echo $!';

const loopbackPrefix = memoized(inOwnLoopback);

/**
 * Creates namespaces with overlays and a loopback network, for processes that start too often to mount their own.
 *
 * @param kept a temporary folder that stays real. The namespaces end when it is removed.
 * @returns the command prefix that enters them, in the folder `/`; undefined if this machine has no namespaces
 * @throws ModuleError if the overlays cannot be mounted
 */
export function openNamespaces(folder: string, kept: string): readonly string[] | undefined {
  const prefix = loopbackPrefix();
  if (prefix === undefined) return undefined;
  const script = `${planOverlays(folder, [kept]).script}\n${HOLD}`;
  const [program, ...args] = [...prefix, 'sh', '-c', script, String(process.pid), join(kept, '.held')];
  const env = { ...process.env, PATH: SEARCH_PATH };
  const { status, stdout, stderr } = spawnSync(program, args, { env, encoding: 'utf8' });
  if (status !== 0) throw new ModuleError(`cannot mount the overlays that protect your files: ${stderr.trim()}`);
  const enter = [findProgram('nsenter') ?? 'nsenter', `--target=${stdout.trim()}`, '--mount', '--net'];
  if (rights() === 'root') return [...enter, '--'];
  // Their user namespace makes every program root, so a nested one restores the user's own ids.
  const ownIds = [`--map-user=${process.getuid!()}`, `--map-group=${process.getgid!()}`];
  return [...enter, '--user', '--preserve-credentials', '--', 'unshare', '--user', ...ownIds];
}

/**
 * Copies the project that contains a folder, for a machine without mount namespaces. Installed packages are linked,
 * since they are large and can be installed again.
 *
 * @param parent the folder that receives the copy
 * @returns a function that gives a path's counterpart in the copy, or undefined for a path outside the project
 * @throws ModuleError if the folder belongs to no project that can be copied
 */
export function copyProject(folder: string, parent: string = tmpdir()): (path: string) => string | undefined {
  const project = projectOf(realpathSync(folder));
  if (isShared(project))
    throw new ModuleError(
      `without namespaces, programs run in a copy of their project, but ${project} is too large to copy. Move the test and its programs to a folder of their own.`,
    );
  const root = realpathSync(makeTemporaryFolder('capcheck-copy-', parent));
  // The copy keeps the whole path, so that Node still finds the packages of the folders above the project.
  const counterpartOf = (path: string): string => join(root, path.replace(':', ''));
  const link = (path: string, target: string): void => symlinkSync(target, counterpartOf(path), 'junction');

  function copy(from: string): void {
    // As for the program itself, an unreadable folder has no entries.
    for (const entry of attempt(() => readdirSync(from, { withFileTypes: true })) ?? []) {
      const path = join(from, entry.name);
      if (entry.isSymbolicLink()) {
        const target = resolve(from, readlinkSync(path));
        link(path, isWithin(target, project) ? counterpartOf(target) : target);
      } else if (entry.isFile()) copyFile(path, counterpartOf(path));
      else if (!entry.isDirectory() || isNeedless(path) || path === root) continue;
      else if (holdsPackages(path)) link(path, path);
      else {
        mkdirSync(counterpartOf(path));
        copy(path);
      }
    }
  }

  mkdirSync(counterpartOf(project), { recursive: true });
  copy(project);
  for (const packages of ancestorsOf(project).map((one) => join(one, 'node_modules')))
    if (existsSync(packages)) link(packages, packages);
  return (path) => (isWithin(realpathSync(path), project) ? counterpartOf(realpathSync(path)) : undefined);
}

/** Skips a file that has just been removed, or that this user may not read. */
function copyFile(from: string, to: string): void {
  try {
    copyFileSync(from, to, constants.COPYFILE_FICLONE);
  } catch (error) {
    if (!['ENOENT', 'EACCES'].includes((error as NodeJS.ErrnoException).code!)) throw error;
  }
}

/** Whether a folder is Git's, or has the results of earlier runs. */
function isNeedless(folder: string): boolean {
  return basename(folder) === '.git' || (basename(folder) === 'reports' && existsSync(join(folder, 'runs')));
}

function holdsPackages(folder: string): boolean {
  return basename(folder) === 'node_modules' || MARKS_OF_PACKAGES.some((name) => existsSync(join(folder, name)));
}
