import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Cluster } from '../../src/service/cluster.ts';
import type { PreparedNode } from '../../src/system/node-definition.ts';
import { Simulation } from '../../src/simulation/simulation.ts';
import { zonePlace } from '../../src/simulation/topology.ts';

export interface RunOptions {
  readonly seed?: number;
  /** Default: 10 seconds. */
  readonly untilMs?: number;
  /** Ends the run early, when a host has logged this as its last line. */
  readonly untilLine?: string;
  readonly trace?: boolean;
  /** Actions by their time in milliseconds. */
  readonly at?: Readonly<Record<number, (simulation: Simulation) => void>>;
}

export interface ServiceRun {
  readonly simulation: Simulation;
  /** The lines of output of each host. */
  readonly output: Readonly<Record<string, string[]>>;
  readonly digest: string;
}

function outsidePromiseJob<T>(action: () => T): Promise<T> {
  return new Promise((resolve, reject: (reason: Error) => void) => {
    setImmediate(() => {
      try {
        resolve(action());
      } catch (error) {
        reject(error as Error);
      }
    });
  });
}

/** Runs hosts by name, with no workload: each program is its own client. */
export function runHosts(
  hosts: Readonly<Record<string, Pick<PreparedNode, 'boot'>>>,
  { seed = 1, untilMs = 10_000, untilLine, trace = false, at = {} }: RunOptions = {},
): Promise<ServiceRun> {
  const simulation = new Simulation(seed, { trace });
  const { kernel } = simulation;
  const output = Object.fromEntries(Object.keys(hosts).map((name): [string, string[]] => [name, []]));
  const cluster = new Cluster(simulation, {
    onOutput: (host, _, text) => output[host]!.push(...text.trimEnd().split('\n')),
  });
  for (const [name, prepared] of Object.entries(hosts)) cluster.addServer(name, zonePlace(0), prepared);
  for (const [ms, action] of Object.entries(at))
    kernel.scheduleAction(1000 * Number(ms), Number(ms), () => action(simulation));
  return outsidePromiseJob(() =>
    cluster.run(() => {
      simulation.start();
      const isDone = (): boolean =>
        Object.values(output).some((lines) => lines.length > 0 && lines.at(-1) === untilLine);
      while (kernel.nextEventMicros <= 1000 * untilMs && !isDone()) kernel.runUntil(kernel.nextEventMicros);
      return { simulation, output, digest: kernel.digest.text() };
    }),
  );
}

/**
 * Writes files to a temporary folder and runs them. Each file at its top level is the program of the host with its base
 * name; files in subfolders are only there to be loaded.
 */
export async function runPrograms(files: Readonly<Record<string, string>>, options?: RunOptions): Promise<ServiceRun> {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'capcheck-service-')));
  const hosts: Record<string, Pick<PreparedNode, 'boot'>> = {};
  for (const [name, text] of Object.entries(files)) {
    const entry = join(cwd, name);
    mkdirSync(dirname(entry), { recursive: true });
    writeFileSync(entry, text);
    const host = /^(\w+)\.[cm]?[jt]s$/.exec(name)?.[1];
    if (host !== undefined) hosts[host] = { boot: (machine) => void machine.spawn({ entry, cwd }) };
  }
  try {
    return await runHosts(hosts, options);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** The output of one CommonJS program, whose top level may use `await`. */
export async function outputOf(program: string, options?: RunOptions): Promise<readonly string[]> {
  return (await runPrograms({ 'app.cjs': `(async () => {${program}\n})()` }, options)).output['app']!;
}

type Fault = (simulation: Simulation) => void;

/** A fault that calls a method of the simulation for a host. */
export function on(
  host: string,
  method: 'crash' | 'restart' | 'losePower' | 'loseDisk' | 'beginPause' | 'endPause',
): Fault {
  return (simulation) => simulation[method](simulation.nodeNamed(host));
}
