/** A request or a reply between two servers that is about to pass. */
export interface CallMessage {
  /** The hosts of the caller and of the server that it calls. */
  readonly from: string;
  readonly to: string;
  /** The request without its data. */
  readonly call: string;
  readonly part: 'request' | 'reply';
  /** Equal for all messages of its sort, in all runs: `api → db: empty reply to SELECT …`. */
  readonly key: string;
  /** Whether the call may change data. */
  readonly mayWrite: boolean;
  /** Resets the connection in its place. */
  lose(): void;
  /** Holds it, with all that follow it on its connection, until the result is called. */
  stall(): () => void;
}

/** Returns whether it has lost or stalled the message. */
export type CallListener = (message: CallMessage) => boolean;
