import { quote } from '../../definition/calls/abbreviate.ts';
import type { ClientPart, Conversation, ParsedRequest, Protocol, ServerPart } from '../../definition/calls/protocol.ts';
import { type Column, SqlReply } from '../sql/reply.ts';
import { sqlRequest } from '../sql/statement.ts';
import { CAPABILITY, COMMAND, HEADER, readPacket, UNREADABLE, type WirePacket } from './wire.ts';

/** The commands that are answered with one packet, such as a change of the database, a ping and the resets. */
const SIMPLE_COMMANDS = new Set([2, 7, 8, 9, 12, 13, 14, 26, 27, 31]);
/** A bit of MariaDB's extended capabilities: the server may omit the columns of a prepared statement's result. */
const CACHES_METADATA = 1 << 4;
/** A special statement id that means "the statement just prepared". Clients use it when pipelining. */
const LAST_STATEMENT = 0xff_ff_ff_ff;
/** The code of an error packet that only reports progress. */
const PROGRESS = 0xff_ff;
/** The flag of a bulk command that says that the types of its parameters follow. */
const SENDS_TYPES = 128;
/**
 * In a bulk command, each parameter starts with an indicator byte. 0 means that a value follows, and the other codes
 * stand for these keywords.
 */
const INDICATORS = [undefined, 'NULL', 'DEFAULT', 'IGNORE'];
const MAX_BULK_ROWS = 5;
const PROTOCOL_VERSION = 10;

const STATUS = { inTransaction: 1, autocommit: 2, moreResults: 8, cursorExists: 0x40 } as const;

const TYPE = { decimal: 246, float: 4, double: 5, null: 6, timestamp: 7, date: 10, time: 11, datetime: 12 } as const;
/** The sizes of the types TINY, SHORT, LONG, LONGLONG, INT24 and YEAR. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const UNSIGNED_PARAMETER = 0x80_00;
const UNSIGNED_COLUMN = 0x20;

/** The capabilities that client and server share. */
interface Features {
  readonly omitsEof: boolean;
  readonly cachesMetadata: boolean;
}

interface Statement {
  readonly sql: string;
  /**
   * The parameter and column types. They must be remembered, because the client and the server may send them only once.
   */
  parameters: readonly number[];
  columns: readonly Column[];
  /** The parameters of the next execution that were sent in advance. */
  readonly longData: Set<number>;
}

/**
 * Readers for server responses. Each reader is a generator that is fed one response's packets. An error packet can end
 * a response at any point, so the caller handles errors and readers never see them.
 *
 * Yields `upload` if the client must send a file. Returns the server's status flags, if any.
 */
type Response<T = number | undefined> = Generator<'upload' | undefined, T, WirePacket>;

interface Pending {
  readonly response: Response;
  readonly reply: SqlReply;
  readonly request?: ParsedRequest;
  /** The line that reports show for the response, if the command is not a call. */
  readonly text?: 'connected' | 'prepared' | 'OK';
}

/** The protocol of MySQL, as a MariaDB server speaks it. */
export const mysqlProtocol: Protocol = () => new MysqlConversation();

class MysqlConversation implements Conversation {
  /** The server's capability flags: MySQL's, then MariaDB's extensions. */
  #offer: readonly [number, number] | undefined = undefined;
  #features: Features | undefined = undefined;
  readonly #statements = new Map<number, Statement>();
  readonly #pending: Pending[] = [];
  #status: number = STATUS.autocommit;
  #isUploading = false;

