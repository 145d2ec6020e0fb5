import { identityOf } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../text/sentence.ts';
import { endOf, startOf } from '../exactly-once/effects.ts';
import { Findings } from '../findings.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { START, type Subscription, subscriptionsOf } from './subscriptions.ts';

/**
 * Compares consumers with each other. They all read contiguous parts of one sequence exactly if every item has one
 * successor and one predecessor, and these links form no cycle. O(fetched items + conflicts × subscriptions).
 */
export const STREAM_ORDER: Guarantee = {
  name: 'stream-order',
  promise: 'All consumers receive the same sequence, without gaps or repetitions, even when they resume after an item.',
  evidence: 'black-box',
  anomalies: {
    gap: 'A consumer skipped an item that another consumer received.',
    duplicate: 'A consumer received an item again.',
    'divergent-order': 'Consumers disagree about the sequence of items.',
    stalled: 'A consumer received nothing more, although the stream continues.',
  },
  check,
};

/** A consumer received `item` directly after `previous`, which may be `START`. */
interface Link {
  readonly previous: unknown;
  readonly item: unknown;
  readonly by: Invocation;
}

/** The part of the sequence that one subscription shows. */
interface Walk {
  readonly links: readonly Link[];
  /** The rank of each item in the subscription, by identity. */
  readonly ranks: ReadonlyMap<unknown, number>;
  /** The final fetch that returned nothing, and the position at which it did. */
  readonly end: Omit<Link, 'item'> | undefined;
}

function check(history: History): Verdict {
  const subscriptions = history.view(subscriptionsOf);
  const findings = new Findings();
  const walks = subscriptions.map((subscription) => walk(subscription, findings));
  const links = walks.flatMap((one) => one.links).sort((a, b) => endOf(a.by) - endOf(b.by));
  const next = new Map<unknown, Link>();
  let compared = 0;
  let hasConflict = false;
  for (const link of links) {
    const known = next.get(idOf(link.previous));
    if (known === undefined) next.set(idOf(link.previous), link);
    else {
      compared++;
      if (idOf(known.item) === idOf(link.item)) continue;
      hasConflict = true;
      reportFork(known, link, walks, findings);
    }
  }
  // Every gap also gives an item two predecessors, which would report it twice.
  if (!hasConflict) checkPredecessors(next, findings);
  for (const { end } of walks) {
    const missed = end && next.get(idOf(end.previous));
    if (end === undefined || missed === undefined || endOf(missed.by) > startOf(end.by)) continue;
    findings.add('stalled', () => {
      return sentence`${end.by} is a final read and returned nothing ${where(end)}, but ${missed.by} had already returned ${cite.value(missed.item)} there.`;
    });
  }
  const resumptions = subscriptions.filter(({ after }) => after !== START && after !== undefined).length;
  return verdictOf(
    findings.all(),
    { subscriptions: subscriptions.length, resumptions, comparedItems: compared },
    compared === 0 ? 'no part of the stream was read twice' : undefined,
  );
}

function walk({ after, fetches, end }: Subscription, findings: Findings): Walk {
  const links: Link[] = [];
  const ranks = new Map<unknown, number>(after === undefined ? [] : [[idOf(after), 0]]);
  const sources = new Map<unknown, Invocation>();
  let previous = after;
  for (const { by, items } of fetches) {
    for (const item of items) {
      const id = idOf(item);
      if (ranks.has(id)) {
        findings.add('duplicate', () => describeDuplicate(item, by, sources.get(id)));
        continue;
      }
      ranks.set(id, ranks.size);
      sources.set(id, by);
      if (previous !== undefined) links.push({ previous, item, by });
      previous = item;
    }
  }
  return { links, ranks, end: end === undefined || previous === undefined ? undefined : { previous, by: end } };
}

function describeDuplicate(item: unknown, by: Invocation, first: Invocation | undefined): Sentence {
  const returned = sentence`${by} returned ${cite.value(item)}`;
  if (first === undefined) return sentence`${returned}, although the consumer had resumed after that item.`;
  return first === by ? sentence`${returned} more than once.` : sentence`${returned} again, after ${first}.`;
}

/** Two links from one position. One is a gap if the other's item is known to lie between its two items. */
function reportFork(a: Link, b: Link, walks: readonly Walk[], findings: Findings): void {
  const precedes = (x: unknown, y: unknown): boolean =>
    walks.some(({ ranks }) => (ranks.get(idOf(x)) ?? Infinity) < (ranks.get(idOf(y)) ?? -1));
  const skips = (link: Link, { item }: Link): boolean =>
    precedes(item, link.item) && !precedes(link.item, item) && !precedes(item, link.previous);
  const [skipping, other] = skips(a, b) ? [a, b] : [b, a];
  if (skips(skipping, other))
    findings.add('gap', () => {
      return sentence`${received(skipping)}, skipping ${cite.value(other.item)}, which ${other.by} returned there.`;
    });
  else findings.add('divergent-order', () => sentence`${received(a)}, but ${received(b)}.`);
}

function checkPredecessors(next: ReadonlyMap<unknown, Link>, findings: Findings): void {
  const into = new Map<unknown, Link>();
  for (const link of next.values()) {
    const known = into.get(idOf(link.item));
    if (known === undefined) into.set(idOf(link.item), link);
    else findings.add('divergent-order', () => sentence`${received(known)}, but ${received(link)}.`);
  }
  const unvisited = new Map(next);
  const follow = (from: unknown): readonly Link[] => {
    const chain: Link[] = [];
    for (let link = unvisited.get(from); link !== undefined; link = unvisited.get(idOf(link.item))) {
      unvisited.delete(idOf(link.previous));
      chain.push(link);
    }
    return chain;
  };
  for (const id of next.keys()) if (!into.has(id)) follow(id);
  for (const id of unvisited.keys()) {
    const cycle = follow(id);
    findings.add('divergent-order', () => sentence`The items form a cycle: ${cite.list(cycle.map(received))}.`);
  }
}

function received(link: Link): Sentence {
  return sentence`${link.by} returned ${cite.value(link.item)} ${where(link)}`;
}

function where({ previous }: Pick<Link, 'previous'>): Sentence {
  return previous === START ? sentence`at the start of the stream` : sentence`directly after ${cite.value(previous)}`;
}

function idOf(item: unknown): unknown {
  return item === START ? item : identityOf(item);
}
