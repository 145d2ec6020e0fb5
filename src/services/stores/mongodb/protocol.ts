import { crc32 } from 'node:zlib';
import { countOf } from '../../../history/text/plain-text.ts';
import { abbreviate, MAX_CALL_LENGTH, MAX_LINE_LENGTH } from '../../definition/calls/abbreviate.ts';
import type { CallKind, CallReply } from '../../definition/calls/call.ts';
import type { Conversation, ParsedRequest } from '../../definition/calls/protocol.ts';
import { bson, decode, type Document, shapeOf, shellText } from './documents.ts';
import { stallFieldsOf } from './stall.ts';
import { assignedBy, collectionsIn, INPUT_STAGES, type Statement, statementsOf } from './statements.ts';

/**
 * Commands that drivers send automatically. We never delay them, since a late `hello` would make the server look dead.
 */
const HOUSEKEEPING = /^(hello|isMaster|buildInfo|sasl\w+|authenticate|(end|refresh)Sessions|killCursors)$/i;

/** Any other command counts as a write to unknown collections. */
const KINDS: readonly (readonly [RegExp, CallKind])[] = [
  [/^(find|aggregate|count|distinct|getMore)$/, 'read'],
  [/^(insert|update|delete|findAndModify|bulkWrite|drop)$/i, 'write'],
  [/^commitTransaction$/, 'commit'],
  [/^abortTransaction$/, 'rollback'],
  [/^(ping|explain|create|collMod|(create|drop)Indexes|(list|get)\w+|\w+(Stats|Status|Info))$/i, 'other'],
];

const MAX_SHOWN_DOCUMENTS = 3;

const OPCODE = { reply: 1, query: 2004, message: 2013 };
const FLAG = { hasChecksum: 1, moreToCome: 2 };
const HEADER_BYTES = 16;
const BODY_SECTION = 0;

/** The reply fields that we read. Which are present depends on the command. */
interface Body {
  readonly errmsg?: string;
  readonly codeName?: string;
  readonly writeErrors?: readonly Body[];
  readonly writeConcernError?: Body;
  readonly cursor?: { readonly id: number | string; readonly firstBatch?: Body[]; readonly nextBatch?: Body[] };
  readonly values?: readonly unknown[];
  readonly value?: Document | null;
  readonly lastErrorObject?: { readonly n: number; readonly upserted?: unknown };
  readonly upserted?: readonly unknown[];
  readonly n?: number;
  readonly nModified?: number;
  readonly nErrors?: number;
  readonly nInserted?: number;
  readonly nMatched?: number;
  readonly nUpserted?: number;
  readonly nDeleted?: number;
}

/** The framing of MongoDB's messages: https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol/ */
interface Message {
  /** The command or reply, with its document sequences as arrays. */
  readonly body: Document;
  readonly bodyOffset: number;
  /** False for a write with `w: 0`. */
  readonly expectsReply: boolean;
}

export function mongodbProtocol(): Conversation {
  /** Pending requests, keyed by the header's `requestID`. A reply carries the same number in `responseTo`. */
  const unanswered = new Map<number, ParsedRequest>();
  return {
    readClient(input) {
      const frame = firstFrame(input);
      if (frame === undefined) return undefined;
      const { length } = frame;
      const message = readMessage(frame);
      const request = message && requestOf(message.body);
      if (message === undefined || request === undefined) return { length };
      if (message.expectsReply) unanswered.set(frame.readInt32LE(4), request);
      else request.reply = { text: 'not acknowledged' };
      if (request.kind !== 'write') return { length, request };
      // Tag every write with a comment. Fail points select commands by comment, and would also pause any untagged
      // command.
      return { length, request, replacement: withComment(frame, message, sessionOf(message.body)) };
    },
    readServer(input) {
      const frame = firstFrame(input);
      if (frame === undefined) return undefined;
      const id = frame.readInt32LE(8);
      const request = unanswered.get(id);
      unanswered.delete(id);
      if (request !== undefined) request.reply = replyOf(readMessage(frame)!.body, request.kind === 'write');
      return { length: frame.length, text: request?.reply?.text };
    },
  };
}

/** The id of a command's session. A session runs one command at a time. */
function sessionOf({ lsid }: Document): string {
  return (lsid as { id: string } | undefined)?.id ?? 'none';
}

