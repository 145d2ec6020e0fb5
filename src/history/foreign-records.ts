import { compareCanonically, isPlainObject } from './canonical.ts';
import { type Instant, isNearStart, nanosBetween, TimeParser, type TimeUnit } from './clock.ts';
import { errorName, errorNames } from './error-names.ts';
import { isEtcdOperation } from './etcd/requests.ts';
import { EtcdTransactions } from './etcd/transactions.ts';
import type { RecordSink } from './format.ts';
import { HistoryError, locate, show } from './history-error.ts';
import { mayBeNote } from './notes.ts';
import { PAYMENT_FIELDS } from './payment-names.ts';
import { type ForeignNames, PaymentRenamer, renameFields, UnusedNames } from './rename-fields.ts';
import type { Fields } from './text/values.ts';

/** Porcupine can't represent pending calls, so its users give them a huge return time instead. */
const NEVER = 2n ** 62n;

const WRITES: readonly unknown[] = ['write', 'put', 'swap'];

const COMPLETIONS: readonly unknown[] = ['ok', 'fail', 'info'];

/** Fields of Porcupine's struct `Operation`, as Go writes it. */
const PORCUPINE_FIELDS: ReadonlyMap<string, string> = new Map([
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

const VERSIONED_OPERATIONS: ReadonlyMap<string, string> = new Map([
  ...['0', 'get', 'read'].map((name) => [name, 'get'] as const),
  ...['1', 'put', 'write'].map((name) => [name, 'put-if-version'] as const),
]);

const NO_ERROR: readonly unknown[] = [undefined, null, '', 'OK'];
const DEFINITE_ERRORS: readonly unknown[] = ['ErrVersion', 'ErrNoKey'];

/** How to convert the records of a file. */
export interface Conversion {
  /** Maps the file's field, type and operation names to Jepsen's. */
  readonly names?: ForeignNames;
  /** The unit of numeric times. Default: inferred from the first times of the file. */
  readonly timeUnit?: TimeUnit;
  /** Sorts the operations by time, as several concatenated logs require. Default: false. */
  readonly sorted?: boolean;
  /**
   * Lets one client's operations overlap or have equal times. Only for checks that depend on real time alone, with
   * files that are sorted or have one record per operation. Default: false.
   */
  readonly isClientIrrelevant?: boolean;
  /** Errors that prove that a call had no effect, for records that have an error but no `fail` or `info`. */
  readonly definiteErrors?: readonly string[];
}

/** An invocation or a completion whose place in the history follows from its time. */
interface TimedEvent {
  readonly record: Fields;
  readonly line: number;
  readonly at: Instant;
  /** Set if the value is a result, which a logger may have wrapped as `{ value: 3 }`. */
  readonly mayBeWrapped?: true;
}

interface PairedEvent extends TimedEvent {
  readonly invocation: TimedEvent | undefined;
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
  readonly #names: ForeignNames;
  readonly #payments: PaymentRenamer;
  readonly #sorted: boolean;
  readonly #definiteErrors: readonly string[];
  readonly #isClientIrrelevant: boolean;
  /** The name of each client's last invoked operation, used when a completion omits it. */
  readonly #invoked = new Map<unknown, unknown>();
  readonly #etcd = new EtcdTransactions();
  readonly #times: TimeParser;
  readonly #unused: UnusedNames;
  /** Events that must be sorted before they are passed on. */
  readonly #events: TimedEvent[] = [];
  #first: Instant | undefined;
  #clients = 0;
  #started = false;
  #hasRecords = false;
  /** Whether some argument is a document such as `{ value: 3 }`. A result of that form is then no wrapper. */
  #hasValueDocuments = false;

  constructor(
    sink: RecordSink,
    { names = {}, timeUnit = 'ns', sorted = false, isClientIrrelevant = false, definiteErrors = [] }: Conversion,
  ) {
    this.#times = new TimeParser(timeUnit);
    this.#definiteErrors = definiteErrors.map(errorName);
    this.#sink = sink;
    const ofRecords = [...(names.fields ?? [])].filter(([, ours]) => !PAYMENT_FIELDS.includes(ours));
    this.#names = { ...names, ...(names.fields && { fields: new Map(ofRecords) }) };
    this.#unused = new UnusedNames(this.#names);
    this.#payments = new PaymentRenamer(names.fields, names.words);
    this.#sorted = sorted;
    this.#isClientIrrelevant = isClientIrrelevant;
  }

  /** @throws HistoryError if a time can't be parsed */
  push(given: unknown, line: number): void {
    if (!isPlainObject(given)) return this.#sink(given, line);
    this.#hasRecords = true;
    if (isEtcdOperation(given)) return this.#etcd.push(given, line);
    const record = this.#rename(given);
    if (isCompleteCall(record)) this.#splitCall(record, line);
    else if (this.#sorted) this.#events.push({ record, line, at: this.#times.parse(record['time'], 'time') });
    else this.#pass(this.#timed(record), line);
  }

  /**
   * Converts only the time of a record, for the fast reader, which parses the other lines itself.
   *
   * @param isTimed whether an earlier line had a time
   */
  withTime(record: unknown, isTimed: boolean): unknown {
    // The fast reader only handles times that count nanoseconds from the start.
    if (isTimed) this.#first ??= 0;
    return isPlainObject(record) ? this.#timed(record) : record;
  }

  /**
   * Passes on the events that had to be sorted.
   *
   * @throws HistoryError if a name that was to be translated never occurred
   */
  finish(): void {
    if (this.#hasRecords) this.#unused.refuse(this.#payments.unused);
    for (const { record, line } of this.#etcd.finish())
      try {
        this.#splitCall(record, line);
      } catch (error) {
        throw locate(error, { line });
      }
    const events = orderEvents(this.#events, this.#isClientIrrelevant);
    this.#first = events[0]?.at ?? this.#first;
    const isReordered = events.some(
      ({ record }, i) => Number(record['index']) <= Number(events[i - 1]?.record['index']),
    );
    for (const { record, line, at, mayBeWrapped } of events) {
      const timed: Record<string, unknown> = { ...record, time: nanosBetween(this.#first!, at) };
      // If sorting changed the order, replace the indices with positions.
      if (isReordered) timed['index'] = undefined;
      if (mayBeWrapped && !this.#hasValueDocuments) timed['value'] = valueIn(record['value']);
      this.#pass(timed, line);
    }
  }

  #rename(record: Fields): Fields {
    const { words } = this.#names;
    const known = fieldNamesOf(record, this.#names);
    if (words === undefined && known === undefined) return 'value' in record ? record : this.#payments.rename(record);
    this.#unused.noteRecord(record);
    const renamed = known === undefined ? { ...record } : renameFields(record, known);
    for (const name of ['type', 'f']) {
      const word = renamed[name];
      if (word === undefined || word === null) continue;
      renamed[name] = this.#unused.translate(word);
    }
    if (renamed['type'] === 'invoke') this.#invoked.set(renamed['process'], renamed['f']);
    else renamed['f'] ??= this.#invoked.get(renamed['process']);
    if ('storeTimestamp' in renamed) {
      renamed['commitTimestamp'] = renamed['readTimestamp'] = renamed['storeTimestamp'];
      delete renamed['storeTimestamp'];
    }
    for (const name of words === undefined ? [] : ['value', 'result']) {
      const steps = renamed[name];
      if (Array.isArray(steps) && steps.every(Array.isArray))
        renamed[name] = steps.map(([f, ...rest]: unknown[]) => [this.#unused.translate(f), ...rest]);
    }
    if (renamed['type'] === 'ok') renamed['type'] = this.#outcomeOf(renamed['error']);
    return known === PORCUPINE_FIELDS ? interpretKeyValue(renamed) : this.#payments.rename(renamed);
  }

  /**
   * Infers a call's outcome from its error. Only errors in `definiteErrors` mean `fail`. Any other error leaves the
   * outcome unknown.
   */
  #outcomeOf(error: unknown): string {
    if (isNoError(error)) return 'ok';
    return errorNames(error).some((name) => this.#definiteErrors.includes(name)) ? 'fail' : 'info';
  }

  #splitCall(record: Fields, line: number): void {
    const { call, return: end, result, type, value = null, ...rest }: Record<string, unknown> = record;
    const outcome = type === undefined ? this.#outcomeOf(rest['error']) : type;
    const from = this.#times.parse(call, 'call');
    const isOpen = !isTime(end);
    const to = isOpen ? from : this.#times.parse(end, 'return');
    if (to < from)
      throw new HistoryError(`${show(end)} is before the call at ${show(call)}; expected null if it never returned`, {
        field: 'return',
      });
    // Other operations repeat their argument if they have no result, but a write may return a previous value of null.
    const isPrevious =
      result === null && outcome === 'ok' && !isOpen && WRITES.includes(rest['f']) && !Array.isArray(value);
    const returned = isPrevious ? null : (result ?? value);
    this.#hasValueDocuments ||= hasValueDocument(value);
    if (isNoError(rest['error'])) delete rest['error'];
    this.#events.push(
      { record: { ...rest, type: 'invoke', value }, line, at: from },
      { record: { ...rest, type: isOpen ? 'info' : outcome, value: returned }, line, at: to, mayBeWrapped: true },
    );
  }

  #timed(record: Fields): Fields {
    const { time } = record;
    if (isNothing(time) || time === -1) return record;
    const at = this.#times.parse(time, 'time');
    // Times that count from the start of the run stay unchanged.
    this.#first ??= isNearStart(at) ? 0 : at;
    if (this.#first === 0 && typeof at === 'number' && at >= 0) return record;
    return { ...record, time: nanosBetween(this.#first, at) };
  }

  /** Passes a record on. Adds the invocation if the file has none. */
  #pass(record: Fields, line: number): void {
    // A large integer is a client name, as in `Intake`.
    const isNamed = typeof record['process'] === 'string' || typeof record['process'] === 'bigint';
    const isClient = !isNamed || record['type'] !== 'info';
    if (!this.#started && isClient) {
      if (mayBeNote(record)) return this.#sink(record, line);
      this.#started = true;
      this.hasRealTime = !COMPLETIONS.includes(record['type']);
    }
    if (!this.hasRealTime && record['type'] === 'invoke')
      throw new HistoryError(
        'unexpected invocation in a history that begins with a completion; remove the completions of operations that were invoked before the recording began',
        { field: 'type' },
      );
    if (this.hasRealTime || !isClient || !COMPLETIONS.includes(record['type'])) return this.#sink(record, line);
    // Without a process, each transaction is a separate session.
    const named = { ...record, process: record['process'] ?? this.#clients++ };
    if ('index' in named) delete named.index;
    this.#sink({ ...named, type: 'invoke' }, line);
    this.#sink(named, line);
  }
}

/** Whether a record contains both the invocation and the completion of an operation. */
function isCompleteCall(record: object): boolean {
  return 'call' in record && ('return' in record || !('type' in record));
}

function fieldNamesOf(record: object, { fields }: ForeignNames): ReadonlyMap<string, string> | undefined {
  return fields ?? ('ClientId' in record && 'Call' in record ? PORCUPINE_FIELDS : undefined);
}

/**
 * Interprets the `Version` and `Err` fields of MIT 6.5840's key-value models. A record whose input has a version
 * becomes a `versioned-key-value` operation. Its put is renamed to `put-if-version`, so that no spec can mistake it for
 * an unconditional put. Errors other than `ErrVersion` and `ErrNoKey`, such as `ErrMaybe`, mean that the outcome is
 * unknown.
 * @param record a Porcupine operation whose fields are already renamed
 */
function interpretKeyValue(record: Fields): Fields {
  const { Input: input, result: output, f } = record;
  const expected = fieldOf(input, 'Version');
  const error = fieldOf(output, 'Err');
  const value = fieldOf(output, 'Value') ?? null;
  const name = VERSIONED_OPERATIONS.get(String(f).toLowerCase());
  const failure = NO_ERROR.includes(error) ? {} : { error, type: DEFINITE_ERRORS.includes(error) ? 'fail' : 'info' };
  if (expected === undefined || name === undefined) {
    const isValueAndError = error !== undefined && Object.keys(Object(output) as object).length === 2;
    return isValueAndError && value !== null ? { ...record, ...failure, result: value } : { ...record, ...failure };
  }
  const call = { ...record, f: name, Input: Object.keys(input as Fields).length === 1 ? null : input };
  if (name !== 'get') return { ...call, ...failure, value: [expected, record['value']], result: null };
  const get = { ...call, value: null };
  if (error === 'ErrNoKey') return { ...get, result: [0, null] };
  if (!NO_ERROR.includes(error) || !isPlainObject(output)) return { ...get, ...failure, type: 'info', result: null };
  const version = fieldOf(output, 'Version');
  // Go strings can't be null, so a missing key is reported as an empty string at version 0.
  return { ...get, result: [version, version === 0 && value === '' ? null : value] };
}

/** Looks up a struct field by its Go name, or by its lower-case JSON tag. */
function fieldOf(struct: unknown, name: string): unknown {
  return isPlainObject(struct) ? (struct[name] ?? struct[name.toLowerCase()]) : undefined;
}

/** Unwraps a result such as `{ value: 3 }`. */
function valueIn(result: unknown): unknown {
  if (!isPlainObject(result)) return result;
  const [[name, value] = ['', result], ...others] = Object.entries(result);
  return others.length === 0 && name.toLowerCase() === 'value' ? value : result;
}

function hasValueDocument(argument: unknown): boolean {
  return Array.isArray(argument) ? argument.some(hasValueDocument) : valueIn(argument) !== argument;
}

/** Whether a field for errors says that there was none, as `errno: 0` and `errors: []` do. */
function isNoError(error: unknown): boolean {
  if (isNothing(error) || error === 0) return true;
  if (typeof error === 'string') return /^(?:0|-|ok|success|none|null|nil|<nil>)$/i.test(error);
  return (Array.isArray(error) || isPlainObject(error)) && Object.values(error).every(isNoError);
}

function isNothing(value: unknown): boolean {
  return value === undefined || value === null || value === false || value === '';
}

/** Whether a field holds a real time, rather than a placeholder for a missing time. */
function isTime(field: unknown): boolean {
  return !isNothing(field) && field !== -1 && !(typeof field === 'bigint' && field >= NEVER);
}

/** The unparsed times in a record. */
export function timesOf(record: unknown, names: ForeignNames = {}): readonly unknown[] {
  if (!isPlainObject(record)) return [];
  const fields = fieldNamesOf(record, names);
  const renamed = fields === undefined ? record : renameFields(record, fields);
  const times = isCompleteCall(renamed) ? ['call', 'return'] : ['time'];
  return times.map((name) => renamed[name]).filter(isTime);
}

/** False if the first records of a file show that it needs no conversion, apart from its time unit. */
export function mayBeForeign(records: readonly unknown[]): boolean {
  const [firstTime] = records.flatMap((record) => timesOf(record));
  if (firstTime !== undefined && !isNearStart(firstTime)) return true;
  // A native history can begin with `info` records of servers or the nemesis, but not with a client's completion.
  const first = records
    .filter(isPlainObject)
    .find(({ process, type }) => typeof process !== 'string' || type !== 'info');
  return first?.['type'] !== 'invoke';
}

/**
 * Sorts events by time. Equal times are common with a coarse clock and imply no order, so an operation that begins
 * exactly when another ends is treated as overlapping it, as in Porcupine.
 * @param events the events, in file order
 * @param isClientIrrelevant whether one client's operations may overlap. If so, overlapping operations are given
 *   separate processes.
 */
function orderEvents(events: readonly TimedEvent[], isClientIrrelevant: boolean): readonly TimedEvent[] {
  const latest = new Map<unknown, TimedEvent>();
  const paired = events.map((event): PairedEvent => {
    if (isCall(event)) latest.set(event.record['process'], event);
    const invocation = latest.get(event.record['process']);
    const isNote = mayBeNote(event.record) && event.record['f'] !== invocation?.record['f'];
    return { ...event, invocation: isNote ? undefined : invocation };
  });
  paired.sort((a, b) => byTime(a, b) || byTime(a.invocation ?? a, b.invocation ?? b));
  const instants = [...Map.groupBy(paired, ({ at }) => at).values()];
  const ordered = instants.flatMap((tied) => (tied.length === 1 ? tied : callsFirst(tied, isClientIrrelevant)));
  return isClientIrrelevant ? onFreeProcesses(ordered) : ordered;
}

function byTime(a: TimedEvent, b: TimedEvent): number {
  return a.at < b.at ? -1 : a.at > b.at ? 1 : 0;
}

function isCall({ record }: TimedEvent): boolean {
  return record['type'] === 'invoke';
}

/**
 * Orders events with the same timestamp so that as many operations as possible overlap. Calls come first and returns
 * last. A client that returns and then calls again goes in between.
 *
 * If two clients do that, any order would put one client's return before the other's call. With `mayOverlap`, only the
 * first of these clients (by name) keeps its order, and the other clients' operations overlap.
 */
function callsFirst(tied: readonly PairedEvent[], mayOverlap: boolean): readonly PairedEvent[] {
  const clients = [...Map.groupBy(tied, ({ record }) => record['process']).values()];
  const turns = clients.map((own) => {
    const firstReturn = own.findIndex((event) => !isCall(event));
    return firstReturn < 0 ? [] : own.slice(firstReturn, own.findLastIndex(isCall) + 1);
  });
  const [first] = turns
    .filter(({ length }) => length > 0)
    .sort(([a], [b]) => compareCanonically(a!.record['process'], b!.record['process']));
  const between = new Set(mayOverlap ? first : turns.flat());
  const others = tied.filter((event) => !between.has(event));
  return [...others.filter(isCall), ...between, ...others.filter((event) => !isCall(event))];
}

/**
 * Moves a client's overlapping operations to separate processes, since a process can have only one pending operation.
 * The original name is kept in the `client` field.
 */
function onFreeProcesses(events: readonly PairedEvent[]): readonly TimedEvent[] {
  const clients = new Map<unknown, (TimedEvent | null)[]>();
  const places = events.map((event) => {
    const { record, invocation } = event;
    if (invocation === undefined || record['process'] === 'nemesis') return -1;
    const open = clients.get(record['process']) ?? [];
    clients.set(record['process'], open);
    if (!open.includes(null)) open.push(null);
    const place = Math.max(0, open.indexOf(isCall(event) ? null : invocation));
    open[place] = isCall(event) ? invocation : null;
    return place;
  });
  if (places.every((place) => place <= 0)) return events;
  return events.map((event, i) => {
    if (places[i]! < 0) return event;
    const { process = 0 } = event.record;
    const client = typeof process === 'string' ? process : `client ${String(process)}`;
    return { ...event, record: { client, ...event.record, process: `${client} ${places[i]}` } };
  });
}
