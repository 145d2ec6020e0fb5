import type { CallCount } from '../checkers/core/claims/call-counts.ts';
import type { ClaimResult } from '../checkers/core/claims/claim-result.ts';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { OutputLine } from '../history/text/output-lines.ts';
import type { Miss } from '../nemesis/nemesis.ts';
import type { Deviation, TimeWindow } from '../simulation/deviations.ts';
import type { EventLog } from '../simulation/digest.ts';
import type { TracedRun } from '../simulation/trace.ts';
import type { Breakpoint } from './breakpoint.ts';
import type { Plan } from './plan.ts';

/** How a run ended early. A `message` is complete: it names the host, and ends with its last output. */
export type Ending =
  /** By the signal. */
  | { readonly type: 'stopped' }
  /** A host was not ready again after the last fault. No final operations were performed. */
  | { readonly type: 'not-recovered'; readonly host: string; readonly message: string }
  /** The same after damage to its disk, which is no bug. */
  | { readonly type: 'damaged'; readonly message: string }
  /** The test does not work: a host, a hook or a client function fails, or a file could not be written. */
  | { readonly type: 'failed'; readonly message: string };

/**
 * The record of a run. Nothing in it has been checked.
 *
 * @experimental
 */
export interface Run extends Pick<ClaimResult, 'faultEffects' | 'clientErrors' | 'uncalledOverrides'> {
  readonly plan: Plan;
  readonly history: History;
  /** Whether it ran on the kernel, which reports its events, coverage and messages. */
  readonly isSimulated: boolean;
  /** Digest of all events and all lines of the history: sixteen hexadecimal digits. */
  readonly digest: string;
  /** The digests after each 1,024 events. */
  readonly checkpoints: readonly string[];
  /** The number of the kernel's events or, without the kernel, of the history's entries. */
  readonly events: number;
  readonly coverage: Readonly<Record<string, number>>;
  /** Maxima of recorded values, by name. */
  readonly maxima: Readonly<Record<string, number>>;
  readonly misses?: readonly Miss[];
  readonly trace: TracedRun | undefined;
  /** The output of real processes on the history's clock, so negative before the clients start. */
  readonly output?: readonly OutputLine[];
  /** Absent if the run reached its end. */
  readonly ending?: Ending;
  /** For a simulated service that may hang: sentences about what each process waits for at the end. */
  readonly waits?: readonly string[];
  /** For a run with the fault `lost-call`: the distinct calls between its servers. */
  readonly calls?: readonly CallCount[];
  /** Set if another run of the plan should have been equal, but was not: a note with the first difference. */
  readonly unreplayable?: string;
  /** Why the run is no evidence that a guarantee holds. */
  readonly whyUntested?: string;
  /** For a test of services: name and version of the software behind each store, by role. For a program: its engine and its hash. */
  readonly engines?: Readonly<Record<string, string>>;
  /** The versions, files and variables that the run depends on, by name. A replay that differs lists those that have changed. */
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Index of each operation's invocation in the history, by its id in the plan. Operations that were not invoked are
   * missing. Shrinking uses it to keep the times of the remaining operations.
   */
  readonly invokedAt: ReadonlyMap<number, number>;
  /** The stack trace of each broken invariant, by its index in the history. */
  readonly stacks?: ReadonlyMap<number, string>;
  /** Possible deviations after the plan's last one; empty for a plan without `deviations`. */
  readonly choices: readonly Deviation[];
}

/**
 * The result of `Runner.run`: a history, and whatever else the runner knows.
 *
 * @experimental
 */
export type RunOutput = Pick<Run, 'history'> & Partial<Omit<Run, 'plan'>>;

/**
 * Options that observe a simulated run without influencing it. Plain data, except for `log`.
 *
 * @experimental
 */
export interface SimulateOptions {
  /** Records all messages for a replay. */
  readonly trace?: boolean;
  /** Returns the output of services as `Run.output`. */
  readonly keepsOutput?: boolean;
  /** Receives a text for every event, to compare two runs. */
  readonly log?: EventLog;
  /** Interrupts supervised processes at random real times, to test that this changes nothing. */
  readonly interrupt?: boolean;
  /** Time window for `Run.choices`; default: until the heal. */
  readonly deviable?: TimeWindow;
  /** Stops the run in a debugger. */
  readonly breakpoint?: Breakpoint;
}

/**
 * Options of any run. Those that `SimulateOptions` lacks are given only to runs that are saved.
 *
 * @experimental
 */
export interface RunOptions extends SimulateOptions {
  /** Stops the run at once, without final operations. */
  readonly signal?: AbortSignal;
  /** The folder of the run. What a runner writes there during the run survives if the command is killed. */
  readonly directory?: string;
  /** To be called with each entry of the history as it is recorded, so that a long run can stop at a violation. */
  readonly onOperation?: (operation: Operation) => void;
  /** To be called at the beginning of each phase, such as `starting db`; `nanos` is a time of the history. */
  readonly onProgress?: (message: string, nanos?: number) => void;
  /** Checks a finished run, for a runner that saves more evidence of failures. */
  readonly isViolated?: (output: RunOutput) => boolean;
}
