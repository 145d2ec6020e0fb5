import type { ExpectedVerdict } from '../claims/expected-verdict.ts';
import type { Claim } from '../claims/vocabulary.ts';
import type { FaultKind } from '../nemesis/faults/catalogue.ts';
import type { TimeWindow } from '../simulation/deviations.ts';
import type { Simulation } from '../simulation/simulation.ts';
import type { Topology } from '../simulation/topology.ts';
import type { Phases } from '../workloads/client-program.ts';
import type { PlannedOperation } from '../workloads/planned-operation.ts';
import type { Random } from '../workloads/random.ts';
import type { Scenario } from '../nemesis/scenario.generated.ts';
import type { CustomFaultDefinition } from '../nemesis/faults/custom.ts';
import type { Preset } from '../nemesis/preset.ts';

/** Parameters of a model by name, such as quorum sizes and timeouts. Plain data. */
export type Settings = Readonly<Record<string, number | boolean>>;

/**
 * Reads settings that must be positive integers.
 *
 * @throws RangeError for any other value
 */
export function positiveSettings<Name extends string>(
  names: readonly Name[],
  settings: Settings,
): Readonly<Record<Name, number>> {
  const read = (name: Name): number => {
    const value = settings[name];
    if (typeof value === 'number' && Number.isInteger(value) && value > 0) return value;
    throw new RangeError(`setting "${name}" must be a positive integer, not ${String(value)}`);
  };
  return Object.fromEntries(names.map((name) => [name, read(name)])) as Record<Name, number>;
}

/** The options of `capcheck maelstrom`, by their names in camel case. Plain data. */
export type RecordedOptions = Readonly<Record<string, string | number | readonly string[]>>;

/** Facts about a system whose nodes are external programs. */
export interface ProgramFacts {
  readonly options: RecordedOptions;
  /** Identifies the programs' code. */
  readonly hash: string;
  /** False if the programs run in real time, so that a plan gives a different run each time. */
  readonly isExact: boolean;
}

/** The same system with one bug. */
export interface Variant {
  readonly name: string;
  /** The bug, in a sentence. */
  readonly bug: string;
  /** The anomaly that clients observe, by its name in the literature. */
  readonly anomaly: string;
  /** The guarantee whose checker must report it. */
  readonly guarantee: string;
  /** A fault preset that reveals it. */
  readonly preset: string;
}

/** A source of failures other than faults. `explain` removes it to check whether a failure depends on it. */
interface Condition {
  readonly name: string;
  /** A description of the run without it. */
  readonly without: string;
  /** The settings that remove it. */
  readonly settings: Settings;
}

/** The part of a plan that a system needs. */
export interface SystemPlan {
  /** Name of a variant; null for the correct system. */
  readonly variant: string | null;
  readonly topology: Topology;
  readonly settings: Settings;
  readonly operations: readonly PlannedOperation[];
}

/** A workload small enough to run all its schedules. */
export interface SmallWorkload extends Pick<SystemPlan, 'topology' | 'settings' | 'operations'> {
  /** The window in which the schedule is varied, in microseconds; by default until the heal. */
  readonly deviable?: TimeWindow;
}

/** A system under test: its claim, how to draw its plans, and how to build it in a simulation. */
export interface System {
  readonly name: string;
  /** One-line description. */
  readonly title: string;
  readonly claim: Claim;
  readonly variants: readonly Variant[];
  /** Faults in addition to the built-in ones. They are part of the fault model, and of the preset `everything`. */
  readonly faults?: readonly CustomFaultDefinition[];
  /** Presets in addition to the built-in ones. */
  readonly presets?: readonly Preset[];
  /** Scripts of real outages, which `--scenario NAME` runs. Variants can name them like presets. */
  readonly incidents?: readonly Scenario[];
  /** For `live --scenario`: the variant that has the same weakness as a setting of the real store, by setting. */
  readonly liveVariants?: Readonly<Record<string, string>>;
  /** False for a system that commands run only when it is named. */
  readonly runsByDefault?: boolean;
  /** The preset and the number of operations that commands use if none are given. Default: all presets, and 200. */
  readonly defaults?: { readonly preset: string; readonly operations: number };
  /** Conditions that `capcheck explain` removes in turn, besides faults and operations. */
  readonly conditions?: readonly Condition[];
  /** The verdict that a test expects. Commands point out the opposite one, and then do not exit with 0. */
  readonly expectedVerdict?: ExpectedVerdict;
  readonly program?: ProgramFacts;
  /** Start times of the heal, the quiet period and the final operations, and the end. */
  readonly phases: Phases;
  /** The servers that a fault kind may affect, if not all: clock faults may affect only time masters, for example. */
  faultTargets?(kind: FaultKind, topology: Topology): readonly string[];
  /** Why a kind of fault cannot affect this system, even in a scenario; undefined if it can. */
  whyImmune?(kind: FaultKind): string | undefined;
  /** Draws a set of servers that suffices for progress. Default: a majority of the voters and all non-voters. */
  drawCore?(random: Random, topology: Topology): readonly string[];
  drawTopology(random: Random): Topology;
  drawSettings(random: Random): Settings;
  /** Draws about `count` operations for the fault phase, and the final ones. */
  drawOperations(
    this: void,
    random: Random,
    topology: Topology,
    settings: Settings,
    count: number,
  ): readonly PlannedOperation[];
  /** All workloads of this size, for systems that are small enough for exhaustive search. */
  smallWorkloads?(servers: number, operations: number): readonly SmallWorkload[];
  /** Throws if the system is set up wrongly. Commands call it once, so that not every run reports the same error. */
  tryOut?(): void;
  /** Adds the nodes, servers and clients, to a simulation that has not started. */
  build(simulation: Simulation, plan: SystemPlan): void;
}
