import { groupBy } from '../../../support/group-by.ts';
import type { Graph } from '../../core/graph/graph.ts';
import { type EventGraph, sortTopologically } from './event-graph.ts';
import type { Pruning } from './pruning.ts';

/**
 * Builds the order that the search starts from, by sorting events topologically according to their likely times. Any
 * topological order would work, but a realistic order needs fewer repairs.
 * @param forward the pruned graph, which must be acyclic
 */
export function firstOrder(pruning: Pruning, forward: Graph): Int32Array {
  const { graph } = pruning;
  const { members, dependencies } = graph.accesses;
  const { hasRealTime, outcome } = dependencies.transactions;
  const times = new Float64Array(graph.nodeCount).fill(-Infinity);
  if (hasRealTime || isInFileOrder(graph)) setRecordedTimes(graph, times);
  else if (graph.order === 'session') setTimesByClocks(pruning, times);
  else setTimesBySession(graph, times);
  // A transaction of unknown outcome takes effect as late as possible, where it disturbs the fewest reads.
  const isUnknown = (node: number): boolean =>
    node < graph.eventCount && outcome[members[graph.memberOf(node)]!] !== 'ok';
  if (members.some((t) => outcome[t] !== 'ok'))
    for (const node of sortTopologically(forward)!.filter(isUnknown).reverse()) {
      times[node] = Infinity;
      for (let e = forward.offsets[node]!; e < forward.offsets[node + 1]!; e++)
        times[node] = Math.min(times[node], times[forward.targets[e]!]!);
    }
  return sortTopologically(forward, times)!;
}

/**
 * Whether every read appears in the file after the write that it saw, as in a commit log. If so, file order can replace
 * the missing timestamps.
 */
function isInFileOrder({ accesses: { source, reader, writer } }: EventGraph): boolean {
  return (
    source.some((write) => write >= 0) && source.every((write, read) => write < 0 || writer[write]! < reader[read]!)
  );
}

function setRecordedTimes(graph: EventGraph, times: Float64Array): void {
  const { members, dependencies } = graph.accesses;
  const { invokedAt, completedAt } = dependencies.transactions;
  members.forEach((transaction, t) => {
    const invoked = invokedAt[transaction]!;
    const completed = completedAt[transaction]!;
    times[graph.begin(t)] = invoked;
    times[graph.commit(t)] = graph.begin(t) === graph.commit(t) ? (invoked + completed) / 2 : completed;
  });
}

/** Places each node midway between the events that must precede it and the events that must follow it. */
function setTimesByClocks({ graph, clocks: { before, after, chains } }: Pruning, times: Float64Array): void {
  for (let node = 0; node < graph.eventCount; node++) {
    let sum = 0;
    for (let i = node * chains.count; i < (node + 1) * chains.count; i++) sum += before[i]! + after[i]!;
    times[node] = sum;
  }
}

/** Assumes that all sessions ran from the start to the end, each at its own steady pace. */
function setTimesBySession(graph: EventGraph, times: Float64Array): void {
  const { members, dependencies } = graph.accesses;
  const sessions = groupBy([...members.keys()], (t) => dependencies.transactions.process[members[t]!]);
  for (const session of sessions.values())
    session.forEach((t, i) => {
      times[graph.begin(t)] = i / session.length;
      times[graph.commit(t)] = (i + 0.5) / session.length;
    });
}
