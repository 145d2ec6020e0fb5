import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import type { CycleEdge } from '../core/verdict.ts';
import { PROCESS, REALTIME, RW, WR, WW } from './dependencies.ts';
import { citedIndex, describeGap, nameOf, stepValueOf } from './describe.ts';
import type { Transactions } from './transactions.ts';

/** The evidence for a ww, wr or rw edge. */
export interface Reason {
  /**
   * The two conflicting micro-operations on one key: `first` from the earlier transaction, and `second` from the later.
   */
  readonly first: number;
  readonly second: number;
  readonly because: Sentence;
  /** Set if the order follows from the level instead of the data: the opposite order would close a cycle. */
  readonly isForced?: boolean;
  /** Set if the second micro-operation is an acknowledged write that the store has lost. */
  readonly loss?: Sentence | undefined;
}

/** Finds the evidence for a ww, wr or rw edge; each workload does it differently. `key` -1 stands for any key. */
export type ExplainDependency = (from: number, to: number, label: number, key: number) => Reason;

/**
 * An edge between two transactions, with its evidence. For session and real-time edges, `first` and `second` are -1.
 */
export interface DependencyLink extends Reason {
  readonly from: number;
  readonly to: number;
  readonly label: number;
}

export function linkOf(
  transactions: Transactions,
  { from, to, label }: Pick<DependencyLink, 'from' | 'to' | 'label'>,
  explain: ExplainDependency,
  key = -1,
): DependencyLink {
  if (label !== PROCESS && label !== REALTIME) return { from, to, label, ...explain(from, to, label, key) };
  const because = label === PROCESS ? describeSession(transactions, from, to) : describeTime(transactions, from, to);
  return { from, to, label, first: -1, second: -1, because };
}

function describeSession(transactions: Transactions, from: number, to: number): Sentence {
  const client = cite.client(transactions.processOf(from));
  return sentence`${client} ran ${nameOf(transactions, from)} before ${nameOf(transactions, to)}`;
}

function describeTime(transactions: Transactions, from: number, to: number): Sentence {
  const gap = describeGap(transactions.completionOf(from), transactions.invocationOf(to));
  return sentence`${nameOf(transactions, from)} completed${gap} before ${nameOf(transactions, to)} began`;
}

const TYPES: Readonly<Record<number, CycleEdge['type']>> = {
  [WW]: 'ww',
  [WR]: 'wr',
  [RW]: 'rw',
  [PROCESS]: 'process',
  [REALTIME]: 'realtime',
};

/**
 * Converts a link to a `CycleEdge`, which uses history indices and the original keys and values. A label without an
 * entry in `TYPES` means an order that the isolation level requires.
 */
export function edgeOf(
  transactions: Transactions,
  { from, to, label, first, second, because }: DependencyLink,
): CycleEdge {
  const type = TYPES[label] ?? 'order';
  const edge = { from: citedIndex(transactions, from), to: citedIndex(transactions, to), type, because };
  if (first === -1) return edge;
  const key = transactions.keys[transactions.keyOf(first)];
  return { ...edge, key, value: stepValueOf(transactions, first), nextValue: stepValueOf(transactions, second) };
}
