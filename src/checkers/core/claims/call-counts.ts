import { clipped, countOf } from '../../../history/text/plain-text.ts';
import { groupBy } from '../../../support/group-by.ts';

/** Statistics for one distinct call between two roles. They are only collected in runs with the `lost-call` fault. */
export interface CallCount {
  readonly from: string;
  readonly to: string;
  /** The request without its data. */
  readonly call: string;
  readonly count: number;
  /** How often its request or its reply was lost. */
  readonly failed: number;
}

const CALLS_SHOWN = 2;
const MAX_SHOWN_LENGTH = 60;

/** Adds up the counts of equal calls, most frequent first. */
export function mergeCalls(calls: readonly CallCount[]): readonly CallCount[] {
  const keyOf = ({ from, to, call }: CallCount): string => `${from} ${to} ${call}`;
  return [...groupBy(calls, keyOf).values()]
    .map((equal) => equal.reduce((a, b) => ({ ...a, count: a.count + b.count, failed: a.failed + b.failed })))
    .sort((a, b) => b.count - a.count || (keyOf(a) < keyOf(b) ? -1 : 1));
}

/** A short note on the calls that never failed, if there are any. */
export function describeNeverFailed(calls: readonly CallCount[] = []): readonly string[] {
  const never = calls.filter(({ failed }) => failed === 0);
  if (never.length === 0) return [];
  const shown = never.slice(0, CALLS_SHOWN).map(({ from, call }) => `"${clipped(call, MAX_SHOWN_LENGTH)}" of ${from}`);
  const rest =
    never.length > CALLS_SHOWN
      ? `, and ${never.length - CALLS_SHOWN} more (see --json, or the report that --out writes)`
      : '';
  return [`${never.length} of ${countOf(calls.length, 'distinct call')} never failed: ${shown.join(', ')}${rest}`];
}
