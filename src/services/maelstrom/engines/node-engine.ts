// Runs a JavaScript or TypeScript program on the host that `node()` uses. It needs the thread of a `RunThread`.
import { Readable } from 'node:stream';
import { limitNamed } from '../../definition/limits.ts';
import { HOME } from '../../definition/nodes/node-implementation.ts';
import { NotSimulatedError } from '../../definition/tests/service-error.ts';
import type { Engine, HostedPlace, ProgramProcess, ProgramSpec, StepResult } from '../../hosts/engine.ts';
import { NodeProcess } from '../../hosts/node/process/node-process.ts';
import { FIRST_PID } from '../../hosts/node/process/process-manager.ts';
import { usedVariables } from '../../simulated/test-process.ts';
import { inheritedEnvironment } from '../../support/node-environment.ts';

/** The limits of this host that can break a program or its replay, and that the other engines don't have. */
const DECISIVE_LIMITS: readonly string[] = ['node-openssl-random', 'node-system-files'];
const NO_OUTPUT: StepResult = { stdout: '', stderr: '', wakeMicros: Infinity };

/** The timers and the disk of such a process are kernel events, so it reports after each event of its machine. */
function startHosted({ path, args, env }: ProgramSpec, place: HostedPlace): ProgramProcess {
  const { machine } = place;
  const lacks = (feature: string): Error => new NotSimulatedError(`${machine.host.name} uses ${feature}.`);
  let result = NO_OUTPUT;
  machine.tcp.onSend = () => machine.fail(lacks('the network'));
  machine.pipe = {
    write: (text) => void (result = { ...result, stdout: result.stdout + text }),
    flush() {
      const limit = DECISIVE_LIMITS.find((name) => machine.hasReached(name));
      if (limit !== undefined) throw lacks(limitNamed(limit).feature);
      const ofEvent = result;
      result = NO_OUTPUT;
      if (ofEvent !== NO_OUTPUT) place.onResult(ofEvent);
    },
  };
  const stdin = new Readable({ read: () => undefined });
  const variables = { ...inheritedEnvironment(), HOME, TMPDIR: '/tmp', CAPCHECK_DATA: HOME, ...env };
  const inherited = { variables, onUse: (name: string): void => void usedVariables.add(name) };
  const options = { entry: path, args, cwd: HOME, env: { ...env }, inherited, stdin };
  const process = new NodeProcess(machine, options, FIRST_PID, ({ code }) => (result = { ...result, exit: code }));
  // The open input keeps the process alive.
  process.handles.add(stdin);
  return {
    step(_clocks, input) {
      machine.runEvent(() => process.enter(() => stdin.push(input)));
      return NO_OUTPUT;
    },
    kill: () => machine.stop('crash'),
  };
}

export function openNodeEngine(program: ProgramSpec): Engine {
  return { name: 'node', isExact: true, hasDisk: true, start: ({ place }) => startHosted(program, place) };
}
