// Runs a program to its end, either on the real Linux or as a simulated command(), in surroundings that are alike.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { command } from '../../src/services/definition/nodes/command.ts';
import { SimulatedCluster } from '../../src/services/simulated/cluster.ts';
import { prepareSupervised } from '../../src/services/simulated/commands/supervised-role.ts';
import { inheritedEnvironment } from '../../src/services/support/node-environment.ts';
import { Simulation } from '../../src/simulation/simulation.ts';
import { zonePlace } from '../../src/simulation/topology.ts';
import { serviceTest } from './service-test.ts';

export interface Program {
  readonly argv: readonly string[];
  /** The working directory. A native run changes the real one; `$TMPDIR` is new in each run. */
  readonly folder: string;
}

interface Ending {
  /** Of both streams. */
  readonly output: string;
  /** `exit code 0`, or another reason. */
  readonly end: string;
}

const MAX_SILENT_SECONDS = 180;
const HANGS = `no output for ${MAX_SILENT_SECONDS} s`;

/** Only the first user namespace may start the interface. The shell stays, since process 1 ignores signals. */
const ISOLATE = [
  ...['--map-root-user', '--net', '--ipc', '--pid', '--mount-proc', '--kill-child', 'sh', '-c'],
  'PATH=$PATH:/sbin ip link set lo up && umask 022 && unshare --map-user=65534 --map-group=65534 "$@" 2>&1; exit $?',
  'sh',
];

/** As the user `nobody`, with processes of its own and no network but loopback. Needs `unshare` and `ip`. */
export async function runNatively({ argv, folder }: Program): Promise<Ending> {
  const env = { ...inheritedEnvironment(), PYTHONUNBUFFERED: '1', TMPDIR: mkdtempSync(join(tmpdir(), 'capcheck-')) };
  const child = spawn('unshare', [...ISOLATE, ...argv], {
    cwd: folder,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
  });
  const timer = setTimeout(() => child.kill('SIGKILL'), MAX_SILENT_SECONDS * 1000);
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    timer.refresh();
  });
  try {
    await once(child, 'close');
    return { output, end: child.killed ? HANGS : `exit code ${child.exitCode}` };
  } finally {
    clearTimeout(timer);
    rmSync(env.TMPDIR, { recursive: true, force: true });
  }
}

export function runSimulated(program: Program): Promise<Ending> {
  // Services cannot run inside a promise job.
  return new Promise((resolve) => setImmediate(() => resolve(new Promise((done) => done(simulate(program))))));
}

function simulate({ argv, folder }: Program): Ending {
  // A command that exits would be restarted.
  const script = '("$@") 2>&1; echo "exit code $?" >&2; exec sleep 1000000';
  const nodes = { host: command(['sh', '-c', script, 'sh', ...argv], { env: { TMPDIR: '/tmp' } }) };
  const test = serviceTest({ nodes, workload: 'unique-ids', client: () => ({}) }, join(folder, 'test.ts'));
  const simulation = new Simulation(1);
  const { kernel } = simulation;
  const state: { output: string; outputMicros: number; end?: string } = { output: '', outputMicros: 0 };
  const cluster = new SimulatedCluster(simulation, {
    onOutput(_, stream, text) {
      state.outputMicros = kernel.nowMicros;
      if (stream === 'stdout') state.output += text;
      else if (text.startsWith('exit code')) state.end = text.trimEnd();
    },
  });
  cluster.addServer('host', zonePlace(0), prepareSupervised(test).get('host')!);
  try {
    cluster.run(() => {
      simulation.start();
      while (state.end === undefined && kernel.nowMicros < state.outputMicros + MAX_SILENT_SECONDS * 1e6)
        kernel.runUntil(kernel.nowMicros + 1e6);
    });
  } catch (error) {
    state.end = String(error);
  }
  return { output: state.output, end: state.end ?? HANGS };
}
