import { isAcknowledgedBefore } from './stale-reads.ts';
import type { Guarantee, Tradeoff } from '../guarantee.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { accessOf, acknowledgedAt } from '../sessions/accesses.ts';
import { fieldsOf, pairOf, resultOf, siblingsOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { groupBy } from '../../group-by.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { partitionPoint } from '../../binary-search.ts';

export const BOUNDED_STALENESS: Guarantee = {
  name: 'bounded-staleness',
  promise: 'A value that was replaced or deleted is served only within a bound, such as the life of a cache entry.',
  anomalies: {
    'stale-beyond-bound': 'A read returned a value that had been replaced or deleted longer ago than the bound allows.',
  },
  check: checkBoundedStaleness,
};

/** The stale reads of a cache. A miss is none, since a cache may drop any entry. */
export const STALE_HITS: Tradeoff = {
  name: 'stale-hits',
  meaning: 'reads of a cache that return a value that was replaced or deleted before they began, out of all hits',
  measure(history) {
    const { hits, stale } = history.view(findStaleHits);
    const [first] = stale;
    const example =
      first && `${describeInvocation(first.read)} returned what ${describeInvocation(first.by)} had replaced`;
    return { observed: stale.length, of: hits, example };
  },
};

/** The cost of acknowledging a delete before every copy has it. */
export const RESURRECTED_ENTRIES: Tradeoff = {
  name: 'resurrected-entries',
  meaning: 'deletes after which a read returns an earlier value of the key, out of all acknowledged deletes',
  measure(history) {
    const deletes = history.of('delete').filter(({ outcome }) => outcome === 'ok');
    const undone = deletes.length === 0 ? [] : findUndone(deletes, history.view(findStaleHits).stale);
    const [first] = undone;
    const example =
      first && `${describeInvocation(first)} was acknowledged, and a later read returned an earlier value`;
    return { observed: undone.length, of: deletes.length, example };
  },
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
  const replaced = history.view(findReplaced);
  const earliest = new Map(
    [...replaced].map(([key, known]) => [
      key,
      [...known.values()].reduce((least, { atNanos }) => Math.min(least, atNanos), Infinity),
    ]),
  );
  const exercised = { reads: reads.length, staleReads: 0, judgedReads: 0 };
  const anomalies: Anomaly[] = [];
  for (const read of reads) {
    const [key, values] = siblingsOf(resultOf(read));
    const known = replaced.get(canonicalText(key)) ?? new Map<string, Replaced>();
    const isPast = ({ atNanos }: Replaced): boolean => atNanos + boundNanos < read.invoke.time;
    if ((earliest.get(canonicalText(key)) ?? Infinity) + boundNanos < read.invoke.time) exercised.judgedReads++;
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
    exercised.judgedReads === 0 ? 'no key was read that had lost a value for longer than the bound' : undefined,
  );
}

interface StaleHit extends Replaced {
  readonly read: Invocation;
}

function findStaleHits(history: History): { readonly hits: number; readonly stale: readonly StaleHit[] } {
  const replaced = history.view(findReplaced);
  const stale: StaleHit[] = [];
  let hits = 0;
  for (const read of history.of('get')) {
    const [value] = read.outcome === 'ok' ? siblingsOf(resultOf(read))[1] : [];
    if (value === undefined) continue;
    hits++;
    const found = replaced.get(keyOf(read))?.get(canonicalText(value));
    if (found !== undefined && isAcknowledgedBefore(found.by, read)) stale.push({ ...found, read });
  }
  return { hits, stale };
}

/** Sweeps over the deletes, and keeps for each key the latest read of a value that was written before. */
function findUndone(deletes: readonly Invocation[], stale: readonly StaleHit[]): readonly Invocation[] {
  const coming = stale.toSorted((a, b) => acknowledgedAt(b.write) - acknowledgedAt(a.write));
  const readAt = new Map<string, number>();
  return deletes.filter((deletion) => {
    while (coming.length > 0 && isAcknowledgedBefore(coming.at(-1)!.write, deletion)) {
      const { read } = coming.pop()!;
      readAt.set(keyOf(read), Math.max(readAt.get(keyOf(read)) ?? 0, read.invoke.index));
    }
    return acknowledgedAt(deletion) < (readAt.get(keyOf(deletion)) ?? 0);
  });
}

function keyOf({ invoke }: Invocation): string {
  return canonicalText(pairOf(invoke)[0]);
}

/** The writes that were certainly replaced, by key and value. */
function findReplaced(history: History): ReadonlyMap<string, ReadonlyMap<string, Replaced>> {
  const updates = groupBy(history.of('put', 'write', 'cas', 'delete'), keyOf);
  return new Map([...updates].map(([key, all]) => [key, replacedAmong(all)]));
}

function replacedAmong(updates: readonly Invocation[]): ReadonlyMap<string, Replaced> {
  const replaced = new Map<string, Replaced>();
  for (const [write, by] of replacersAmong(updates, 1, acknowledgedAt))
    if (write !== undefined && write.invoke.f !== 'delete')
      replaced.set(canonicalText(accessOf(write.invoke)[1]), { write, by, atNanos: resultOf(by).time });
  return replaced;
}

/**
 * For each update of a key, and under `undefined` for its initial value, the update with which it had been
 * replaced so many times. One backward pass keeps the earliest completions of later updates.
 *
 * @param endOf the index by which an update has certainly taken effect; infinity if it may never
 */
export function replacersAmong(
  updates: readonly Invocation[],
  times: number,
  endOf: (update: Invocation) => number,
): ReadonlyMap<Invocation | undefined, Invocation> {
  const replacers = new Map<Invocation | undefined, Invocation>();
  const earlier = updates.filter((update) => endOf(update) < Infinity);
  const earliest: Invocation[] = [];
  for (const write of [...earlier.toSorted((a, b) => endOf(b) - endOf(a)), undefined]) {
    while (earlier.length > 0 && (write === undefined || earlier.at(-1)!.invoke.index > endOf(write))) {
      const later = earlier.pop()!;
      earliest.splice(
        partitionPoint(0, earliest.length, (nth) => endOf(earliest[nth]!) < endOf(later)),
        0,
        later,
      );
      earliest.splice(times);
    }
    if (earliest.length === times) replacers.set(write, earliest.at(-1)!);
  }
  return replacers;
}

function describe(read: Invocation, value: unknown, { write, by }: Replaced): Anomaly {
  return {
    kind: 'stale-beyond-bound',
    message: `${describeInvocation(read)} returned ${showValue(value)}, which ${describeInvocation(by)} had replaced for longer than an entry may live.`,
    operations: indicesOf(write, by, read),
  };
}
