import type { Invocation } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import { buildGraph, EdgeList, findComponents } from '../core/graph/graph.ts';
import { PathFinder } from '../core/graph/path.ts';
import type { Log, LogOperation } from './log.ts';
import { stepsOf } from './steps.ts';

/** A record that a transaction polled. */
interface Polled {
  readonly partition: string;
  readonly value: unknown;
}

/**
 * Finds records that were polled before their transaction committed. Reports each transaction that polled its own
 * record (Jepsen: precommitted-read), and one cycle for each group of transactions that polled each other's records
 * (G1c).
 *
 * A poll counts even if its transaction's outcome is unknown. The order of sends is ignored, because Kafka interleaves
 * the records of concurrent transactions. Returns the number of transactions that polled a record. O(records).
 */
export function findPrecommittedReads(log: Log, transactions: readonly LogOperation[], findings: Findings): number {
  const readers = transactions
    .map(({ operation, polls }) => ({
      operation,
      polls: operation.outcome === 'ok' ? polls : stepsOf(operation).polls,
    }))
    .filter(({ polls }) => polls.some(({ records }) => records.length > 0));
  const numbers = new Map<Invocation | undefined, number>(readers.map(({ operation }, i) => [operation, i]));
  const edges = new EdgeList(readers.length);
  /** For each reader, maps every transaction whose records it polled to one of those records. */
  const sources = readers.map(({ operation, polls }, reader) => {
    const polled = new Map<number, Polled>();
    for (const { partition, records } of polls)
      for (const [, value] of records) {
        const writer = numbers.get(senderOf(log, { partition, value }));
        if (writer === undefined || polled.has(writer)) continue;
        polled.set(writer, { partition, value });
        if (writer !== reader) edges.add(reader, writer, 1);
        else
          findings.add('precommitted-read', () => {
            return sentence`${operation} polled its own record ${cite.value(value)} from ${cite.key(partition)} before it committed.`;
          });
      }
    return polled;
  });
  if (edges.size === 0) return readers.length;
  const graph = buildGraph(readers.length, edges);
  const { of: component } = findComponents(graph);
  const reported = new Set<number>();
  for (let edge = 0; edge < edges.size; edge++) {
    const reader = edges.from[edge]!;
    const writer = edges.to[edge]!;
    if (component[reader] !== component[writer] || reported.has(component[reader]!)) continue;
    reported.add(component[reader]!);
    findings.add('G1c', () => {
      const back = new PathFinder(graph).find(writer, reader, 1, { stepsLeft: Infinity }, { within: component })!;
      const cycle = [reader, writer, ...back.map((step) => graph.targets[step]!)];
      const reads = cycle.slice(1).map((to, i) => {
        const { partition, value } = sources[cycle[i]!]!.get(to)!;
        return sentence`polled ${cite.value(value)} from ${cite.key(partition)}, sent by ${readers[to]!.operation}`;
      });
      return sentence`${readers[reader]!.operation} ${cite.join(reads, ', which ')}. None of them can have committed first.`;
    });
  }
  return readers.length;
}

/** The only operation that can have sent a record. */
function senderOf({ partitions }: Log, { partition, value }: Polled): Invocation | undefined {
  const sends = partitions.get(partition)?.recordOf(value)?.sends ?? [];
  const possible = sends.filter(({ operation }) => operation.outcome !== 'fail');
  return possible.length === 1 ? possible[0]!.operation : undefined;
}
