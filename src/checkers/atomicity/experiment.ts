// The experiments of an atomicity test, and their results in a history. All of this is plain data.
import type { Call, CallReply } from '../../history/call.ts';

/** One execution of an operation. */
export interface ExperimentRequest {
  readonly operation: string;
  /** 0 or 1. An operation may send different data for each. */
  readonly caller: number;
  /** The position of the host that `pick` returns, in a role with several. */
  readonly instance: number;
}

/** A call of a request: the one with this name that has this many predecessors of the same name. */
export interface CallPoint {
  readonly name: string;
  readonly occurrence: number;
}

/** One request runs until it reaches a call, which is held; or until it ends or blocks. */
export interface ScheduleStep {
  /** An index into `requests`. */
  readonly request: number;
  readonly until?: CallPoint;
  /** Set if the call passes, and its reply is held instead. */
  readonly holdsReply?: true;
}

/** Each request begins after the previous one has ended. */
export interface SerialOrder {
  readonly kind: 'serial';
  readonly requests: readonly ExperimentRequest[];
  /** Lets background work continue, and gives it this much time after each request. Otherwise it is paused. */
  readonly gapsMillis?: readonly number[];
  /** The name of calls for which no reply waits. They are held until all requests have ended. */
  readonly defers?: string;
}

/** Two requests take turns. After the last step, both continue at once. */
export interface Race {
  readonly kind: 'race';
  readonly requests: readonly ExperimentRequest[];
  readonly steps: readonly ScheduleStep[];
}

/** One request loses a connection, before a call or in place of its reply. It is retried if it fails. */
export interface Interruption {
  readonly kind: 'interruption';
  readonly requests: readonly ExperimentRequest[];
  readonly at: CallPoint;
  readonly loses: 'call' | 'reply';
  /** Gives background work this much time after the last attempt. */
  readonly gapMillis?: number;
}

/** Every experiment begins in the state that the test's `setup` has left. */
export type Experiment = SerialOrder | Race | Interruption;

export type Row = Readonly<Record<string, unknown>>;

/** A row that an experiment has inserted, updated or deleted; or an effect, as a new row of the table `effect:NAME`. */
export interface RowChange {
  readonly table: string;
  /** The columns that identify the row; empty if it has none. */
  readonly key: readonly string[];
  readonly before: Row | null;
  readonly after: Row | null;
  /** Set if the store will delete it by itself. */
  readonly expires?: true;
}

/** How a request ended. `refused` is a status of 400 to 499, or `Refused`. */
export interface Reply extends ExperimentRequest {
  readonly outcome: 'ok' | 'refused' | 'error' | 'timeout';
  /** The start of its result, or its error. */
  readonly text: string;
}

/** A call in a trial. */
export interface TrialCall extends Call {
  /** The index of its request in `replies`. */
  readonly request: number;
  /** Set if both requests were running, and nothing showed which of them had sent it. */
  readonly isGuessed?: true;
  readonly reply?: CallReply;
  /** `held` by the schedule, `blocked` until the other request continued, or lost by an interruption. */
  readonly fate?: 'held' | 'reply-held' | 'blocked' | 'lost' | 'reply-lost';
}

/** One execution of an experiment: the value of an observation `TRIAL`. */
export interface Trial {
  readonly experiment: Experiment;
  /** In the order of `requests`. An interruption has one for each attempt. */
  readonly replies: readonly Reply[];
  readonly changes: readonly RowChange[];
  /** Set if no request began before the previous one had its reply, and no call was lost. */
  readonly isSerial: boolean;
  /** The tables that its calls read and write, in lower case. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** In the order in which the stores executed them. Only for trials that matched no serial order at their time. */
  readonly calls?: readonly TrialCall[];
}

/** The service without any request: the value of the observation `BASELINE`, which precedes all trials. */
export interface Baseline {
  /** The tables that it reads and writes, in lower case, and those that it has changed in the end. */
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly changed: readonly string[];
  /** The time of day on the hosts, in milliseconds since 1970. */
  readonly nowMillis: number;
  /** Set if the plan lists its experiments, so that most operations are not raced. */
  readonly isCase: boolean;
}

/** The process of the following observations. */
export const EXPERIMENTER = 'experimenter';
export const BASELINE = 'baseline';
export const TRIAL = 'trial';
/** Follows the last trial. Its value lists the reasons for which the trials prove less than they should. */
export const LAST_TRIAL = 'end-of-trials';

/** Stores move their sequences beyond this number, each to a range of its own, so that a new id equals no other value. */
export const MIN_GENERATED_ID = 700_000_000;
export const IDS_PER_SEQUENCE = 100_000;

/** The names of the operations, sorted: two for a race, and one for an interruption. */
export function operationsOf({ requests }: Pick<Experiment, 'requests'>): readonly string[] {
  return requests.map(({ operation }) => operation).sort();
}

/** Such as `cancel + pay`, `pay interrupted`, or `pay, then cancel`. */
export function nameExperiment(experiment: Experiment): string {
  if (experiment.kind === 'serial')
    return experiment.requests.map(({ operation }) => operation).join(', then ') || 'no request';
  return operationsOf(experiment).join(' + ') + (experiment.kind === 'race' ? '' : ' interrupted');
}
