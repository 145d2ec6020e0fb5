import { isPlainObject, setOwn } from './canonical.ts';
import { Clock, type Instant, nanosBetween } from './clock.ts';
import { EtcdTransactions, isEtcdOperation } from './etcd.ts';
import type { RecordSink } from './format.ts';
import { HistoryError, show } from './history-error.ts';
import { stringifyJson } from './json/exact-json.ts';
import { orderEvents, type TimedEvent } from './order-events.ts';

/** Translations of the names in a file, from foreign names to Jepsen's. */
export interface Names {
  /** Names of fields. A dot selects a field of an object: `Input.op` → `f`. */
  readonly fields?: ReadonlyMap<string, string>;
  /** Values of `type` and `f`: `call` → `invoke`, `put` → `write`. */
  readonly words?: ReadonlyMap<string, string>;
}

/**
 * The target fields of a renaming: those of an operation, and for records that contain call and return, the two times
 * and the result.
 */
export const FIELDS: readonly string[] = [
  ...['index', 'time', 'process', 'type', 'f', 'key', 'value', 'error', 'node'],
  ...['call', 'return', 'result'],
];

/** Fields of Porcupine's struct `Operation`, as Go writes it. */
const PORCUPINE: ReadonlyMap<string, string> = new Map([
  ['ClientId', 'process'],
  ['Input.op', 'f'],
  ['Input.Op', 'f'],
  ['Input.key', 'key'],
  ['Input.Key', 'key'],
  ['Input.value', 'value'],
  ['Input.Value', 'value'],
  ['Call', 'call'],
  ['Return', 'return'],
  ['Output', 'result'],
]);

/** Porcupine has no pending calls; users set a return time at the end of time instead. */
const NEVER = 2n ** 62n;

/** About a quarter of an hour in nanoseconds. A first time beyond it counts from 1970. */
const MOST_NANOS = 1e12;

const COMPLETIONS: readonly unknown[] = ['ok', 'fail', 'info'];

/** How to convert the records of a file. */
export interface Conversion {
  /** Translations for names of fields, types and operations that differ from Jepsen's. */
  readonly names?: Names;
  /** Sorts the operations by time, which a file of several concatenated logs needs. Default: false. */
  readonly sorted?: boolean;
  /**
   * For checks that go by real time alone, of files that are sorted or have one record an operation: operations of one client
   * may overlap, or have equal times. Default: false.
   */
  readonly isClientIrrelevant?: boolean;
}

/**
 * Converts records of other formats to Jepsen's. Replaces names, converts times to nanoseconds since the first one,
 * splits records that contain call and return, and adds invocations to files that have only completions. Passes all
 * other records on unchanged.
 */
export class ForeignRecords {
  /**
   * False for a file with only completions: it records the order of each client's operations, but no order between
   * clients.
   */
  hasRealTime = true;
  readonly #sink: RecordSink;
  readonly #names: Names;
  readonly #sorted: boolean;
  readonly #isClientIrrelevant: boolean;
  /** The name of each client's last operation, which its completion need not repeat. */
  readonly #invoked = new Map<unknown, unknown>();
  readonly #etcd = new EtcdTransactions();
  readonly #clock: Clock;
  /** Events that must be sorted before they are passed on. */
  readonly #events: TimedEvent[] = [];
  #first: Instant | undefined;
  #clients = 0;
  #started = false;

  /** @param head the first bytes of the file */
  constructor(sink: RecordSink, head: Buffer, { names = {}, sorted = false, isClientIrrelevant = false }: Conversion) {
    this.#clock = new Clock(hasFractions(head, names));
    this.#sink = sink;
    this.#names = names;
    this.#sorted = sorted;
    this.#isClientIrrelevant = isClientIrrelevant;
  }

