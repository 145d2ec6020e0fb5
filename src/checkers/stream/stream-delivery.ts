import type { History } from '../../history/history.ts';
import { countOf } from '../../text/plain-text.ts';
import { cite, sentence } from '../../text/sentence.ts';
import { compareEffects } from '../exactly-once/compare-effects.ts';
import type { Effects, Sighting } from '../exactly-once/effects.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { findSkippedItems } from './skipped-items.ts';
import { START, subscriptionsOf } from './subscriptions.ts';

/**
 * Compares what consumers fetched with what was published. Publishing an item again is a retry, which the stream must
 * deduplicate. O(publishes × subscriptions + fetched items).
 */
export const STREAM_DELIVERY: Guarantee = {
  name: 'stream-delivery',
  promise:
    'A consumer receives every acknowledged item in the order of publication, and nothing that was not published.',
  evidence: 'black-box',
  anomalies: {
    lost: 'A consumer never received an acknowledged item, although it read past that position.',
    phantom: 'A consumer received an item that nobody had published.',
    failed: 'A consumer received an item although its publication failed.',
    reordered: 'An item arrived before one that had been acknowledged before it was published.',
  },
  check,
};

function check(history: History): Verdict {
  const subscriptions = history.view(subscriptionsOf);
  const publishes = history.of('publish');
  const rules: Effects = {
    attempts: publishes.map((operation) => ({ operation, id: operation.invoke.value })),
    order: 'real-time',
    due: 'drained',
    kinds: { lost: 'lost', phantom: 'phantom', failed: 'failed', reordered: 'reordered' },
  };
  const findings = new Findings();
  // Subscriptions that begin elsewhere need not contain every item.
  const reads = subscriptions
    .filter(({ after }) => after !== START)
    .flatMap(({ fetches }) => fetches.map(({ by, items }): Sighting => ({ by, ids: items })));
  const { acknowledged, effects } = compareEffects({ ...rules, reads }, findings);
  const exercised = {
    acknowledged,
    delivered: effects,
    expected: findSkippedItems(publishes, subscriptions, findings),
  };
  let unchecked = acknowledged;
  for (const { fetches, end } of subscriptions.filter(({ after }) => after === START)) {
    const deliveries = fetches.map(({ by, items }): Sighting => ({ by, ids: items, isComplete: by === end }));
    const verb = sentence`delivered to ${cite.client(fetches[0]!.by.invoke.process)}`;
    const counts = compareEffects({ ...rules, deliveries, words: { verb } }, findings);
    exercised.delivered += counts.effects;
    exercised.expected += counts.expected;
    unchecked = Math.min(unchecked, counts.unchecked);
  }
  const untested = 'no consumer read a part of the stream that must contain an acknowledged item';
  const verdict = verdictOf(findings.all(), exercised, exercised.expected === 0 ? untested : undefined);
  if (verdict.verdict !== 'holds' || unchecked === 0) return verdict;
  const items = countOf(unchecked, 'acknowledged item');
  return { ...verdict, assumed: [`no loss among the last ${items}, which no consumer reached from the start`] };
}
