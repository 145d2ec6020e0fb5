import type { Call, CallReply } from '../../history/call.ts';

/**
 * A call that has not reached its server. It is held, with all later ones of its connection, until one of its methods is
 * called. In the simulation, that may happen in an event of any host.
 */
export interface HeldCall {
  readonly call: Call;
  /** Passes it on. `onEnd` is called once: with the reply, or without one if the connection ends first. */
  forward(onEnd: (reply: CallReply | undefined, unsent?: UnsentReply) => void): void;
  /** Like `forward`, but the connection is reset in place of the reply. */
  loseReply(onEnd: (reply: CallReply | undefined) => void): void;
  /**
   * To be called before `forward`. Holds the reply, and all later ones of the connection, until the returned function
   * is called.
   */
  holdReply(): () => void;
  /** Resets the connection at both ends, so that the call never arrives. */
  lose(): void;
}

/** A reply, or its last part, that is sent when `onEnd` returns. `onEnd` gets none while the connection holds a reply. */
export interface UnsentReply {
  /** Resets the connection instead of sending the reply. */
  lose(): void;
  /** Holds the reply, and all later ones of its connection, until the returned function is called. */
  stall(): () => void;
}

/** The calls between the servers of a run. Those of the test's clients and hooks are not among them. */
export interface CallSource {
  /** Gives all further calls to a function. Until then, they pass at once. */
  intercept(onCall: (held: HeldCall) => void): void;
  /**
   * Whether the calls of simulated `node()` hosts get a `source`. That takes a stack trace for each promise, so set it only
   * during operations whose calls will be shown. Comments in SQL give a source in any case.
   */
  findsSources?: boolean;
  /** The servers that have received traffic from another server which could not be split into calls. */
  readonly opaqueHosts: readonly string[];
}
