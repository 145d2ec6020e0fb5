// What the reading of a file took for granted, each with the other readings.
import { quotedFlag } from '../../support/shell-words.ts';
import { assume, type ReaderGuess } from '../assumption.ts';
import { type Fix, type MappingChoice, show } from '../history-error.ts';
import type { ForeignRecords } from '../mapping/foreign-records.ts';
import { FIELDS, type FileMapping, READS } from '../mapping/mapping.ts';
import { FOUND_NOTHING, IN_RESULT } from '../mapping/record-outcomes.ts';
import { flagOf } from '../text/plain-text.ts';
import type { Fields } from '../text/values.ts';
import { kindsOfRows } from './payments.ts';
import { ignoringColumns, isUnread, mapping, MAX_OUTCOMES, renaming } from './proposal.ts';
import { proposeMapping } from './propose.ts';
import { isStampedAtStart } from './times.ts';
import { isRefusal, isTrouble, operationFor, usualField } from './vocabulary.ts';

/** The first records show how the columns relate to each other. */
const FIRST_RECORDS = 500;
const MAX_RECORDS = 2_000;

/** Keeps the first records of a file, and each later one with a rare cell, such as the only error. */
export class RecordSample {
  readonly records: Fields[] = [];
  /** The operations after renaming. */
  readonly fs: Set<unknown> = new Set();
  /** The first skipped record that resembles an operation. */
  suspect: { readonly record: Fields; readonly line: number } | undefined;
  /** Whether there are writes, and whether any has a value. */
  writes: 'none' | 'empty' | 'filled' = 'none';
  hasLists = false;
  /** Whether a read returned a `""` that may be a text or null. */
  hasEmptyReply = false;
  readonly #cells = new Map<string, Set<unknown>>();

