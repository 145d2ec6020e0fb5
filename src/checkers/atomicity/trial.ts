// The results of experiments, as a history has them. All of this is plain data.
import type { Call, CallReply } from '../../history/call.ts';
import type { Exchange } from '../../history/exchange.ts';
import { type Experiment, isRequest, type Job, type Request } from './experiment.ts';

export type Row = Readonly<Record<string, unknown>>;

/** A row that a trial has inserted, updated or deleted; or an effect, as a new row of the table `effect:NAME`. */
export interface RowChange {
  readonly table: string;
  /** The columns that identify the row; empty if it has none. */
  readonly key: readonly string[];
  readonly before: Row | null;
  readonly after: Row | null;
  /** Set if the store will delete it by itself. */
  readonly expires?: true;
  /** Set for a job that has failed, and that its queue will run again. */
  readonly isRetried?: true;
}

/** How a request ended. */
export interface Reply extends Request {
  /** `refused` is a status of 400 to 499, or `Refused`. */
  readonly outcome: 'ok' | 'refused' | 'error' | 'timeout';
  /** That of the error or the `Response` that the operation gave. */
  readonly status?: number;
  /** The result of the operation, or the message of its error. */
  readonly body: unknown;
  /** The methods of the requests that it sent with `http`. */
  readonly methods: readonly string[];
}

export interface FinishedJob extends Job {
  /** Whether it has changed data or recorded an effect. */
  readonly hasWritten: boolean;
}

/** A call in a trial. */
export interface TrialCall extends Call {
  /** The index of its sender in `actors`. */
  readonly actor: number;
  /** Set if several actors were running, and nothing showed which of them had sent it. */
  readonly isGuessed?: true;
  readonly reply?: CallReply;
  /** `held` by the schedule, `blocked` until the other actor continued, or lost by an interruption. */
  readonly fate?: 'held' | 'held-halfway' | 'reply-held' | 'blocked' | 'lost' | 'reply-lost';
}

/** One execution of an experiment: the value of an observation `TRIAL`. */
export interface Trial {
  readonly experiment: Experiment;
  /** Those of the experiment, followed by any retries and further jobs. */
  readonly actors: readonly (Reply | FinishedJob)[];
  readonly changes: readonly RowChange[];
  /** The ranges of values that sequences have handed out. */
  readonly drawn: readonly (readonly [first: number, last: number])[];
  /** The time of day, in milliseconds since 1970. */
  readonly startMillis: number;
  readonly endMillis: number;
  /** Whether its two actors have overlapped, or its call was lost. A schedule misses if a call is not made. */
  readonly isDisturbed: boolean;
  /** The tables that its calls other than inserts read, in lower case. */
  readonly reads: readonly string[];
  /** The checksums of the replies to statements with SKIP LOCKED. */
  readonly unlockedRows: readonly number[];
  /** In the order in which the stores executed them. Only for trials that matched no serial order at their time. */
  readonly calls?: readonly TrialCall[];
  /** The HTTP requests of each actor. Only together with `calls`. */
  readonly exchanges?: readonly (readonly Exchange[])[];
}

/** The value of the observation `FIRST_TRIAL`, which precedes all trials. */
export interface Scope {
  /** The operations that are tested. */
  readonly operations: readonly string[];
  /** The other operations of the test. */
  readonly omitted: readonly string[];
  readonly hasInterruptions: boolean;
  /** Set if the plan lists its experiments. */
  readonly isCase: boolean;
}

/** The value of the observation `LAST_TRIAL`, which follows all trials. */
export interface Limits {
  /** The reasons for which the trials prove too little for a pass. */
  readonly gaps: readonly string[];
  /** The parts of the service that no trial has covered. */
  readonly untested: readonly string[];
}

/** The process of the following observations. */
export const EXPERIMENTER = 'experimenter';
export const FIRST_TRIAL = 'start-of-trials';
export const TRIAL = 'trial';
export const LAST_TRIAL = 'end-of-trials';

export function repliesOf({ actors }: Pick<Trial, 'actors'>): readonly Reply[] {
  return actors.filter(isRequest);
}

/** A request without a reply may still be running, so the state after it is not final. */
export function isComparable(trial: Trial): boolean {
  return trial.isDisturbed && repliesOf(trial).every(({ outcome }) => outcome !== 'timeout');
}
