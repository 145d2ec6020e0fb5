import type { Anomaly, ExpectedVerdict } from '../../checkers/core/verdict.ts';
import type { FaultField, Turns } from '../../nemesis/draw-fault.ts';
import type { FaultStyle } from '../../nemesis/fault-names.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import type { AddedFault } from '../../nemesis/faults/custom.ts';
import type { Preset } from '../../nemesis/preset.ts';
import type { Upgrade } from '../../nemesis/upgrade.ts';
import type { Phases } from '../../simulation/phases.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Topology } from '../../simulation/topology.ts';
import { UsageError } from '../../support/errors.ts';
import type { Shard } from '../../support/shard.ts';
import type { PlannedOperation } from '../../workloads/planned-operation.ts';
import type { Random } from '../../workloads/random.ts';
import type { Plan, RecordedOptions, Settings } from '../plan.ts';
import type { Run, RunOptions, RunOutput } from '../run.ts';
import type { Secrets } from '../secrets/secrets.ts';
import type { Capabilities } from './capabilities.ts';
import type { Claim } from './claim.ts';
import type { DesignExperiment } from './experiments.ts';
import type { Override } from './overrides.ts';

/**
 * Reads required settings that are numbers. `settingRanges` limits their values.
 *
 * @throws UsageError for a missing setting, or one that is not a number
 */
export function numericSettings<Name extends string>(
  names: readonly Name[],
  settings: Settings,
): Readonly<Record<Name, number>> {
  const read = (name: Name): number => {
    const value = settings[name];
    if (typeof value === 'number') return value;
    throw new UsageError(`setting ${name} must be a number, but is ${value ?? 'missing'}.`);
  };
  return Object.fromEntries(names.map((name) => [name, read(name)])) as Record<Name, number>;
}

/** The same system with one bug. */
export interface Variant {
  readonly name: string;
  /** The bug, in a sentence. */
  readonly bug: string;
  /**
   * The anomaly that clients observe, by its name in the literature. If this is exactly one of the guarantee's anomaly
   * kinds, such as `stale-read`, then `run` and the tour choose a failure of that kind as their example.
   */
  readonly anomaly: string;
  /** The guarantee whose checker must report it. */
  readonly guarantee: string;
  /** A fault preset that reveals it. By default, the variant runs whatever the correct system runs. */
  readonly preset?: string;
}

/** The real system that a model is based on, and what the model adds to its description. Shown in reports. */
export interface Original {
  readonly company: string;
  /** Whether the real system's description states the CAP choice, or the model's author inferred it. */
  readonly choice: 'stated' | 'inferred';
  readonly exaggerations: readonly Exaggeration[];
}

