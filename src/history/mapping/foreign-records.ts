import { isPlainObject } from '../canonical.ts';
import { READS, UPDATES } from '../proposals/cell-roles.ts';
import { type Instant, isNearStart, nanosBetween, TimeParser, type TimeUnit } from './clock.ts';
import { DURATION_FIELDS, DurationField, type Span, takeTurns } from './durations.ts';
import { isEtcdOperation } from '../formats/etcd/requests.ts';
import { EtcdTransactions } from '../formats/etcd/transactions.ts';
import type { RecordSink, TableOptions } from '../formats/format.ts';
import { HistoryError, locate, show } from '../history-error.ts';
import { mayBeNote } from '../notes.ts';
import { isTransaction } from '../operation.ts';
import { isNoError, RecordOutcomes } from './record-outcomes.ts';
import { LIST_OF, PAYMENT_FIELDS } from '../payment-names.ts';
import { StoredCharges } from './stored-charges.ts';
import { EXPECTED, FIELDS, type ForeignNames, PaymentRenamer, renameFields, UnusedNames } from './rename-fields.ts';
import type { Fields } from '../text/values.ts';
import { orderEvents, type TimedEvent } from '../time-order.ts';
import { isUnread, UnreadFields } from '../proposals/unread-fields.ts';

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
export interface Conversion extends TableOptions {
  /** The unit of numeric times. Default: inferred from the first times of the file. */
  readonly timeUnit?: TimeUnit;
  /**
   * True sorts the operations by time, as several concatenated logs require. False declares that they happened in the
   * order of the file, whatever their times say. By default, that order is a guess.
   */
  readonly sorted?: boolean;
  /**
   * Lets one client's operations overlap or have equal times. Only for checks that depend on real time alone, with
   * files that are sorted or have one record per operation. Default: false.
   */
  readonly isClientIrrelevant?: boolean;
  /** Errors that prove that a call had no effect, for records that have an error but no `fail` or `info`. */
  readonly definiteErrors?: readonly string[];
  /** The operation of records that name none, for a check that has only one. */
  readonly onlyOperation?: string;
}

/** How the only time of each call was read. */
export interface Stamps {
  readonly field: 'call' | 'return';
  /** The records under the other reading, in order. Undefined if a client's calls would overlap only in that one. */
  readonly otherwise: (() => readonly Fields[]) | undefined;
}

interface StampedCall {
  readonly record: Fields;
  readonly line: number;
  readonly at: bigint;
  readonly nanos: bigint;
}

/**
 * Converts records of other formats to Jepsen's. Replaces names, converts times to nanoseconds since the first one,
 * splits records that contain call and return, and adds invocations to files that have only completions. Passes all
 * other records on unchanged.
 */
export class ForeignRecords {
  /**
   * False for a file with only completions: it records the order of each client's operations, but no order between
   * clients, unless `sorted` is false.
   */
  hasRealTime = true;
  readonly outcomes: RecordOutcomes;
  readonly unread: UnreadFields;
  readonly charges: StoredCharges = new StoredCharges();
  /** See `inTimeOrder`. */
  readonly early: Map<number, number> = new Map();
  /** Set if the records have one time and a duration, and nothing declares whether that time is the start or the end. */
  stamps: Stamps | undefined;
  readonly #options: Conversion;
  readonly #duration: DurationField | undefined;
  readonly #hasExpected: boolean;
  readonly #displacesResult: boolean;
  /** The calls that have such a time. */
  readonly #stamped: StampedCall[] = [];
  readonly #sink: RecordSink;
  readonly #names: ForeignNames;
  readonly #payments: PaymentRenamer;
  #sorted: boolean;
  readonly #isClientIrrelevant: boolean;
  /** Each client's last invocation, for a completion that omits the operation or the key. */
  readonly #invoked = new Map<unknown, Fields>();
  readonly #etcd = new EtcdTransactions();
  readonly #times: TimeParser;
  readonly #unused: UnusedNames;
  /** Events that must be sorted before they are passed on. */
  readonly #events: TimedEvent[] = [];
  #first: Instant | undefined;
  #clients = 0;
  #passed = 0;
  /** The first record that was skipped. */
  #remark: { readonly record: Fields; readonly line: number } | undefined;
  #hasOperations = false;
  #started = false;
  #hasInvocations = true;
  #hasRecords = false;
  /** Whether some argument is a document such as `{ value: 3 }`. A result of that form is then no wrapper. */
  #hasValueDocuments = false;

