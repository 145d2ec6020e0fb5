import type { ClientPart, Conversation, Protocol, Request, ServerPart } from '../../definition/calls/protocol.ts';
import { type Column, SqlReply } from '../sql/reply.ts';
import { sqlRequest, touchesData } from '../sql/statement.ts';
import { readList, showValues } from './values.ts';
import {
  asksForEncryption,
  encode,
  endsRequest,
  type Message,
  messageAt,
  parametersOf,
  readerOf,
  sizeOf,
} from './wire.ts';

const FLUSH = encode({ type: 'H', body: Buffer.alloc(0) });
/** Parse, Bind, Describe and Close. The server buffers its responses to these until another message follows. */
const PREPARATIONS = 'PBDC';
const SKIPPED = 'skipped after an error';

/** A call is a Query, or an Execute with the messages that prepare it, since these already take locks and snapshots. */
export const postgresProtocol: Protocol = () => new PostgresConversation();

interface Statement {
  readonly sql: string;
  /** The OIDs of the types. */
  parameters: readonly number[];
  columns: readonly Column[];
}

interface Portal {
  readonly statement: Statement;
  readonly values: readonly string[];
  readonly resultFormats: readonly number[];
}

/** A message that isn't fully answered yet. A `sync` is any message that is answered with ReadyForQuery. */
interface Pending {
  readonly type: 'describe' | 'execute' | 'sync';
  readonly statement?: Statement;
  readonly resultFormats?: readonly number[];
  /** The current result's columns, for a simple Query, which has no prepared statement to store them in. */
  columns?: readonly Column[];
  call?: { readonly request: Request; readonly reply: SqlReply } | undefined;
}

class PostgresConversation implements Conversation {
  #phase: 'startup' | 'negotiation' | 'session' = 'startup';
  readonly #statements = new Map<string, Statement>();
  readonly #portals = new Map<string, Portal>();
  readonly #pending: Pending[] = [];
  /** After an error in the extended protocol, the server ignores all messages until a Sync. */
  #isSkipping = false;
  /** While the server receives the data of a COPY, it ignores each Sync. */
  #isCopying = false;
  /** Whether the last Execute has touched data, and no Sync has committed it yet. */
  #isInBatch = false;

  readClient(input: Buffer): ClientPart | undefined {
    if (this.#phase !== 'session') return this.#phase === 'startup' ? this.#readStartup(input) : undefined;
    const preparations: Message[] = [];
    for (let length = 0, message; (message = messageAt(input, length)) !== undefined; preparations.push(message)) {
      length += sizeOf(message);
      if (PREPARATIONS.includes(message.type)) continue;
      // Wait for the next message, which shows whether this Execute is part of a batch. The server wouldn't reply
      // before then anyway.
      const next = input.toString('latin1', length, length + 1);
      if (message.type === 'E' && next === '') return undefined;
      const sql = preparations.map((one) => this.#prepare(one)).find((one) => one !== undefined);
      const request = this.#readRequest(message, next);
      if (request !== undefined) return { length, request, ...(message.type === 'E' && { flush: FLUSH }) };
      return {
        length,
        text: message.type === 'X' ? 'disconnect' : sql && `prepare ${sqlRequest(sql, 'postgres').text}`,
      };
    }
    return undefined;
  }

  #readStartup(input: Buffer): ClientPart | undefined {
    if (input[0] !== 0 || (input[1] ?? 0) !== 0) throw new Error('not the length of a startup message');
    const message = messageAt(input, 0, 0);
    if (message === undefined) return undefined;
    const length = sizeOf(message);
    this.#phase = asksForEncryption(message) ? 'negotiation' : 'session';
    if (this.#phase === 'negotiation') return { length, text: 'request encryption' };
    this.#pending.push({ type: 'sync' });
    const { user, database = user } = parametersOf(message);
    return { length, text: user === undefined ? 'cancel' : `connect to ${database} as ${user}` };
  }

  /** Returns the SQL of a Parse. */
  #prepare(message: Message): string | undefined {
    const reader = readerOf(message);
    const name = reader.cstring();
    if (message.type === 'P') {
      const sql = reader.cstring();
      this.#statements.set(name, { sql, parameters: readList(reader, () => reader.int32()), columns: [] });
      return sql;
    }
    if (message.type === 'B') {
      const statement = this.#statementNamed(reader.cstring());
      const readFormats = (): number[] => readList(reader, () => reader.int16());
      const values = showValues(reader, readFormats(), statement.parameters, "'");
      this.#portals.set(name, { statement, values, resultFormats: readFormats() });
      return undefined;
    }
    if (this.#isSkipping) return undefined;
    const isPortal = name.startsWith('P');
    const target = name.slice(1);
    const statement = isPortal ? this.#portalNamed(target).statement : this.#statementNamed(target);
    if (message.type === 'D') this.#pending.push({ type: 'describe', statement });
    else (isPortal ? this.#portals : this.#statements).delete(target);
    return undefined;
  }

  /** Looks up a prepared statement. If we haven't seen it, it must have been created with SQL's PREPARE. */
  #statementNamed(name: string): Statement {
    return this.#statements.get(name) ?? { sql: `EXECUTE "${name}"`, parameters: [], columns: [] };
  }

  /** Looks up a portal. If we haven't seen it, it must have been created with SQL's DECLARE. */
  #portalNamed(name: string): Portal {
    return (
      this.#portals.get(name) ?? {
        statement: { sql: `FETCH "${name}"`, parameters: [], columns: [] },
        values: [],
        resultFormats: [],
      }
    );
  }

