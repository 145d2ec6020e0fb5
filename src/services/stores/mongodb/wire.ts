// The framing of MongoDB's messages: https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol/
import { bson, decode, type Document } from './documents.ts';

const OPCODE = { reply: 1, query: 2004, message: 2013 };
const FLAG = { hasChecksum: 1, moreToCome: 2 };
const HEADER_BYTES = 16;
const BODY_SECTION = 0;

export interface Message {
  /** The command or reply, with its document sequences as arrays. */
  readonly body: Document;
  readonly bodyOffset: number;
  /** False for a write with `w: 0`. */
  readonly expectsReply: boolean;
}

/**
 * The bytes of the first message; undefined if it is incomplete.
 *
 * @throws Error for compressed or encrypted traffic
 */
export function firstFrame(input: Buffer): Buffer | undefined {
  if (input.length < HEADER_BYTES) return undefined;
  const length = input.readInt32LE(0);
  if (length < HEADER_BYTES || !Object.values(OPCODE).includes(input.readInt32LE(12)))
    throw new Error('not a plain MongoDB message');
  return input.length < length ? undefined : input.subarray(0, length);
}

/**
 * Parses a message. Returns undefined for the legacy format, which drivers still use for their first handshake.
 * @throws Error for any other legacy query
 */
export function readMessage(frame: Buffer): Message | undefined {
  const opcode = frame.readInt32LE(12);
  if (opcode === OPCODE.query && !/(ismaster|hello)\0/i.test(frame.toString('latin1')))
    throw new Error('a legacy query');
  if (opcode !== OPCODE.message) return undefined;
  const sequences: Record<string, Document[]> = {};
  let bodyOffset = 0;
  for (let at = HEADER_BYTES + 4; at < endOfSections(frame);) {
    const section = sizedAt(frame, at + 1);
    if (frame[at] === BODY_SECTION) bodyOffset = at + 1;
    else {
      const nameEnd = section.indexOf(0, 4);
      const documents: Document[] = (sequences[section.toString('utf8', 4, nameEnd)] = []);
      for (let next = nameEnd + 1; next < section.length; next += section.readUInt32LE(next))
        documents.push(decode(sizedAt(section, next)));
    }
    at += 1 + section.length;
  }
  const body = { ...decode(sizedAt(frame, bodyOffset)), ...sequences };
  return { body, bodyOffset, expectsReply: (frame[HEADER_BYTES]! & FLAG.moreToCome) === 0 };
}

/**
 * Sets a command's `comment`. The other fields are copied byte for byte, because re-encoding could change their types
 * and order.
 */
export function withComment(frame: Buffer, { bodyOffset }: Message, comment: string): Buffer {
  const old = sizedAt(frame, bodyOffset);
  const fields = [...bson().onDemand.parseToElements(old)].flatMap(([, nameAt, nameLength, valueAt, valueLength]) =>
    old.toString('utf8', nameAt, nameAt + nameLength) === 'comment'
      ? []
      : [old.subarray(nameAt - 1, valueAt + valueLength)],
  );
  const body = joinSized([old.subarray(0, 4), ...fields, bson().serialize({ comment }).subarray(4)]);
  const rest = frame.subarray(bodyOffset + old.length, endOfSections(frame));
  const result = joinSized([frame.subarray(0, bodyOffset), body, rest]);
  result[HEADER_BYTES]! &= ~FLAG.hasChecksum;
  return result;
}

function endOfSections(frame: Buffer): number {
  return frame.length - (frame[HEADER_BYTES]! & FLAG.hasChecksum ? 4 : 0);
}

/** Messages, sections and documents all begin with their size. */
function sizedAt(bytes: Buffer, offset: number): Buffer {
  return bytes.subarray(offset, offset + bytes.readUInt32LE(offset));
}

function joinSized(parts: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.concat(parts);
  bytes.writeUInt32LE(bytes.length);
  return bytes;
}