  constructor(sink: RecordSink, options: Conversion) {
    const { names = {}, timeUnit = 'ns', sorted = false, isClientIrrelevant = false, definiteErrors = [] } = options;
    this.#options = options;
    this.#times = new TimeParser(timeUnit, options.dateOrder);
    this.outcomes = new RecordOutcomes(options, definiteErrors);
    this.unread = new UnreadFields(this.outcomes.fields);
    this.#sink = sink;
    const ofRecords = [...(names.fields ?? [])].filter(([, ours]) => !PAYMENT_FIELDS.includes(ours));
    this.#names = { ...names, ...(names.fields && { fields: new Map(ofRecords) }) };
    this.#unused = new UnusedNames(this.#names, options.ignoreFields);
    this.#payments = new PaymentRenamer(names.fields, names.words);
    const duration = ofRecords.find(([, ours]) => DURATION_FIELDS.includes(ours));
    this.#duration = duration && new DurationField(...duration);
    this.#hasExpected = ofRecords.some(([, ours]) => ours === EXPECTED);
    this.#displacesResult = names.fields?.has('result') === false && ofRecords.some(([, ours]) => ours === 'result');
    this.#sorted = sorted;
    this.#isClientIrrelevant = isClientIrrelevant;
  }

  /** @throws HistoryError if a time can't be parsed */
  push(given: unknown, line: number): void {
    if (!isPlainObject(given)) return this.#sink(given, line);
    this.#hasRecords = true;
    if (isEtcdOperation(given)) return this.#etcd.push(given, line);
    let record = this.#rename(given, line);
    if (isLogMessage(given, record, this.#hasOperations)) {
      this.#remark ??= { record, line };
      return this.#options.onRemark?.(line);
    }
    const { onlyOperation } = this.#options;
    if (onlyOperation !== undefined && !('f' in record) && record['process'] !== 'nemesis')
      record = { ...record, f: onlyOperation };
    if (this.#duration !== undefined) return this.#pushWithDuration(record, line, this.#duration);
    if ('result' in record && !('call' in record)) record = this.#asCompletion(record);
    // Without invocations, the position of a line means nothing. Transactions are too many to hold, and need no order.
    if (!this.#hasOperations && isTimedCompletion(record)) this.#sorted = this.#options.sorted ?? true;
    this.#hasOperations = true;
    this.unread.add(record);
    if (isCompleteCall(record)) this.#events.push(...this.#splitCall(record, line));
    else if (this.#sorted) this.#events.push({ record, line, at: this.#instantOf(record) });
    else this.#pass(this.#timed(record), line);
  }

  /**
   * Converts only the time and the type of a record, for the fast reader, which parses the other lines itself.
   *
   * @param isTimed whether an earlier line had a time
   */
  withTimeAndType(record: unknown, isTimed: boolean): unknown {
    // The fast reader only handles times that count nanoseconds from the start.
    if (isTimed) this.#first ??= 0;
    if (!isPlainObject(record)) return record;
    if (isType(record['type'])) return this.#timed(record);
    const typed = { ...record };
    this.outcomes.read(typed);
    return this.#timed(typed);
  }

  /**
   * Passes on the events that had to be sorted.
   *
   * @throws HistoryError if a name that was to be translated never occurred
   */
  finish(): void {
    if (this.#remark !== undefined && !this.#hasOperations) this.#sink(this.#remark.record, this.#remark.line);
    if (this.#hasRecords) this.#unused.refuse(this.#payments.unused);
    if (this.#stamped.length > 0) this.#placeStamped();
    for (const { record, line, at } of this.charges.lists(this.#events)) this.#events.push({ record, line, at });
    for (const { record, line } of this.#etcd.finish())
      try {
        this.#events.push(...this.#splitCall(record, line));
      } catch (error) {
        throw locate(error, { line });
      }
    const events = orderEvents(this.#events, this.#isClientIrrelevant);
    this.#first = events[0]?.at ?? this.#first;
    const isReordered = events.some(
      ({ record }, i) => Number(record['index']) <= Number(events[i - 1]?.record['index']),
    );
    for (const event of events) {
      const timed = this.#recordOf(event, this.#first!);
      // If sorting changed the order, replace the indices with positions.
      if (isReordered) timed['index'] = undefined;
      this.#pass(timed, event.line);
    }
  }

  #rename(given: Fields, line: number): Fields {
    const { words } = this.#names;
    const known = fieldNamesOf(given, this.#names);
    const isTranslated = words !== undefined || known !== undefined;
    this.#unused.noteRecord(given);
    if (!isTranslated && isType(given['type']) && this.#options.ignoreFields === undefined)
      return 'value' in given ? given : this.#payments.rename(given, false);
    const renamed = known === undefined ? { ...given } : renameFields(given, known);
    // Beside a field that is mapped to `result`, words in a field of that name say how the call ended.
    if (this.#displacesResult && typeof given['result'] === 'string') {
      renamed['outcome'] ??= given['result'];
      if (renamed['result'] === given['result']) delete renamed['result'];
    }
    if (isTranslated) this.#translate(renamed);
    if (known === PORCUPINE_FIELDS) return interpretKeyValue(renamed);
    const isStored = this.#payments.isStoredCharge(renamed);
    if (isStored) this.charges.complete(renamed, line);
    // A type that the user has called `ok` may only mean that a reply came.
    const isStated = isType(renamed['type']) && (renamed['type'] !== 'ok' || words === undefined);
    if (!isStated) this.outcomes.read(renamed);
    if (isTranslated && renamed['type'] === 'ok') renamed['type'] = this.outcomes.ofError(renamed['error']);
    const record = 'value' in given && !isTranslated ? renamed : this.#payments.rename(renamed, isStored);
    return this.#options.ignoreFields?.reduce((rest, name) => this.#without(rest, name), record) ?? record;
  }

  /** The checks of payments leave out ignored fields by themselves, and refuse a name that no payment has. */
  #without(record: Fields, name: string): Fields {
    const { [name]: ignored, ...rest } = record;
    const { value } = record;
    if (!Object.hasOwn(LIST_OF, String(record['f']))) return rest;
    this.#unused.allowIgnored();
    return ignored === undefined || !isPlainObject(value) ? rest : { ...rest, value: { ...value, [name]: ignored } };
  }

  #translate(renamed: Record<string, unknown>): void {
    const { words } = this.#names;
    for (const name of ['type', 'f']) {
      const word = renamed[name];
      if (word === undefined || word === null) continue;
      renamed[name] = this.#unused.translate(word);
    }
    if (renamed['type'] === 'invoke') this.#invoked.set(renamed['process'], renamed);
    else {
      const invocation = this.#invoked.get(renamed['process']);
      if (invocation !== undefined) renamed['f'] ??= invocation['f'];
      if (invocation?.['key'] !== undefined && invocation['f'] === renamed['f']) renamed['key'] ??= invocation['key'];
    }
    if (this.#hasExpected) {
      const { f, expected = null, value } = renamed;
      if (f === 'cas' && value !== undefined) renamed['value'] = [expected, value];
      // Beside any other operation, it stays an unread field.
      if (f === 'cas' || expected === null) delete renamed[EXPECTED];
    }
    if ('storeTimestamp' in renamed) {
      renamed['commitTimestamp'] = renamed['readTimestamp'] = renamed['storeTimestamp'];
      delete renamed['storeTimestamp'];
    }
    for (const name of words === undefined ? [] : ['value', 'result']) {
      const steps = renamed[name];
      if (Array.isArray(steps) && steps.every(Array.isArray))
        renamed[name] = steps.map(([f, ...rest]: unknown[]) => [this.#unused.translate(f), ...rest]);
    }
  }

  /** A record with a result is a completion, and that of a read has the result as its value. */
  #asCompletion(record: Fields): Fields {
    const { result, ...rest } = record;
    const isRead = READS.test(String(record['f'])) && (record['value'] ?? null) === null;
    const completion = isRead ? { ...rest, value: result } : record;
    // Ids that were handed out need no outcome.
    return record['f'] === 'generate' && this.#displacesResult && (result ?? null) !== null
      ? { type: 'ok', ...completion }
      : completion;
  }

  #pushWithDuration(given: Fields, line: number, duration: DurationField): void {
    const { [duration.field]: length, call, return: end, time: _, ...record } = given;
    this.#hasOperations = true;
    this.unread.add({ ...record, call });
    if (record['type'] === 'invoke' || (isTime(call) && isTime(end)))
      throw new HistoryError('a duration needs one record for each call, with one time', { field: duration.name });
    // Without a duration, a call may not have returned, and only its start can have been stamped.
    const isOpen = !isTime(length);
    const nanos = isOpen ? 0n : duration.parse(length);
    const field = isTime(call) ? 'call' : isTime(end) ? 'return' : 'time';
    const at = BigInt(this.#times.parse(given[field], field));
    if (isOpen && field !== 'call' && (record['type'] ?? 'ok') === 'ok' && isNoError(record['error']))
      throw new HistoryError('is missing, so the start of the call is unknown', { field: duration.name });
    const stamped = {
      record: isOpen && record['type'] !== 'fail' ? { ...record, type: 'info' } : record,
      line,
      at,
      nanos,
    };
    if (field === 'time') this.#stamped.push(stamped);
    else this.#events.push(...this.#eventsOf(stamped.record, line, spanOf(stamped, field)));
  }

  /** Loggers stamp the end of a call, so that is the reading unless only the other one lets the clients take turns. */
  #placeStamped(): void {
    const named = this.#stamped.filter(({ record }) => record['process'] !== undefined);
    const fits = (field: Stamps['field']): boolean => takeTurns(named.map((call) => spanOf(call, field)));
    const eventsAs = (field: Stamps['field']): readonly TimedEvent[] =>
      this.#stamped.flatMap((call) => this.#eventsOf(call.record, call.line, spanOf(call, field)));
    const [fitsStart, fitsEnd] = [fits('call'), fits('return')];
    const field = fitsStart && !fitsEnd ? 'call' : 'return';
    const asStarts = (): readonly Fields[] => {
      const events = orderEvents(eventsAs('call'), this.#isClientIrrelevant);
      return events.map((event) => ({ ...this.#recordOf(event, events[0]!.at), index: undefined }));
    };
    this.stamps = { field, otherwise: fitsStart === fitsEnd ? asStarts : undefined };
    for (const event of eventsAs(field)) this.#events.push(event);
  }

  #recordOf({ record, at, mayBeWrapped }: TimedEvent, first: Instant): Record<string, unknown> {
    const timed: Record<string, unknown> = { ...record, time: nanosBetween(first, at) };
    if (mayBeWrapped && !this.#hasValueDocuments) timed['value'] = valueIn(record['value']);
    return timed;
  }

  #splitCall(record: Fields, line: number): readonly TimedEvent[] {
    const { call, return: end } = record;
    const from = this.#times.parse(call, 'call');
    const to = isTime(end) ? this.#times.parse(end, 'return') : undefined;
    if (to !== undefined && to < from)
      throw new HistoryError(`${show(end)} is before the call at ${show(call)}; expected null if it never returned`, {
        field: 'return',
      });
    return this.#eventsOf(record, line, { from, to });
  }

  /** The invocation and the completion of a call. Without `to`, it never returned. */
  #eventsOf(
    record: Fields,
    line: number,
    { from, to }: { from: Instant; to: Instant | undefined },
  ): readonly TimedEvent[] {
    const { call: _, return: __, result, type, value = null, ...rest }: Record<string, unknown> = record;
    const outcome = type === undefined ? this.outcomes.ofError(rest['error']) : type;
    const isOpen = to === undefined;
    // Other operations repeat their argument if they have no result, but a write may return a previous value of null.
    const isPrevious =
      result === null && outcome === 'ok' && !isOpen && WRITES.includes(rest['f']) && !Array.isArray(value);
    const returned = isPrevious ? null : (result ?? value);
    this.#hasValueDocuments ||= hasValueDocument(value);
    if (isNoError(rest['error'])) delete rest['error'];
    return [
      { record: { ...rest, type: 'invoke', value }, line, at: from },
      {
        record: { ...rest, type: isOpen ? 'info' : outcome, value: returned },
        line,
        at: to ?? from,
        mayBeWrapped: true,
      },
    ];
  }

  /** Unless sorting was asked for, a record without a time stays behind the previous one. */
  #instantOf({ time }: Fields): Instant {
    return isTime(time) || this.#options.sorted === true ? this.#times.parse(time, 'time') : this.#events.at(-1)!.at;
  }

  #timed(record: Fields): Fields {
    const { time } = record;
    if (isNothing(time) || time === -1) return record;
    const at = this.#times.parse(time, 'time');
    // Times that count from the start of the run stay unchanged.
    this.#first ??= isNearStart(at) ? 0 : at;
    if (this.#first === 0 && typeof at === 'number' && at >= 0) return record;
    if (at < this.#first) this.early.set(this.#passed, -nanosBetween(at, this.#first));
    return { ...record, time: nanosBetween(this.#first, at) };
  }

  /** Passes a record on. Adds the invocation if the file has none. */
  #pass(record: Fields, line: number): void {
    this.#passed++;
    // A large integer is a client name, as in `Intake`.
    const isNamed = typeof record['process'] === 'string' || typeof record['process'] === 'bigint';
    const isClient = !isNamed || record['type'] !== 'info';
    if (!this.#started && isClient) {
      if (mayBeNote(record)) return this.#sink(record, line);
      this.#started = true;
      this.#hasInvocations = !COMPLETIONS.includes(record['type']);
      this.hasRealTime = this.#hasInvocations || this.#options.sorted === false;
    }
    if (!this.#hasInvocations && record['type'] === 'invoke')
      throw new HistoryError(
        'unexpected invocation in a history that begins with a completion; remove the completions of operations that were invoked before the recording began',
        { field: 'type' },
      );
    if (this.#hasInvocations || !isClient || !COMPLETIONS.includes(record['type'])) return this.#sink(record, line);
    // Without a process, each transaction is a separate session.
    const named = { ...record, process: record['process'] ?? this.#clients++ };
    if ('index' in named) delete named.index;
    this.#sink({ ...named, type: 'invoke' }, line);
    this.#sink(named, line);
  }
}

function spanOf({ record, at, nanos }: StampedCall, field: Stamps['field']): Span {
  const from = field === 'call' ? at : at - nanos;
  return { process: record['process'], from, to: from + nanos };
}

function isType(word: unknown): boolean {
  return word === 'invoke' || COMPLETIONS.includes(word);
}

/**
 * Whether a record of a log is about something else than an operation, such as the start of the program.
 *
 * @param record the record after renaming
 */
export function isLogMessage(given: Fields, record: Fields, hasStarted: boolean): boolean {
  const isOperation =
    (record['f'] ?? record['value'] ?? record['key'] ?? record['call'] ?? record['result']) !== undefined;
  if (isOperation || isType(record['type'])) return false;
  return !hasStarted || 'msg' in given || 'message' in given;
}

function isTimedCompletion(record: Fields): boolean {
  const { type, time, value } = record;
  return (type === 'ok' || type === 'fail') && isTime(time) && !('call' in record) && !isTransaction(value);
}

/** Whether a record contains both the invocation and the completion of an operation. */
function isCompleteCall(record: object): boolean {
  return 'call' in record && ('return' in record || !('type' in record));
}

export function fieldNamesOf(record: object, { fields }: ForeignNames): ReadonlyMap<string, string> | undefined {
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
  const hasDuration = [...(fields?.values() ?? [])].some((ours) => DURATION_FIELDS.includes(ours));
  const times = hasDuration ? ['call', 'return', 'time'] : isCompleteCall(renamed) ? ['call', 'return'] : ['time'];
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
  // If no record has a value, another field may hold it.
  const names = records.filter(isPlainObject).flatMap(Object.keys);
  const hasWrites = records.some((record) => isPlainObject(record) && WRITES.includes(record['f']));
  return (
    first?.['type'] !== 'invoke' ||
    records.some(mayHaveValueElsewhere) ||
    (!names.includes('value') && (hasWrites || names.some((name) => !FIELDS.includes(name))))
  );
}

function mayHaveValueElsewhere(record: unknown): boolean {
  if (!isPlainObject(record) || (record['value'] ?? null) !== null) return false;
  const needsValue = record['type'] === 'invoke' ? UPDATES : record['type'] === 'ok' ? READS : undefined;
  return needsValue?.test(String(record['f'])) === true && ('result' in record || Object.keys(record).some(isUnread));
}