/** Converts a command to a call. Returns undefined for commands that don't count as calls. */
function requestOf(command: Document): ParsedRequest | undefined {
  const verb = Object.keys(command)[0]!;
  if (HOUSEKEEPING.test(verb)) return undefined;
  const { pipeline, txnNumber, autocommit } = command;
  const statements = statementsOf(command);
  const kind = KINDS.find(([pattern]) => pattern.test(verb))?.[1];
  const used = kind === 'read' || kind === 'write' ? statements : [];
  const outputs = collectionsIn(pipeline, ['$out', '$merge']);
  const assigns = unique(statements.flatMap(({ update }) => assignedBy(update)));
  const key = `${sessionOf(command)} ${String(txnNumber)}`;
  return {
    name: unique(statements.map(nameStatement)).join('; '),
    text: abbreviate(statements.map(showStatement).join('; '), MAX_CALL_LENGTH),
    kind: outputs.length > 0 ? 'write' : (kind ?? 'write'),
    reads: unique([
      ...collectionsOf(used.filter(({ document }) => !document)),
      ...collectionsIn(pipeline, [...INPUT_STAGES, '$merge']),
    ]),
    writes: kind === 'write' ? unique(collectionsOf(used)) : outputs,
    ...(statements.some(({ document, upsert }) => document ?? upsert) && { inserts: true }),
    ...(assigns.length > 0 && { assigns }),
    // Commands in a transaction get no stall points: they read from a snapshot, and their partial effects are
    // invisible.
    ...(autocommit === false ? { transactionKey: key } : stallFieldsOf(verb, statements, sessionOf(command))),
    ...(autocommit !== false && txnNumber !== undefined && { retryId: key }),
  };
}

function nameStatement(statement: Statement): string {
  return [statement.verb, statement.collection ?? [], clausesOf(statement, shapeOf)].flat().join(' ');
}

function showStatement(statement: Statement): string {
  const { verb, database, collection, document } = statement;
  const place = collection === undefined ? [] : `${database}.${collection}`;
  return [verb, place, document ? shellText(document) : clausesOf(statement, shellText)].flat().join(' ');
}

function clausesOf({ filter, update, pipeline, upsert }: Statement, show: (value: unknown) => string): string[] {
  return [
    filter ? `where ${show(filter)}` : [],
    update ? `with ${show(update)}` : [],
    pipeline ? show(pipeline) : [],
    upsert ? '(upsert)' : [],
  ].flat();
}

function collectionsOf(statements: readonly Statement[]): readonly string[] {
  return statements.flatMap(({ collection }) => collection ?? []);
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}

export function replyOf(body: Body, isWrite: boolean): CallReply {
  const { cursor, values, value, lastErrorObject, nErrors } = body;
  const batch = cursor?.firstBatch ?? cursor?.nextBatch;
  const results = [body, ...(body.writeErrors ?? []), ...(nErrors ? batch! : []), body.writeConcernError];
  const error = results.find((result) => result?.errmsg !== undefined);
  if (error !== undefined)
    return { text: abbreviate([error.codeName ?? [], error.errmsg].flat().join(': '), MAX_LINE_LENGTH), isError: true };
  if (lastErrorObject?.upserted !== undefined)
    return { ...listing(value ? [value] : [], 'upserted'), rows: 1, hasUpserted: true };
  if (lastErrorObject !== undefined) return listing(value ? [value] : []);
  if (values !== undefined) return listing(values, countOf(values.length, 'value'));
  if (body.n !== undefined || nErrors !== undefined) return counting(body);
  // `$merge` and `$out` return an empty batch, whatever they have written.
  if (batch === undefined || isWrite) return { text: 'OK' };
  // An open cursor may have read more than it returned, so don't report a row count.
  return cursor!.id === 0 ? listing(batch) : { text: listing(batch, `a batch of ${batch.length}`).text };
}

/**
 * Summarises a reply that returns documents. Only the documents are checksummed, because the rest of the reply includes
 * the ever-changing cluster time.
 */
function listing(documents: readonly unknown[], label = countOf(documents.length, 'document')): CallReply {
  if (documents.length === 0) return { text: label, rows: 0 };
  const shown = documents.slice(0, MAX_SHOWN_DOCUMENTS).map(shellText);
  if (documents.length > shown.length) shown.push('…');
  const text = abbreviate(`${label}: ${shown.join(', ')}`, MAX_LINE_LENGTH);
  return { text, rows: documents.length, checksum: crc32(JSON.stringify(documents)) | 0 };
}

function counting(body: Body): CallReply {
  const { nModified, nInserted = 0, nMatched = 0, nDeleted = 0, nUpserted = body.upserted?.length ?? 0 } = body;
  const rows = body.n ?? nInserted + nMatched + nDeleted + nUpserted;
  const modified = nModified === undefined || rows === nUpserted ? '' : `, ${nModified} modified`;
  const text = countOf(rows, 'document') + modified + (nUpserted > 0 ? `, ${nUpserted} upserted` : '');
  return { text, rows, checksum: crc32(text) | 0, ...(nUpserted > 0 && { hasUpserted: true }) };
}

/**
 * The bytes of the first message; undefined if it is incomplete.
 *
 * @throws Error for compressed or encrypted traffic
 */
function firstFrame(input: Buffer): Buffer | undefined {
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
function readMessage(frame: Buffer): Message | undefined {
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
function withComment(frame: Buffer, { bodyOffset }: Message, comment: string): Buffer {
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
