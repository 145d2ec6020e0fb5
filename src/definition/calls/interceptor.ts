import type { Call, CallReply } from '../../history/call.ts';

/**
 * A call that has not reached its server yet. It is held, along with all later calls on its connection, until it is
 * forwarded or lost. In the simulation, that may happen during any host's event.
 */
export interface HeldCall {
  readonly call: Call;
  /** The value of `CallSource.turn` when its bytes arrived. It may have waited behind another held call since then. */
  readonly turn: number;
  /** The turns of this call and of the unread bytes that wait behind it. */
  queuedTurns(): readonly number[];
  /** Whether its client has closed the connection, as it does after a timeout. */
  isAbandoned(): boolean;
  /** Forwards the call. `onEnd` is called once, with the reply, or with undefined if the connection ends first. */
  forward(onEnd: (reply: CallReply | undefined, unsent?: UnsentReply) => void): void;
  /** Like `forward`, but the connection is reset in place of the reply. */
  loseReply(onEnd: (reply: CallReply | undefined) => void): void;
  /** Resets the connection at both ends, so that the call never arrives. */
  lose(): void;
}

/** A message that has not reached its client yet. */
export interface HeldMessage {
  /** The client. */
  readonly host: string;
  readonly connection: number;
  deliver(): void;
}

/** A reply, or its last part, that is sent when `onEnd` returns. */
export interface UnsentReply {
  /** Whether it waits behind a stalled reply. */
  readonly isQueued: boolean;
  /** Resets the connection instead of sending the reply. */
  lose(): void;
  /** Holds the reply, and all later ones of its connection, until the returned function is called. */
  stall(): () => void;
}

/** The calls between a run's servers. Calls from the test's clients and hooks are not included. */
export interface CallSource {
  /** Passes all future calls to `onCall`, and notifications such as NOTIFY to `onPush`. Until then, nothing is held. */
  intercept(onCall: (held: HeldCall) => void, onPush?: (message: HeldMessage) => void): void;
  /** Receives replies to calls that were forwarded before `intercept`, such as a worker's first wait on its queue. */
  onEarlierReply?: (call: Call, reply?: CallReply, unsent?: UnsentReply) => void;
  /** A logical clock that the interceptor may advance, to learn when each call was sent. */
  turn: number;
  /**
   * Whether the calls of simulated `node()` hosts get a `source`. That takes a stack trace for each promise, so set it only
   * during operations whose calls will be shown. Comments in SQL give a source in any case.
   */
  findsSources?: boolean;
  /** The servers that received server-to-server traffic which could not be split into calls. */
  readonly opaqueHosts: readonly string[];
}
