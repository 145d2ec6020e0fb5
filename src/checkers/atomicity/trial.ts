// The results of experiments, as a history has them. All of this is plain data.
import type { Call, CallReply } from '../../history/call.ts';
import type { Exchange } from '../../history/exchange.ts';
import type { Shard } from '../../support/shard.ts';
import { type CallPoint, type Experiment, isRequest, type Job, type Request } from './experiment.ts';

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
  /** The exact key, or the table with any schema but `public`. Default: `table`. */
  readonly fullName?: string;
}

/** The prefixes of the two tables that stand for a job queue's data: its waiting and failed jobs, and its finished ones. */
export const JOBS = 'jobs:';
export const FINISHED_JOBS = 'finished-jobs:';

/** See `JobTable.states`. Undefined for any other row. */
export function jobStateOf({ before, after }: RowChange): unknown {
  return (after ?? before)?.['(state)'];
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

/** The data calls of one actor that use the same tables. Names are in lower case, and `*` stands for any table. */
export interface Access {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly count: number;
}

/** The part of an actor in a trial. Time is counted in the scheduler's turns, each of which has one event. */
export interface Activity {
  /** Its first and last turn; absent for a job that never appeared. */
  readonly turns?: readonly [first: number, last: number];
  /** For a job that another actor has caused, the turn in which that happened. */
  readonly readyTurn?: number;
  /** The turn after which it was first preempted. */
  readonly heldTurn?: number;
  readonly accesses: readonly Access[];
  /** Whether it has changed data or recorded an effect. */
  readonly hasWritten: boolean;
  /** Set if it ran only because time passed, as during a slow call or a repair. */
  readonly isLate?: true;
}

export type FinishedActor = (Reply & Activity) | (Job & Activity);

/** A call in a trial. */
export interface TrialCall extends Call, CallPoint {
  /** The turn in which it was released. */
  readonly turn: number;
  /** The index of its sender in `actors`. */
  readonly actor: number;
  /** Set if several actors were running, and nothing showed which of them had sent it. */
  readonly isGuessed?: true;
  readonly reply?: CallReply;
  /** `held` by the schedule, `blocked` until the other actor continued, or lost by an interruption. */
  readonly fate?: 'held' | 'slow' | 'held-halfway' | 'reply-held' | 'blocked' | 'lost' | 'reply-lost';
}

/** One execution of an experiment: the value of an observation `TRIAL`. */
export interface Trial {
  readonly experiment: Experiment;
  /** Those of the experiment, followed by any retries and further jobs. */
  readonly actors: readonly FinishedActor[];
  readonly changes: readonly RowChange[];
  /** The ranges of values that sequences have handed out. */
  readonly drawn: readonly (readonly [first: number, last: number])[];
  /** The time of day, in milliseconds since 1970. */
  readonly startMillis: number;
  readonly endMillis: number;
  /**
   * Whether an actor was preempted or interrupted. A race misses if its call is not made. A serial order is disturbed if a lock
   * or a shared connection has forced conflicting calls to interleave; it then defines no correct outcome.
   */
  readonly isDisturbed: boolean;
  /** The tables that its calls other than inserts read, in lower case. */
  readonly reads: readonly string[];
  /** In the order of execution. Omitted if a serial order plainly explains the trial, since calls would fill the history. */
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
  /** If set, only the combinations with one of these operations are tested. */
  readonly touching?: readonly string[];
  /** If set, this copy of the service tests only its share of the combinations. */
  readonly shard?: Shard;
  readonly hasInterruptions: boolean;
  readonly hasSlowCalls: boolean;
  /** The operations that the test declares as readers. */
  readonly readers: readonly string[];
  /** The tables that pollers keep changing while the service is idle. */
  readonly tickingTables: readonly string[];
  /** Set if the plan lists its experiments. */
  readonly isCase: boolean;
}

/** The value of the observation `LAST_TRIAL`, which follows all trials. */
export interface Limits {
  /** The reasons for which the trials prove too little for a pass. */
  readonly gaps: readonly string[];
  /** The parts of the service that no trial has covered. */
  readonly untested: readonly string[];
  /** For a service that may have only one thread: whether any two requests have overlapped. */
  readonly isConcurrent?: boolean;
  /** The number of schedules that were left out for lack of budget. */
  readonly skipped: number;
  /** The background work that ran too rarely to be raced, with the tables that it may write. */
  readonly rareJobs: readonly { readonly job: string; readonly writes: readonly string[] }[];
  readonly suspectedQueues?: readonly SuspectedQueue[];
}

/** Tables that look like those of a job queue which the test does not declare. */
export interface SuspectedQueue {
  /** Their common stem, and then the tables. */
  readonly names: readonly string[];
  /** Whether some finding may concern only the queue's own records or calls. */
  readonly hasFinding: boolean;
  /** A `JobQueue` as source code. */
  readonly declaration: string;
}

/** The value of an observation `POSITION`: how many steps of the current phase have ended. */
export interface Position {
  readonly phase: string;
  readonly done: number;
  readonly total: number;
}

/** The process of the following observations. */
export const EXPERIMENTER = 'experimenter';
export const FIRST_TRIAL = 'start-of-trials';
export const TRIAL = 'trial';
export const POSITION = 'position';
export const LAST_TRIAL = 'end-of-trials';

export function repliesOf({ actors }: Pick<Trial, 'actors'>): readonly Reply[] {
  return actors.filter(isRequest);
}

/** A request without a reply may still be running, so the state after it is not final. */
export function isComparable(trial: Trial): boolean {
  return (
    trial.experiment.kind !== 'serial' &&
    trial.isDisturbed &&
    repliesOf(trial).every(({ outcome }) => outcome !== 'timeout')
  );
}

/** Whether a request has asked for no change. */
export function isGet({ methods }: Reply): boolean {
  return methods.length > 0 && methods.every((method) => method === 'GET' || method === 'HEAD');
}

/** Whether a request or its jobs have changed data. If they undo the change of another operation, the trial shows none. */
export function hasChangedData({ actors, changes }: Trial, { caller, operation }: Reply): boolean {
  const writers = actors.filter(({ hasWritten, isLate }) => hasWritten && !isLate);
  const mayUndo = writers.some((one) => isRequest(one) && one.operation !== operation);
  return writers.some((one) => one.caller === caller) && (changes.length > 0 || mayUndo);
}

/** The reads, writes and commits of one actor. */
export function dataCallsOf({ calls = [] }: Trial, actor: number): readonly TrialCall[] {
  return calls.filter((call) => call.actor === actor && ['read', 'write', 'commit'].includes(call.kind));
}
