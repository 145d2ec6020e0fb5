import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { excerptOf } from '../../../history/text/last-output.ts';
import { EPOCH_MICROS } from '../../../simulation/clock.ts';
import { entryFile } from '../../../support/package-files.ts';
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../../../support/units.ts';
import { DISK_MEBIBYTES } from '../../definition/nodes/live-role.ts';
import { startOrderOf, startTimeoutOf } from '../../definition/nodes/role-life.ts';
import { NotSimulatedError, ServiceError } from '../../definition/tests/service-error.ts';
import { hostsOf, type Test } from '../../definition/tests/test.ts';
import { HOST_FOLDER, type StepListener, type SupervisorSession } from '../../hosts/linux/session.ts';
import { type Image, readImage } from '../../support/folder-image.ts';
import { inheritedEnvironment } from '../../support/node-environment.ts';
import { SERVICE_PROGRAMS } from '../../support/programs.ts';
import { storePreparation } from './launches.ts';
import { openHost, withAdvice } from './open-host.ts';
import { describeHost } from './role-context.ts';

const LOAD_MICROS = MICROS_PER_SECOND;
const ENVIRONMENT_FILE = `${HOST_FOLDER}/environment.json`;
const CACHES = ['__pycache__', 'node_modules'];

/**
 * Calls the `prepare` hooks of some roles, and returns the data folders of their hosts; none if no role has that hook. The
 * hooks run in a real Node under the supervisor, so that programs such as `initdb` write the same bytes each time.
 *
 * @throws ServiceError if a hook fails
 */
export function prepareData(test: Test, roles: readonly string[]): ReadonlyMap<string, Image> {
  const { nodes, file, exportName } = test;
  const prepared = startOrderOf(test).filter(
    (role) => roles.includes(role) && nodes[role]!.live!.prepare !== undefined,
  );
  if (prepared.length === 0) return new Map();
  const who = `cannot prepare the data of ${prepared.join(', ')}`;
  const hosts = roles.flatMap((role) => hostsOf(test, role).map((name) => describeHost(test, name)));
  const sizes = roles.map((role) => nodes[role]!.live!.diskMebibytes ?? DISK_MEBIBYTES);
  const launch = {
    argv: [
      process.execPath,
      fileURLToPath(entryFile(SERVICE_PROGRAMS.prepareMain)),
      ENVIRONMENT_FILE,
      file,
      exportName,
      ...prepared,
    ],
    cwd: dirname(file),
    env: prepared.every((role) => nodes[role]!.isStore === true)
      ? storePreparation(prepared.map((role) => nodes[role]!.live!))
      : inheritedEnvironment(),
  };
  return withAdvice(who, () => {
    const diskMebibytes = hosts.length * Math.max(...sizes);
    const { session, root } = openHost(test, hosts[0]!.name, {
      diskMebibytes,
      hasStateFolders: false,
      launches: [launch],
    });
    try {
      for (const { data } of hosts) mkdirSync(join(root, data), { recursive: true });
      writeFileSync(join(root, ENVIRONMENT_FILE), JSON.stringify(process.env));
      session.spawn(0, launch);
      runToExit(session, who, startTimeoutOf(test) * MICROS_PER_MILLI);
      const [stray] = readdirSync(join(root, HOST_FOLDER, 'changes')).filter((name) => !CACHES.includes(name));
      if (stray !== undefined)
        throw new NotSimulatedError(`${who}: "prepare" wrote to ${stray}, but only the hosts' data folders are kept.`);
      return new Map(hosts.map(({ name, data }) => [name, readImage(join(root, data))]));
    } finally {
      session.close();
    }
  });
}

/**
 * Runs the hooks' process until it exits. Its clock starts `timeoutMicros` before a run's start time, so any timestamps
 * it writes are in the past.
 */
function runToExit(session: SupervisorSession, who: string, timeoutMicros: number): void {
  const state = { output: '', hasExited: false };
  const failure = (problem: string): Error =>
    new ServiceError(`${who}: ${problem}.\n${excerptOf(state.output).join('\n')}`.trimEnd());
  const listener: StepListener = {
    onOutput: (_, text) => (state.output += text),
    onReport({ type, values }) {
      if (type === 'connect') throw failure('"prepare" has no network; use "afterReady" to reach the hosts');
      if (type === 'exit' && values.some((value) => value !== 0)) throw failure('"prepare" failed');
      state.hasExited ||= type === 'exit';
    },
  };
  const run = (fromMicros: number, untilMicros: number): void => {
    session.send({ type: 'seed', values: [fromMicros] });
    for (let micros = fromMicros; !state.hasExited && micros < untilMicros;)
      micros = session.step(micros, EPOCH_MICROS - timeoutMicros + micros, listener);
  };
  run(0, LOAD_MICROS);
  session.send({ type: 'terminate' });
  run(LOAD_MICROS, timeoutMicros);
  if (!state.hasExited) throw failure(`"prepare" timed out after ${timeoutMicros / MICROS_PER_SECOND} s`);
}
