import { allBytes, viewOf } from './bytes.ts';
import { isPlainObject } from './canonical.ts';
import { DBCOP_PARAMETERS, type RecordSink } from './format.ts';
import { HistoryError, show } from './history-error.ts';
import { readJson } from './json/read-json.ts';
import { forEachLine } from './lines.ts';

type MicroOperation = [f: string, key: unknown, value: unknown];

interface Transaction {
  readonly session: number;
  readonly line: number;
  readonly steps: MicroOperation[];
  readonly isCommitted: boolean;
}

/**
 * Passes on the transactions of checkers that record sessions but no real time. Each transaction becomes a completion
 * without an invocation. These formats use 0 for the initial value; it becomes null unless some transaction writes 0.
 */
function emitTransactions(transactions: Iterable<Transaction>, sink: RecordSink): void {
  const all = [...transactions].filter(({ steps }) => steps.length > 0);
  const zeros = all.flatMap(({ steps }) => steps.filter((step) => step[2] === 0));
  const written = new Set(zeros.filter(([f]) => f === 'w').map(([, key]) => key));
  for (const step of zeros) if (!written.has(step[1])) step[2] = null;
  for (const { session, line, steps, isCommitted } of all)
    sink({ process: session, type: isCommitted ? 'ok' : 'fail', f: 'txn', value: steps }, line);
}

function integerOf(digits: string | bigint): number | bigint {
  const number = Number(digits);
  return Number.isSafeInteger(number) ? number : BigInt(digits);
}

const PLUME = /^([rw])\((\d+),\s*(\d+),\s*(\d+,\s*(?:\d+|-1))\)$/;

/**
 * Reads the text format of Plume and PolySI: `r(key,value,session,transaction)` or `w(…)`, one operation on each line.
 * The transaction -1 stands for all aborted ones.
 */
export async function readPlume(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const transactions = new Map<string, Transaction>();
  const transactionOf = (name: string, line: number): Transaction => {
    const [session, number] = name.split(',').map((digits) => digits.trim());
    const isCommitted = number !== '-1';
    const key = isCommitted ? `${session} ${number}` : `aborted ${line}`;
    const known = transactions.get(key) ?? { session: Number(session), line, steps: [], isCommitted };
    transactions.set(key, known);
    return known;
  };
  // The lines of a transaction are usually adjacent.
  let last: { readonly name: string; readonly transaction: Transaction } | undefined;
  await forEachLine(chunks, (text, line) => {
    const match = PLUME.exec(text);
    if (match === null)
      throw new HistoryError('invalid line; expected r(key,value,session,transaction) or w(…)', { line });
    const name = match[4]!;
    if (last?.name !== name || !last.transaction.isCommitted) last = { name, transaction: transactionOf(name, line) };
    last.transaction.steps.push([match[1]!, integerOf(match[2]!), integerOf(match[3]!)]);
  });
  emitTransactions(transactions.values(), sink);
}

const AWDIT = /^([rw]) (\d+) (\d+)$/;

/**
 * Reads AWDIT's text format for tests: `r key value` or `w key value`, `-----` between transactions, `=====` between
 * sessions.
 */
export async function readAwdit(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  let current: Transaction = { session: 0, line: 1, steps: [], isCommitted: true };
  const transactions = [current];
  await forEachLine(chunks, (text, line) => {
    const [, f, key, value] = AWDIT.exec(text) ?? [];
    if (f !== undefined) current.steps.push([f, integerOf(key!), integerOf(value!)]);
    else if (/^(?:-{3,}|={3,})$/.test(text)) {
      const session = current.session + (text.startsWith('=') ? 1 : 0);
      transactions.push((current = { session, line: line + 1, steps: [], isCommitted: true }));
    } else throw new HistoryError('invalid line; expected "r key value", "w key value", "-----" or "====="', { line });
  });
  emitTransactions(transactions, sink);
}

/** An access in dbcop's JSON: the variable that an event reads or writes, and its version. */
interface DbcopAccess {
  readonly variable: number;
  readonly version: number | null;
}

/**
 * Reads dbcop's JSON: a list of sessions, each a list of `{ events, committed }`, at the top level or as the `data` of
 * an object.
 */