  readClient(input: Buffer): ClientPart | undefined {
    const packet = readPacket(input);
    // Wait for the response to a pending prepare before decoding more, since only that response says how many
    // parameters the statement takes.
    if (packet === undefined || this.#offer === undefined || this.#pending.at(-1)?.text === 'prepared')
      return undefined;
    const { length, payload } = packet;
    if (this.#features === undefined) return { length, text: this.#logIn(packet, this.#offer) };
    // A new command always has sequence number 0, so any other packet continues an earlier exchange.
    if (this.#isUploading || input[3] !== 0) {
      this.#isUploading &&= payload.length > 0;
      return { length };
    }
    return { length, ...this.#readCommand(packet, this.#features) };
  }

  #logIn({ payload }: WirePacket, offer: readonly [number, number]): string {
    const agreed = payload.readUInt32LE() & offer[0];
    if (agreed & UNREADABLE) throw new Error('encrypted or compressed');
    this.#features = {
      omitsEof: (agreed & CAPABILITY.omitsEof) !== 0,
      cachesMetadata: (payload.readUInt32LE(28) & offer[1] & CACHES_METADATA) !== 0,
    };
    this.#expect(readLogin, { text: 'connected' });
    return `connect as ${payload.toString('utf8', 32, payload.indexOf(0, 32))}`;
  }

  #readCommand(packet: WirePacket, features: Features): Omit<ClientPart, 'length'> {
    const command = packet.integer(1);
    switch (command) {
      case COMMAND.query:
        return this.#call(packet.bytes().toString(), [], (reply) => readResults(features, reply));
      case COMMAND.prepare: {
        const statement = statementOf(packet.bytes().toString());
        this.#statements.set(LAST_STATEMENT, statement);
        this.#expect(() => readPrepared(features, statement, (id) => this.#statements.set(id, statement)), {
          text: 'prepared',
        });
        return { text: `prepare ${sqlRequest(statement.sql, 'mysql').text}` };
      }
      case COMMAND.execute:
      case COMMAND.bulkExecute: {
        const statement = this.#readStatement(packet);
        const values = command === COMMAND.execute ? readParameters(packet, statement) : readBulk(packet, statement);
        return this.#call(statement.sql, values, (reply) => readResults(features, reply, statement));
      }
      case COMMAND.fetch: {
        const { columns } = this.#readStatement(packet);
        return this.#call('FETCH', [], (reply) => readRows(features, reply, columns, true));
      }
      case COMMAND.longData:
        this.#readStatement(packet).longData.add(packet.integer(2));
        return {};
      case COMMAND.close:
        this.#statements.delete(packet.integer(4));
        return {};
      case COMMAND.quit:
        return { text: 'disconnect' };
      case COMMAND.changeUser:
        this.#expect(readLogin, { text: 'connected' });
        return { text: 'change user' };
      default:
        if (command !== COMMAND.fieldList && !SIMPLE_COMMANDS.has(command)) throw new Error('unknown command');
        this.#expect(command === COMMAND.fieldList ? readFieldList : readSinglePacket, { text: 'OK' });
        return {};
    }
  }

  #readStatement(packet: WirePacket): Statement {
    return this.#statements.get(packet.integer(4)) ?? statementOf('EXECUTE unknown');
  }

  #call(
    sql: string,
    values: readonly string[],
    read: (reply: SqlReply) => Response,
  ): { readonly request: ParsedRequest } {
    let request = sqlRequest(sql, 'mysql', values);
    // With autocommit off, any use of a table begins a transaction, and turning autocommit back on commits it.
    if (!(this.#status & STATUS.autocommit)) {
      if (request.kind === 'write' || request.reads.length > 0) request = { leavesTransactionOpen: true, ...request };
      else if (this.#status & STATUS.inTransaction && /^set .*\bautocommit ?= ?(?:1|on|true)\b/i.test(request.text))
        request = { ...request, kind: 'commit' };
    }
    this.#expect(read, { request });
    return { request };
  }

  #expect(read: (reply: SqlReply) => Response, purpose: Pick<Pending, 'request' | 'text'>): void {
    const reply = new SqlReply();
    const response = read(reply);
    response.next();
    this.#pending.push({ response, reply, ...purpose });
  }

  readServer(input: Buffer): ServerPart | undefined {
    const packet = readPacket(input);
    if (packet === undefined) return undefined;
    const { length, payload } = packet;
    if (payload[0] === HEADER.error) return this.#readError(packet);
    if (this.#offer === undefined) return { length, text: this.#readGreeting(packet) };
    const first = this.#pending[0];
    if (first === undefined) throw new Error('a response without a command');
    const step = first.response.next(packet);
    this.#isUploading ||= step.value === 'upload';
    if (!step.done) return { length, isInterim: step.value === 'upload' };
    this.#status = step.value ?? this.#status;
    const isInTransaction = step.value === undefined ? undefined : (step.value & STATUS.inTransaction) !== 0;
    return { length, text: this.#answer(), isInTransaction };
  }

  #readGreeting({ payload }: WirePacket): string {
    if (payload[0] !== PROTOCOL_VERSION) throw new Error('not a greeting');
    // The fields of fixed size follow the name of the server's version.
    const fields = payload.subarray(payload.indexOf(0) + 1);
    this.#offer = [fields.readUInt16LE(13) | (fields.readUInt16LE(18) << 16), fields.readUInt32LE(27)];
    return 'greeting';
  }

  #readError(packet: WirePacket): ServerPart {
    const { length } = packet;
    const code = packet.skip(1).integer(2);
    if (code === PROGRESS) return { length };
    const message = packet.bytes().toString();
    const text = `ERROR ${code}: ${message.replace(/^#.{5}/, '')}`;
    this.#pending[0]?.reply.fail(text);
    this.#answer();
    // Error packets carry no status flags, but SQLSTATE 40001 means that the transaction was rolled back, for example
    // after a deadlock.
    if (!message.startsWith('#40001')) return { length, text };
    this.#status &= ~STATUS.inTransaction;
    return { length, text, isInTransaction: false };
  }

  /** Ends the first pending command, and returns the line that reports show for its response. */
  #answer(): string | undefined {
    const first = this.#pending.shift();
    if (first?.request === undefined) return first?.text;
    first.request.reply = first.reply.summary();
    return first.request.reply.text;
  }
}

