import { join } from 'node:path';
import { command } from '../../src/services/definition/nodes/command.ts';
import type { NodeDefinition } from '../../src/services/definition/nodes/node-definition.ts';
import { SimulatedCluster } from '../../src/services/simulated/cluster.ts';
import { prepareSupervised } from '../../src/services/simulated/commands/supervised-role.ts';
import { EventLog } from '../../src/simulation/digest.ts';
import { Simulation } from '../../src/simulation/simulation.ts';
import { zonePlace } from '../../src/simulation/topology.ts';
import { serviceTest } from './service-test.ts';
import { temporaryFolder } from './temporary-folder.ts';

const PRELUDE = `
import errno, os, select, signal, socket, struct, sys, time
def outcome(action):
    try: return action()
    except OSError as error: return errno.errorcode.get(error.errno, type(error).__name__)
`;

/** A host that runs some Python, and then stays idle. `outcome(f)` is the result of `f`, or the name of its error. */
export function python(script: string): NodeDefinition {
  return command(['/usr/bin/python3', '-Sc', `${PRELUDE}if True:\n ${script}\ntime.sleep(1e6)`]);
}

interface HostsOptions {
  readonly seed?: number;
  readonly folder?: string;
  readonly isInterrupted?: boolean;
  /** Injects faults. `until` simulates up to a number of seconds. Ten more follow afterwards. */
  readonly script?: (simulation: Simulation, until: (seconds: number) => void) => void;
}

interface HostsRun {
  /** The lines of both streams, by host. */
  readonly output: Readonly<Record<string, readonly string[]>>;
  readonly log: readonly string[];
  readonly notes: readonly string[];
  readonly simulation: Simulation;
}

/** Simulates commands without clients. Each role has one host. */
export function runHosts(nodes: Record<string, NodeDefinition>, options: HostsOptions = {}): Promise<HostsRun> {
  const { seed = 1, folder = temporaryFolder(), isInterrupted = false, script } = options;
  const run = (): HostsRun => {
    const test = serviceTest({ nodes, workload: 'unique-ids', client: () => ({}) }, join(folder, 'test.ts'));
    const roles = prepareSupervised(test);
    const log = new EventLog();
    const output: Record<string, string[]> = {};
    const simulation = new Simulation(seed, { log });
    const { kernel } = simulation;
    const cluster = new SimulatedCluster(simulation, {
      isInterrupted,
      onOutput: (host, _, text) => (output[host] ??= []).push(...text.trimEnd().split('\n')),
    });
    for (const [name, role] of roles) cluster.addServer(name, zonePlace(0), role);
    cluster.run(() => {
      simulation.start();
      script?.(simulation, (seconds) => kernel.runUntil(seconds * 1e6));
      kernel.runUntil(kernel.nowMicros + 10e6);
    });
    const notes = [...cluster.describeWrongPorts(), ...cluster.describeLimits()];
    return { output, log: log.entries.map(({ text }) => text), notes, simulation };
  };
  // Services cannot run inside a promise job.
  return new Promise((resolve) => setImmediate(() => resolve(new Promise((done) => done(run())))));
}
