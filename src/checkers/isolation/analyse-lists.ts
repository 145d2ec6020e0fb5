// Decides the levels of a list-append history, in the manner of Elle (Kingsbury and Alvaro, VLDB 2020): infer the
// version order, check each read, build the dependency graph, and look for the cycles that the level forbids.
//
// One case needs more than cycles. Appends that nobody read have no known order, so the graph has no edge between them:
//
//   T1: read(y) = [], append(x, 1), append(z, 1)
//   T2: read(z) = [], append(x, 2), append(y, 1)
//
// The only cycle is T1 -rw-> T2 -rw-> T1, which snapshot isolation allows. But one of the appends to x came first, and
// either ww edge would close a cycle with a single rw edge. So the snapshot isolation levels also search for an order
// of such appends, and here there is none.

import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import type { StepBudget } from '../core/graph/path.ts';
import { type Cycle, CycleSearch, type CyclesOfKind, type RespectedOrder } from './cycle-search.ts';
import { findCyclicPart, orderTransactions } from './cyclic-part.ts';
import { type Dependencies, RW, UNUSABLE, WR } from './dependencies.ts';
import { describeStep, describeWrite, ownerOf } from './describe.ts';
import { Edges } from './edges.ts';
import { explainCycle } from './explain-cycle.ts';
import { KnownOrderLevels } from './known-order-levels.ts';
import { baseOf, type IsolationLevel, respectedOrderOf } from './level.ts';
import type { IsolationAnalysis, LevelBudget, LevelDecision } from './level-placement.ts';
import type { ExplainDependency } from './links.ts';
import { checkListReads, checkListWrites } from './list-anomalies.ts';
import { listDependencies, ListVersions } from './list-versions.ts';
import { LostAppends } from './lost-writes.ts';
import { decidePerKey, groupByKey, plainKeys } from './per-key.ts';
import { accessesOf } from './search/accesses.ts';
import { decideBySearch } from './search/decide-by-search.ts';
import type { SearchedBase } from './search/event-graph.ts';
import type { Transactions } from './transactions.ts';
import { decideByView, isWeak } from './weak/decide-weak.ts';

/**
 * Analyses a list-append history, whose reads reveal the version order. Levels are decided on the cyclic part of the
 * dependency graph alone, because the other transactions can be ordered around it.
 *
 * @param readsAreDirty excludes transactions of unknown outcome, even if they were read
 */
