import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import type { LiveRole, ProcessCommand, StartContext } from '../../definition/nodes/live-role.ts';
import { workingFolder } from '../../definition/nodes/working-folder.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import type { Launch } from '../../hosts/linux/session.ts';
import { findProgram, SEARCH_PATH } from '../../support/machine.ts';
import { LOCALE, storeLaunch } from './store-launch.ts';

/** The variables that locate a runtime and its libraries. */
const INHERITED =
  /^(HOME|LD_LIBRARY_PATH|PYTHON(PATH|HOME)|PYENV_(ROOT|VERSION)|VIRTUAL_ENV|CONDA_PREFIX|JAVA_HOME|CLASSPATH|GEM_(HOME|PATH)|DOTNET_ROOT)$/;

/** The PATH without the folders that `npx` and `npm run` add. */
function stablePath(): string {
  const folders = SEARCH_PATH.split(delimiter).filter((one) => !one.includes('node_modules') && existsSync(one));
  return [...new Set(folders)].join(delimiter);
}

/**
 * The few variables that programs inherit. The environment affects a program's memory addresses and system calls, so
 * inheriting more would make replays differ between shells.
 */
export function inheritedEnvironment(): Launch['env'] {
  const inherited = Object.entries(process.env)
    .filter(([name]) => INHERITED.test(name))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return { ...Object.fromEntries(inherited), PATH: stablePath(), ...LOCALE };
}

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
