import type { History, Invocation } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { MALFORMED_RESULTS } from '../core/operations/malformed-results.ts';
import { resultOf } from '../core/operations/values.ts';
import type { Verdict } from '../core/verdict.ts';
import { type StoreTimestamp, TimestampScale } from '../timestamps/timestamp.ts';
import { type Observation, observationsOf, type Order, orderOf, splitByType } from './observations.ts';

/**
 * Checks that values increase with the store's own timestamps, as in Jepsen's `monotonic` tests of CockroachDB and
 * FaunaDB. Real time plays no part, so a read may use an old snapshot. A read must see a commit with an equal timestamp.
 * O(n log n).
 */
export const MONOTONIC_BY_TIMESTAMPS: Guarantee = {
  name: 'monotonic-timestamps',
  promise: "Values never go backwards in the order of the store's timestamps, and no value is issued twice.",
  evidence: 'black-box',
  fields: ['final?', 'commitTimestamp', 'readTimestamp'],
  isPrefixClosed: true,
  anomalies: {
    ...MALFORMED_RESULTS,
    'non-monotonic': 'An operation returned a value that was too low, given a result with an earlier timestamp.',
    'duplicate-value': 'The same value was issued more than once.',
  },
  check,
};

interface Stamped extends Observation {
  readonly timestamp: StoreTimestamp;
}

function check(history: History): Verdict {
  const calls = history.of('generate', 'inc', 'read').filter(({ outcome }) => outcome === 'ok');
  const scale = new TimestampScale();
  const timestamps = new Map(calls.map((call) => [call, timestampOf(call, scale)]));
  const all = observationsOf(calls);
  const findings = new Findings();
  let increases = 0;
  for (const observations of Map.groupBy(all, ({ key }) => key).values()) {
    const { regular, stray } = splitByType(observations);
    for (const one of stray)
      findings.add('malformed-result', () => sentence`${describe(one)}, which cannot be compared with the others.`);
    const stamped = regular.map((one): Stamped => ({ ...one, timestamp: timestamps.get(one.call)! }));
    increases += checkKey(stamped, orderOf(regular), findings);
  }
  const untested = increases === 0 ? 'no value increased from one timestamp to a later one' : undefined;
  return findings.verdict({ values: all.length, increases }, untested);
}

/** Returns how often the value increased. */
function checkKey(observations: readonly Stamped[], order: Order, findings: Findings): number {
  // At one timestamp, the commits come first, in any order. The reads all see the same, so the highest comes first.
  const byTimestamp = (a: Stamped, b: Stamped): number =>
    Number(a.timestamp > b.timestamp) - Number(a.timestamp < b.timestamp) ||
    Number(b.isNew) - Number(a.isNew) ||
    (a.isNew ? order(a, b) : order(b, a));
  let increases = 0;
  let highest: Stamped | undefined;
  for (const later of observations.toSorted(byTimestamp)) {
    const earlier = highest;
    const step = earlier === undefined ? -1 : order(earlier, later);
    if (step < 0) highest = later;
    if (earlier === undefined) continue;
    if (step < 0 && earlier.timestamp < later.timestamp) increases++;
    if (step < 0 || (step === 0 && !later.isNew)) continue;
    findings.add(step === 0 ? 'duplicate-value' : 'non-monotonic', () => ({
      ...sentence`${describe(later)}, although ${describe(earlier)}.`,
      occurrences: [resultOf(later.call).index],
    }));
  }
  return increases;
}

function fieldOf({ invoke }: Invocation): string {
  return invoke.f === 'read' ? 'readTimestamp' : 'commitTimestamp';
}

/** A read in a transaction may have only a commit timestamp. */
function recordedTimestamp(call: Invocation): unknown {
  return resultOf(call)[fieldOf(call)] ?? resultOf(call)['commitTimestamp'] ?? undefined;
}

/** @throws HistoryError if the call has no valid timestamp */
function timestampOf(call: Invocation, scale: TimestampScale): StoreTimestamp {
  const place = { operation: resultOf(call).index, field: fieldOf(call) };
  const recorded = recordedTimestamp(call);
  if (recorded !== undefined) return scale.convert(recorded, place);
  throw new HistoryError("is missing. Name the field of the store's timestamp with --map FIELD=storeTimestamp", place);
}

function describe({ call, key, value }: Observation): Sentence {
  const where = key === undefined ? sentence`` : sentence` for key ${cite.key(key)}`;
  return sentence`${call} returned ${cite.literal(value)}${where} at timestamp ${cite.literal(recordedTimestamp(call))}`;
}
