import type { Plan } from '../../../src/definition/plan.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import { buildTopology, type PlannedServer } from '../../../src/simulation/topology.ts';
import type { PlannedOperation } from '../../../src/workloads/planned-operation.ts';
import { Random } from '../../../src/workloads/random.ts';
import { simulatePlan, systemNamed } from '../bundled.ts';

export const SECOND = 1_000_000;

/** The differences from a system's usual cluster, with 20 operations and no faults. */
export interface PlanChanges extends Partial<Pick<Plan, 'settings' | 'faults'>> {
  readonly servers?: (usual: readonly PlannedServer[]) => readonly PlannedServer[];
  readonly clients?: number;
  /** A number of operations from the system's workload, or a list. In a list, the default is `c1` without a delay. */
  readonly operations?: number | readonly (Pick<PlannedOperation, 'f' | 'value'> & Partial<PlannedOperation>)[];
}

/** The heal is postponed to the end of the last fault. */
export function customPlan(name: string, changes: PlanChanges): Plan {
  const { operations = 20, faults = [] } = changes;
  const [system, random] = [systemNamed(name), new Random(name)];
  const usual = system.drawTopology(random);
  const servers = changes.servers?.(usual.servers) ?? usual.servers;
  const homes = servers.filter((server) => usual.clients.some(({ home }) => home === server.name));
  const topology = buildTopology(servers, { homes, clients: changes.clients ?? usual.clients.length });
  const settings = { ...system.drawSettings(random), ...changes.settings };
  return {
    format: 'capcheck-plan/1',
    system: name,
    variant: null,
    seed: 1,
    preset: 'none',
    outsideFaultModel: null,
    durationMicros: Math.max(system.phases.healMicros, ...faults.map((fault) => fault.atMicros + fault.durationMicros)),
    topology,
    settings,
    operations:
      typeof operations === 'number'
        ? system.drawOperations(random, topology, settings, operations)
        : operations.map((operation, id) => ({ id, client: 'c1', phase: 'chaos', thinkMicros: 0, ...operation })),
    faults: faults.map((fault, i) => ({ ...fault, id: i + 1 })),
  };
}

/** The interval of a fault for `customPlan`, in seconds. */
export function during(from: number, until: number): Pick<Fault, 'id' | 'atMicros' | 'durationMicros'> {
  return { id: 0, atMicros: from * SECOND, durationMicros: (until - from) * SECOND };
}

/** The names of the guarantees that a plan violates. */
export function violationsOf(plan: Plan): readonly string[] {
  const { guarantees } = simulatePlan(plan).result.claimResult;
  return guarantees.filter(({ verdict }) => verdict.verdict === 'violated').map(({ name }) => name);
}
