import { dirname } from 'node:path';
import type { Simulation } from '../../simulation/simulation.ts';
import type { TracedRun } from '../../simulation/trace.ts';
import { entryFile, publicEntries } from '../../support/package-files.ts';
import { loadTest } from '../../system/load-test.ts';
import type { Decoder, PreparedNode } from '../../system/node-definition.ts';
import type { Plan } from '../../system/plan.ts';
import { runPhases } from '../../system/run-phases.ts';
import type { SimulateOptions } from '../../system/run.ts';
import { ServiceError } from '../../system/service-error.ts';
import type { System } from '../../system/system.ts';
import { hostsOf, type ServiceTest, type TestOrigin } from '../../system/test-definition.ts';
import { addClients } from '../../workloads/client-program.ts';
import { Cluster } from '../cluster.ts';
import { decodeHttp } from './decode-http.ts';
import { describeTraffic } from './describe-traffic.ts';
import { ServiceClient } from './service-client.ts';
import { serviceSystem } from './service-system.ts';
import type { PlainRun } from './thread-protocol.ts';

/** The entries that test files use. Client processes share them, instead of compiling a copy each. */
const SHARED_ENTRIES = ['capcheck', 'capcheck/unstable/checkers', 'capcheck/unstable/simulation'];

interface WatchedOptions extends SimulateOptions {
  readonly onEvent: () => void;
}

/** Loads a test file, and prepares its nodes for runs in this thread. */
export async function prepareTest(origin: TestOrigin): Promise<PreparedTest> {
  const test = await loadTest(origin);
  const nodes = new Map<string, PreparedNode>();
  process.on('exit', () => {
    for (const node of nodes.values()) node.close?.();
  });
  for (const [role, definition] of Object.entries(test.nodes)) {
    if (definition.prepare === undefined)
      throw new ServiceError(`${role} cannot be simulated, since it is a command. Run this test with "capcheck live".`);
    nodes.set(role, await definition.prepare({ role, directory: dirname(test.file) }));
  }
  const sharedModules: Record<string, unknown> = {};
  for (const specifier of SHARED_ENTRIES)
    sharedModules[specifier] = await import(entryFile(publicEntries()[specifier]!).href);
  return new PreparedTest(test, nodes, sharedModules);
}

class PreparedTest {
  readonly #test: ServiceTest;
  readonly #system: System;
  /** By role. */
  readonly #nodes: ReadonlyMap<string, PreparedNode>;
  readonly #sharedModules: Readonly<Record<string, unknown>>;

  constructor(
    test: ServiceTest,
    nodes: ReadonlyMap<string, PreparedNode>,
    sharedModules: Readonly<Record<string, unknown>>,
  ) {
    this.#test = test;
    this.#system = serviceSystem(test);
    this.#nodes = nodes;
    this.#sharedModules = sharedModules;
  }

  /** @throws SimulationError when the run failed. If the user's code is at fault, its cause is a ServiceError. */
  run(plan: Plan, options: WatchedOptions): PlainRun {
    const { history, trace, ...run } = runPhases(plan, { ...options, system: this.#system }, (simulation, phases) => {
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
