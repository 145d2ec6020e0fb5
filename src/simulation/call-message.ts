/** A server-to-server request or reply that is about to be delivered. */
export interface CallMessage {
  /** The calling host and the called host. */
  readonly from: string;
  readonly to: string;
  /** The request without its data. */
  readonly call: string;
  readonly part: 'request' | 'reply';
  /** Identifies this kind of message across runs: `api → db: empty reply to SELECT …`. */
  readonly key: string;
  /** Whether the call may change data. */
  readonly mayWrite: boolean;
  /** Resets the connection instead of delivering the message. */
  lose(): void;
  /** Holds the message, and all later ones on its connection, until the returned function is called. */
  stall(): () => void;
}

/** Called before each call message is delivered. Returns true if the listener dropped or stalled the message. */
export type CallListener = (message: CallMessage) => boolean;
