import type { CallReply, ServiceCall } from './call.ts';

/**
 * A call that has not reached its server yet. It is held, along with all later calls on its connection, until it is
 * forwarded or lost. In the simulation, that may happen during any host's event.
 */
export interface HeldCall {
  readonly call: ServiceCall;
  /**
   * The value of `CallLayer.turn` when the call's bytes arrived. The call may have been queued behind another held
   * call since.
   */
  readonly turn: number;
  /** The arrival turns of this call and of any data queued behind it. */
  queuedTurns(): readonly number[];
  /** Whether the client has closed the connection, for example after a timeout. */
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
  /** The client's host name. */
  readonly host: string;
  readonly connection: number;
  deliver(): void;
}

/** A reply, or the rest of a reply, that will be sent to the client as soon as `onEnd` returns. */
export interface UnsentReply {
  /** Whether the reply is queued behind a stalled reply. */
  readonly isQueued: boolean;
  /** Resets the connection instead of sending the reply. */
  lose(): void;
  /** Holds this reply and all later replies on the connection. Returns a function that releases them. */
  stall(): () => void;
}
