// The frontend's half of the PostgreSQL protocol, and framing. pg-protocol parses only the backend's half.
import { DatabaseError, serialize } from 'pg-protocol';
import { BufferReader } from 'pg-protocol/dist/buffer-reader.js';
import type { BackendMessage, DataRowMessage } from 'pg-protocol/dist/messages.js';
import { Parser } from 'pg-protocol/dist/parser.js';

export interface WireMessage {
  /** One letter; empty for the messages that open a connection. */
  readonly type: string;
  /** The bytes after the length. */
  readonly body: Buffer;
}

/** The first four bytes of a message that opens a connection, unless they are a protocol version. */
export const REQUEST = { cancel: 80_877_102, ssl: 80_877_103, gss: 80_877_104 } as const;

export function asksForEncryption({ type, body }: WireMessage): boolean {
  return type === '' && body.length === 4 && [REQUEST.ssl, REQUEST.gss].some((code) => code === body.readInt32BE());
}

/** Returns undefined if the message is incomplete. */
export function messageAt(input: Buffer, offset: number, typeLength: number = 1): WireMessage | undefined {
  const start = offset + typeLength;
  if (input.length < start + 4) return undefined;
  const end = start + Math.max(4, input.readInt32BE(start));
  if (input.length < end) return undefined;
  return { type: typeLength === 0 ? '' : String.fromCharCode(input[offset]!), body: input.subarray(start + 4, end) };
}

export function messageSize({ type, body }: WireMessage): number {
  return type.length + 4 + body.length;
}

/**
 * Returns a function that takes the bytes of one direction of a connection, and returns the completed messages.
 *
 * @param fromStartup whether the bytes begin with a client's first message
 */
export function messageReader({ fromStartup = false }: { fromStartup?: boolean } = {}): (
  bytes: Uint8Array,
) => WireMessage[] {
  let rest: Buffer = Buffer.alloc(0);
  let typeLength = fromStartup ? 0 : 1;
  return (bytes) => {
    const messages: WireMessage[] = [];
    rest = Buffer.concat([rest, bytes]);
    let offset = 0;
    for (let message; (message = messageAt(rest, offset, typeLength)) !== undefined; offset += messageSize(message)) {
      messages.push(message);
      if (!asksForEncryption(message)) typeLength = 1;
    }
    rest = rest.subarray(offset);
    return messages;
  };
}

/** Whether the server answers this message of a client with ReadyForQuery. */
export function endsRequest({ type }: WireMessage): boolean {
  return type === 'Q' || type === 'S';
}

export function encode(...messages: readonly WireMessage[]): Buffer {
  const bytes = Buffer.allocUnsafe(messages.reduce((sum, message) => sum + messageSize(message), 0));
  let offset = 0;
  for (const { type, body } of messages) {
    if (type !== '') bytes[offset++] = type.charCodeAt(0);
    offset = bytes.writeInt32BE(body.length + 4, offset);
    bytes.set(body, offset);
    offset += body.length;
  }
  return bytes;
}

export function readerOf({ body }: WireMessage): BufferReader {
  const reader = new BufferReader();
  reader.setBuffer(0, body);
  return reader;
}

/** Reads the null-terminated strings at the start of a message. */
export function stringsOf({ body }: WireMessage, count: number): string[] {
  return body.toString().split('\0', count);
}

/** The SQL text of a Query or Parse message. */
export function sqlOf(message: WireMessage): string | undefined {
  if (message.type === 'Q') return stringsOf(message, 1)[0];
  return message.type === 'P' ? stringsOf(message, 2)[1] : undefined;
}

/** The parameters of a startup message, such as `user` and `database`. */
export function parametersOf({ body }: WireMessage): Record<string, string> {
  const pairs = body.toString('utf8', 4).matchAll(/([^\0]+)\0([^\0]*)\0/g);
  return Object.fromEntries([...pairs].map(([, name = '', value = '']) => [name, value]));
}

export function fatalError(code: string, text: string): Buffer {
  return encode({ type: 'E', body: Buffer.from(`SFATAL\0VFATAL\0C${code}\0M${text}\0\0`) });
}

/** A query, and the input of its `COPY … FROM stdin`. A server that rejects the query ignores the input. */
export function encodeQuery(sql: string, input?: string): Buffer {
  const copy = input === undefined ? [] : [serialize.copyData(Buffer.from(input)), serialize.copyDone()];
  return Buffer.concat([serialize.query(sql), ...copy]);
}

export type Rows = readonly (readonly (string | null)[])[];

/**
 * The rows in the whole reply to a query.
 *
 * @throws DatabaseError if the reply has one
 */
export function rowsOf(reply: Buffer): Rows {
  const messages: BackendMessage[] = [];
  new Parser().parse(reply, (message) => messages.push(message));
  const error = messages.find((message) => message instanceof DatabaseError);
  if (error !== undefined) throw error;
  return messages.flatMap((message) => (message.name === 'dataRow' ? [(message as DataRowMessage).fields] : []));
}
