import type { Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import { buildGraph, EdgeList, findComponents, type Graph } from '../core/graph/graph.ts';
import { PathFinder } from '../core/graph/path.ts';
import { acknowledgedAt, isAcknowledgedBefore } from '../core/operations/precedence.ts';
import type { Anomaly } from '../core/verdict.ts';
import { type Observation, observationsOf, type Order } from './observations.ts';

const PRECEDES = 1;

/** Finds operations that must each precede the next, in real time or by the values of a key, all the way around. */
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
    const cycle = shorten(
      path.flatMap((edge) => calls[graph.targets[edge]!] ?? []),
      order,
    );
    return {
      ...sentence`${cite.list(cycle)} have no order in which every key increases.`,
      steps: cycle.map((call, i) => whyBefore(call, cycle[(i + 1) % cycle.length]!, order)!),
    };
  }
  return undefined;
}

/**
 * The first nodes are the calls. An edge for each ordered pair would be quadratic, so every sorted list gets a chain of
 * extra nodes: link `i` follows the first `i + 1` items, and each item follows the link of its last predecessor.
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

/** Removes calls from a cycle as long as their neighbours are ordered without them. */
function shorten(cycle: readonly Invocation[], order: Order): readonly Invocation[] {
  const skippable = cycle.findIndex((_, i) => whyBefore(cycle.at(i - 1)!, cycle[(i + 1) % cycle.length]!, order));
  return skippable < 0 ? cycle : shorten(cycle.toSpliced(skippable, 1), order);
}

function whyBefore(first: Invocation, second: Invocation, order: Order): Sentence | undefined {
  if (isAcknowledgedBefore(first, second)) return sentence`${first} completed before ${second} began.`;
  const others = new Map(observationsOf(second).map((other) => [other.key, other]));
  const lower = observationsOf(first).find((one) => others.has(one.key) && order(one, others.get(one.key)!) < 0);
  if (lower === undefined) return undefined;
  const verb = lower.isNew ? sentence`produced` : sentence`read`;
  return sentence`${first} ${verb} ${cite.literal(lower.value)} for key ${cite.key(lower.key)}, so it precedes ${second}, which returned ${cite.literal(others.get(lower.key)!.value)}.`;
}
