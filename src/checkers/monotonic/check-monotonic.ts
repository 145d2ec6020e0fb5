import type { History, Invocation } from '../../history/history.ts';
import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import { Findings } from '../core/findings.ts';
import { buildGraph, EdgeList, findComponents, type Graph } from '../core/graph/graph.ts';
import { PathFinder } from '../core/graph/path.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { MALFORMED_RESULTS } from '../core/operations/malformed-results.ts';
import { acknowledgedAt, isAcknowledgedBefore } from '../core/operations/precedence.ts';
import type { Anomaly, Verdict } from '../core/verdict.ts';
import { type Observation, observationsOf, type Order, orderOf, splitByType } from './observations.ts';

const PRECEDES = 1;

/** Calls can only be compared in time if this gives the same for them. */
type ClockOf = (call: Invocation) => unknown;

/** Explains why `first` must precede `second`, or returns undefined if nothing forces that order. */
type Reason = (first: Invocation, second: Invocation) => Sentence | undefined;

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
  const byKey = [...Map.groupBy(all, ({ key }) => key).values()].map((observations) => {
    const { regular, stray } = splitByType(observations);
    for (const one of stray)
      findings.add(
        'malformed-result',
        () => sentence`${describe(one)}, which cannot be compared with the other results.`,
      );
    return regular;
  });
  const order = orderOf(byKey.flat());
  // Without invocations, only the calls of one client have an order.
  const clockOf: ClockOf = ({ invoke }) => (history.hasRealTime ? 0 : (invoke['client'] ?? `client ${invoke.process}`));
  let increases = 0;
  for (const observations of byKey) {
    const timelines = [...Map.groupBy(observations, ({ call }) => clockOf(call)).values()];
    for (const [highest, later] of timelines.flatMap((own) => [...withHighestBefore(own, order)])) {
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
  const cycle = byKey.length > 1 && findings.counts.size === 0 ? findCycle(calls, byKey, order, clockOf) : undefined;
  if (cycle !== undefined) findings.add('monotonic-cycle', () => cycle);
  const untested = increases === 0 ? 'no value increased from one operation to a later one' : undefined;
  return findings.verdict({ values: all.length, increases }, untested);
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

/** Finds a cycle of operations in which each must precede the next, either in real time or by a key's values. */
function findCycle(
  calls: readonly Invocation[],
  byKey: readonly (readonly Observation[])[],
  order: Order,
  clockOf: ClockOf,
): Omit<Anomaly, 'kind'> | undefined {
  const graph = precedenceGraph(calls, byKey, order, clockOf);
  const { of } = findComponents(graph);
  for (const start of calls.keys()) {
    const successors = graph.targets.subarray(graph.offsets[start], graph.offsets[start + 1]);
    const next = successors.find((node) => of[node] === of[start]);
    if (next === undefined) continue;
    const path = new PathFinder(graph).find(next, start, PRECEDES, { stepsLeft: Infinity }, { within: of })!;
    const byCall = Map.groupBy(byKey.flat(), ({ call }) => call);
    const why: Reason = (first, second) =>
      clockOf(first) === clockOf(second) && isAcknowledgedBefore(first, second)
        ? sentence`${first} completed before ${second} began`
        : compareResults(byCall.get(first) ?? [], byCall.get(second) ?? [], order);
    const cycle = shorten(
      path.flatMap((edge) => calls[graph.targets[edge]!] ?? []),
      why,
    );
    const reasons = cycle.map((call, i) => why(call, cycle[(i + 1) % cycle.length]!)!);
    return sentence`These operations have no valid order: ${cite.join(reasons, '; and ')}.`;
  }
  return undefined;
}

/**
 * Builds the "must precede" graph, in which node `n` is `calls[n]`. One edge per ordered pair would be quadratic, so
 * each sorted list gets a chain of helper nodes instead. Helper `i` comes after items 0 to `i`, so an item needs only
 * one incoming edge, from its last predecessor's helper.
 */
function precedenceGraph(
  calls: readonly Invocation[],
  byKey: readonly (readonly Observation[])[],
  order: Order,
  clockOf: ClockOf,
): Graph {
  const nodes = new Map(calls.map((call, node) => [call, node]));
  const edges = new EdgeList();
  let nodeCount = calls.length;
  const addChain = <T extends { call: Invocation }>(sorted: readonly T[], precedes: (a: T, b: T) => boolean): void => {
    for (const [i, item] of sorted.entries()) {
      const predecessors = partitionPoint(0, i, (other) => precedes(sorted[other]!, item));
      if (predecessors > 0) edges.add(nodeCount + predecessors - 1, nodes.get(item.call)!, PRECEDES);
      if (i > 0) edges.add(nodeCount + i - 1, nodeCount + i, PRECEDES);
      edges.add(nodes.get(item.call)!, nodeCount + i, PRECEDES);
    }
    nodeCount += sorted.length;
  };
  const byCompletion = calls.toSorted((a, b) => acknowledgedAt(a) - acknowledgedAt(b)).map((call) => ({ call }));
  for (const timeline of Map.groupBy(byCompletion, ({ call }) => clockOf(call)).values())
    addChain(timeline, (a, b) => isAcknowledgedBefore(a.call, b.call));
  for (const observations of byKey) addChain(observations.toSorted(order), (a, b) => order(a, b) < 0);
  return buildGraph(nodeCount, edges);
}

/** Shortens a cycle by repeatedly dropping a call whose two neighbours are directly ordered. */
function shorten(cycle: readonly Invocation[], why: Reason): readonly Invocation[] {
  const kept = [...cycle];
  for (;;) {
    const skippable = kept.findIndex((_, i) => why(kept.at(i - 1)!, kept[(i + 1) % kept.length]!));
    if (skippable < 0) return kept;
    kept.splice(skippable, 1);
  }
}

function compareResults(
  first: readonly Observation[],
  second: readonly Observation[],
  order: Order,
): Sentence | undefined {
  const others = new Map(second.map((other) => [other.key, other]));
  const lower = first.find((one) => others.has(one.key) && order(one, others.get(one.key)!) < 0);
  if (lower === undefined) return undefined;
  const higher = others.get(lower.key)!;
  const verb = lower.isNew ? sentence`produced` : sentence`saw`;
  return sentence`${lower.call} ${verb} ${cite.literal(lower.value)} for key ${cite.key(lower.key)}, so it precedes ${higher.call}, which returned ${cite.literal(higher.value)}`;
}
