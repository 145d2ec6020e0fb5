// Experiment results as recorded in the history. All of this is plain data.
import type { Shard } from '../../../support/shard.ts';
import type { CallReply, Exchange, ServiceCall } from '../../definition/calls/call.ts';
import { type CallPoint, type Experiment, isRequest, type Job, type RequestActor } from './experiment.ts';

export type Row = Readonly<Record<string, unknown>>;

/** A row that a trial inserted, updated or deleted. An effect appears as a new row in the table `effect:NAME`. */
export interface RowChange {
  readonly table: string;
  /** The row's key columns. Empty if the row has no key. */
  readonly key: readonly string[];
  readonly before: Row | null;
  readonly after: Row | null;
  /** Set if the store will delete the row automatically. */
  readonly expires?: true;
  /** Set for a key that expires within seconds, so that its presence depends on how long a trial takes. */
  readonly isShortLived?: true;
  /** The exact key, or the table name qualified by its schema (unless that is `public`). Default: `table`. */
  readonly fullName?: string;
}

/** Prefixes of a job queue's two virtual tables: one for waiting and failed jobs, and one for finished jobs. */
export const JOBS = 'jobs:';
export const FINISHED_JOBS = 'finished-jobs:';

/** A column that marks a failed job which its queue has deleted. */
export const REMOVED = '(removed)';

/** A job's state (see `JobTable.states`). Undefined for rows that have no job state. */
export function jobStateOf({ before, after }: RowChange): unknown {
  return (after ?? before)?.['(state)'];
}

/** How a request ended. */
export interface Reply extends RequestActor {
  /** `refused` means a 4xx status or a thrown `Refused`. */
  readonly outcome: 'ok' | 'refused' | 'error' | 'timeout';
  /** The HTTP status of the error that the operation threw, or of the `Response` that it returned. */
  readonly status?: number;
  /** The operation's result, or its error message. */
  readonly body: unknown;
  /** The methods of the requests that the operation sent with `http`. */
  readonly methods: readonly string[];
  /** The key that the request carried, or the name of an operation that is declared as idempotent. */
  readonly idempotencyKey?: string;
}

/** The data calls of one actor that use the same tables. Names are in lower case, and `*` stands for any table. */
export interface TableAccess {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly count: number;
}

/** What an actor did in a trial. Time is measured in scheduler turns, with one event per turn. */
export interface Activity {
  /** The actor's first and last turn. Undefined for a job that never appeared. */
  readonly turns?: readonly [first: number, last: number];
  /** The turn in which another actor triggered this job, if one did. */
  readonly readyTurn?: number;
  /** The turn after which the actor was first preempted. */
  readonly heldTurn?: number;
  readonly accesses: readonly TableAccess[];
  /** Whether the actor changed data or recorded an effect. */
  readonly hasWritten: boolean;
  /** Set if the actor recorded an effect, or made another node record one. */
  readonly hasEffects?: true;
  /** Set if the scheduler held one of the actor's calls so long that it may have timed out. */
  readonly wasDelayed?: true;
  /** Set if every write by the actor failed, or was rolled back after an error such as a deadlock. */
  readonly isAborted?: true;
  /** Set for a job whose queue would list it if it failed. */
  readonly isTracked?: true;
  /** Set if the actor ran only because time passed, such as during a slow call or a repair. */
  readonly ranOnTimer?: true;
}

export type FinishedActor = (Reply & Activity) | (Job & Activity);

/** A call in a trial. */
export interface TrialCall extends ServiceCall, CallPoint {
  /** The turn in which the call was released. */
  readonly turn: number;
  /** The index of its sender in `actors`. */
  readonly actor: number;
  /** Set if several actors were running and the sender had to be guessed. */
  readonly isGuessed?: true;
  readonly reply?: CallReply;
  /** `held` by the schedule, `blocked` until the other actor continued, or lost by an interruption. */
  readonly fate?: 'held' | 'slow' | 'held-halfway' | 'reply-held' | 'blocked' | 'lost' | 'reply-lost';
}

