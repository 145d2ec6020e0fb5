import type { RecordedOptions, Settings } from '../system/system.ts';
import type { Fault } from '../nemesis/faults/catalogue.ts';
import type { Scenario } from '../nemesis/scenario.generated.ts';
import type { Deviation } from '../simulation/deviations.ts';
import type { PriorityPlan } from '../simulation/link-priorities.ts';
import type { Topology } from '../simulation/topology.ts';
import type { PlannedOperation } from '../workloads/planned-operation.ts';
import type { SkippedFault } from '../claims/claim-result.ts';

/** The input of a run: the same plan and code always give the same run. Plain data (JSON). */
export interface Plan {
  readonly format: 'capcheck-plan/1';
  readonly system: string;
  readonly variant: string | null;
  readonly seed: number;
  /** The preset from which the faults were drawn. For information only: a replay uses `faults`. */
  readonly preset: string;
  /** The fault outside the fault model for which the plan was drawn. */
  readonly pastContract: string | null;
  /** The user's scenario that the faults follow. `preset` is then `none`. */
  readonly scenario?: Scenario;
  readonly topology: Topology;
  readonly settings: Settings;
  readonly operations: readonly PlannedOperation[];
  readonly faults: readonly Fault[];
  /** The servers that heal, if not all do. */
  readonly core?: readonly string[];
  /** Whether all undisturbed messages take the mean latency of their link. This leaves fewer random decisions. */
  readonly steadyLatency?: true;
  /**
   * `ordered`: messages on a link arrive in the order in which they were sent, as on a TCP connection. By default, they
   * can overtake each other.
   */
  readonly links?: 'ordered';
  /** Priorities of links until the heal. */
  readonly priorities?: PriorityPlan;
  /** From this time on, random decisions use a new seed. Planned faults and operations stay. */
  readonly reseed?: Reseed;
  /** Deviations of single events, for the exhaustive search (see docs/how-to/exhaustive.md). */
  readonly deviations?: readonly Deviation[];
  /** Marks the plan of a program, and has the options of its test. It never names the program or its arguments. */
  readonly program?: RecordedOptions;
  /** Marks the plan of a live run: the setting of the test file, the duration, and a client's mean pause. */
  readonly live?: {
    readonly setting: string;
    readonly durationMicros: number;
    readonly paceMicros: number;
    /** The requested kinds of faults that the plan lacks. */
    readonly skippedFaults?: readonly SkippedFault[];
  };
}

/** A time at which the run gets a new seed. Steady latencies end there. */
export interface Reseed {
  readonly atMicros: number;
  readonly salt: number;
}

/** The input from which a plan is drawn. */
export interface PlanRequest {
  readonly system: string;
  readonly variant: string | null;
  readonly seed: number;
  readonly preset: string;
  readonly pastContract: string | null;
  /** A script that replaces the preset. */
  readonly scenario?: Scenario;
  /** Approximate number of client operations before the heal. */
  readonly operations: number;
}

/** Approximate number of client operations in a plan. */
export const DEFAULT_OPERATIONS = 200;

/** A request in which all but the system and the seed are optional. */
export type PartialRequest = Pick<PlanRequest, 'system' | 'seed'> & Partial<PlanRequest>;

/** Applies the defaults: the correct system, 200 operations, and the preset `everything` unless other faults are given. */
export function completeRequest(request: PartialRequest): PlanRequest {
  const { variant = null, pastContract = null, operations = DEFAULT_OPERATIONS } = request;
  const { preset = pastContract === null && request.scenario === undefined ? 'everything' : 'none' } = request;
  return { ...request, variant, preset, pastContract, operations };
}

/** Picks the fields of a `PlanRequest`. */
export function requestOf(within: PlanRequest): PlanRequest {
  const { system, variant, seed, preset, pastContract, operations, scenario } = within;
  return { system, variant, seed, preset, pastContract, operations, ...(scenario !== undefined && { scenario }) };
}
