// A relaxation is an easier version of a problem that is linearizable whenever the original is. A violation in the
// relaxation therefore proves a violation in the original, but a valid order proves nothing.
import { NEVER } from '../call-table.ts';
import type { Problem } from './timeline.ts';

/** The calls from a completed overwriting call up to a return. */
export interface Span {
  /** The row of the overwriting call, or `undefined` if the span starts at the beginning of the problem. */
  readonly overwrite: number | undefined;
  /** Position of the last return. */
  readonly end: number;
}

/**
 * Relaxes a problem by grouping crashed calls by their effect and only counting them. A crashed `cas [a, v]` counts as
 * another crashed `write v`, if there is one. Instead of every minimal combination of used calls, the search keeps only
 * `width` lower bounds on their counts (see `Limit`). That is still enough to reject a history that needs a value more
 * often than its crashed calls can produce it.
 */
export function withCountedCrashes(problem: Problem, width: number): Problem {
  const { model, classes, ret } = problem;
  const crashed = new Set(classes.filter((_, row) => ret[row] === NEVER));
  const writeOf = new Map<number | undefined, number>();
  for (const klass of crashed) if (model.overwriting[klass] === true) writeOf.set(model.stateAfter(klass), klass);
  writeOf.delete(undefined);
  const counted = new Map([...crashed].map((klass) => [klass, writeOf.get(model.stateAfter(klass)) ?? klass]));
  return {
    ...problem,
    classes: classes.map((klass, row) => (ret[row] === NEVER ? counted.get(klass)! : klass)),
    limit: { kind: 'relaxed', width },
  };
}

/**
 * The calls of a span. In a linearization, the overwriting call erases the effect of all calls before it, so the rest is
 * legal from any state. The rest has no call that returned before the overwriting one was invoked, and may lack those
 * that overlap it, which therefore count as crashed, as do those that are pending at the end:
 *
 *     |─ write 1 ─|      |─ write 2 ─|      |─ read 1 ─|       removed, overwrite, kept
 *                    |── write 3 ──|              |── cas ──|  both crashed
 *
 * @param isRequired whether a call within the span must take effect; the others count as crashed, too
 */
export function problemOfSpan(
  { model, classes, call, ret, skippable }: Problem,
  overwrite: number,
  end: number,
  isRequired: (row: number) => boolean = () => true,
): Problem {
  const isCertain = (row: number): boolean =>
    row === overwrite ||
    (call[row]! > ret[overwrite]! && ret[row]! <= end && skippable?.[row] !== 1 && isRequired(row));
  const rows: number[] = [];
  for (let row = 0; row < call.length && call[row]! < end; row++)
    if (ret[row]! > call[overwrite]! && (isCertain(row) || model.readOnly[classes[row]!] !== true)) rows.push(row);
  return {
    model,
    roots: [{ state: model.initial, done: [] }],
    classes: Int32Array.from(rows, (row) => classes[row]!),
    call: Int32Array.from(rows, (row) => call[row]!),
    ret: Int32Array.from(rows, (row) => (isCertain(row) ? ret[row]! : NEVER)),
  };
}

/** The most recently invoked overwriting call that definitely took effect before a row's invocation. */
export function overwriteBefore(
  { model, classes, call, ret, skippable, roots }: Problem,
  later: number,
): number | undefined {
  for (let row = later - 1; row >= 0; row--) {
    if (model.overwriting[classes[row]!] !== true || ret[row]! > call[later]! || skippable?.[row] === 1) continue;
    if (!roots.some(({ done }) => done.includes(row))) return row;
  }
  return undefined;
}