function statementOf(sql: string): Statement {
  return { sql, parameters: [], columns: [], longData: new Set() };
}

function readParameters(packet: WirePacket, statement: Statement): string[] {
  const { parameters, longData } = statement;
  if (parameters.length === 0) return [];
  // Skip the flags and the iteration count.
  const nulls = packet.skip(5).bytes(Math.ceil(parameters.length / 8));
  if (packet.integer(1) === 1) statement.parameters = parameters.map(() => packet.integer(2));
  return statement.parameters.map((type, i) => {
    if (longData.delete(i)) return '<long data>';
    return hasBit(nulls, i) ? 'NULL' : showBinary(packet, type, "'");
  });
}

/** Shows each parameter with its values in all executions, as `{1 | 2}`. */
function readBulk(packet: WirePacket, statement: Statement): string[] {
  if (packet.integer(2) & SENDS_TYPES) statement.parameters = statement.parameters.map(() => packet.integer(2));
  const { parameters } = statement;
  const rows: string[][] = [];
  while (!packet.isAtEnd && rows.length < MAX_BULK_ROWS)
    rows.push(parameters.map((type) => INDICATORS[packet.integer(1)] ?? showBinary(packet, type, "'")));
  if (!packet.isAtEnd) rows.push(parameters.map(() => '…'));
  return rows.length === 1 ? rows[0]! : parameters.map((_, i) => `{${rows.map((row) => row[i]).join(' | ')}}`);
}

function* readLogin(): Response {
  for (;;) {
    const packet = yield;
    if (packet.payload[0] === HEADER.ok) return readOk(packet).status;
  }
}

function* readSinglePacket(): Response {
  const packet = yield;
  return packet.payload[0] === HEADER.ok ? readOk(packet).status : undefined;
}

function* readFieldList(): Response {
  while (!(yield).isEof);
  return undefined;
}

