import { mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { NotSimulatedError, ServiceError } from '../../definition/tests/service-error.ts';
import { aliasesOf, allHosts, type Test } from '../../definition/tests/test.ts';
import { SupervisorError } from '../../hosts/linux/channel.ts';
import { stateFolders, temporaryEntries } from '../../hosts/linux/real-paths.ts';
import {
  HOST_FOLDER,
  type Isolation,
  type Launch,
  type SessionOptions,
  SupervisorSession,
} from '../../hosts/linux/session.ts';
import { parseAddress } from '../../hosts/tcp/addresses.ts';
import { writeFiles } from '../../support/folder-image.ts';
import { machineFiles } from './machine-files.ts';
import { describeHost } from './role-context.ts';

interface HostOptions extends SessionOptions, Pick<Isolation, 'hasInput'> {
  readonly diskMebibytes: number;
  /** Whether the home folder and the /var folders are writable. */
  readonly hasStateFolders: boolean;
  /** Every command that the host may run. */
  readonly launches: readonly Launch[];
}

/** Starts the session of a host. `root` is the path at which this process finds the host's files. */
export function openHost(test: Test, name: string, options: HostOptions): { session: SupervisorSession; root: string } {
  const addressOf = (host: string): string => describeHost(test, host).address;
  const mentioned = options.launches.flatMap(({ argv, env, cwd }) => [cwd, ...argv, ...Object.values(env).map(String)]);
  const links = new Map(options.launches.flatMap((launch) => Object.entries(launch.links ?? {})));
  const session = new SupervisorSession(options);
  const root = session.isolate({
    name,
    address: parseAddress(addressOf(name)),
    diskMebibytes: options.diskMebibytes,
    hasInput: options.hasInput,
    folder: realpathSync(dirname(test.file)),
    visible: temporaryEntries([dirname(test.file), ...mentioned, ...links.values()]),
    stateFolders: options.hasStateFolders ? stateFolders(options.launches.map(({ env }) => env)) : [],
  });
  const names = [...allHosts(test).map((host) => [host, host] as const), ...aliasesOf(test)];
  const files = machineFiles(
    name,
    new Map(names.map(([alias, host]) => [alias, addressOf(host)])),
    options.launches[0]?.env['HOME'],
  );
  writeFiles(join(root, HOST_FOLDER), files);
  for (const [path, target] of links) {
    mkdirSync(join(root, dirname(path)), { recursive: true });
    symlinkSync(target, join(root, path));
  }
  return { session, root };
}

/** Turns a failure of the supervisor into an error of the test. `who` names the host. */
export function withAdvice<T>(who: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof SupervisorError)) throw error;
    // Don't suggest a live run if the program is missing, since that would fail too.
    const Failure = error.message.startsWith('cannot start') ? ServiceError : NotSimulatedError;
    throw new Failure(`${who}: ${error.message}.`);
  }
}
