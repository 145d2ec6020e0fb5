// The columns of a sample, and the roles that have been found for them so far.
import { isPlainObject } from '../canonical.ts';
import { parseDate, withYearFirst } from '../dates.ts';
import type { Fix, MappingChoice } from '../history-error.ts';
import { AS_JSON, FIELDS, type FileMapping, wordOf } from '../mapping/mapping.ts';
import type { Fields } from '../text/values.ts';
import { usualField } from './vocabulary.ts';

/** Calls end in only a few ways. */
export const MAX_OUTCOMES = 8;

/** The fields that checks read, beside those of the mapping. */
const OF_CHECKS = ['client', 'sent', 'redirect', 'uninterrupted', 'declarations', 'Input'].concat([
  'isDegraded',
  'overlapsChange',
  'seek-to-beginning?',
  'unasked',
]);

/** These have a meaning only in a payment. */
const OF_PAYMENTS = /^(?:amount|account|order|id)$/;

export function isUnread(name: string): boolean {
  return (!FIELDS.includes(name) || OF_PAYMENTS.test(name)) && !OF_CHECKS.includes(name);
}

export class RoleProposal {
  /** The records of operations, without the messages between them once `f` is known. */
  rows: readonly Fields[];
  readonly names: readonly string[];
  readonly given: FileMapping;
  /** Each choice takes the first reading of the earlier ones for granted. */
  readonly choices: MappingChoice[] = [];
  readonly #fields: Map<string, string>;
  readonly #words: Map<string, string>;
  readonly #ignored: Set<string>;

  constructor(records: readonly Fields[], given: FileMapping) {
    this.rows = records;
    this.names = [...new Set(records.flatMap(Object.keys))];
    this.given = given;
    this.#fields = new Map(given.names?.fields);
    this.#words = new Map(given.names?.words);
    this.#ignored = new Set(given.ignoreFields);
  }

  /** Adds a choice, and goes on with its first reading. */
  add(choice: MappingChoice): void {
    this.choices.push(choice);
    const { map = {}, rename = {}, ignoreField = [] } = choice.readings[0]!.flags;
    for (const [name, field] of Object.entries(map)) this.#fields.set(name, field);
    for (const [word, ours] of Object.entries(rename)) this.#words.set(word, ours);
    for (const name of ignoreField) this.#ignored.add(name);
  }

  /** Gives a column a role for which there is no rival. */
  assign(name: string, field: string, condition?: string): void {
    this.add({ readings: [mapping(name, field, condition)] });
  }

  /** Gives a role that no column has yet to the first free one that fits. By default, its name must suggest it. */
  choose(field: string, fits = (name: string): boolean => usualField(name) === field): void {
    const name = this.nameOf(field) === undefined ? this.free.find(fits) : undefined;
    if (name !== undefined) this.assign(name, field);
  }

  fieldOf(name: string): string {
    return this.#ignored.has(name) ? '' : (this.#fields.get(name)?.replace(AS_JSON, '') ?? name);
  }

  nameOf(field: string): string | undefined {
    return [...this.names, ...this.#fields.keys()].find((name) => this.fieldOf(name) === field);
  }

  /** Whether some column was given a role, and does not just have its name. */
  isMapped(field: string): boolean {
    return this.#fields.values().some((ours) => ours === field);
  }

  /** Whether neither the user nor this proposal has said what a column is. It may have one of our names. */
  isOpen(name: string): boolean {
    return !this.#fields.has(name) && !this.#ignored.has(name);
  }

  /** The columns that have no role, not even by their names. */
  get free(): readonly string[] {
    return this.names.filter((name) => this.isOpen(name) && (isUnread(name) || name === 'client'));
  }

  /** The cells of a column that are not empty. */
  cells(name: string | undefined, rows: readonly Fields[] = this.rows): readonly unknown[] {
    return name === undefined ? [] : rows.map((row) => row[name] ?? null).filter((cell) => cell !== null);
  }

  distinct(name: string | undefined, rows: readonly Fields[] = this.rows): readonly unknown[] {
    return [...new Set(this.cells(name, rows))];
  }

  /** Whether a column has a few words, as one of operations or of outcomes does. */
  hasFewWords(name: string, most: number = MAX_OUTCOMES): boolean {
    const cells = this.distinct(name);
    return cells.length > 0 && cells.length <= most && cells.every((cell) => typeof cell === 'string' && !isDate(cell));
  }

  /** Whether all rows have a cell, and the cells repeat. */
  isRepeated(name: string, rows: readonly Fields[] = this.rows): boolean {
    const { length } = this.distinct(name, rows);
    return this.cells(name, rows).length === rows.length && length > 1 && length <= Math.max(2, rows.length / 2);
  }

  isRenamed(cell: unknown): boolean {
    return this.#words.has(wordOf(cell));
  }

  /** A word as the reader will see it. */
  translate(cell: unknown): string {
    return this.#words.get(wordOf(cell)) ?? wordOf(cell);
  }

  /** The field `f` or `type` of each row, after renaming. */
  wordsOf(field: 'f' | 'type'): (row: Fields) => string | undefined {
    const name = this.nameOf(field);
    return (row) => (name === undefined || (row[name] ?? null) === null ? undefined : this.translate(row[name]));
  }

  get hasInvocations(): boolean {
    return this.distinct(this.nameOf('type')).some((cell) => this.translate(cell) === 'invoke');
  }
}

export function mapping(name: string, field: string, condition?: string): Fix {
  return { flags: { map: { [name]: field } }, ...(condition !== undefined && { condition }) };
}

export function renaming(pairs: readonly (readonly [word: string, ours: string])[], condition?: string): Fix {
  return { flags: { rename: Object.fromEntries(pairs) }, ...(condition !== undefined && { condition }) };
}

export function ignoringColumns(...names: readonly string[]): Fix {
  return { flags: { ignoreField: names }, condition: `${names.join(' and ')} can be ignored` };
}

export function isDate(cell: unknown): boolean {
  if (typeof cell !== 'string') return isPlainObject(cell) && parseDate(cell) !== undefined;
  return (parseDate(withYearFirst(cell, 'dmy')) ?? parseDate(withYearFirst(cell, 'mdy'))) !== undefined;
}

/** A value, or the items of a list, as texts. A table may give two columns different types. */
export function itemTexts(value: unknown): readonly string[] {
  return [value].flat().flatMap((item) => (item === null || item === undefined ? [] : wordOf(item)));
}
