// What the cells of a column show about its role, whatever its name.
import { isPlainObject } from '../canonical.ts';
import { parseDate, withYearFirst } from '../dates.ts';
import { errorName } from '../error-names.ts';
import { stringifyJson } from '../json/exact-json.ts';
import { outcomeIn } from '../mapping/outcome-words.ts';
import type { Fields } from '../text/values.ts';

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
    for (const item of isRead ? [] : itemTexts(value)) written.set(item, (written.get(item) ?? new Set()).add(cell));
  const matches = calls.flatMap(({ isRead, value, cell }) =>
    isRead ? itemTexts(value).flatMap((item) => written.get(item)?.has(cell) ?? []) : [],
  );
  return areMostlyTrue(matches);
}

/** Whether the reads of a counter are nearer to the sum within their cell than to that of all additions. */
export function separatesSums(calls: readonly KeyedValue[]): boolean | undefined {
  const sums = new Map<unknown, number>();
  let total = 0;
  let votes = 0;
  for (const { isRead, value, cell } of calls) {
    const own = sums.get(cell) ?? 0;
    const amount = Number(value ?? (isRead ? 0 : 1));
    if (isRead) votes += Math.sign(Math.abs(amount - total) - Math.abs(amount - own));
    else {
      sums.set(cell, own + amount);
      total += amount;
    }
  }
  return votes > 0 ? true : votes < 0 ? false : undefined;
}

/** Whether each client releases in the cell in which it has acquired. */
export function separatesLocks(calls: readonly Fields[], name: string): boolean | undefined {
  const held = new Map<unknown, Set<unknown>>();
  const matches = calls.flatMap(({ f, process, type, [name]: cell }) => {
    if (type === 'invoke') return [];
    if (f === 'acquire') held.set(process, (held.get(process) ?? new Set()).add(cell));
    return f === 'release' ? (held.get(process)?.delete(cell) ?? []) : [];
  });
  return areMostlyTrue(matches);
}

function areMostlyTrue(matches: readonly boolean[]): boolean | undefined {
  if (matches.length === 0) return undefined;
  return matches.filter((isMatch) => !isMatch).length <= MAX_STRAY_SHARE * matches.length;
}

/** A value, or the items of a list, as texts. A table may give two columns different types. */
export function itemTexts(value: unknown): readonly string[] {
  const items = [value].flat().filter((item) => item !== null && item !== undefined);
  return items.map((item) => (typeof item === 'string' ? item : stringifyJson(item)));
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
