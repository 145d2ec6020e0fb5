import type { Host } from '../simulation/host.ts';
import type { Node, Place } from '../simulation/node.ts';
import type { Simulation } from '../simulation/simulation.ts';
import type { Machine, PreparedNode } from '../system/node-definition.ts';
import { installPlatform } from './platform/install.ts';
import { assertCanDrain } from './process/drain.ts';
import { BootedMachine, type Chassis } from './process/machine.ts';
import { Supervisor } from './process/supervisor.ts';
import { TcpStack } from './tcp/stack.ts';

export interface ClusterOptions {
  /** Receives the output of all hosts as it is written. */
  readonly onOutput?: Chassis['onOutput'];
}

/** The hosts of one run of services: nodes of a simulation that have TCP and can run Node processes. */
export class Cluster {
  readonly #simulation: Simulation;
  readonly #options: ClusterOptions;
  readonly #stacks = new Map<string, TcpStack>();
  readonly #chassis = new Map<Node, Chassis>();
  /** The latest boot of each host. */
  readonly #machines = new Map<Node, BootedMachine>();
  readonly #usedKeys = new Set<number>();

  constructor(simulation: Simulation, options: ClusterOptions = {}) {
    this.#simulation = simulation;
    this.#options = options;
    simulation.kernel.network.onReset = (isOnLink) =>
      [...this.#stacks]
        .map(([name, stack]) => stack.reset((peer) => isOnLink(name, peer) || isOnLink(peer, name)))
        .includes(true);
  }

  /** Adds a server, which boots the prepared node at the start of the run and after each crash. */
  addServer(name: string, place: Place, prepared: Pick<PreparedNode, 'boot'>): Node {
    const node = this.#simulation.addNode(name, place, 'server', (host) => {
      const machine = this.#boot(host);
      return { start: () => machine.runEvent(() => prepared.boot(machine)), receive: () => undefined };
    });
    // The host refuses connections even if a fault keeps it from booting.
    this.#chassisOf(node);
    return node;
  }

  /** Gives a machine to a node with a program of its own, such as a client. Call it once, in the program's factory. */
  machineOf(host: Host): Machine {
    return this.#boot(host);
  }

  /** Whether the server has accepted a connection so far. */
  hasAccepted(server: string): boolean {
    return this.#stacks.get(server)!.hasAccepted;
  }

  /** Sentences about connections to ports on which nothing has listened so far. */
  describeWrongPorts(): readonly string[] {
    return [...this.#stacks.values()].flatMap((stack) => stack.describeWrongPorts());
  }

  /**
   * Calls `simulate` with the platform installed. Afterwards it stops all machines and restores the real globals.
   *
   * @throws ServiceError if a program cannot start, never ends an event, or uses something that is not simulated
   * @throws Error inside a promise job, such as directly after an `await`
   */
  run<T>(simulate: () => T): T {
    assertCanDrain();
    const uninstall = installPlatform();
    try {
      const result = simulate();
      for (const { supervisor } of this.#chassis.values()) supervisor.assertStarted();
      return result;
    } finally {
      try {
        for (const machine of this.#machines.values()) machine.stop('end-of-run');
      } finally {
        uninstall();
      }
    }
  }

  #boot(host: Host): BootedMachine {
    const node = this.#simulation.nodeNamed(host.name);
    const machine = new BootedMachine(host, this.#chassisOf(node));
    this.#machines.set(node, machine);
    return machine;
  }

  #chassisOf(node: Node): Chassis {
    const known = this.#chassis.get(node);
    if (known !== undefined) return known;
    const tcp = new TcpStack(this.#simulation, node, this.#stacks);
    const { kernel } = this.#simulation;
    const { onOutput } = this.#options;
    const chassis = { kernel, node, tcp, supervisor: new Supervisor(), usedKeys: this.#usedKeys, onOutput };
    this.#stacks.set(node.name, tcp);
    this.#chassis.set(node, chassis);
    node.os = {
      receive: (from, segment) => tcp.receive(from, segment),
      kill: () => {
        tcp.kill();
        this.#machines.get(node)?.stop('crash');
      },
      losePower: () => {
        tcp.losePower();
        this.#machines.get(node)?.stop('power-loss');
      },
    };
    return chassis;
  }
}
