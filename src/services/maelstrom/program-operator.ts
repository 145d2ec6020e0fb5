import type { Ending } from '../../definition/run.ts';
import type { CustomKind } from '../../nemesis/faults/custom.ts';
import type { Operator } from '../../simulation/operating-system.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import { zonePlace } from '../../simulation/topology.ts';
import type { ResolvedTest } from '../definition/tests/test.ts';
import { SimulatedCluster } from '../simulated/cluster.ts';
import { HookProcess } from '../simulated/hook-process.ts';
import { HOOK_HOST } from '../simulated/role-operator.ts';
import { SimulatedFaults } from '../simulated/simulated-faults.ts';

/** Performs the faults of `defineFault` for programs. Like those of services, they run in a simulated Node process. */
export class ProgramOperator implements Operator {
  readonly standIn: string;
  #faults!: SimulatedFaults;

  constructor(
    simulation: Simulation,
    seed: number,
    test: ResolvedTest,
    sharedModules: Readonly<Record<string, unknown>>,
  ) {
    this.standIn = simulation.nodes[0]!.name;
    const cluster = new SimulatedCluster(simulation);
    simulation.addNode(HOOK_HOST, zonePlace(0), 'client', (host) => {
      const hooks = new HookProcess(cluster.machineOf(host), test, sharedModules);
      this.#faults = new SimulatedFaults(simulation, hooks, { seed, supervised: new Map() });
      return { receive: () => undefined };
    });
  }

  /** Set if a fault has not ended by the end of the run. */
  get ending(): Ending | undefined {
    const { ending, pending } = this.#faults;
    if (ending !== undefined || pending === 0) return ending;
    return { type: 'failed', message: 'the "stop" of a fault had not succeeded at the end of the run.' };
  }

  /** A program says that it leads by printing a line, so there is nobody to ask. */
  findLeader(done: () => void): void {
    done();
  }

  admitsFault(): boolean {
    return true;
  }

  beginFault(id: number, kind: CustomKind, servers: readonly string[]): () => void {
    return this.#faults.begin(id, kind, servers);
  }

  retire(): undefined {
    return undefined;
  }
}
