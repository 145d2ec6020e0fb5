import type { CallReply, ServiceCall } from './call.ts';

/** Creates the reader of one connection. */
export type Protocol = () => Conversation;

/**
 * Splits both directions of a connection into messages. Each method takes its direction's unread bytes and returns the
 * first part, or undefined if it needs more bytes from either side. It throws if the bytes are in another protocol.
 */
export interface Conversation {
  readClient(input: Buffer): ClientPart | undefined;
  readServer(input: Buffer): ServerPart | undefined;
  /** Called when the server closes its side, which may complete a reply. */
  end?(): void;
}

export interface StreamPart {
  readonly length: number;
  /** The line that reports show for this part. For a request, they show `request.text`. */
  readonly text?: string | undefined;
  /** Set if calls share the connection, and end in any order: the stream of this part, or 0 if it has none. */
  readonly stream?: number;
  /** With `stream`, in place of `text`: the messages that this part completes. */
  readonly messages?: readonly StreamMessage[];
}

export interface StreamMessage {
  readonly text: string;
  /** Its kind as an event. Absent for the rest of an earlier message, and for the connection's own messages. */
  readonly kind?: string;
  /** Whether the text includes what the previous message of this stream and direction said. */
  readonly repeats?: boolean;
}

export interface ClientPart extends StreamPart {
  /** Absent for bytes that start no call, such as a handshake or the rest of a body. */
  readonly request?: ParsedRequest;
  /** The headers of an HTTP request, with their names in lower case. */
  readonly headers?: Iterable<readonly [name: string, value: string]>;
  /** The bytes that the server gets in place of this part. */
  readonly replacement?: Buffer;
  /** Bytes that make the server send its reply to this part without waiting for the next one. */
  readonly flush?: Buffer;
}

export interface ServerPart extends StreamPart {
  /** Set if the client needs this part to complete its request, as with `100 Continue`. */
  readonly isInterim?: boolean;
  /** Set for a notification that answers no request, and that the protocol allows between any two parts. */
  readonly isPush?: boolean;
  /** Whether the session is now in a transaction, if this part says so. */
  readonly isInTransaction?: boolean | undefined;
}

/** The fields of a call that can be parsed from the request alone. */
export interface ParsedRequest extends Omit<ServiceCall, 'from' | 'to' | 'connection' | 'transaction'> {
  /** Whether a transaction is open after this request succeeds. Undefined if it neither begins nor ends one. */
  readonly leavesTransactionOpen?: boolean;
  /** Identifies the transaction across connections, for protocols in which each request carries a transaction id. */
  readonly transactionKey?: string;
  /** See `StreamPart.stream`. */
  readonly stream?: number;
  /** Set by the conversation once it reads the end of the reply, or knows that no reply will come. */
  reply?: CallReply;
}
