import type { Guarantee } from '../guarantee.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { fieldsOf, pairOf, resultOf, siblingsOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { groupBy } from '../../group-by.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';

export const BOUNDED_STALENESS: Guarantee = {
  name: 'bounded-staleness',
  promise: 'What was replaced or deleted is not served any more once an entry’s life has passed since.',
  anomalies: {
    'stale-beyond-bound':
      'A read returned a value that had been replaced or deleted longer ago than an entry may live.',
  },
  check: checkBoundedStaleness,
};

const NANOS_PER_MICRO = 1000;
/** Margin for clock errors and message delays. */
const MARGIN_MICROS = 500_000;

/** A written value, and the acknowledged update that replaced it first. */
interface Replaced {
  readonly write: Invocation;
  readonly by: Invocation;
  readonly atNanos: number;
}

/**
 * Checks bounded staleness. A `get` must not return the value of a `put` that was replaced for longer than the bound
 * when the read began. Replaced means that a later `put` or `delete`, which began after the first had completed, was
 * acknowledged. Servers report the bound in `entry-life`. O(n log n).
 */
export function checkBoundedStaleness(history: History): Verdict {
  const [stated] = history.observations('entry-life');
  const reads = history.of('get').filter(({ outcome }) => outcome === 'ok');
  if (stated === undefined)
    return {
      verdict: 'vacuous',
      exercised: { reads: reads.length },
      reason: 'no server states how long an entry lives',
    };
  const boundNanos = (Number(fieldsOf(stated, '{ micros }')['micros']) + MARGIN_MICROS) * NANOS_PER_MICRO;
  const replaced = findReplaced(history);
  const exercised = { reads: reads.length, staleReads: 0, readsPastBound: 0 };
  const anomalies: Anomaly[] = [];
  for (const read of reads) {
    const [key, values] = siblingsOf(resultOf(read));
    const known = replaced.get(canonicalText(key)) ?? new Map<string, Replaced>();
    const isPast = ({ atNanos }: Replaced): boolean => atNanos + boundNanos < read.invoke.time;
    if ([...known.values()].some(isPast)) exercised.readsPastBound++;
    for (const value of values) {
      const found = known.get(canonicalText(value));
      if (found === undefined || found.atNanos >= read.invoke.time) continue;
      exercised.staleReads++;
      if (isPast(found)) anomalies.push(describe(read, value, found));
    }
  }
  return verdictOf(
    anomalies,
    exercised,
    exercised.readsPastBound === 0 ? 'no key was read that had lost a value for longer than the bound' : undefined,
  );
}

/**
 * The writes that were certainly replaced, by key and value. One backward pass tracks the earliest completion of a
 * later update.
 */
function findReplaced(history: History): ReadonlyMap<string, ReadonlyMap<string, Replaced>> {
  const updates = groupBy(history.of('put', 'delete'), ({ invoke }) => canonicalText(pairOf(invoke)[0]));
  return new Map([...updates].map(([key, all]) => [key, replacedAmong(all)]));
}

function replacedAmong(updates: readonly Invocation[]): ReadonlyMap<string, Replaced> {
  const replaced = new Map<string, Replaced>();
  const byEnd = updates
    .filter(({ outcome, invoke }) => outcome === 'ok' && invoke.f === 'put')
    .toSorted((a, b) => endOf(b) - endOf(a));
  let next = updates.length - 1;
  let first: Invocation | undefined;
  for (const write of byEnd) {
    for (; next >= 0 && (updates[next]?.invoke.index ?? 0) > endOf(write); next--) {
      const update = updates[next];
      if (update?.outcome === 'ok' && endOf(update) < endOf(first)) first = update;
    }
    if (first?.completion === undefined) continue;
    const [, value] = pairOf(write.invoke);
    replaced.set(canonicalText(value), { write, by: first, atNanos: first.completion.time });
  }
  return replaced;
}

function endOf(invocation: Invocation | undefined): number {
  return invocation?.completion?.index ?? Infinity;
}

function describe(read: Invocation, value: unknown, { write, by }: Replaced): Anomaly {
  return {
    kind: 'stale-beyond-bound',
    message: `${describeInvocation(read)} returned ${showValue(value)}, which ${describeInvocation(by)} had replaced for longer than an entry may live.`,
    operations: indicesOf(write, by, read),
  };
}
