// Applies a mapping to the records of a file. It infers nothing, and only notes what the mapping left open.
import { isPlainObject } from '../canonical.ts';
import { isEtcdOperation } from '../formats/etcd/requests.ts';
import { EtcdTransactions } from '../formats/etcd/transactions.ts';
import type { RecordSink, TableOptions } from '../formats/format.ts';
import { HistoryError, locate, show } from '../history-error.ts';
import { mayBeNote } from '../notes.ts';
import { isTransaction } from '../operation.ts';
import { LIST_OF, PAYMENT_FIELDS } from '../payment-names.ts';
import type { Fields } from '../text/values.ts';
import { orderEvents, type TimedEvent } from '../time-order.ts';
import { type Instant, isNearStart, nanosBetween, TimeParser } from './clock.ts';
import { DURATION_FIELDS, DurationField, spanOnTicks, takeTurns } from './durations.ts';
import { EXPECTED, type ForeignNames, READS } from './mapping.ts';
import { entriesOfRow, SKIPPED_ROW } from './payment-rows.ts';
import { interpretKeyValue, PORCUPINE_FIELDS } from './porcupine.ts';
import { isNoError, RecordOutcomes } from './record-outcomes.ts';
import { PaymentRenamer, renameFields, UnusedNames } from './rename-fields.ts';

/** Porcupine can't represent pending calls, so its users give them a huge return time instead. */
const NEVER = 2n ** 62n;

const WRITES: readonly unknown[] = ['write', 'put', 'swap'];

const COMPLETIONS: readonly unknown[] = ['ok', 'fail', 'info'];

/** How to convert the records of a file. */
export interface Conversion extends TableOptions {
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

/** Sees each record as the file has it, for the proposals. */
export interface RecordObserver {
  add(record: Fields, renamed: Fields): void;
  addSkipped(record: Fields, line: number): void;
}

/** A call that has one time and a duration. */
interface StampedCall {
  readonly record: Fields;
  readonly line: number;
  readonly field: string;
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
  /** Whether a record had an earlier time than the first one. */
  hasEarlyTimes = false;
  hasPaymentRows = false;
  /** The field of a call's only time, if it was read as the end because the mapping does not say. */
  stamp: string | undefined;
  readonly #observer: RecordObserver | undefined;
  readonly #options: Conversion;
  readonly #duration: DurationField | undefined;
  readonly #hasExpected: boolean;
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
  /** The first record that was skipped. */
  #remark: { readonly record: Fields; readonly line: number } | undefined;
  #hasOperations = false;
  #started = false;
  #hasInvocations = true;
  #hasRecords = false;
  /** Whether some argument is a document such as `{ value: 3 }`. A result of that form is then no wrapper. */
  #hasValueDocuments = false;

  constructor(sink: RecordSink, options: Conversion, observer?: RecordObserver) {
    const { names = {}, timeUnit = 'ns', sorted = false, isClientIrrelevant = false, definiteErrors = [] } = options;
    this.#options = options;
    this.#times = new TimeParser(timeUnit, options.dateOrder);
    this.outcomes = new RecordOutcomes(options, definiteErrors);
    this.#observer = observer;
    this.#sink = sink;
    // The status of a row may be that of its call, such as a timeout, so it is renamed before the outcome is read.
    const isOfRow = (ours: string): boolean => ours === 'status' && options.rows !== undefined;
    const fields = [...(names.fields ?? [])];
    const ofRecords = fields.filter(([, ours]) => !PAYMENT_FIELDS.includes(ours) || isOfRow(ours));
    this.#names = { ...names, ...(names.fields && { fields: new Map(ofRecords) }) };
    this.#unused = new UnusedNames(this.#names, options.ignoreFields);
    this.#payments = new PaymentRenamer(new Map(fields.filter(([, ours]) => !isOfRow(ours))), names.words);
    const duration = ofRecords.find(([, ours]) => DURATION_FIELDS.includes(ours));
    this.#duration = duration && new DurationField(...duration);
    this.#hasExpected = ofRecords.some(([, ours]) => ours === EXPECTED);
    this.#sorted = sorted;
    this.#isClientIrrelevant = isClientIrrelevant;
  }