/** A setting that is unrealistic on purpose, usually so that a rare event happens within a short run. */
export interface Exaggeration {
  /** Such as `leader lease`. */
  readonly setting: string;
  /** Its values in the model, with their unit. */
  readonly value: string;
  /** Omitted if the real value is not known. */
  readonly real?: string;
  /** One sentence. */
  readonly reason: string;
  /** Set if only some plans use this setting. The run report omits it if this returns false. */
  appliesTo?(plan: { readonly settings: Settings; readonly operations: readonly PlannedOperation[] }): boolean;
  /** The settings that turn the exaggeration off. Shrinking tries them, so a case keeps it only if needed. */
  readonly without?: Settings;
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

/** The nodes of a plan and their configuration. */
export type Cluster = Pick<SystemPlan, 'topology' | 'settings'>;

/** The allowed values of each setting: the integers of an inclusive range, or true and false. */
export type SettingRanges = Readonly<Record<string, readonly [min: number, max: number] | 'boolean'>>;

/** The measured times that a plan is fitted to, in microseconds. */
export interface Timing {
  /** Replaces `phases.healMicros`. */
  readonly healMicros: number;
  /** The time that the servers need to start. */
  readonly startMicros: number;
  /** Set if startup is slow: limits how many faults may restart servers. Each restarting kind still occurs once. */
  readonly maxRestarts?: number;
  /** Whether runs were lengthened to amortize their boot time. Fewer runs are then needed to cover all fault kinds. */
  readonly isLong?: boolean;
  /** Set if faults are injected one after another. */
  readonly turns?: Turns;
}

/**
 * How the user specified the code under test. Used to print commands that load the same code, and to compute the code
 * version.
 */
export interface CodeSource {
  /** The path of the user's module, as it was typed. */
  readonly module?: string;
  /** In the source of a catalogue: the further modules that the user has named. */
  readonly otherModules?: readonly string[];
  /** `--bin`, the arguments after `--` and each `--env`, as they were typed. A secret variable has only its name. */
  readonly bin?: { readonly path: string; readonly args: readonly string[]; readonly env?: readonly string[] };
  /** The flags that change or define the test. */
  readonly options: RecordedOptions;
  /** The `codeHash` of all loaded systems that have one. */
  readonly codeHashes: readonly string[];
}

/** A system, catalogue or result. If `source` is undefined, all code is bundled or was passed as an object. */
export interface HasSource {
  readonly source?: CodeSource | undefined;
}

/** A system under test: its claim, how to generate its plans, and how to build it in a simulation. */
export interface System extends Pick<FaultField, 'primaries' | 'whyImmune' | 'faultLimits'> {
  readonly name: string;
  /** Set if the system was derived from another, as by `--set`. */
  readonly design?: Design;
  /** One-line description. */
  readonly title: string;
  readonly claim: Claim;
  readonly variants: readonly Variant[];
  /** Names of the variants in the report of `capcheck tour`. A few seeds should reveal their bugs. Default: the first. */
  readonly tourVariants?: readonly string[];
  /** Set for a model of a real system. */
  readonly original?: Original;
  /** Faults in addition to the built-in ones. They are part of the fault model, and of the preset `everything`. */
  readonly faults?: readonly AddedFault[];
  /** Presets in addition to the built-in ones. */
  readonly presets?: readonly Preset[];
  /** How many seeds some presets get in the default search, by name. The search is `everything`, unless this adds others. */
  readonly shares?: Readonly<Record<string, number>>;
  /** Statements about the design, which `--experiment NAME` tests. */
  readonly experiments?: readonly DesignExperiment[];
  /** Set to false to run the system only when it is selected by name. */
  readonly runsByDefault?: boolean;
  /**
   * For a model: the number of events and waits after which a run is examined for a livelock. Default: 5,000 for each
   * operation, and at least a million for each ten seconds until the heal.
   */
  readonly maxSteps?: number;
  /** The preset and the number of operations that commands use if none are given. Default: the default search, and 200. */
  readonly defaults?: { readonly preset: string; readonly operations: number };
  /** Conditions that `capcheck explain` removes in turn, besides faults and operations. */
  readonly conditions?: readonly Condition[];
  /** The verdict that the test expects. Commands report the opposite verdict and exit with a non-zero code. */
  readonly expectedVerdict?: ExpectedVerdict;
  /** Secrets to redact in the results of its runs, besides those with common names or formats. `false` shows all. */
  readonly secrets?: Secrets | false;
  /** Executes its plans. `defineSystem` defaults to the simulation, with the nodes of `build`. */
  readonly runner: Runner;
  /** For a test: the flags that changed it. Plans record them. */
  readonly options?: RecordedOptions;
  /** How the user referred to the system's code. Set by `loadCatalogue`. */
  readonly source?: CodeSource | undefined;
  /** Identifies code that is not among the sources of its module, such as a compiled program. */
  readonly codeHash?: string;
  /** The names in a test's `faults`, which make up its `default` preset. */
  readonly defaultFaults?: readonly string[];
  /** Replaces fields of the `default` preset. */
  readonly defaultStyle?: Partial<Preset>;
  /** Declares a second version of a simulated system. Most runs of `everything` deploy it. */
  readonly upgrade?: Upgrade;
  /** Set if one of the test's nodes has a second version. Runs that never deploy it print a note. */
  readonly hasUpgrade?: true;
  /** Set if the test promises no durability. See `Plan.keepsWrites`. */
  readonly keepsWrites?: true;
  /** Set if the values in plans are placeholders for inputs computed at run time. See `Workload.inputs`. */
  readonly hasComputedInputs?: true;
  /** How to generate faults that are selected by kind. Default: about every 1.5 seconds, as in most presets. */
  readonly faultStyle?: FaultStyle;
  /** Set if faults are injected one after another. */
  readonly turns?: Turns;
  /** The servers by role, for scenarios. */
  readonly roles?: FaultField['roles'];
  /** Start times of the heal, the quiet period and the final operations, and the end. */
  readonly phases: Phases;
  /**
   * Set if plans are fitted to the measured speed of the system: their operations then come in bursts around the faults.
   *
   * @param isColdStart see `Plan.isColdStart`
   * @param isOpen see `Preset.isOpen`
   */
  measure?(isColdStart: boolean, operations: number, isOpen?: boolean): Timing;
  /** Estimates the CPU time of a run from the counts in `Run`. The default search of an open preset is sized by it. */
  estimateMicros?(events: number, socketWrites: number, systemCalls: number): number;
  /** Replaces `defaults.operations` by a number that suits the measured speed. */
  fitOperations?(): number;
  /** The servers that a fault kind may affect, if not all: clock faults may affect only time masters, for example. */
  faultTargets?(kind: FaultKind, topology: Topology): readonly string[];
  /** Chooses a random set of servers that can make progress. Default: a majority of voters, plus all non-voters. */
  drawCore?(random: Random, topology: Topology): readonly string[];
  drawTopology(random: Random): Topology;
  drawSettings(random: Random): Settings;
  /** The values that the claim covers. Other values run only if the user sets them. Default: any. */
  readonly settingRanges?: SettingRanges;
  /**
   * Returns true if the system can be built with this topology and these settings. Otherwise returns the reason to
   * reject the plan, such as `a quorum of 4 exceeds the 3 replicas`. Default: true.
   */
  supports?(this: void, cluster: Cluster): true | string;
  /**
   * Like `supports`, for a cluster that can be built but is too weak for the claim. It runs only with settings that the
   * user has chosen, so shrinking never ends up there.
   */
  covers?(this: void, cluster: Cluster): true | string;
  /** Generates about `count` operations for the fault phase, plus the final operations. */
  drawOperations(
    this: void,
    random: Random,
    topology: Topology,
    settings: Settings,
    count: number,
  ): readonly PlannedOperation[];
  /** The code that a variant replaces during its runs. @throws UnknownNameError for an unknown variant */
  overridesOf?(variant: string | null): readonly Override[];
  /** Adds the nodes, servers and clients, to a simulation that has not started. @throws for an invalid plan */
  build(simulation: Simulation, plan: SystemPlan): void;
}

/**
 * Executes plans. Planning, seeds, cases, shrinking, reports and reporters work with any runner.
 *
 * @experimental
 */
export interface Runner {
  /** Recorded in plans. */
  readonly name?: string;
  /**
   * `exact`: a plan always produces the same run. `repeat`: runs of the same plan can differ, so each is saved as it
   * happens, runs don't overlap, and replay and shrinking make several attempts.
   */
  readonly replay: 'exact' | 'repeat';
  /** The runner's capabilities. Each defaults to false. */
  readonly capabilities?: Partial<Capabilities>;
  /** The delays of its simulated runs, if not those of the usual network: `a message takes 5 ms`. */
  readonly delays?: string;
  /** Extra advice to print when a replay differs from its case. */
  readonly advice?: {
    /**
     * Describes the inputs that a case doesn't record, and that could explain the difference. If omitted, any
     * difference is reported as an internal error.
     */
    readonly divergence?: string;
    /** How to select the engine that a case names. */
    readonly engine?: string;
  };
  /** Returns true if the runner can inject this fault kind, or else the reason. Plans use only supported kinds. */
  supports(kind: FaultKind): true | string;
  /** Whether an unsupported kind could hit the system in production. Runs under its default faults then can't pass. */
  lacks?(kind: FaultKind): boolean;
  /**
   * Executes the plan's operations and faults. For each fault, record `start-KIND` and `stop-KIND` entries with the
   * process `nemesis` and the value `{ fault: id }`. A fault without these entries counts as skipped.
   */
  run(plan: Plan, context: RunContext): RunOutput | Promise<RunOutput>;
  /**
   * A smoke test, called before the first seed. Throws if the system fails even on this fault-free plan.
   *
   * @param drawFirst generates the plan that the command will run first, if known
   */
  tryOut?(plan: Plan, context: RunContext, drawFirst?: () => Plan): void;
  /** Throws a `UsageError` if one of these flags, by its camel-case name, has a value but does not apply. */
  checkFlags?(flags: Readonly<Record<string, unknown>>): void;
  /** Returns the reason to reject the plan of a case file, which has the shape that its schema requires. */
  whyInvalid?(plan: Plan): string | undefined;
  /**
   * Calls the system's generators or checks, and stops them if they seem never to end.
   *
   * @param multiple the time that they may take, in units of the time for one step of a run
   */
  guard?<T>(compute: () => T, operations: number, multiple?: number): T;

