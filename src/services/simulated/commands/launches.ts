import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { findProgram, SEARCH_PATH } from '../../../support/find-program.ts';
import { memoized } from '../../../support/memoized.ts';
import type { LiveRole, ProcessCommand, StartContext } from '../../definition/nodes/live-role.ts';
import { workingFolder } from '../../definition/nodes/working-folder.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { HOST_FOLDER, type Launch } from '../../hosts/linux/session.ts';
import { interpreterOf } from '../../support/machine.ts';
import { inheritedEnvironment, LOCALE, stablePath } from '../../support/node-environment.ts';

/** A folder with a link to each of a store's programs. */
const LINKS = `${HOST_FOLDER}/bin`;
const SYSTEM_FOLDERS = ['/usr/bin', '/bin', '/usr/sbin', '/sbin'];

/**
 * The processes of a host's commands.
 *
 * @param store the role, if it is a bundled store
 * @throws ServiceError if a program is not installed
 */
export function launchesOf(
  commands: readonly ProcessCommand[],
  { host, directory }: StartContext,
  store?: LiveRole,
): readonly Launch[] {
  return commands.map(({ argv, env, cwd, inheritsEnv }) => {
    const [name = '', ...args] = argv.map(String);
    const program = name.includes('/')
      ? name
      : findProgram(name, [env['PATH'] ?? [], SEARCH_PATH].flat().join(delimiter));
    if (program === undefined) {
      const advice = name.includes(' ') ? ' Give each argument as its own string.' : '';
      throw new ServiceError(`${host.name}: cannot start ${name}: it is not on the PATH.${advice}`);
    }
    const base = store
      ? storeLaunch(program, store)
      : { argv: [program], env: inheritsEnv ? inheritedEnvironment() : { PATH: stablePath() } };
    return {
      ...base,
      argv: [...base.argv, ...args],
      cwd: cwd === 'data' ? host.data : workingFolder(cwd, directory),
      env: { ...base.env, ...env, CAPCHECK_BIND: host.bind },
    };
  });
}

const linkTo = (path: string): string => join(LINKS, basename(path));

/** Java servers' start scripts prefer JAVA_HOME over the PATH. */
function locate(name: string): string | undefined {
  if (name.includes('/')) return name;
  const home = name === 'java' ? process.env['JAVA_HOME'] : undefined;
  return findProgram(name, home ? [join(home, 'bin'), SEARCH_PATH].join(delimiter) : SEARCH_PATH);
}

/**
 * Passes LD_LIBRARY_PATH on only if it contains a library that the program refers to. CI systems often set the variable
 * for unrelated tools.
 */
const libraryPathFor = memoized((program: string): Launch['env'] => {
  const { LD_LIBRARY_PATH = '' } = process.env;
  const libraries = LD_LIBRARY_PATH.split(delimiter)
    .flatMap((folder) => (statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(folder) : []))
    .filter((name) => name.includes('.so'));
  if (libraries.length === 0) return {};
  const named = new Set(readFileSync(program, 'latin1').match(/\blib[\w+.-]{1,80}/g));
  return libraries.some((name) => named.has(name)) ? { LD_LIBRARY_PATH } : {};
});

/**
 * How to start the program of a store, without its own arguments and variables.
 *
 * Starts a bundled store with the same arguments and environment, regardless of the user's shell or where the store is
 * installed.
 */
function storeLaunch(program: string, { tools = [] }: LiveRole): Omit<Launch, 'cwd'> {
  // Start scripts by their real path rather than through a link, because they use it to find the rest of their
  // installation.
  const isScript = interpreterOf(program) !== undefined;
  const linked = [...(isScript ? [] : [program]), ...tools.flatMap((name) => locate(name) ?? [])];
  return {
    argv: [isScript ? realpathSync(program) : linkTo(program)],
    env: { ...LOCALE, ...libraryPathFor(program), PATH: [LINKS, ...SYSTEM_FOLDERS].join(delimiter) },
    links: Object.fromEntries(linked.map((path) => [linkTo(path), realpathSync(path)])),
  };
}

/** The variables for the `prepare` hooks of stores. Their PATH has only the folders that they need, in the user's order. */
export function storePreparation(stores: readonly LiveRole[]): Launch['env'] {
  const programs = stores
    .flatMap(({ requires = [], tools = [] }) => [
      ...requires.flatMap((one) => ('program' in one ? one.program : [])),
      ...tools,
    ])
    .flatMap((name) => locate(name) ?? []);
  const order = SEARCH_PATH.split(delimiter).map((folder) => resolve(folder));
  const rankOf = (folder: string): number => order.indexOf(resolve(folder));
  const folders = programs.map(dirname).sort((a, b) => rankOf(a) - rankOf(b));
  const own = folders.map((folder) => realpathSync(folder)).filter((folder) => !SYSTEM_FOLDERS.includes(folder));
  const PATH = [...new Set([...own, ...SYSTEM_FOLDERS])].join(delimiter);
  return Object.assign({ ...LOCALE, PATH }, ...programs.map((program) => libraryPathFor(program)));
}