  /** @param renamed the same record under the mapping */
  add(record: Fields, { f, value, result }: Fields): void {
    if (this.writes !== 'filled' && (f === 'write' || f === 'put'))
      this.writes = value === undefined ? 'empty' : 'filled';
    this.hasLists ||= Array.isArray(result ?? value);
    let isRare = this.fs.size < this.fs.add(f).size;
    // The results of reads are too many to remember, but may have such words among them.
    const isReply = typeof result === 'string' ? !READS.test(f as string) || isTrouble(result) : f === 'cas';
    if (isReply && this.#isNew('', result)) isRare = true;
    for (const name in record) if (this.#isNew(name, record[name])) isRare = true;
    if (this.records.length < (isRare ? MAX_RECORDS : FIRST_RECORDS)) this.records.push(record);
  }

  addSkipped(record: Fields, line: number): void {
    if (this.suspect === undefined && resemblesOperation(record)) this.suspect = { record, line };
  }

  #isNew(name: string, cell: unknown): boolean {
    const seen = this.#cells.getOrInsertComputed(name, newSet);
    return seen.size <= MAX_OUTCOMES && seen.size < seen.add(cell).size;
  }
}

const newSet = (): Set<unknown> => new Set();

const SOME_OPERATIONS = ['read', 'write', 'cas', 'add', 'delete', 'enqueue', 'dequeue', 'acquire', 'release', 'charge'];

function resemblesOperation(record: Fields): boolean {
  const roles = Object.keys(record).map((name) => usualField(name) ?? name);
  const namesOperation = Object.values(record).some(
    (cell) => typeof cell === 'string' && operationFor(cell.split(' ')[0]!, SOME_OPERATIONS) !== undefined,
  );
  return (
    namesOperation || roles.filter((role) => /^(?:f|process|key|value|result|call|duration)$/.test(role)).length > 1
  );
}

/** A guess whose advice names the flags of each reading. */
export function guessAmong(text: string, choice: MappingChoice): ReaderGuess {
  const sentences = choice.readings.map(({ flags, condition = 'not' }) => {
    const typed = Object.entries(flags).map(([name, given]) => {
      if (given === true) return flagOf(name);
      const isPairs = typeof given === 'object' && !Array.isArray(given);
      const items = isPairs ? Object.entries(given).map((pair) => pair.join('=')) : [given].flat();
      return quotedFlag(flagOf(name), items.join());
    });
    return `${condition === text ? 'To confirm the guess' : `If ${condition}`}, add ${typed.join(' ')}`;
  });
  return assume.guessed(text, sentences.join('. '), choice);
}

/** @param isExport whether the file is a table or has names of its own, so that it need not follow our conventions */
export function guessesAbout(
  reader: ForeignRecords,
  sample: RecordSample,
  given: FileMapping,
  isExport: boolean,
): readonly ReaderGuess[] {
  if (reader.hasPaymentRows && given.rows === undefined)
    return [guessAmong('each row is a request', kindsOfRows(sample.records))];
  const guesses = [...guessColumns(sample, given, isExport), ...guessWords(reader.outcomes.unsure)];
  if (sample.suspect !== undefined && given.skipMessages !== true) guesses.push(guessSkipped(sample.suspect));
  if (sample.hasEmptyReply) guesses.push(EMPTY_REPLY);
  if (reader.stamp !== undefined) guesses.push(guessStamp(reader.stamp, sample, given));
  // In Jepsen's histories, null is a counter that does not exist yet. An export may just lack the result.
  const isCounter = !sample.hasLists && ['add', 'increment', 'decrement'].some((f) => sample.fs.has(f));
  if (reader.outcomes.hasEmptyReads && isCounter) {
    const found = renaming([['null', FOUND_NOTHING]], 'a read without a result found 0');
    guesses.push(guessAmong(found.condition!, { readings: [found, renaming([['null', 'info']], 'it got no answer')] }));
  }
  if (sample.writes === 'empty' && guesses.length === 0) {
    const advice = 'No write has a value; record it in the field value';
    guesses.push(assume.guessed('every write wrote null', advice, { readings: [{ flags: {} }] }));
  }
  return guesses;
}

/** If the proposal has a role for an unread column, it is a guess that the column means nothing. */
function guessColumns({ records, fs }: RecordSample, given: FileMapping, isExport: boolean): readonly ReaderGuess[] {
  // A history that has all of Jepsen's fields lacks nothing.
  if (!isExport && records.every((record) => 'index' in record && 'value' in record)) return [];
  const operations = [...fs].map(String);
  return proposeMapping(records, given, operations, isExport).flatMap(({ readings, asRead, isTie = false }) => {
    if (asRead !== undefined) return guessAmong(asRead.condition!, { readings });
    const { map = {} } = readings[0]!.flags;
    // A row of a table of payments has no result, so a column of that name is unread.
    const isOfRow = (name: string): boolean => name === 'result' && given.rows !== undefined;
    const names = Object.keys(map).filter((name) => isUnread(name) || name === 'client' || isOfRow(name));
    if (names.length === 0) return [];
    const others = readings.filter(({ flags }) => flags.map !== undefined).map(withCondition);
    const text = `${names.length === 1 ? 'the field' : 'the fields'} ${names.map(show).join(' and ')} can be ignored`;
    return guessAmong(text, { readings: [...others, ignoringColumns(...names)], isTie });
  });
}

function withCondition(reading: Fix): Fix {
  const roles = Object.entries(reading.flags.map ?? {}).map(([name, field]) => `${name} is the ${field}`);
  return { condition: roles.join(' and '), ...reading };
}

/** The readings double with each choice, so several words of a kind share one. Its two readings are the extremes. */
const MAX_SEPARATE_WORDS = 2;

function guessWords(unsure: ReadonlyMap<string, 'failed' | 'not-found'>): readonly ReaderGuess[] {
  const groups = Map.groupBy(unsure.keys(), (word) => (unsure.size > MAX_SEPARATE_WORDS ? unsure.get(word) : word));
  return [...groups.values()].map((words) => {
    const ended = `that ended with ${words
      .slice(0, MAX_SEPARATE_WORDS + 1)
      .join(' or ')
      .replaceAll(IN_RESULT, '')}`;
    const as = (ours: string, condition: string): Fix =>
      renaming(
        words.map((word) => [word, ours]),
        condition,
      );
    const isRead = unsure.get(words[0]!) === 'not-found';
    const asRead = as('info', isRead ? `a read ${ended} shows nothing` : `a call ${ended} may have taken effect`);
    const other = isRead
      ? as(FOUND_NOTHING, `a read ${ended} found no value`)
      : as('fail', `a call ${ended} had no effect`);
    return guessAmong(asRead.condition!, {
      readings: isRead || words.every(isRefusal) ? [other, asRead] : [asRead, other],
    });
  });
}

function guessSkipped({ record, line }: NonNullable<RecordSample['suspect']>): ReaderGuess {
  const text = `line ${line} is no operation`;
  const roles = Object.keys(record).flatMap((name) => (FIELDS.includes(name) ? [] : [[name, usualField(name) ?? '']]));
  const map = Object.fromEntries(roles.filter(([, field]) => FIELDS.includes(field!))) as Record<string, string>;
  const skipped = { flags: { skipMessages: true }, condition: 'the skipped lines are no operations' } as const;
  const guess = guessAmong(text, {
    readings: [{ flags: { map }, condition: `line ${line} is an operation` }, skipped],
  });
  const advice = `If so, add --skip-messages. Otherwise, give it the fields of the other operations`;
  return Object.keys(map).length > 0 ? guess : { ...guess, advice };
}

/** The only time of a call may be its start or its end. */
function guessStamp(name: string, { records }: RecordSample, given: FileMapping): ReaderGuess {
  const end = mapping(name, 'return', `${name} is when each call ended`);
  const start = mapping(name, 'call', `${name} is when each call began`);
  const readings = isStampedAtStart(records, given) ? [start, end] : [end, start];
  return guessAmong(`the field ${show(name)} gives the end of each call`, { readings });
}

/** Some reads may mean the text and others null. Only the last reading allows for that. */
const EMPTY_REPLY: ReaderGuess = guessAmong(`a read's "" is the empty text`, {
  readings: [
    { flags: { emptyReply: 'text' }, condition: `a read's "" is the empty text` },
    { flags: { emptyReply: 'null' }, condition: `a read's "" is null` },
    { flags: { emptyReply: 'either' }, condition: 'the empty text and null count as one value' },
  ],
});

export const SORTED: Fix = { flags: { sort: true }, condition: 'all times are from one clock' };

export const FILE_ORDER: ReaderGuess = assume.guessed(
  'the operations happened in the order of the file, against their times',
  'To go by the times, add --sort (`sorted: true`). To go by the file, add --file-order (`sorted: false`)',
  {
    readings: [SORTED, { flags: { fileOrder: true }, condition: 'the order of the file is right, and not the times' }],
  },
);