  // A runner may search for failures within one run, by choosing its own requests and their timing.

  /** Returns the plan for a part of that search. `--shard` and `--workers` then divide a run, instead of the seeds. */
  divide?(plan: Plan, division: Division): Plan;
  /**
   * Returns a minimal plan for the cause of an anomaly, which gets a case of its own. Undefined if there is none, or if
   * the run's plan is one already. Such a plan has no timing to vary, so one run decides whether its bug is fixed.
   */
  narrow?(run: Run, anomaly: Anomaly): Plan | undefined;
  /** Returns a bug report in Markdown for each cause. `shrink` and `explain` print them, instead of searching. */
  describeCauses?(run: Run): readonly string[];
  /** Returns the results of the search's parts, which a JUnit report lists as test cases. */
  partsOf?(run: Run): readonly PartResult[] | undefined;
}

/**
 * The second argument of `Runner.run`. A runner may ignore any part of it.
 *
 * @experimental
 */
export interface RunContext extends RunOptions {
  readonly system: System;
  /** For `tryOut`: don't start another run once `Date.now()` passes this value. */
  readonly deadline?: number;
}

/** How `--shard` and `--workers` divide the work of one run. */
export interface Division {
  readonly shard: Shard | undefined;
  readonly workers: number;
}

/** The result of one part of a run, such as the races of two operations. Plain data. */
export interface PartResult {
  readonly name: string;
  /** False if the part was left out, or if a gap in its coverage could hide a failure. */
  readonly isTested: boolean;
  readonly trials: number;
  /** The values of `Anomaly.cause` that this part has shown. */
  readonly causes: readonly string[];
  /** The failures that it has shown, but that the test accepts. */
  readonly accepted: readonly string[];
}

/** A system with some of its settings fixed, or checked only for something that it gives up. */
export interface Design {
  /** The name of the system as it was defined. */
  readonly system: string;
  readonly settings: Settings;
  /** `refusal`, or a name in `tradeoffs`. */
  readonly price?: string;
}
