import type { Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import { groupBy } from '../../support/group-by.ts';
import { buildGraph, EdgeList, findComponents, type Graph } from '../core/graph/graph.ts';
import { PathFinder } from '../core/graph/path.ts';
import { acknowledgedAt, isAcknowledgedBefore } from '../core/operations/precedence.ts';
import type { Anomaly } from '../core/verdict.ts';
import type { Observation, Order } from './observations.ts';

const PRECEDES = 1;

/** Explains why `first` must precede `second`, or returns undefined if nothing forces that order. */
type Reason = (first: Invocation, second: Invocation) => Sentence | undefined;

/** Finds a cycle of operations in which each must precede the next, either in real time or by a key's values. */
export function findCycle(
  calls: readonly Invocation[],
  byKey: readonly (readonly Observation[])[],
  order: Order,
): Omit<Anomaly, 'kind'> | undefined {
  const graph = precedenceGraph(calls, byKey, order);
  const { of } = findComponents(graph);
  for (const start of calls.keys()) {
    const successors = graph.targets.subarray(graph.offsets[start], graph.offsets[start + 1]);
    const next = successors.find((node) => of[node] === of[start]);
    if (next === undefined) continue;
    const path = new PathFinder(graph).find(next, start, PRECEDES, { stepsLeft: Infinity }, { within: of })!;
    const byCall = groupBy(byKey.flat(), ({ call }) => call);
    const why: Reason = (first, second) =>
      isAcknowledgedBefore(first, second)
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
  addChain(byCompletion, (a, b) => isAcknowledgedBefore(a.call, b.call));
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