  /** @param next the type of the following message */
  #readRequest(message: Message, next: string): Request | undefined {
    if (endsRequest(message)) this.#isInBatch = false;
    switch (message.type) {
      case 'Q':
        return this.#expect(
          { type: 'sync' },
          sqlRequest(message.body.toString('utf8', 0, message.body.length - 1), 'postgres'),
        );
      case 'F':
        return this.#expect({ type: 'sync' }, sqlRequest(`CALL ${message.body.readUInt32BE()}`, 'postgres'));
      case 'E': {
        const { statement, values, resultFormats } = this.#portalNamed(readerOf(message).cstring());
        const request = sqlRequest(statement.sql, 'postgres', values);
        const isBatched = touchesData(request) && (this.#isInBatch || 'PBE'.includes(next));
        this.#isInBatch = touchesData(request);
        return this.#expect(
          { type: 'execute', statement, resultFormats },
          { ...request, ...(isBatched && { isBatched }) },
        );
      }
      case 'S':
        this.#isSkipping = false;
        if (!this.#isCopying) this.#pending.push({ type: 'sync' });
        return undefined;
      default:
        if (message.type === 'c' || message.type === 'f') this.#isCopying = false;
        return undefined;
    }
  }

  #expect(pending: Pending, request: Request): Request {
    pending.call = { request, reply: new SqlReply() };
    if (this.#isSkipping) request.reply = { text: SKIPPED, isError: true };
    else this.#pending.push(pending);
    return request;
  }

  readServer(input: Buffer): ServerPart | undefined {
    if (this.#phase === 'negotiation' && input.toString('latin1', 0, 1) !== 'E') {
      if (input.toString('latin1', 0, 1) !== 'N') throw new Error('encrypted');
      this.#phase = 'startup';
      return { length: 1, text: 'no encryption' };
    }
    const message = messageAt(input, 0);
    if (message === undefined) return undefined;
    const length = sizeOf(message);
    if (message.type === 'A') return { length, text: this.#readAnswer(message), isPush: true };
    if (message.type !== 'Z') return { length, text: this.#readAnswer(message), isInterim: message.type === 'G' };
    answer(this.#pending.shift());
    return { length, isInTransaction: message.body.toString() !== 'I' };
  }

  /** Returns the line that reports show for the message. */
  #readAnswer(message: Message): string | undefined {
    const first = this.#pending[0];
    const reader = readerOf(message);
    switch (message.type) {
      case 'D':
        first?.call?.reply.addRow(message.body, first.statement?.columns ?? first.columns ?? [], () =>
          showValues(reader, first.resultFormats ?? [], first.statement?.columns.map(({ type }) => type) ?? [], ''),
        );
        return undefined;
      case 'C': {
        const tag = reader.cstring();
        const count = / (\d+)$/.exec(tag);
        return this.#endResult(tag, count === null ? undefined : Number(count[1]));
      }
      case 's':
        return this.#endResult('rows', first?.call?.reply.rowCount);
      case 'I':
        return this.#endResult('empty', undefined);
      case 'E':
        return this.#fail(message);
      case 't':
        if (first?.statement) first.statement.parameters = readList(reader, () => reader.int32());
        return 'prepared';
      case 'T':
      case 'n':
        if (first?.type === 'describe') this.#pending.shift()!.statement!.columns = columnsOf(message);
        else if (first !== undefined) first.columns = columnsOf(message);
        return undefined;
      case 'G':
        this.#isCopying = first?.type === 'execute';
        if (this.#isCopying && this.#isSyncAt(1)) this.#pending.splice(1, 1);
        return 'ready for data';
      case 'W':
        throw new Error('a stream of replication');
      case 'A':
        reader.int32();
        return `NOTIFY ${reader.cstring()}, '${reader.cstring()}'`;
      default:
        return message.type === 'R' && reader.int32() === 0 ? 'connected' : undefined;
    }
  }

  #endResult(tag: string, rows: number | undefined): string {
    this.#isCopying = false;
    const line = this.#pending[0]?.call?.reply.endResult(tag, rows) ?? tag;
    if (this.#pending[0]?.type === 'execute') this.#shift();
    return line;
  }

  #fail({ body }: Message): string {
    const fields = new Map(
      body
        .toString()
        .split('\0')
        .map((field) => [field[0], field.slice(1)]),
    );
    const line = `${fields.get('S')} ${fields.get('C')}: ${fields.get('M')}`;
    let error = line;
    for (let first; (first = this.#pending[0]) !== undefined; this.#shift()) {
      first.call?.reply.fail(error);
      if (first.call !== undefined) error = SKIPPED;
      if (first.type === 'sync') break;
    }
    this.#isCopying = false;
    this.#isSkipping = this.#pending.length === 0;
    if (fields.get('V') === 'FATAL') answer(this.#pending[0]);
    return line;
  }

  /**
   * Completes the first pending message. If a Sync follows, the call stays open until the Sync is answered, since the
   * implicit commit can still fail.
   */
  #shift(): void {
    const first = this.#pending.shift()!;
    if (this.#isSyncAt(0)) this.#pending[0]!.call = first.call;
    else answer(first);
  }

  #isSyncAt(index: number): boolean {
    return this.#pending[index]?.type === 'sync' && this.#pending[index].call === undefined;
  }
}

function answer(pending: Pending | undefined): void {
  if (pending?.call !== undefined) pending.call.request.reply = pending.call.reply.summary();
}

/** The columns in a RowDescription or NoData message. */
function columnsOf(message: Message): Column[] {
  const reader = readerOf(message);
  // Each name is followed by the table, the column number, the type, its size, its modifier and the format.
  return message.type === 'n'
    ? []
    : readList(reader, () => ({ name: reader.cstring(), type: reader.bytes(18).readUInt32BE(6) }));
}