export function analyseListAppend(transactions: Transactions, readsAreDirty = false): IsolationAnalysis {
  const findings = new Findings();
  const versions = new ListVersions(transactions);
  const lost = new LostAppends(transactions, versions);
  const usable = checkListReads(transactions, versions, lost, findings);
  if (readsAreDirty)
    for (let t = 0; t < transactions.count; t++) usable.present[t] = transactions.outcomeOf(t) === 'ok' ? 1 : 0;
  checkListWrites(transactions, versions, usable, findings);
  const { dependencies, unread } = listDependencies(transactions, versions, usable);
  const explainDependency = explainListDependency(dependencies, versions, lost);
  const explain = (cycle: Cycle, alike?: CyclesOfKind) => explainCycle(transactions, cycle, explainDependency, alike);
  const isPresent = (t: number): boolean => usable.present[t] === 1;
  const { order: realtimeOrder, part } = findCyclicPart(dependencies);
  const inPart = markNodes(dependencies.nodeCount, part?.nodeOf);
  const search = part && new CycleSearch(part, transactions.count);
  const levels = search && new KnownOrderLevels(search);
  let dirty: IsolationAnalysis | undefined;
  const withDirtyReads = (): IsolationAnalysis => (dirty ??= analyseListAppend(transactions, true));
  const analysis = {
    findings,
    lost,
    cycles: search?.found ?? new Map(),
    searchCycles: (budget: StepBudget) => search?.searchAll(budget),
    decide,
    explain,
  };
  for (let t = 0; t < transactions.count; t++)
    if (transactions.outcomeOf(t) === 'info' && isPresent(t)) return { ...analysis, withDirtyReads };
  return analysis;

  function decide(level: IsolationLevel, budget: LevelBudget): LevelDecision {
    const base = baseOf(level);
    const order = respectedOrderOf(level);
    const isPlain = levels === undefined && findings.counts.size === 0;
    if (base === 'per-key-linearizable' && !isPlain) {
      const byKey = groupByKey(transactions);
      const settled = findings.counts.size === 0 ? plainKeys(dependencies, versions, byKey) : undefined;
      return decidePerKey(transactions, byKey, settled, budget, (ofKey) => analyseListAppend(ofKey));
    }
    if (levels === undefined || base === 'per-key-linearizable')
      return { verdict: 'holds', serialOrder: () => realtimeOrder! };
    if (isWeak(base)) {
      const visible = restrictDependencies(dependencies, withSources(dependencies, inPart));
      return decideByView(visible, base, order, budget, explainDependency);
    }
    const { verdict, cycle } = levels.decide(base, order, budget.steps);
    if (verdict === 'unknown') return { verdict };
    if (verdict === 'violated') return { verdict, explain: () => [explain(cycle!)] };
    if (base === 'serializable')
      return { verdict, serialOrder: () => orderTransactions(dependencies, order === 'session').filter(isPresent) };
    if (base !== 'snapshot-isolation' && base !== 'parallel-snapshot-isolation') return { verdict };
    // A serializable history needs no search, because its serial order also orders the appends that nobody read.
    const isSerializable = levels.decide('serializable', order, budget.steps).verdict === 'holds';
    return isSerializable ? { verdict } : decideUnread(base, order, budget);
  }

  /**
   * Searches for a valid order of the appends that nobody read. The snapshot isolation levels forbid concurrent writes
   * to a key, so they hold only if these appends can be ordered.
   */
  function decideUnread(base: SearchedBase, order: RespectedOrder, budget: LevelBudget): LevelDecision {
    const contested = contestedNodes(search!, unread, dependencies.nodeCount);
    if (contested.length === 0) return { verdict: 'holds' };
    const kept = withSources(dependencies, markNodes(dependencies.nodeCount, contested));
    const accesses = accessesOf(restrictDependencies(dependencies, kept));
    return decideBySearch({ accesses, base, order }, budget, explainDependency);
  }
}

/**
 * Returns the nodes of each strongly connected component that has several unread appends to the same key. Only these
 * need a search, because the order of the components determines the order of all other appends.
 */
function contestedNodes(search: CycleSearch, unread: readonly (readonly number[])[], nodeCount: number): Int32Array {
  const { nodeOf } = search.part;
  const { of } = search.components(0xff);
  const componentOf = new Int32Array(nodeCount).fill(-1);
  nodeOf.forEach((node, i) => {
    if (node < nodeCount) componentOf[node] = of[i]!;
  });
  const contested = new Set<number>();
  for (const writers of unread) {
    const seen = new Set<number>();
    for (const writer of writers) {
      const component = componentOf[writer]!;
      (seen.has(component) ? contested : seen).add(component);
    }
  }
  return nodeOf.filter((_, i) => contested.has(of[i]!));
}

/**
 * Marks nodes of the cyclic part with 1. The part also has helper nodes for real time, which are
 * skipped.
 */
function markNodes(nodeCount: number, nodes: Int32Array | undefined): Uint8Array {
  const kept = new Uint8Array(nodeCount);
  for (const node of nodes ?? []) if (node < nodeCount) kept[node] = 1;
  return kept;
}

/**
 * Extends `kept` with the transactions that the kept transactions read from, since those writers also constrain the
 * order.
 */
function withSources({ transactions, readsFrom }: Dependencies, kept: Uint8Array): Uint8Array {
  const wider = kept.slice();
  for (let read = 0; read < readsFrom.length; read++) {
    const write = readsFrom[read]!;
    if (write >= 0 && kept[transactions.transactionOf(read)] === 1) wider[transactions.transactionOf(write)] = 1;
  }
  return wider;
}

