import { dirname } from 'node:path';
import { entryFile, publicEntries } from '../../package-files.ts';
import type { Plan } from '../../search/plan.ts';
import { runPhases, type SimulateOptions } from '../../search/simulate.ts';
import { importFile } from '../../search/user-code.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { TracedRun } from '../../simulation/trace.ts';
import type { System } from '../../system/system.ts';
import { addClients } from '../../workloads/client-program.ts';
import { Cluster } from '../cluster.ts';
import type { Decoder, PreparedNode } from '../node-definition.ts';
import { decodeHttp } from './decode-http.ts';
import { completeTest } from './define-test.ts';
import { describeTraffic } from './describe-traffic.ts';
import { ServiceClient } from './service-client.ts';
import { describeSystem } from './system-of.ts';
import { hostsOf, type Test, type TestDefinition } from './test-definition.ts';
import type { PlainRun } from './thread-protocol.ts';

/** The entries that test files use. Client processes share them, instead of compiling a copy each. */
const SHARED_ENTRIES = ['capcheck', 'capcheck/service', 'capcheck/checkers', 'capcheck/simulation'];

interface RunOptions extends SimulateOptions {
  readonly onEvent: () => void;
}

/** Loads a test file, and prepares its nodes for runs in this thread. */
export async function prepareTest(file: string): Promise<PreparedTest> {
  const exported = (await importFile(file))['default'] as { readonly definition: TestDefinition };
  const test = completeTest(exported.definition, file);
  const nodes = new Map<string, PreparedNode>();
  process.on('exit', () => {
    for (const node of nodes.values()) node.close?.();
  });
  for (const [role, definition] of Object.entries(test.nodes))
    nodes.set(role, await definition.prepare({ role, directory: dirname(file) }));
  const sharedModules: Record<string, unknown> = {};
  for (const specifier of SHARED_ENTRIES)
    sharedModules[specifier] = await import(entryFile(publicEntries()[specifier]!).href);
  return new PreparedTest(test, nodes, sharedModules);
}

class PreparedTest {
  readonly #test: Test;
  readonly #system: System;
  /** By role. */
  readonly #nodes: ReadonlyMap<string, PreparedNode>;
  readonly #sharedModules: Readonly<Record<string, unknown>>;

  constructor(test: Test, nodes: ReadonlyMap<string, PreparedNode>, sharedModules: Readonly<Record<string, unknown>>) {
    this.#test = test;
    this.#system = describeSystem(test);
    this.#nodes = nodes;
    this.#sharedModules = sharedModules;
  }

  /** @throws SimulationError when the run failed. If the user's code is at fault, its cause is a ServiceError. */
  run(plan: Plan, options: RunOptions): PlainRun {
    const {
      history,
      trace,
      plan: _,
      ...run
    } = runPhases(this.#system, plan, options, (simulation, phases) => {
      simulation.kernel.watch(options.onEvent);
      const cluster = this.#build(simulation, plan);
      cluster.run(phases);
      this.#noteWiring(simulation, cluster);
    });
    const engines = [...this.#nodes].flatMap(([role, { engine }]) =>
      engine === undefined ? [] : [[role, engine] as const],
    );
    return {
      ...run,
      operations: history.operations,
      trace: trace && this.#readable(trace),
      ...(engines.length > 0 && { engines: Object.fromEntries(engines) }),
    };
  }

  /** A service that misses its store, for example because it reads another variable, may still answer. */
  #noteWiring({ recorder }: Simulation, cluster: Cluster): void {
    const unused = Object.entries(this.#test.nodes)
      .flatMap(([role, { isStore }]) => (isStore === true ? hostsOf(this.#test, role) : []))
      .filter((host) => !cluster.hasAccepted(host))
      .map(
        (host) => `Nothing connected to "${host}". Check the service's env, and that some operation uses this store.`,
      );
    const caveats = [...cluster.describeWrongPorts(), ...unused];
    if (caveats.length > 0) recorder.observe('nemesis', 'caveats', caveats);
  }

  #readable({ messages, annotations }: TracedRun): TracedRun {
    const decoderOf = (host: string): Decoder =>
      [...this.#nodes].find(([role]) => hostsOf(this.#test, role).includes(host))?.[1].decoder ?? decodeHttp;
    return { messages: describeTraffic(messages, decoderOf, dirname(this.#test.file)), annotations };
  }

  #build(simulation: Simulation, plan: Plan): Cluster {
    this.#system.build(simulation, plan);
    const cluster = new Cluster(simulation);
    for (const [role, node] of this.#nodes) {
      node.reset?.(plan.seed);
      const hosts = hostsOf(this.#test, role);
      for (const server of plan.topology.servers)
        if (hosts.includes(server.name)) cluster.addServer(server.name, server, node);
    }
    addClients(
      simulation,
      plan,
      this.#system.phases,
      (host) => new ServiceClient(cluster.machineOf(host), this.#test, this.#sharedModules),
    );
    const caveats = [...new Set([...this.#nodes.values()].flatMap((node) => node.caveats ?? []))];
    if (caveats.length > 0) simulation.recorder.observe('nemesis', 'caveats', caveats);
    return cluster;
  }
}
