import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, readFileSync, statSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { createJiti } from './jiti.ts';

/** On Debian, only root has `ip`, `nft` and similar programs on the PATH. */
export const SEARCH_PATH: string = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`;

/** Whether there is a program with this name, or a file at this path from `directory`. A path may name a library, which is not executable. */
export function hasProgram(name: string, directory = '.'): boolean {
  return name.includes('/') ? existsSync(resolve(directory, name)) : findProgram(name) !== undefined;
}

/** The path of the first executable file with this name in a list of folders like the PATH. */
export function findProgram(name: string, searchPath: string = SEARCH_PATH): string | undefined {
  return searchPath
    .split(delimiter)
    .map((folder) => join(folder, name))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return statSync(path).isFile();
      } catch {
        return false;
      }
    });
}

/** URL of an npm package's module. Searches the project in `directory`, then this package. */
export function findPackage(name: string, directory: string = process.cwd()): string | undefined {
  const project = pathToFileURL(join(directory, 'package.json')).href;
  for (const place of [project, import.meta.url]) {
    const module = createJiti(place).esmResolve(name, { try: true });
    if (module !== undefined) return module;
  }
  return undefined;
}

/** Returns the copy of a module that belongs to the running simulated process; undefined outside such a process. */
type Importer = (name: string) => Promise<unknown> | undefined;

let importInProcess: Importer | undefined;
/** A cache, since clients import their library at each connection. */
const locations = new Map<string, string>();

/** Lets `importPackage` serve the simulated processes of this thread. */
export function redirectImports(importer: Importer): void {
  importInProcess = importer;
}

/**
 * The URL of a built-in module, or of a package in the project of `directory` or of the working directory.
 *
 * @throws Error when it is not installed
 */
export function locatePackage(name: string, directory?: string): string {
  if (name.startsWith('node:')) return name;
  const key = `${name} ${directory}`;
  const url = locations.get(key) ?? findPackage(name, directory) ?? findPackage(name);
  if (url === undefined) throw new Error(`the package ${name} is not installed: npm install ${name}`);
  locations.set(key, url);
  return url;
}

/**
 * Imports a client library, which is not a dependency of capcheck, or a built-in module that does I/O. Simulated
 * processes share capcheck's own modules, so a static import would give them the real network.
 *
 * @throws Error when it is not installed
 */
export function importPackage<Module>(name: string): Promise<Module> {
  return (importInProcess?.(name) ?? import(locatePackage(name))) as Promise<Module>;
}

/** Privileges of this process: `root` on the machine, root only `inside` a user namespace, or a normal `user`. */
export function rights(): 'root' | 'inside' | 'user' {
  if (process.getuid?.() !== 0) return 'user';
  const [, , length] = readFileSync('/proc/self/uid_map', 'utf8').trim().split(/\s+/);
  return length === '4294967295' ? 'root' : 'inside';
}

/** Id of the user and group `nobody`, which is the same on every Linux. */
export const NOBODY = 65_534;

/** Prefix of the command line for a program that refuses to run as root. */
export function asNobody(): readonly string[] {
  const as: Readonly<Record<ReturnType<typeof rights>, readonly string[]>> = {
    root: ['setpriv', `--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'],
    // This namespace has no other user. A nested one maps the same user to another id.
    inside: ['unshare', '--user', `--map-user=${NOBODY}`, `--map-group=${NOBODY}`],
    user: [],
  };
  return as[rights()];
}

/**
 * Prefix of the command line for a program in new network, mount, IPC and process namespaces. When it ends, the kernel
 * kills all processes inside, and removes mounts and interfaces. The shell is their first process, and reaps orphans.
 */
export function inNamespaces(): readonly string[] {
  const user = rights() === 'root' ? [] : ['--user', '--map-root-user'];
  const kinds = ['--net', '--mount', '--ipc', '--pid', '--fork', '--kill-child', '--mount-proc'];
  return ['unshare', ...user, ...kinds, 'sh', '-c', '"$@"; exit', 'sh'];
}

/** The error output of a program that fails in new namespaces; undefined if it succeeds. */
export function failureInNamespaces(...argv: readonly string[]): string | undefined {
  const [program = '', ...args] = [...inNamespaces(), ...argv];
  const { status, stderr } = spawnSync(program, args, { env: { ...process.env, PATH: SEARCH_PATH }, encoding: 'utf8' });
  return status === 0 ? undefined : (stderr ?? '').trim();
}

/** The reason why network namespaces are not available; undefined if they are. */
export function whyNoNamespaces(): string | undefined {
  if (process.platform !== 'linux') return 'network namespaces require Linux';
  const missing = ['unshare', 'nsenter', 'ip', 'nft'].filter((program) => !hasProgram(program));
  if (missing.length > 0) return `${missing.join(', ')} ${missing.length === 1 ? 'is' : 'are'} not installed`;
  const failure = failureInNamespaces('ip', 'link', 'set', 'lo', 'up');
  return failure === undefined ? undefined : `not permitted on this machine: ${failure}`;
}
