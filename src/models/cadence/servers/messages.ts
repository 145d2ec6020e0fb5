import type { NotLeading } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';

/** A command of workflow code. Commands are numbered in order. */
export type Command =
  | { readonly type: 'schedule-activity'; readonly number: number; readonly activity: string; readonly input: unknown }
  | { readonly type: 'start-timer'; readonly number: number; readonly micros: number }
  | { readonly type: 'complete-workflow'; readonly result: unknown }
  /** Ends this run, and starts another one of the same workflow with an empty history. */
  | { readonly type: 'continue-as-new'; readonly input: unknown };

/** An event of a workflow's history. `at` is the time by the clock of the host that wrote it. */
export type WorkflowEvent = { readonly at: number } &
  /** Starts a run. */
  (
    | {
        readonly type: 'workflow-started';
        readonly workflowType: string;
        readonly input: unknown;
        readonly request: string;
      }
    /** The code has seen the first `seen` events of the run, and issued these commands. */
    | { readonly type: 'decision-completed'; readonly seen: number; readonly commands: readonly Command[] }
    | { readonly type: 'activity-completed'; readonly number: number; readonly result: unknown }
    | { readonly type: 'timer-fired'; readonly number: number }
    | { readonly type: 'signaled'; readonly signal: string; readonly request: string }
    /** The workflow code decides how to react. */
    | { readonly type: 'cancel-requested'; readonly request: string }
  );

/** Client → host. All requests name a workflow; the owner of its shard must answer. `request` identifies retries. */
export type ClientMessage =
  | (Message<'start-workflow', HostReply> & {
      readonly workflow: string;
      readonly workflowType: string;
      readonly input: unknown;
      readonly request: string;
    })
  | (Message<'signal-workflow', HostReply> & {
      readonly workflow: string;
      readonly signal: string;
      readonly request: string;
    })
  | (Message<'cancel-workflow', HostReply> & { readonly workflow: string; readonly request: string })
  | (Message<'read-history', HostReply> & { readonly workflow: string });

/** A run of a workflow, counted from 1. Command numbers start again in each run. */
export interface Run {
  readonly workflow: string;
  readonly run: number;
}

/** Worker → host: the commands of workflow code that has seen this many events. */
export interface Decision extends Message<'complete-decision', HostReply>, Run {
  readonly seen: number;
  readonly commands: readonly Command[];
}

/** Worker → host: the result of a task. */
export type WorkerMessage =
  Decision | (Message<'complete-activity', HostReply> & Run & { readonly number: number; readonly result: unknown });

/** Worker → the host that assigned an activity: heartbeat. */
interface Heartbeat extends Message<'heartbeat'>, Run {
  readonly number: number;
  readonly details: unknown;
}

/** Worker → the host that assigned a decision: the workflow's code does not match its history. */
interface FailDecision extends Message<'fail-decision'> {
  readonly workflow: string;
}

/** Host → workers: there are tasks for which nobody polls. */
type TasksWaiting = Message<'tasks-waiting'>;

/** Store → hosts: these shards have work, but their owners have not written. It is repeated until they do. */
export interface ShardsOverdue extends Message<'shards-overdue'> {
  readonly shards: readonly number[];
}

/** Worker → host: requests a task, and waits up to this time for one. */
interface PollTask extends Message<'poll-task', TaskOffer | null> {
  readonly timeoutMicros: number;
}

export type TaskOffer = ActivityTask | (Run & { readonly kind: 'decision'; readonly events: readonly WorkflowEvent[] });

export interface ActivityTask extends Run {
  readonly kind: 'activity';
  readonly number: number;
  readonly attempt: number;
  readonly activity: string;
  readonly input: unknown;
  /** Details of the previous attempt's last heartbeat. */
  readonly details: unknown;
}

/** Host → host: liveness check. */
type Ping = Message<'ping', true>;

/** `refused`: this copy of the request had no effect. `unavailable`: the outcome is unknown. */
export type HostReply =
  | { readonly status: 'done'; readonly value: unknown }
  | { readonly status: 'refused'; readonly why: string }
  | { readonly status: 'unavailable' }
  | NotLeading;

export type HostMessage = ClientMessage | WorkerMessage | Heartbeat | FailDecision | PollTask | Ping | ShardsOverdue;

/** Host → store: acquires a shard under a new range id, and reads its workflows. */
export interface AcquireShard extends Message<'acquire-shard', StoreReply> {
  readonly shard: number;
}

/**
 * Host → store: appends events to a history, if the range id is still the newest of the shard. Without events, it only
 * checks the range id.
 */
export interface AppendEvents extends Message<'append-events', StoreReply> {
  readonly shard: number;
  readonly range: number;
  readonly workflow: string;
  /** Position of the first event. */
  readonly from: number;
  readonly events: readonly WorkflowEvent[];
  /** Counts the requests under this range id, so that a late copy does not replace a later `nextWorkAt`. */
  readonly serial: number;
  /** The time of the shard's next task or timer; null if it has none, and undefined if it is unchanged. */
  readonly nextWorkAt: number | null | undefined;
}

export type StoreReply =
  | { readonly status: 'acquired'; readonly range: number; readonly rows: readonly EventRow[] }
  | { readonly status: 'appended' }
  | { readonly status: 'fenced' }
  | { readonly status: 'unknown' }
  | NotLeading;

/** A stored event. */
export interface EventRow {
  readonly workflow: string;
  readonly position: number;
  readonly event: WorkflowEvent;
}

export type StoreMessage = AcquireShard | AppendEvents;

/**
 * Worker → payment provider: charges a rider. A known token never moves money again. Answered by one of several texts.
 */
export interface Charge extends Message<'charge', string> {
  readonly token: string;
  readonly workflow: string;
}

/** Worker → payment provider: checks whether money was moved under a token. */
export interface LookUpCharge extends Message<'look-up-charge', boolean> {
  readonly token: string;
}

export type CadenceMessage = HostMessage | StoreMessage | TasksWaiting | Charge | LookUpCharge;
