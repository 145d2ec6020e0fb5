// The columns of a sample, and the roles that have been found for them so far.
import { isPlainObject } from '../canonical.ts';
import { isDate } from './cell-roles.ts';
import type { Fix } from '../history-error.ts';
import type { ReadOptions } from '../input.ts';
import { FIELDS } from '../mapping/rename-fields.ts';
import type { Fields } from '../text/values.ts';
import { usualField } from './usual-names.ts';

export class RoleProposal {
  /** The records of operations, without the messages between them once `f` is known. */
  rows: readonly Fields[];
  readonly names: readonly string[];
  readonly map: Map<string, string> = new Map();
  readonly rename: Map<string, string> = new Map();
  /** Clauses that fit after "if", for what neither a name nor the cells prove. */
  readonly conditions: string[] = [];
  readonly alternatives: Fix[] = [];
  readonly #given: ReadOptions;

  constructor(records: readonly Fields[], given: ReadOptions) {
    this.rows = records;
    this.names = [...new Set(records.flatMap(Object.keys))];
    this.#given = given;
  }

  fieldOf(name: string): string {
    return this.#given.names?.fields?.get(name) ?? this.map.get(name) ?? name;
  }

  nameOf(field: string): string | undefined {
    const names = [...this.names, ...(this.#given.names?.fields?.keys() ?? [])];
    return names.find((name) => this.fieldOf(name) === field);
  }

  /** Whether neither the user nor this proposal has said what a column is. It may have one of our names. */
  isOpen(name: string): boolean {
    const { names, ignoreFields = [] } = this.#given;
    return !this.map.has(name) && names?.fields?.has(name) !== true && !ignoreFields.includes(name);
  }

  /** The columns that have no role, not even by their names. */
  get free(): readonly string[] {
    return this.names.filter((name) => this.isOpen(name) && (name === 'amount' || !FIELDS.includes(name)));
  }

  /** Gives a role that no column has yet to the first free one that fits. By default, its name must suggest it. */
  choose(field: string, fits = (name: string): boolean => usualField(name) === field): void {
    const name = this.nameOf(field) === undefined ? this.free.find(fits) : undefined;
    if (name !== undefined) this.map.set(name, field);
  }

  /** The cells of a column that are not empty. */
  cells(name: string | undefined, rows: readonly Fields[] = this.rows): readonly unknown[] {
    return name === undefined ? [] : rows.map((row) => row[name] ?? null).filter((cell) => cell !== null);
  }

  distinct(name: string | undefined, rows: readonly Fields[] = this.rows): readonly unknown[] {
    return [...new Set(this.cells(name, rows))];
  }

  isRenamed(word: unknown): boolean {
    return this.#given.names?.words?.has(String(word)) === true;
  }

  /** A word as the reader will see it. */
  translate(word: unknown): string {
    return this.#given.names?.words?.get(String(word)) ?? this.rename.get(String(word)) ?? String(word);
  }

  proposeWord(word: unknown, ours: string | undefined): void {
    const text = String(word);
    // The flag can't hold its own separators.
    if (ours !== undefined && ours !== text && !this.isRenamed(word) && !/[,=]|^$/.test(text))
      this.rename.set(text, ours);
  }

  /** The field `f` or `type` of each row, after renaming. */
  wordsOf(field: 'f' | 'type'): (row: Fields) => string | undefined {
    const name = this.nameOf(field);
    return (row) => (name === undefined || (row[name] ?? null) === null ? undefined : this.translate(row[name]));
  }
}

/** Replaces an object that groups the fields of a call, such as `request: { op, key }`, by paths to these fields. */
export function flattened(record: Fields, keeps: (name: string) => boolean): Fields {
  const entries = Object.entries(record).flatMap(([name, cell]): [string, unknown][] => {
    if (!isPlainObject(cell) || isDate(cell) || keeps(name)) return [[name, cell]];
    return Object.entries(flattened(cell, () => false)).map(([inner, content]) => [`${name}.${inner}`, content]);
  });
  return Object.fromEntries(entries);
}