  /** @throws HistoryError if a time can't be parsed */
  push(given: unknown, line: number): void {
    if (!isPlainObject(given)) return this.#sink(given, line);
    this.#hasRecords = true;
    if (isEtcdOperation(given)) return this.#etcd.push(given, line);
    let record = this.#rename(given);
    const { rows } = this.#options;
    const hasMessage = (given['msg'] ?? given['message']) !== undefined;
    const isRow = rows === undefined ? this.#payments.isRow(record) : !hasMessage || this.#payments.hasPayment(record);
    if (isRow && record['f'] === SKIPPED_ROW) return this.#options.onRemark?.(line);
    if (!isRow && isLogMessage(given, record, this.#hasOperations)) {
      this.#remark ??= { record, line };
      this.#observer?.addSkipped(given, line);
      return this.#options.onRemark?.(line);
    }
    const f = isRow ? 'charge' : this.#options.onlyOperation;
    if (f !== undefined && record['f'] === undefined && record['process'] !== 'nemesis') record = { ...record, f };
    record = this.#interpret(given, record, isRow);
    if (isRow) {
      this.hasPaymentRows = this.#hasOperations = true;
      return entriesOfRow(record, line, rows).forEach((entry) => this.#sink(entry, line));
    }
    if (this.#duration !== undefined) return this.#pushWithDuration(record, line, this.#duration);
    if ('result' in record && !('call' in record)) record = asCompletion(record);
    // Without invocations, the position of a line means nothing. Transactions are too many to hold, and need no order.
    if (!this.#hasOperations && isTimedCompletion(record)) this.#sorted = this.#options.sorted ?? true;
    this.#hasOperations = true;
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
    if (this.#stamped.length > 0) this.#placeStamped(this.#duration!);
    for (const { record, line } of this.#etcd.finish())
      try {
        this.#events.push(...this.#splitCall(record, line));
      } catch (error) {
        throw locate(error, { line });
      }
    const events = orderEvents(this.#onCommonTicks(), this.#isClientIrrelevant);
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

  /** Gives a record our names. Returns the same object if it has them already. */
  #rename(given: Fields): Fields {
    const { ignoreFields } = this.#options;
    const known = fieldNamesOf(given, this.#names);
    const isTranslated = this.#names.words !== undefined || known !== undefined;
    this.#unused.noteRecord(given);
    if (!isTranslated && isType(given['type']) && ignoreFields === undefined) return given;
    const renamed = known === undefined ? { ...given } : renameFields(given, known);
    if (isTranslated) this.#translate(renamed);
    return renamed;
  }

  /** Reads the outcome and the payment of a renamed record. */
  #interpret(given: Fields, renamed: Fields, isRow: boolean): Fields {
    const { ignoreFields = [], rows } = this.#options;
    let record = renamed;
    // The checks of payments leave out ignored fields by themselves, and refuse a name that no payment has.
    const isPayment = ignoreFields.length > 0 && !isRow && Object.hasOwn(LIST_OF, String(record['f']));
    if (isPayment) this.#unused.allowIgnored();
    else for (const name of ignoreFields) record = omit(record, name);
    const isPorcupines = fieldNamesOf(given, this.#names) === PORCUPINE_FIELDS;
    if (!isPorcupines) this.#observer?.add(given, record);
    if (record === given) return 'value' in given ? given : this.#payments.rename(given, false);
    if (isPorcupines) record = interpretKeyValue(record);
    const { type } = record;
    const completion = record as Record<string, unknown>;
    if (type === undefined && 'call' in record) completion['return'] ??= null;
    if (type !== 'invoke' && !this.#isStated(type)) this.outcomes.read(completion);
    const isPlain = 'value' in given && this.#options.names === undefined;
    if (!isPlain) record = this.#payments.rename(record, rows === 'charges');
    return isPayment ? ignoreFields.reduce(movedIntoValue, record) : record;
  }

  /** An `ok` may only mean that a reply came, but `fail` and `info` are Jepsen's. */
  #isStated(type: unknown): boolean {
    return (type === 'fail' || type === 'info') && this.#names.words?.has(type) !== true;
  }

  #translate(renamed: Record<string, unknown>): void {
    const { words } = this.#names;
    for (const name of ['type', 'f']) {
      const word = renamed[name];
      if (word === undefined || word === null) continue;
      const ours = this.#unused.translate(word);
      // The outcomes translate their own words.
      if (name === 'f' || ours === 'invoke') renamed[name] = ours;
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

  #pushWithDuration(given: Fields, line: number, duration: DurationField): void {
    const { [duration.field]: length, call, return: end, time: _, ...record } = given;
    this.#hasOperations = true;
    if (record['type'] === 'invoke' || (isTime(call) && isTime(end)))
      throw new HistoryError('a duration needs one record for each call, with one time', { field: duration.name });
    // Without a duration, a call may not have returned, and only its start can have been stamped.
    const isOpen = !isTime(length);
    const nanos = isOpen ? 0n : duration.parse(length);
    const field = isTime(call) ? 'call' : isTime(end) ? 'return' : 'time';
    const at = BigInt(this.#times.parse(given[field], field));
    if (isOpen && field !== 'call' && (record['type'] ?? 'ok') === 'ok' && isNoError(record['error']))
      throw new HistoryError('is missing, so the start of the call is unknown', { field: duration.name });
    const ended = isOpen && record['type'] !== 'fail' ? { ...record, type: 'info' } : record;
    this.#stamped.push({ record: ended, line, field, at, nanos });
  }

  /** Loggers stamp the end of a call, so that is how a plain `time` is read. */
  #placeStamped(duration: DurationField): void {
    const { field } = this.#stamped[0]!;
    if (field === 'time') this.stamp = [...this.#names.fields!].find(([, ours]) => ours === field)?.[0] ?? field;
    const step = this.#times.stepOf(field);
    // A duration may have been cut to its last digit too.
    const cut = BigInt(Number.isFinite(duration.step) ? duration.step - 1 : 0);
    const spans = this.#stamped.map(({ record, at, nanos, field: own }) =>
      spanOnTicks(record['process'], at, nanos + cut, step, own === 'call'),
    );
    takeTurns(spans, 2n * step + cut, field === 'call');
    this.#stamped.forEach(({ record, line }, i) => this.#events.push(...this.#eventsOf(record, line, spans[i]!)));
  }

  /** If the times of returns have fewer digits than those of calls, only these digits can order the two. */
  #onCommonTicks(): readonly TimedEvent[] {
    const step = this.#times.stepOf('return');
    if (this.#duration !== undefined || step <= this.#times.stepOf('call')) return this.#events;
    return this.#events.map((event) => ({ ...event, at: BigInt(event.at) - (BigInt(event.at) % step) }));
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
    if (to !== undefined && to < from && BigInt(from) - BigInt(to) >= this.#times.stepOf('return'))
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
    const outcome = type ?? 'ok';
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
    if (at < this.#first) this.hasEarlyTimes = true;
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

function movedIntoValue(record: Fields, name: string): Fields {
  const { [name]: ignored, ...rest } = record;
  const { value } = record;
  return ignored === undefined || !isPlainObject(value) ? rest : { ...rest, value: { ...value, [name]: ignored } };
}

function omit(record: Fields, name: string): Fields {
  const { [name]: _, ...rest } = record;
  return rest;
}

/** A record with a result is a completion, and that of a read has the result as its value. */
function asCompletion(record: Fields): Fields {
  const { result, ...rest } = record;
  const isRead = READS.test(String(record['f'])) && (record['value'] ?? null) === null;
  return isRead ? { ...rest, value: result } : record;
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
  if ((record['value'] ?? record['key'] ?? record['result']) !== undefined) return false;
  const message = given['msg'] ?? given['message'];
  const hasLength = isTime(record['call']) && isTime(record['return']);
  if (hasLength || isType(record['type'])) return false;
  if (record['f'] === undefined) return message !== undefined || (!hasStarted && record['call'] === undefined);
  // If the message is what names the operation, a record that has nothing else of a call is only a message.
  const isNamedByMessage = message !== undefined && (record['msg'] ?? record['message']) === undefined;
  return isNamedByMessage && ['type', ...DURATION_FIELDS].every((field) => record[field] === undefined);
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