export async function readDbcop(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const transactions: Transaction[] = [];
  let session = 0;
  await readJson(chunks, (value, line) => {
    const sessions = isPlainObject(value) ? value['data'] : [value];
    if (!Array.isArray(sessions)) throw new HistoryError(`${show(value)} has no list of sessions`, { line });
    for (const all of sessions) {
      if (!Array.isArray(all)) throw new HistoryError(`${show(all)} is not a list of transactions`, { line });
      for (const transaction of all) {
        const { events, success, committed = success } = isPlainObject(transaction) ? transaction : {};
        if (!Array.isArray(events))
          throw new HistoryError(`${show(transaction)} is not a transaction with a list of events`, { line });
        const steps = events.map((event) => stepOf(event, line));
        transactions.push({ session, line, steps, isCommitted: committed === true });
      }
      session++;
    }
  });
  emitTransactions(transactions, sink);
}

function stepOf(event: unknown, line: number): MicroOperation {
  const { Read: read, Write: written, write, variable: key, value } = isPlainObject(event) ? event : {};
  // Older versions have `{"write": true, "variable": 0, "value": 1, "success": true}`.
  if (typeof write === 'boolean') return [write ? 'w' : 'r', key, value ?? 0];
  const access = read ?? written;
  if (!isPlainObject(access))
    throw new HistoryError(`${show(event)} is not a valid event; expected {"Read": …} or {"Write": …}`, { line });
  const { variable, version } = access as unknown as DbcopAccess;
  return [read === undefined ? 'w' : 'r', variable, version ?? null];
}

const DBCOP_TRANSACTIONS = /^(?:\[[^\][]*\]!?\s*)+$/;
const DBCOP_EVENT = /^([\p{L}\p{N}_]+)(?::=(\d+)|==(\d+|\?))$/u;

/**
 * Reads dbcop's text format: transactions such as `[x==1 y:=2]`, followed by `!` if they aborted. `x==?` reads the
 * initial value, a line of dashes separates sessions, and `//` begins a comment.
 */
export async function readDbcopText(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const transactions: Transaction[] = [];
  let session = 0;
  await forEachLine(chunks, (whole, line) => {
    const text = whole.split('//', 1)[0]!.trimEnd();
    if (/^-+$/.test(text)) session++;
    else if (DBCOP_TRANSACTIONS.test(text))
      for (const [, events, aborted] of text.matchAll(/\[([^\]]*)\](!?)/g)) {
        const steps = (events!.match(/\S+/g) ?? []).map((event) => parseDbcopEvent(event, line));
        transactions.push({ session, line, steps, isCommitted: aborted === '' });
      }
    else if (text !== '')
      throw new HistoryError(`invalid line ${show(text)}; expected transactions such as [x==1 y:=2], or ---`, { line });
  });
  emitTransactions(transactions, sink);
}

function parseDbcopEvent(event: string, line: number): MicroOperation {
  const [, key, written, read] = DBCOP_EVENT.exec(event) ?? [];
  if (key === undefined) throw new HistoryError(`invalid event ${show(event)}; expected x:=1, x==1 or x==?`, { line });
  return written === undefined ? ['r', key, read === '?' ? null : integerOf(read!)] : ['w', key, integerOf(written)];
}

const INTEGER_BYTES = 8;

/**
 * Reads dbcop's binary file, which PolySI and AWDIT also use: the parameters, three strings (a description and
 * two dates), and sessions of transactions of events. Each list is prefixed with its length.
 */
export async function readDbcopBinary(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const bytes = viewOf(await allBytes(chunks));
  let position = 0;
  try {
    position += DBCOP_PARAMETERS * INTEGER_BYTES;
    for (let text = 0; text < 3; text++) skip(Number(readInteger()));
    emitTransactions(readList(readSession).flat(), sink);
  } catch (error) {
    throw error instanceof RangeError ? new HistoryError('the file is truncated or corrupt') : error;
  }

  function skip(length: number): void {
    position += length;
  }

  function readInteger(): bigint {
    const integer = bytes.getBigUint64(position, true);
    position += INTEGER_BYTES;
    return integer;
  }

  function readFlag(): boolean {
    return bytes.getUint8(position++) === 1;
  }

  function readList<Item>(readItem: (index: number) => Item): Item[] {
    const length = Number(readInteger());
    // Every item takes at least one byte.
    if (length > bytes.byteLength - position) throw new RangeError();
    return Array.from({ length }, (_, i) => readItem(i));
  }

  function readSession(session: number): Transaction[] {
    return readList((number) => {
      const steps = readList(readEvent).filter((step) => step !== undefined);
      return { session, line: number + 1, steps, isCommitted: readFlag() };
    });
  }

  /** Undefined for an event that failed. */
  function readEvent(): MicroOperation | undefined {
    const f = readFlag() ? 'w' : 'r';
    const variable = integerOf(readInteger());
    const value = integerOf(readInteger());
    return readFlag() ? [f, variable, value] : undefined;
  }
}