  /** @throws HistoryError if a time can't be parsed */
  push(given: unknown, line: number): void {
    if (!isPlainObject(given)) return this.#sink(given, line);
    const record = isEtcdOperation(given) ? this.#etcd.of(given) : this.#rename(given);
    if (record === undefined) return;
    if ('call' in record && ('return' in record || !('type' in record))) this.#takeApart(record, line);
    else if (this.#sorted) this.#events.push({ record, line, at: this.#instantOf(record['time'], 'time') });
    else this.#pass(this.#timed(record), line);
  }

  /**
   * Converts only the time of a record, for a reader that takes the usual lines of the file by itself.
   *
   * @param isTimed whether an earlier line had a time
   */
  withTime(record: unknown, isTimed: boolean): unknown {
    // Times that never came here count nanoseconds from 0.
    if (isTimed) this.#first ??= this.#clock.read(0);
    return isPlainObject(record) ? this.#timed(record) : record;
  }

  /** Passes on the events that had to be sorted. */
  finish(): void {
    this.#etcd.finish();
    const events = orderEvents(this.#events, this.#isClientIrrelevant);
    this.#first = events[0]?.at ?? this.#first;
    for (const { record, line, at } of events) this.#pass({ ...record, time: nanosBetween(this.#first!, at) }, line);
  }

  #rename(record: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
    const { fields, words } = this.#names;
    const known = fields ?? ('ClientId' in record && 'Call' in record ? PORCUPINE : undefined);
    const renamed = known === undefined ? { ...record } : renameFields(record, known);
    if (words === undefined && known === undefined) return renamed;
    for (const name of ['type', 'f']) {
      const word = renamed[name];
      if (word === undefined || word === null) continue;
      renamed[name] = words?.get(typeof word === 'string' ? word : stringifyJson(word)) ?? word;
    }
    if (renamed['type'] === 'invoke') this.#invoked.set(renamed['process'], renamed['f']);
    else renamed['f'] ??= this.#invoked.get(renamed['process']);
    const { value } = renamed;
    if (words !== undefined && Array.isArray(value) && value.every(Array.isArray))
      renamed['value'] = value.map(([f, ...rest]: unknown[]) => [words.get(String(f)) ?? f, ...rest]);
    // An error means that there is no result, and the effect is unknown.
    if (renamed['type'] === 'ok' && !isNothing(renamed['error'])) renamed['type'] = 'info';
    return renamed;
  }

  #takeApart(record: Readonly<Record<string, unknown>>, line: number): void {
    const { call, return: end, result, type, value = null, ...rest } = record;
    const failed = isNothing(rest['error']) ? 'ok' : 'info';
    const outcome = type === undefined ? failed : type;
    const from = this.#instantOf(call, 'call');
    const isOpen = isNothing(end) || end === -1 || (typeof end === 'bigint' && end >= NEVER);
    const to = isOpen ? from : this.#instantOf(end, 'return');
    if (to < from)
      throw new HistoryError(`${show(end)} is before the call at ${show(call)}; expected null if it never returned`, {
        field: 'return',
      });
    const answer = result === undefined || result === null ? value : valueIn(result);
    this.#events.push(
      { record: { ...rest, type: 'invoke', value }, line, at: from },
      { record: { ...rest, type: isOpen ? 'info' : outcome, value: answer }, line, at: to },
    );
  }

  #timed(record: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
    const { time } = record;
    if (isNothing(time) || time === -1) return record;
    const at = this.#instantOf(time, 'time');
    // Times that count from the start of the run stay unchanged.
    this.#first ??= typeof at === 'number' ? 0 : at;
    if (this.#first === 0 && typeof at === 'number' && at >= 0) return record;
    return { ...record, time: nanosBetween(this.#first, at) };
  }

  #instantOf(time: unknown, field: string): Instant {
    const instant = this.#clock.read(time);
    if (instant !== undefined) return instant;
    throw new HistoryError(
      `${show(time)} is not a time; expected a number, or a text such as "2024-05-03T10:15:30.123Z"`,
      {
        field,
      },
    );
  }

  /** Passes a record on. Adds the invocation if the file has none. */
  #pass(record: Readonly<Record<string, unknown>>, line: number): void {
    // A large integer is a name, as for the intake.
    const isNamed = typeof record['process'] === 'string' || typeof record['process'] === 'bigint';
    const isClient = !isNamed || record['type'] !== 'info';
    if (!this.#started && isClient) {
      this.#started = true;
      this.hasRealTime = !COMPLETIONS.includes(record['type']);
    }
    if (!this.hasRealTime && record['type'] === 'invoke')
      throw new HistoryError(
        'is an invocation, but the history begins with a completion that has none; leave out completions of what began earlier',
        { field: 'type' },
      );
    if (this.hasRealTime || !isClient || !COMPLETIONS.includes(record['type'])) return this.#sink(record, line);
    // Without a process, each transaction is a separate session.
    const named = { ...record, process: record['process'] ?? this.#clients++ };
    delete (named as { index?: unknown }).index;
    this.#sink({ ...named, type: 'invoke' }, line);
    this.#sink(named, line);
  }
}

function renameFields(
  record: Readonly<Record<string, unknown>>,
  fields: ReadonlyMap<string, string>,
): Record<string, unknown> {
  const renamed: Record<string, unknown> = {};
  for (const name in record) if (!fields.has(name)) setOwn(renamed, name, record[name]);
  for (const [theirs, ours] of fields) {
    const value = theirs.split('.').reduce<unknown>((at, name) => (isPlainObject(at) ? at[name] : undefined), record);
    if (value !== undefined) setOwn(renamed, ours, value);
  }
  return renamed;
}

/** Unwraps a result such as `{ value: 3 }`. */
function valueIn(result: unknown): unknown {
  if (!isPlainObject(result)) return result;
  const [[name, value] = ['', result], ...others] = Object.entries(result);
  return others.length === 0 && name.toLowerCase() === 'value' ? value : result;
}

function isNothing(value: unknown): boolean {
  return value === undefined || value === null || value === false || value === '';
}

const TIMES: readonly string[] = ['time', 'call', 'return'];

/** Whether some time at the beginning of a file has a fraction, as seconds have. */
function hasFractions(head: Buffer, { fields = new Map() }: Names): boolean {
  const theirs = [...fields].filter(([, ours]) => TIMES.includes(ours)).map(([name]) => name.split('.').at(-1)!);
  const names = [...TIMES, ...theirs].map((name) => name.replaceAll(/\W/g, String.raw`\$&`));
  return new RegExp(`[":](?:${names.join('|')})"?[\\s:]+\\d+\\.\\d`).test(head.toString('latin1'));
}

/** Whether the first lines of a file need conversion, which the fast reader can't do. */
export function isForeign(head: Buffer, parse: (text: string) => unknown): boolean {
  if (hasFractions(head, {})) return true;
  let isFirst = true;
  for (const line of head.toString('utf8').split('\n')) {
    if (line.trim() === '') continue;
    let record: unknown;
    try {
      record = parse(line.trimStart().replace(/^[[(]/, ''));
    } catch {
      return false;
    }
    if (!isPlainObject(record)) return false;
    const { process, type, time } = record;
    if (isFirst && !isNothing(time) && !(typeof time === 'number' && time < MOST_NANOS)) return true;
    isFirst = false;
    // A native history can begin with `info` records of servers or the nemesis, but not with a client's completion.
    if (typeof process !== 'string' || type !== 'info') return type !== 'invoke';
  }
  return false;
}
