import type { History } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { groupBy } from '../../support/group-by.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { MALFORMED_RESULTS } from '../core/operations/malformed-results.ts';
import { acknowledgedAt, isAcknowledgedBefore } from '../core/operations/precedence.ts';
import { type Verdict, verdictOf } from '../core/verdict.ts';
import { findCycle } from './cycle.ts';
import { type Observation, observationsOf, type Order, orderOf, splitByType } from './observations.ts';

/**
 * Checks that values such as timestamps and sequence numbers increase in real time. `generate` and `inc` must return
 * more than every earlier result, and `read` at least as much. If operations return several keys at once, a single
 * order of the operations must work for all keys, as in Jepsen's `monotonic` test. O(n log n).
 */
export const MONOTONIC: Guarantee = {
  name: 'monotonic',
  promise: 'Values never go backwards in real time, and no value is issued twice.',
  evidence: 'black-box',
  fields: ['final?'],
  isPrefixClosed: true,
  anomalies: {
    ...MALFORMED_RESULTS,
    'non-monotonic': 'An operation returned a value that was too low, given an earlier result.',
    'duplicate-value': 'The same value was issued more than once.',
    'monotonic-cycle': 'No order of the operations lets all keys increase.',
  },
  check: checkMonotonic,
};

function checkMonotonic(history: History): Verdict {
  const calls = history.of('generate', 'inc', 'read').filter(({ outcome }) => outcome === 'ok');
  const all = observationsOf(calls);
  const findings = new Findings();
  const byKey = [...groupBy(all, ({ key }) => key).values()].map((observations) => {
    const { regular, stray } = splitByType(observations);
    for (const one of stray)
      findings.add(
        'malformed-result',
        () => sentence`${describe(one)}, which cannot be compared with the other results.`,
      );
    return regular;
  });
  const order = orderOf(byKey.flat());
  let increases = 0;
  for (const observations of byKey) {
    for (const [highest, later] of withHighestBefore(observations, order)) {
      if (order(highest, later) < 0) increases++;
      if (order(highest, later) <= 0) continue;
      findings.add('non-monotonic', () => ({
        ...sentence`${describe(later)}, although ${describe(highest)} and completed before it began.`,
        occurrences: [acknowledgedAt(later.call)],
      }));
    }
    const issued = observations.filter(({ isNew }) => isNew).sort(order);
    for (const [i, again] of issued.entries())
      if (i > 0 && order(issued[i - 1]!, again) === 0)
        findings.add('duplicate-value', () => sentence`${describe(again)}, and so did ${issued[i - 1]!.call}.`);
  }
  // Look for cycles only across keys. A cycle on one key would already have been reported above, as a simpler pair.
  const cycle = byKey.length > 1 && findings.counts.size === 0 ? findCycle(calls, byKey, order) : undefined;
  if (cycle !== undefined) findings.add('monotonic-cycle', () => cycle);
  const untested = increases === 0 ? 'no value increased from one operation to a later one' : undefined;
  return verdictOf(findings.all(), { values: all.length, increases }, untested);
}

/**
 * Pairs each observation with the highest value acknowledged before the observation began.
 * @param observations one key's observations, in invocation order
 */
function* withHighestBefore(observations: readonly Observation[], order: Order): Generator<[Observation, Observation]> {
  const waiting = observations.toSorted((a, b) => acknowledgedAt(b.call) - acknowledgedAt(a.call));
  let highest: Observation | undefined;
  for (const later of observations) {
    while (isAcknowledgedBefore(waiting.at(-1)!.call, later.call)) {
      const earlier = waiting.pop()!;
      if (highest === undefined || order(earlier, highest) > 0) highest = earlier;
    }
    if (highest !== undefined) yield [highest, later];
  }
}

function describe({ call, key, value }: Observation): Sentence {
  const where = key === undefined ? sentence`` : sentence` for key ${cite.key(key)}`;
  return sentence`${call} returned ${cite.literal(value)}${where}`;
}
