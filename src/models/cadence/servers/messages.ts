import type { NotLeading } from 'capcheck/unstable/parts';
import type { Message } from 'capcheck/unstable/simulation';

/** A command of workflow code. Commands are numbered in order. */
export type Command =
  | { readonly type: 'schedule-activity'; readonly number: number; readonly activity: string; readonly input: unknown }
  | { readonly type: 'start-timer'; readonly number: number; readonly micros: number }
  | { readonly type: 'complete-workflow'; readonly result: unknown }
  /** Ends this run, and starts a new run of the same workflow with an empty history. */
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
    /** A client asked to cancel the workflow. The workflow code decides how to react. */
    | { readonly type: 'cancel-requested'; readonly request: string }
  );

/**
 * Client → host. Each request targets one workflow, and must be answered by the owner of that workflow's shard. The
 * `request` id stays the same across retries.
 */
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

/** Worker → host: the commands that the workflow code issued after seeing the first `seen` events. */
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

/** Host → workers: tasks are waiting, but no worker is polling. */
type TasksWaiting = Message<'tasks-waiting'>;

/**
 * Store → hosts: these shards have pending work, but their owners have not written recently. The message is repeated
 * until an owner writes.
 */
export interface ShardsOverdue extends Message<'shards-overdue'> {
  readonly shards: readonly number[];
}

/** Worker → host: a long poll that waits up to `timeoutMicros` for a task. */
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

/** Host → host: liveness check. Both the request and the reply say whether their sender can reach the store. */
interface Ping extends Message<'ping', boolean> {
  readonly hasStore: boolean;
}

/**
 * A host's reply. `refused` means that this attempt had no effect, and `unavailable` means that the outcome is unknown.
 */
export type HostReply =
  | { readonly status: 'done'; readonly value: unknown }
  | { readonly status: 'refused'; readonly why: string }
  | { readonly status: 'unavailable' }
  | NotLeading;

export type HostMessage = ClientMessage | WorkerMessage | Heartbeat | FailDecision | PollTask | Ping | ShardsOverdue;

/**
 * Host → store: acquires a shard and reads its workflows. The store issues a new range id, which is Cadence's fencing
 * token.
 */
export interface AcquireShard extends Message<'acquire-shard', StoreReply> {
  readonly shard: number;
}

/**
 * Host → store: appends events to a history, provided that `range` is still the shard's newest range id. With no
 * events, the request only checks ownership.
 */
export interface AppendEvents extends Message<'append-events', StoreReply> {
  readonly shard: number;
  readonly range: number;
  readonly workflow: string;
  /** Position of the first event. */
  readonly from: number;
  readonly events: readonly WorkflowEvent[];
  /**
   * The request's sequence number under this range id. It stops a delayed duplicate from overwriting a newer
   * `nextWorkAt`.
   */
  readonly serial: number;
  /** The time of the shard's next task or timer; null if it has none, and undefined if it is unchanged. */
  readonly nextWorkAt: number | null | undefined;
}

export type StoreReply =
  | { readonly status: 'acquired'; readonly range: number; readonly rows: readonly EventRow[] }
  | { readonly status: 'reached' }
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

/** Host → store: tests whether the store answers this host again. */
type ProbeStore = Message<'probe-store', StoreReply>;

export type StoreMessage = AcquireShard | AppendEvents | ProbeStore;

/**
 * Worker → payment provider: charges a rider. Repeating a token never moves money twice. The reply is a free-text
 * status.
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
