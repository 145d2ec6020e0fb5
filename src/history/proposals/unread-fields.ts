// A field that nothing reads is guessed to mean nothing. That is doubtful if it could give what the records lack.
import { quotedFlag } from '../../support/shell-words.ts';
import { assume, type ReaderAssumption } from '../assumption.ts';
import {
  isDate,
  itemTexts,
  MAX_OUTCOMES,
  READS,
  separatesLocks,
  separatesSums,
  separatesValues,
  UPDATES,
} from './cell-roles.ts';
import { History } from '../history.ts';
import { type Fix, show } from '../history-error.ts';
import { isExtraField } from '../intake.ts';
import { outcomeFieldNamed, outcomeIn, outcomeOfWord } from '../mapping/outcome-words.ts';
import { isNoError } from '../mapping/record-outcomes.ts';
import { FIELDS } from '../mapping/rename-fields.ts';
import { PAYMENT_FIELDS } from '../payment-names.ts';
import type { Fields } from '../text/values.ts';
import { isCircumstance, usualField } from './usual-names.ts';

const READ: ReadonlySet<string> = new Set([
  ...FIELDS.filter((name) => !PAYMENT_FIELDS.includes(name)),
  ...['client', 'sent', 'redirect', 'uninterrupted', 'declarations', 'Input'],
  // Flags that checkers read. Where they are false, a call has not failed.
  ...['isDegraded', 'overlapsChange', 'seek-to-beginning?', 'unasked'],
]);

export function isUnread(name: string): boolean {
  // Comparing with the commonest names is quicker than a lookup.
  return isExtraField(name) && !READ.has(name);
}

/** The first records show how the columns relate to each other. */
const SAMPLE_RECORDS = 500;

/** Fewer calls may well have the same value. */
const MIN_CALLS_FOR_CONSTANT = 4;

/** The arguments of an update, or the results of any other operation, in calls that did not fail. */
interface Data {
  readonly isUpdate: boolean;
  readonly isRead: boolean;
  first: unknown;
  count: number;
  varies: boolean;
  hasNulls: boolean;
}

function noData(f: unknown): Data {
  const name = typeof f === 'string' ? f : '';
  return {
    isUpdate: UPDATES.test(name),
    isRead: READS.test(name),
    first: null,
    count: 0,
    varies: false,
    hasNulls: false,
  };
}

interface Unread {
  readonly name: string;
  /** The first few different contents, each with the operation that had it first. */
  readonly contents: Map<unknown, unknown>;
  /** Whether different operations had the same content, as a write and a read of it do. */
  isShared: boolean;
  /** The operations whose records have it, unless they failed. */
  readonly fs: Set<unknown>;
  count: number;
  last: unknown;
  isAscending: boolean;
  /** The first few different contents in calls that count as successes. */
  readonly ofSuccesses: Set<unknown>;
}

/** A guess of a reader, with the flags that most likely decide it. */
export type FixableGuess = ReaderAssumption & { readonly fix?: Fix };

/** Collects the fields that are left over after renaming. */
export class UnreadFields {
  readonly #fields = new Map<string, Unread>();
  /** The fields that gave an outcome without being mapped. */
  readonly #outcomes: ReadonlySet<string>;
  readonly #data = new Map<unknown, Data>();
  /** The first few words that each operation has returned. */
  readonly #replies = new Map<unknown, Set<string>>();
  readonly #sample: Fields[] = [];
  readonly #has = { call: false, invocation: false, outcome: false, key: false, time: false };
  #count = 0;

  constructor(outcomes: ReadonlySet<string>) {
    this.#outcomes = outcomes;
  }