/** One execution of an experiment, recorded as a `TRIAL` observation. */
export interface Trial {
  readonly experiment: Experiment;
  /** The experiment's actors, followed by any retries and additional jobs. */
  readonly actors: readonly FinishedActor[];
  readonly changes: readonly RowChange[];
  /** The new keys that are about to expire. They count as gone, and only their values are compared. */
  readonly shortLived?: readonly RowChange[];
  /** The test's invariants that did not hold at the end, by name, each with its explanation. */
  readonly brokenInvariants?: Readonly<Record<string, string>>;
  /** The ranges of values that database sequences generated. */
  readonly sequenceRanges: readonly (readonly [first: number, last: number])[];
  /** Wall-clock time, in milliseconds since the Unix epoch. */
  readonly startMillis: number;
  readonly endMillis: number;
  /** Set if a race or an interruption reached the call that it aims at. */
  readonly wasPreempted?: true;
  /** Set if a lock or a shared connection interleaved the conflicting calls of a serial order. Such a run specifies nothing. */
  readonly isInterleaved?: true;
  /** The tables read by calls other than inserts, in lower case. */
  readonly reads: readonly string[];
  /** The calls in execution order. Omitted to save space if a serial order fully explains the trial. */
  readonly calls?: readonly TrialCall[];
  /** Each actor's HTTP requests. Present only if `calls` is. */
  readonly exchanges?: readonly (readonly Exchange[])[];
}

/** The value of the observation `FIRST_TRIAL`, which precedes all trials. */
export interface TestScope {
  /** The operations that are tested. */
  readonly operations: readonly string[];
  /** The test's remaining operations, which were not selected. */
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
  readonly tablesChangedWhileIdle: readonly string[];
  /** The names of the test's invariants. */
  readonly invariants?: readonly string[];
  /** Set if the plan lists its experiments. */
  readonly isCase: boolean;
}

/** The value of the observation `LAST_TRIAL`, which follows all trials. */
export interface TrialLimits {
  /** Coverage gaps that prevent the test from passing. */
  readonly gaps: readonly string[];
  /** The parts of the service that no trial covered. */
  readonly untested: readonly string[];
  /** Whether any two requests overlapped. Set only if the service may be single-threaded. */
  readonly isConcurrent?: boolean;
  /** The number of schedules skipped because the budget ran out. */
  readonly skipped: number;
  /** The background work that ran too rarely to be raced, with the tables that it may write. */
  readonly rareJobs: readonly { readonly job: string; readonly writes: readonly string[] }[];
  readonly suspectedQueues?: readonly SuspectedQueue[];
  /** The locks, version checks and unique keys that the trials used, and whether a race made each of them act. */
  readonly safeguards?: Readonly<Record<string, boolean>>;
}

/** Tables that appear to belong to an undeclared job queue. */
export interface SuspectedQueue {
  /** The tables' common stem, followed by their names. */
  readonly names: readonly string[];
  /** Whether some finding may concern only the queue's own records or calls. */
  readonly hasFinding: boolean;
  /** A `JobQueue` as source code. */
  readonly declaration: string;
}

/** The value of a `POSITION` observation: how many steps of the current phase are done. */
export interface Position {
  readonly phase: string;
  readonly done: number;
  readonly total: number;
}

/** The process name under which the observations below are recorded. */
export const EXPERIMENTER = 'experimenter';
export const FIRST_TRIAL = 'start-of-trials';
export const TRIAL = 'trial';
export const POSITION = 'position';
export const LAST_TRIAL = 'end-of-trials';

export function repliesOf({ actors }: Pick<Trial, 'actors'>): readonly Reply[] {
  return actors.filter(isRequest);
}

/** Trials with a timeout can't be compared: the request may still be running, so the state is not final. */
export function isComparable(trial: Trial): boolean {
  return trial.wasPreempted === true && repliesOf(trial).every(({ outcome }) => outcome !== 'timeout');
}

/** Whether the operation sent only GET and HEAD requests. */
export function isGet({ methods }: Reply): boolean {
  return methods.length > 0 && methods.every((method) => method === 'GET' || method === 'HEAD');
}

/** Whether a request or its jobs changed data. Undoing another operation's change counts, though it leaves no diff. */
export function hasChangedData({ actors, changes }: Trial, { caller, operation }: Reply): boolean {
  const writers = actors.filter(({ hasWritten, ranOnTimer }) => hasWritten && !ranOnTimer);
  const mayUndo = writers.some((one) => isRequest(one) && one.operation !== operation);
  return writers.some((one) => one.caller === caller) && (changes.length > 0 || mayUndo);
}

/** The reads, writes and commits of one actor. */
export function dataCallsOf({ calls = [] }: Trial, actor: number): readonly TrialCall[] {
  return calls.filter((call) => call.actor === actor && ['read', 'write', 'commit'].includes(call.kind));
}