function* readPrepared(features: Features, statement: Statement, onId: (id: number) => void): Response {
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
function* readResults(features: Features, reply: SqlReply, statement?: Statement): Response {
  for (;;) {
    let packet = yield;
    if (packet.payload[0] === HEADER.null) packet = yield 'upload';
    const ok = packet.payload[0] === HEADER.ok ? readOk(packet) : undefined;
    if (ok !== undefined) reply.endResult(ok.rows === 0 ? 'OK' : `OK, ${showCount(ok.rows)}`, ok.rows);
    const status = ok?.status ?? (yield* readResultSet(packet, features, reply, statement));
    if (!(status & STATUS.moreResults)) return status;
  }
}

function* readResultSet(
  first: WirePacket,
  features: Features,
  reply: SqlReply,
  statement?: Statement,
): Response<number> {
  const count = first.count();
  const isCached = features.cachesMetadata && first.integer(1) === 0;
  const columns = isCached ? statement!.columns : yield* readColumns(count);
  if (statement !== undefined) statement.columns = columns;
  const status = features.omitsEof ? 0 : statusOfEof(yield, features);
  if (!(status & STATUS.cursorExists)) return yield* readRows(features, reply, columns, statement !== undefined);
  reply.endResult('cursor', undefined);
  return status;
}

function* readRows(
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

function readOk(packet: WirePacket): { readonly rows: number; readonly status: number } {
  const rows = packet.skip(1).count();
  packet.count(); // the generated id
  return { rows, status: packet.integer(2) };
}

function statusOfEof(packet: WirePacket, { omitsEof }: Features): number {
  return omitsEof ? readOk(packet).status : packet.skip(3).integer(2);
}

function showCount(rows: number): string {
  return rows === 1 ? '1 row' : `${rows} rows`;
}

/** Reads the definition of a column. Its type gets the same bit for UNSIGNED as the type of a parameter. */
function columnOf(packet: WirePacket): Column {
  // The catalog, the schema, the table's alias and name, and the column's alias and name.
  const [, , , , alias, name] = Array.from({ length: 6 }, () => packet.bytes(packet.count()).toString());
  const { payload } = packet;
  // Read the type from the end of the packet, because the fields before it vary between servers.
  return { name: name || alias!, type: payload.at(-6)! | (payload.at(-5)! & UNSIGNED_COLUMN ? UNSIGNED_PARAMETER : 0) };
}

function hasBit(bitmap: Buffer, index: number): boolean {
  return (bitmap[index >> 3]! & (1 << (index % 8))) !== 0;
}

function showRow(packet: WirePacket, columns: readonly Column[], isBinary: boolean): string[] {
  if (!isBinary) return columns.map(() => showString(packet, ''));
  // The first two bits are reserved.
  const nulls = packet.skip(1).bytes(Math.ceil((columns.length + 2) / 8));
  return columns.map(({ type }, i) => (hasBit(nulls, i + 2) ? 'NULL' : showBinary(packet, type, '')));
}

/** Reads and shows a value of the binary protocol. */
function showBinary(packet: WirePacket, typeWithSign: number, mark: string): string {
  const type = typeWithSign & 0xff;
  const size = INTEGER_BYTES[type];
  if (size !== undefined) {
    const value = size === 8 ? packet.bytes(size).readBigUInt64LE() : BigInt(packet.integer(size));
    return String(typeWithSign & UNSIGNED_PARAMETER ? value : BigInt.asIntN(8 * size, value));
  }
  switch (type) {
    case TYPE.null:
      return 'NULL';
    case TYPE.float:
      return String(Number(packet.bytes(4).readFloatLE().toPrecision(7)));
    case TYPE.double:
      return String(packet.bytes(8).readDoubleLE());
    case TYPE.timestamp:
    case TYPE.date:
    case TYPE.time:
    case TYPE.datetime:
      // The protocol omits trailing fields that are zero, so pad the value to its full length.
      return mark + showTime(Buffer.concat([packet.bytes(packet.count())], 8), type) + mark;
    default:
      return showString(packet, type === TYPE.decimal ? '' : mark);
  }
}

function showString(packet: WirePacket, mark: string): string {
  const bytes = packet.string();
  return bytes === undefined ? 'NULL' : quote(bytes, mark);
}

function showTime(bytes: Buffer, type: number): string {
  const join = (separator: string, ...fields: number[]): string =>
    fields.map((field) => String(field).padStart(2, '0')).join(separator);
  if (type === TYPE.time)
    return (bytes[0] ? '-' : '') + join(':', 24 * bytes.readUInt32LE(1) + bytes[5]!, ...bytes.subarray(6));
  const date = join('-', bytes.readUInt16LE(), ...bytes.subarray(2, 4));
  return type === TYPE.date ? date : `${date} ${join(':', ...bytes.subarray(4, 7))}`;
}