  add(record: Fields): void {
    const { f, type, value } = record;
    const has = this.#has;
    const isFailed = type === 'fail' || type === 'info' || (type === undefined && !isNoError(record['error']));
    if (this.#count++ < SAMPLE_RECORDS && !isFailed) this.#sample.push(record);
    if (!isFailed) this.#addData(record);
    has.invocation ||= type === 'invoke';
    has.call ||= 'call' in record;
    has.outcome ||= type !== undefined || 'error' in record;
    has.key ||= 'key' in record || (typeof value === 'object' && value !== null && f !== 'read' && f !== 'cas');
    has.time ||= has.call || 'time' in record || 'index' in record;
    for (const name in record) {
      const content = isUnread(name) ? (record[name] ?? null) : null;
      if (content === null) continue;
      let field = this.#fields.get(name);
      field ??= {
        name,
        contents: new Map(),
        isShared: false,
        fs: new Set(),
        count: 0,
        last: content,
        isAscending: true,
        ofSuccesses: new Set(),
      };
      if (field.count++ === 0) this.#fields.set(name, field);
      if (field.contents.has(content)) field.isShared ||= field.contents.get(content) !== f;
      else if (field.contents.size <= MAX_OUTCOMES) field.contents.set(content, f);
      if (!isFailed) field.fs.add(f);
      if (!isFailed && type !== 'invoke' && field.contents.size <= MAX_OUTCOMES) field.ofSuccesses.add(content);
      field.isAscending &&= typeof content === 'object' || !(content < (field.last as string));
      field.last = content;
    }
  }

  #addData({ f, type, value, result }: Fields): void {
    const data = this.#data.getOrInsertComputed(f, noData);
    const { isUpdate, isRead } = data;
    if (type === 'invoke' ? isRead : isUpdate && this.#has.invocation) return;
    if (typeof result === 'string' && result !== value) {
      const words = this.#replies.getOrInsertComputed(f, () => new Set());
      if (words.size <= MAX_OUTCOMES) words.add(result);
    }
    const content = isUpdate ? value : (result ?? value);
    // A write of null is stated, but a missing result is read as null too.
    if (content === undefined || (content === null && f !== 'write' && f !== 'put')) data.hasNulls = true;
    else if (data.count++ === 0) data.first = content;
    else data.varies ||= content !== data.first;
  }

  /**
   * @param isOrderDeclared whether the user has said that the file is in order
   * @param isExport whether the file is a table or has names of its own, so that it need not follow our conventions
   */
  assumptions(isOrderDeclared: boolean, isExport: boolean): readonly FixableGuess[] {
    const fields = [...this.#fields.values()];
    const named = (ours: string): readonly Unread[] => fields.filter(({ name }) => usualField(name) === ours);
    const others = fields.filter(({ name }) => usualField(name) === undefined && !isCircumstance(name));
    const lacking = (field: Unread): readonly string[] =>
      [...field.fs].map(String).filter((f) => this.#mayGiveData(field, f));

    // Values vary more than clients do, and usually come after them.
    const likeValues = fields
      .toReversed()
      .sort((a, b) => Number(b.isShared) - Number(a.isShared) || b.contents.size - a.contents.size);
    const values = [...named('value'), ...named('result'), ...likeValues].find((field) => lacking(field).length > 0);
    const isResult = values !== undefined && this.#has.call && lacking(values).every((f) => READS.test(f));
    const write = ['write', 'put'].find((f) => this.#data.get(f)?.count === 0);
    const outcomes = [...named('type'), ...named('error'), ...named('result'), ...others].filter(
      (field) => field !== values && this.#mayBeOutcome(field),
    );
    const likeKeys = isExport ? fields.filter((field) => field !== values && !outcomes.includes(field)) : [];
    const key = this.#has.key
      ? undefined
      : (named('key').find(({ contents }) => contents.size > 1) ?? likeKeys.find((field) => this.#mayBeKey(field)));
    const time = this.#has.time || isOrderDeclared ? undefined : named('time').find((field) => !field.isAscending);
    const [duration] = this.#has.invocation || this.#sample.some(hasReturn) ? [] : named('duration');
    const written = new Set(this.#sample.flatMap(({ f, value }) => (UPDATES.test(String(f)) ? itemTexts(value) : [])));
    return [
      ...[...this.#outcomes].map((name) => assume.declared(`the field ${show(name)} gives the outcomes`)),
      ...(values ? [guessAbout(values, 'values', isResult ? 'result' : 'value')] : []),
      ...(values === undefined && write !== undefined ? [guessNulls(write)] : []),
      ...(values === undefined && (isExport || this.#has.call) && this.#hasNullCounts() ? [guessZeros()] : []),
      ...(key ? [guessAbout(key, 'keys', 'key')] : []),
      ...(time ? [guessAbout(time, 'times', 'time')] : []),
      ...(duration && this.#has.time ? [noteDuration(duration)] : []),
      ...outcomes.map((field) => this.#guessOutcomes(field)),
      ...[...this.#replies].filter(([f, words]) => mayBeRefusals(f, words.difference(written))).map(guessSuccesses),
    ];
  }

  /** Whether only some of the operations have a field, as they do an argument or a result. */
  #isOfSome({ fs }: Unread): boolean {
    return [...this.#data.keys()].some((f) => !fs.has(f));
  }

  /** Whether the cells of a field could be the arguments or results of an operation that seems to have none. */
  #mayGiveData(field: Unread, f: string): boolean {
    const { name, contents, isShared, last } = field;
    const data = this.#data.get(f);
    const role = usualField(name);
    if (data === undefined || data.varies || isDate(last) || role === 'duration') return false;
    if (!data.isRead && !data.isUpdate) return false;
    const isLikeData = role === 'value' || role === 'result' || this.#isOfSome(field);
    if (data.count > 0)
      return data.count >= MIN_CALLS_FOR_CONSTANT && contents.size > 1 && (isLikeData || this.#recurs(field));
    if (isLikeData || this.#recurs(field)) return true;
    if (contents.size === 1 && this.#count >= MIN_CALLS_FOR_CONSTANT) return false;
    // An increment needs no argument, and a read may have found nothing. Then a name can speak against a field.
    const hasOtherData = [...this.#data.values()].some(({ count }) => count > 0);
    const isOtherwiseNamed = isCircumstance(name) || (role !== undefined && role !== 'amount');
    return !isOtherwiseNamed || (!hasOtherData && role === undefined && (isShared || f === 'generate'));
  }

  /** Whether most of what the reads return is in this field of the updates, or the other way round. */
  #recurs({ name }: Unread): boolean {
    const reads = this.#sample.filter(({ f }) => READS.test(String(f)));
    const updates = this.#sample.filter(({ f }) => UPDATES.test(String(f)));
    const inField = (records: readonly Fields[]) => records.flatMap((record) => itemTexts(record[name]));
    const inValues = (records: readonly Fields[]) => records.flatMap(({ result, value }) => itemTexts(value ?? result));
    const isMostlyIn = (read: readonly string[], written: readonly string[]): boolean =>
      new Set(read).intersection(new Set(written)).size > Math.max(1, new Set(read).size / 2);
    return isMostlyIn(inValues(reads), inField(updates)) || isMostlyIn(inField(reads), inValues(updates));
  }

  /** Whether every call has one of a few contents, and the values do not show that all calls concern one object. */
  #mayBeKey(field: Unread): boolean {
    const { name, contents, count, last } = field;
    const cells = new Set(this.#sample.map((record) => record[name]));
    const isRepeated = contents.size > 1 && 2 * cells.size <= this.#sample.length;
    if (!isRepeated || (count < this.#count && this.#isOfSome(field)) || isDate(last)) return false;
    if (typeof last === 'boolean' || this.#data.has('generate') || usualField(name) === 'duration') return false;
    const completed = this.#sample.filter(
      ({ f, type }) => !this.#has.invocation || (type === 'invoke') !== READS.test(String(f)),
    );
    const calls = completed.map(({ f, value, result, [name]: cell }) => {
      const isRead = READS.test(String(f));
      return { isRead, value: isRead ? (result ?? value) : f === 'decrement' ? -Number(value ?? 1) : value, cell };
    });
    const separates = this.#isCounter() ? separatesSums : separatesValues;
    const evidence = this.#data.has('acquire') ? separatesLocks(this.#sample, name) : separates(calls);
    return evidence ?? (!isCircumstance(name) && usualField(name) !== 'process');
  }

  #isCounter(): boolean {
    const hasAdditions = ['add', 'increment', 'decrement'].some((f) => this.#data.has(f));
    return hasAdditions && typeof (this.#data.get('read')?.first ?? 0) !== 'object';
  }

  #hasNullCounts(): boolean {
    return this.#isCounter() && this.#data.get('read')?.hasNulls === true;
  }

  #mayBeOutcome(field: Unread): boolean {
    const { name, contents, count, ofSuccesses } = field;
    const denies = [...ofSuccesses].some((content) => (outcomeIn('success', content) ?? 'ok') !== 'ok');
    // A reply may have come, and yet say that a `cas` or an `acquire` was refused.
    const isDenial = denies && (typeof field.last === 'string' || (this.#isOfSome(field) && contents.size <= 2));
    if (isDenial && !this.#outcomes.has(name)) return true;
    if (!this.#has.call) return false;
    // What is left of a field such as `status` are the words that mean nothing to us.
    if (this.#outcomes.has(name)) return true;
    if (this.#has.outcome) return false;
    const all = [...contents.keys()];
    const known = all.map((content) => outcomeIn('success', content));
    if (known.every((outcome) => outcome === 'ok')) return count < this.#count;
    if (outcomeFieldNamed(name) !== undefined || usualField(name) === 'error') return true;
    if (all.some((content, i) => typeof content !== 'number' && known[i] !== undefined)) return true;
    if (all.some((content) => typeof content === 'number') && !known.some(Boolean)) return false;
    return count < this.#count || (contents.size > 1 && contents.size <= MAX_OUTCOMES && contents.size < count);
  }

  #guessOutcomes(field: Unread): FixableGuess {
    const { name, contents, count } = field;
    const unknown = [...contents.keys()].filter((content) => outcomeIn('status', content) === undefined);
    const isRead = this.#outcomes.has(name);
    if (!isRead && (usualField(name) === 'error' || (count < this.#count && unknown.length < contents.size)))
      return guessAbout(field, 'errors', 'error');
    if (unknown.length === 0) return guessAbout(field, 'outcomes', 'type');
    const words = unknown
      .slice(0, MAX_OUTCOMES)
      .map((content) => (typeof content === 'string' ? content : show(content)));
    const rename = `${quotedFlag('--rename', words.map((word) => `${word}=OUTCOME`).join())}, where each is ok, fail or info`;
    const use =
      count < this.#count && !isRead
        ? `${quotedFlag('--map', `${name}=error`)}`
        : `${quotedFlag('--map', `${name}=type`)} ${rename}`;
    const text = `the field ${show(name)} does not give the outcomes`;
    return assume.guessed(text, `If it does, add ${use}. If not, add ${quotedFlag('--ignore-field', name)}`, undefined);
  }
}

/** A write may return the previous value, and any call an id, but a few plain words are more likely outcomes. */
function mayBeRefusals(f: unknown, replies: ReadonlySet<string>): boolean {
  const words = [...replies];
  if (READS.test(String(f))) return words.some(outcomeOfWord);
  if (!UPDATES.test(String(f)) && f !== 'acquire' && f !== 'release') return false;
  if (words.some((word) => (outcomeOfWord(word) ?? 'ok') !== 'ok')) return true;
  const mayBeValues = (f === 'write' || f === 'put') && !words.some(outcomeOfWord);
  return !mayBeValues && words.length > 1 && words.length <= MAX_OUTCOMES && !words.some((word) => /\d/.test(word));
}

function guessSuccesses([f, replies]: readonly [unknown, ReadonlySet<string>]): FixableGuess {
  const text = `each ${String(f)} succeeded, whether it returned ${[...replies].map(show).join(' or ')}`;
  return assume.guessed(
    text,
    'If these are outcomes, map their field to type. If they mean nothing, add --ignore-field result',
    undefined,
  );
}

function hasReturn(record: Fields): boolean {
  return 'return' in record;
}

/** A check is sound without the durations, but decides less. */
function noteDuration({ name }: Unread): FixableGuess {
  const text = `the lengths of the calls are unknown; if ${show(name)} gives them, add ${quotedFlag('--map', `${name}=duration`)}`;
  return { ...assume.declared(text), fix: { flags: {} } };
}

/** In Jepsen's histories, null is a counter or a set that does not exist yet. An export may just lack the result. */
function guessZeros(): FixableGuess {
  return assume.guessed(
    'a read without a result found 0 or nothing',
    'Record what each read returned, or an error if it returned nothing',
    ({ operations, hasRealTime }: History) => {
      const entries = operations.map((entry) =>
        entry.f === 'read' && entry.type === 'ok' && entry.value === null ? { ...entry, type: 'fail' as const } : entry,
      );
      return new History(entries, { approximateTime: true, hasRealTime });
    },
  );
}

function guessAbout({ name }: Unread, what: string, ours: string): FixableGuess {
  const pair = `${name}=${ours}`;
  const advice = `If it does, add ${quotedFlag('--map', pair)}. If not, add ${quotedFlag('--ignore-field', name)}`;
  const guess = assume.guessed(`the field ${show(name)} does not give the ${what}`, advice, undefined);
  const isUsual = usualField(name) !== undefined;
  const alternatives = [{ flags: { ignoreField: [name] }, condition: `${name} does not give the ${what}` }];
  const doubt = { condition: `${name} gives the ${what}`, ...(ours === 'key' && { alternatives }) };
  return { ...guess, fix: { flags: { map: [pair] }, ...(!isUsual && doubt) } };
}

function guessNulls(f: string): FixableGuess {
  return assume.guessed(`every ${f} wrote null`, `No ${f} has a value; record it in the field value`, undefined);
}
