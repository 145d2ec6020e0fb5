import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Fault as PlannedFault } from '../../src/nemesis/faults/catalogue.ts';
import { Nemesis } from '../../src/nemesis/nemesis.ts';
import type { CallLayer } from '../../src/services/definition/calls/call-layer.ts';
import type { Protocol } from '../../src/services/definition/calls/protocol.ts';
import type { PreparedNode, ProcessOptions } from '../../src/services/definition/nodes/node-implementation.ts';
import { SimulatedCluster } from '../../src/services/simulated/cluster.ts';
import { Simulation } from '../../src/simulation/simulation.ts';
import { zonePlace } from '../../src/simulation/topology.ts';

export interface RunOptions {
  readonly seed?: number;
  /** Default: 10 seconds. */
  readonly untilMs?: number;
  /** Ends the run early, when a host has logged this as its last line. */
  readonly untilLine?: string;
  readonly calls?: CallLayer;
  readonly trace?: boolean;
  /** Gets the output also of a run that fails. */
  readonly onOutput?: (text: string) => void;
  /** Settings of each process of `runPrograms`. */
  readonly process?: Partial<ProcessOptions>;
  readonly faults?: readonly PlannedFault[];
  /** The time at which they all end. Default: never. */
  readonly healMs?: number;
  /** Whether to ask what each process waits for at the end. */
  readonly withWaits?: boolean;
  /** Actions by their time in milliseconds. */
  readonly at?: Readonly<Record<number, (simulation: Simulation) => void>>;
}

export interface ServiceRun {
  readonly simulation: Simulation;
  /** The lines of output of each host. */
  readonly output: Readonly<Record<string, string[]>>;
  readonly digest: string;
  readonly waits: readonly string[];
  readonly wrongPorts: readonly string[];
  readonly limits: readonly string[];
}

/** The simulator can drain promises only from a callback of the event loop itself. */
export function outsidePromiseJob<T>(action: () => T): Promise<T> {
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
  hosts: Readonly<Record<string, Pick<PreparedNode, 'boot'> & { readonly protocol?: Protocol }>>,
  {
    seed = 1,
    untilMs = 10_000,
    untilLine,
    calls,
    onOutput,
    trace = false,
    at = {},
    faults = [],
    healMs,
    withWaits = false,
  }: RunOptions = {},
): Promise<ServiceRun> {
  const simulation = new Simulation(seed, { trace });
  const { kernel } = simulation;
  const output = Object.fromEntries(Object.keys(hosts).map((name): [string, string[]] => [name, []]));
  const cluster = new SimulatedCluster(simulation, {
    calls,
    recordsCalls: true,
    onOutput: (host, _, text) => {
      output[host]!.push(...text.trimEnd().split('\n'));
      onOutput?.(text);
    },
  });
  for (const [name, prepared] of Object.entries(hosts))
    cluster.addServer(name, zonePlace(0), prepared, prepared.protocol);
  for (const [ms, action] of Object.entries(at))
    kernel.scheduleAction(1000 * Number(ms), Number(ms), () => action(simulation));
  const nemesis = new Nemesis(simulation, faults);
  if (healMs !== undefined) kernel.scheduleAction(1000 * healMs, 0, () => nemesis.heal());
  return outsidePromiseJob(() =>
    cluster.run(() => {
      simulation.start();
      const isDone = (): boolean =>
        Object.values(output).some((lines) => lines.length > 0 && lines.at(-1) === untilLine);
      while (kernel.nextEventMicros <= 1000 * untilMs && !isDone()) kernel.runUntil(kernel.nextEventMicros);
      const waits = withWaits ? cluster.describeWaits() : [];
      return {
        simulation,
        output,
        digest: kernel.digest.text(),
        waits,
        wrongPorts: cluster.describeWrongPorts(),
        limits: cluster.describeLimits(),
      };
    }),
  );
}

/**
 * Writes files to a temporary folder and runs them. Each file at its top level is the program of the host with its base
 * name, and has a grace period of two seconds; files in subfolders are only there to be loaded.
 */
export async function runPrograms(files: Readonly<Record<string, string>>, options?: RunOptions): Promise<ServiceRun> {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'capcheck-service-')));
  const hosts: Record<string, PreparedNode> = {};
  for (const [name, text] of Object.entries(files)) {
    const entry = join(cwd, name);
    mkdirSync(dirname(entry), { recursive: true });
    writeFileSync(entry, text);
    const host = /^(\w+)\.[cm]?[jt]s$/.exec(name)?.[1];
    if (host !== undefined)
      hosts[host] = {
        boot: (machine) => void machine.spawn({ entry, cwd, ...options?.process }),
        graceMicros: 2_000_000,
      };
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

/** The interval of a planned fault, from times in milliseconds. */
export function during(fromMs: number, toMs: number, id = 1): Pick<PlannedFault, 'id' | 'atMicros' | 'durationMicros'> {
  return { id, atMicros: 1000 * fromMs, durationMicros: 1000 * (toMs - fromMs) };
}