/** Restricts dependencies to nodes that can be on a cycle; all others can be ordered around them. */
function restrictDependencies(dependencies: Dependencies, kept: Uint8Array): Dependencies {
  const all = dependencies.edges;
  const edges = new Edges(all.size >> 2);
  for (let e = 0; e < all.size; e++) {
    const from = all.sourceOf(e);
    const to = all.targetOf(e);
    if (kept[from] === 1 && kept[to] === 1) edges.add(from, to, all.labelOf(e));
  }
  return { ...dependencies, edges, present: dependencies.present.map((one, t) => (kept[t] === 1 ? one : 0)) };
}

/** Explains edges of a list-append history by the reads that prove them. */
function explainListDependency(
  dependencies: Dependencies,
  versions: ListVersions,
  lost: LostAppends,
): ExplainDependency {
  const { transactions } = dependencies;
  const read = (op: number, focus?: number): Sentence =>
    sentence`${ownerOf(transactions, op)} ${describeStep(transactions, op, focus)}`;
  const element = (append: number): Sentence =>
    sentence`${cite.literal(transactions.valueOf(append))} from ${ownerOf(transactions, append)}`;
  return (from, to, label, onKey) => {
    const pairs = listPairs(dependencies, versions, from, to, label).filter(
      ({ first }) => onKey === -1 || transactions.keyOf(first) === onKey,
    );
    const { first, second } = pairs.reduce((best, pair) => (pair.distance < best.distance ? pair : best));
    const longestRead = versions.longestRead(transactions.keyOf(first));
    if (label === WR) {
      // `positionOf` applies only to prefixes of the longest read. In any other list, the appended element comes last.
      const focus = transactions.lists.isPrefix(second, longestRead) ? versions.positionOf(first) : undefined;
      return { first, second, because: sentence`${read(second, focus)}, which includes ${element(first)}` };
    }
    const loss = lost.describe(second);
    if (label === RW)
      return {
        first,
        second,
        loss,
        because: sentence`${read(first)} and missed ${describeWrite(transactions, second)}`,
      };
    const longest = read(longestRead, versions.positionOf(first));
    const because = versions.isUnread(second)
      ? sentence`${longest}, with ${element(first)} but without ${element(second)}`
      : sentence`${longest}, in which ${element(first)} precedes ${element(second)}`;
    return { first, second, loss, because };
  };
}

interface ListPair {
  readonly first: number;
  readonly second: number;
  /**
   * How far apart the two operations are in the version order. Graph edges connect adjacent versions, so the closest
   * pair explains an edge best.
   */
  readonly distance: number;
}

function listPairs(
  { transactions, readsFrom }: Dependencies,
  versions: ListVersions,
  from: number,
  to: number,
  label: number,
): ListPair[] {
  const { lists } = transactions;
  const rank = (write: number): number =>
    versions.isUnread(write) ? Number.MAX_SAFE_INTEGER : versions.positionOf(write);
  const isInOrder = (read: number): boolean => lists.isPrefix(read, versions.longestRead(transactions.keyOf(read)));
  const pairs: ListPair[] = [];
  for (let first = transactions.firstOp(from); first < transactions.endOp(from); first++) {
    for (let second = transactions.firstOp(to); second < transactions.endOp(to); second++) {
      if (transactions.keyOf(first) !== transactions.keyOf(second)) continue;
      if (label === WR && transactions.isRead(second) && transactions.isWrite(first)) {
        const source = readsFrom[second]!;
        if (source === first) pairs.push({ first, second, distance: 0 });
        else if (source >= 0 && rank(first) < rank(source) && isInOrder(second))
          pairs.push({ first, second, distance: rank(source) - rank(first) });
      }
      if (label === WR || transactions.isRead(second)) continue;
      if ((label === RW) !== transactions.isRead(first)) continue;
      if (label === RW && (readsFrom[first] === UNUSABLE || !isInOrder(first))) continue;
      const distance = rank(second) - (label === RW ? lists.lengthOf(first) : rank(first));
      if (distance >= (label === RW ? 0 : 1)) pairs.push({ first, second, distance });
    }
  }
  return pairs;
}
