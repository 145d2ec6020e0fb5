// What the cells of a column show about its role, whatever its name.
import { isPlainObject } from './canonical.ts';
import { parseDate, withYearFirst } from './dates.ts';
import { errorName } from './error-names.ts';
import { outcomeIn } from './outcome-words.ts';

/** Operations that show nothing without their results. */
export const READS: RegExp = /^(?:read|get|dequeue|pop|take|poll|fetch|drain|generate)$/;
/** Operations that take an argument. */
export const UPDATES: RegExp =
  /^(?:write|put|cas|add|increment|decrement|append|insert|enqueue|push|send|publish|broadcast|transfer|txn)$/;

/** Calls end in only a few ways. */
export const MAX_OUTCOMES = 8;

export function isDate(cell: unknown): boolean {
  if (typeof cell !== 'string') return isPlainObject(cell) && parseDate(cell) !== undefined;
  return (parseDate(withYearFirst(cell, 'dmy')) ?? parseDate(withYearFirst(cell, 'mdy'))) !== undefined;
}

/** What a call sent or returned, and its cell in a column that may hold the keys. */
export interface KeyedValue {
  readonly isRead: boolean;
  readonly value: unknown;
  readonly cell: unknown;
}

/** A store that mixes up its keys does so rarely, while a column such as a region is unrelated to the values. */
const MAX_STRAY_SHARE = 0.1;

/** Whether values are read only where they were written. Undefined if no read returns a written value. */
export function separatesValues(calls: readonly KeyedValue[]): boolean | undefined {
  const written = new Map<string, Set<unknown>>();
  for (const { isRead, value, cell } of calls)
    for (const item of isRead ? [] : itemsOf(value)) written.set(item, (written.get(item) ?? new Set()).add(cell));
  const matches = calls.flatMap(({ isRead, value, cell }) =>
    isRead ? itemsOf(value).flatMap((item) => written.get(item)?.has(cell) ?? []) : [],
  );
  if (matches.length === 0) return undefined;
  return matches.filter((isMatch) => !isMatch).length <= MAX_STRAY_SHARE * matches.length;
}

/** A value, or the items of a list, as texts. A table may give two columns different types. */
export function itemsOf(value: unknown): readonly string[] {
  return [value].flat().flatMap((item) => (item === null || item === undefined ? [] : String(item)));
}

const NO_ANSWER = /time|deadline|unknown|err|no(?:reply|response|answer)|lost|reset|unavail|pending/;
const REFUSAL = /busy|held|taken|conten|mismatch|conflict|denied|reject|refus|abort|full|^not(?!found)/;
const NOTHING_THERE = /empty|notfound|miss|absent|^nil$|^none$/;

/**
 * Proposes an outcome for each content of a column. The commonest one of an operation most likely means success, and
 * where nothing is likely, an unknown outcome is never wrong.
 *
 * @param calls the operation and the cell of each call
 */
export function likelyOutcomes(calls: readonly (readonly [f: unknown, cell: unknown])[]): ReadonlyMap<string, string> {
  const outcomes = new Map<string, string>();
  for (const [f, own] of Map.groupBy(calls, ([name]) => name)) {
    const groups = [...Map.groupBy(own, ([, cell]) => String(cell))].sort(([, a], [, b]) => b.length - a.length);
    let hasSuccess = groups.some(([word]) => outcomeIn('status', word) === 'ok');
    for (const [word] of groups) {
      const plain = errorName(word);
      let outcome = outcomes.get(word) ?? outcomeIn('status', word);
      if (NOTHING_THERE.test(plain)) outcome ??= READS.test(String(f)) ? 'ok' : 'info';
      else if (NO_ANSWER.test(plain)) outcome ??= 'info';
      else if (REFUSAL.test(plain)) outcome ??= 'fail';
      outcome ??= hasSuccess ? 'info' : 'ok';
      hasSuccess ||= outcome === 'ok' && !NOTHING_THERE.test(plain);
      outcomes.set(word, outcome);
    }
  }
  return outcomes;
}
