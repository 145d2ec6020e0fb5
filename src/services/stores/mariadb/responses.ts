// Readers for server responses. Each reader is a generator that is fed one response's packets. An error packet can end
// a response at any point, so the caller handles errors and readers never see them.
import type { Column, SqlReply } from '../sql/reply.ts';
import { columnOf, showRow } from './values.ts';
import { HEADER, type Packet } from './wire.ts';

export const STATUS = { inTransaction: 1, autocommit: 2, moreResults: 8, cursorExists: 0x40 } as const;

/** The capabilities that client and server share. */
export interface Features {
  readonly omitsEof: boolean;
  readonly cachesMetadata: boolean;
}

export interface Statement {
  readonly sql: string;
  /**
   * The parameter and column types. They must be remembered, because the client and the server may send them only once.
   */
  parameters: readonly number[];
  columns: readonly Column[];
  /** The parameters of the next execution that were sent in advance. */
  readonly longData: Set<number>;
}

/** Yields `upload` if the client must send a file. Returns the server's status flags, if any. */
export type Response<T = number | undefined> = Generator<'upload' | undefined, T, Packet>;

export function* readLogin(): Response {
  for (;;) {
    const packet = yield;
    if (packet.payload[0] === HEADER.ok) return readOk(packet).status;
  }
}

export function* readSinglePacket(): Response {
  const packet = yield;
  return packet.payload[0] === HEADER.ok ? readOk(packet).status : undefined;
}

export function* readFieldList(): Response {
  while (!(yield).isEof);
  return undefined;
}

export function* readPrepared(features: Features, statement: Statement, onId: (id: number) => void): Response {
  const packet = yield;
  onId(packet.skip(1).integer(4));
  const counts = { columns: packet.integer(2), parameters: packet.integer(2) };
  for (const list of ['parameters', 'columns'] as const) {
    const columns = yield* readColumns(counts[list]);
    if (list === 'columns') statement.columns = columns;
    else statement.parameters = columns.map(({ type }) => type);
    if (counts[list] > 0 && !features.omitsEof) yield;
  }
  return undefined;
}

/** @param statement set for the binary protocol */
export function* readResults(features: Features, reply: SqlReply, statement?: Statement): Response {
  for (;;) {
    let packet = yield;
    if (packet.payload[0] === HEADER.null) packet = yield 'upload';
    const ok = packet.payload[0] === HEADER.ok ? readOk(packet) : undefined;
    if (ok !== undefined) reply.endResult(ok.rows === 0 ? 'OK' : `OK, ${showCount(ok.rows)}`, ok.rows);
    const status = ok?.status ?? (yield* readResultSet(packet, features, reply, statement));
    if (!(status & STATUS.moreResults)) return status;
  }
}

function* readResultSet(first: Packet, features: Features, reply: SqlReply, statement?: Statement): Response<number> {
  const count = first.count();
  const isCached = features.cachesMetadata && first.integer(1) === 0;
  const columns = isCached ? statement!.columns : yield* readColumns(count);
  if (statement !== undefined) statement.columns = columns;
  const status = features.omitsEof ? 0 : statusOfEof(yield, features);
  if (!(status & STATUS.cursorExists)) return yield* readRows(features, reply, columns, statement !== undefined);
  reply.endResult('cursor', undefined);
  return status;
}

export function* readRows(
  features: Features,
  reply: SqlReply,
  columns: readonly Column[],
  isBinary: boolean,
): Response<number> {
  for (;;) {
    const packet = yield;
    if (packet.isEof) {
      reply.endResult(showCount(reply.rowCount), reply.rowCount);
      return statusOfEof(packet, features);
    }
    reply.addRow(packet.payload, columns, () => showRow(packet, columns, isBinary));
  }
}

function* readColumns(count: number): Response<Column[]> {
  const columns: Column[] = [];
  while (columns.length < count) columns.push(columnOf(yield));
  return columns;
}

function readOk(packet: Packet): { readonly rows: number; readonly status: number } {
  const rows = packet.skip(1).count();
  packet.count(); // the generated id
  return { rows, status: packet.integer(2) };
}

function statusOfEof(packet: Packet, { omitsEof }: Features): number {
  return omitsEof ? readOk(packet).status : packet.skip(3).integer(2);
}

function showCount(rows: number): string {
  return rows === 1 ? '1 row' : `${rows} rows`;
}
