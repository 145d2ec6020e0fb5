import type { Call, CallReply } from '../../history/call.ts';

/**
 * A call that has not reached its server. It is held, with all later ones of its connection, until one of its methods is
 * called. In the simulation, that may happen in an event of any host.
 */
export interface HeldCall {
  readonly call: Call;
  /** The value of `CallSource.turn` when its bytes arrived. It may have waited behind another held call since then. */
  readonly turn: number;
  /** The turns of this call and of the unread bytes that wait behind it. */
  queuedTurns(): readonly number[];
  /** Whether its client has closed the connection, as it does after a timeout. */
  isAbandoned(): boolean;
  /** Passes it on. `onEnd` is called once: with the reply, or without one if the connection ends first. */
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

/** The calls between the servers of a run. Those of the test's clients and hooks are not among them. */
export interface CallSource {
  /** Gives all further calls to `onCall`, and notifications such as NOTIFY to `onPush`. Until then, they pass at once. */
  intercept(onCall: (held: HeldCall) => void, onPush?: (message: HeldMessage) => void): void;
  /** Gets the replies to the calls that passed before `intercept`, such as a worker's first wait for its queue. */
  onEarlierReply?: (call: Call, reply?: CallReply, unsent?: UnsentReply) => void;
  /** A logical clock that the interceptor may advance, to learn when each call was sent. */
  turn: number;
  /**
   * Whether the calls of simulated `node()` hosts get a `source`. That takes a stack trace for each promise, so set it only
   * during operations whose calls will be shown. Comments in SQL give a source in any case.
   */
  findsSources?: boolean;
  /** The servers that have received traffic from another server which could not be split into calls. */
  readonly opaqueHosts: readonly string[];
}
