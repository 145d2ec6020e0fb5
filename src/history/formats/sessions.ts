import { allBytes, viewOf } from '../bytes.ts';
import { isPlainObject } from '../canonical.ts';
import { DBCOP_PARAMETERS, type RecordSink } from './format.ts';
import { HistoryError, show } from '../history-error.ts';
import { readJsonArray } from './read-json.ts';
import { forEachLine } from './lines.ts';
import { type RegisterStep, SessionLog } from './session-log.ts';

function integerOf(digits: string | bigint): number | bigint {
  const number = Number(digits);
  return Number.isSafeInteger(number) ? number : BigInt(digits);
}

const AWDIT = /^([rw]) (\d+) (\d+)$/;

/**
 * Reads AWDIT's text format for tests: `r key value` or `w key value`, `-----` between transactions, `=====` between
 * sessions.
 */
export async function readAwdit(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const log = new SessionLog();
  let current = log.add(0, 1, true);
  await forEachLine(chunks, (text, line) => {
    const [, f, key, value] = AWDIT.exec(text) ?? [];
    if (f !== undefined) log.addStep(current, f === 'w', integerOf(key!), integerOf(value!));
    else if (/^(?:-{3,}|={3,})$/.test(text)) {
      const session = current.session + (text.startsWith('=') ? 1 : 0);
      current = log.add(session, line + 1, true);
    } else throw new HistoryError('invalid line; expected "r key value", "w key value", "-----" or "====="', { line });
  });
  log.emit(sink);
}

/**
 * Reads dbcop's JSON: a list of sessions, each a list of `{ events, committed }`, at the top level or as the `data` of
 * an object.
 */
export async function readDbcop(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const log = new SessionLog();
  let session = 0;
  await readJsonArray(chunks, (value, line) => {
    const sessions = isPlainObject(value) ? value['data'] : [value];
    if (!Array.isArray(sessions)) throw new HistoryError(`${show(value)} has no list of sessions`, { line });
    for (const all of sessions) {
      if (!Array.isArray(all)) throw new HistoryError(`${show(all)} is not a list of transactions`, { line });
      for (const transaction of all) {
        const { events, success, committed = success } = isPlainObject(transaction) ? transaction : {};
        if (!Array.isArray(events))
          throw new HistoryError(`${show(transaction)} is not a transaction with a list of events`, { line });
        const steps = events.map((event) => stepOf(event, line));
        log.add(session, line, committed === true, steps);
      }
      session++;
    }
  });
  log.emit(sink);
}

function stepOf(event: unknown, line: number): RegisterStep {
  const { Read: read, Write: written, write, variable: key, value } = isPlainObject(event) ? event : {};
  // Older versions have `{"write": true, "variable": 0, "value": 1, "success": true}`.
  if (typeof write === 'boolean') return [write ? 'w' : 'r', key, value ?? 0];
  const access = read ?? written;
  if (!isPlainObject(access))
    throw new HistoryError(`${show(event)} is not a valid event; expected {"Read": …} or {"Write": …}`, { line });
  const { variable, version } = access;
  return [read === undefined ? 'w' : 'r', variable, version ?? null];
}

const DBCOP_TRANSACTIONS = /^(?:\[[^\][]*\]!?\s*)+$/;
const DBCOP_EVENT = /^([\p{L}\p{N}_]+)(?::=(\d+)|==(\d+|\?))$/u;

/**
 * Reads dbcop's text format: transactions such as `[x==1 y:=2]`, followed by `!` if they aborted. `x==?` reads the
 * initial value, a line of dashes separates sessions, and `//` begins a comment.
 */
export async function readDbcopText(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const log = new SessionLog();
  let session = 0;
  await forEachLine(chunks, (whole, line) => {
    const text = whole.split('//', 1)[0]!.trimEnd();
    if (/^-+$/.test(text)) session++;
    else if (DBCOP_TRANSACTIONS.test(text))
      for (const [, events, aborted] of text.matchAll(/\[([^\]]*)\](!?)/g)) {
        const steps = (events!.match(/\S+/g) ?? []).map((event) => parseDbcopEvent(event, line));
        log.add(session, line, aborted === '', steps);
      }
    else if (text !== '')
      throw new HistoryError(`invalid line ${show(text)}; expected transactions such as [x==1 y:=2], or ---`, { line });
  });
  log.emit(sink);
}

function parseDbcopEvent(event: string, line: number): RegisterStep {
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
  const log = new SessionLog();
  let position = DBCOP_PARAMETERS * INTEGER_BYTES;
  try {
    for (let text = 0; text < 3; text++) skip(Number(readInteger()));
    readList(readSession);
  } catch (error) {
    throw error instanceof RangeError ? new HistoryError('the file is truncated or corrupt') : error;
  }
  log.emit(sink);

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

  function readSession(session: number): void {
    readList((number) => {
      const steps = readList(readEvent).filter((step) => step !== undefined);
      log.add(session, number + 1, readFlag(), steps);
    });
  }

  /** Undefined for an event that failed. */
  function readEvent(): RegisterStep | undefined {
    const f = readFlag() ? 'w' : 'r';
    const variable = integerOf(readInteger());
    const value = integerOf(readInteger());
    return readFlag() ? [f, variable, value] : undefined;
  }
}
