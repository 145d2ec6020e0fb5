import { cite, sentence, type Sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import { EdgeList } from '../core/graph/graph.ts';
import type { StepBudget } from '../core/graph/path.ts';
import { type Cycle, CycleSearch, type CyclesOfKind, type RespectedOrder } from './cycle-search.ts';
import { findCyclicPart, orderTransactions } from './cyclic-part.ts';
import { type Dependencies, RW, UNUSABLE, WR } from './dependencies.ts';
import { describeStep, describeWrite, ownerOf } from './describe.ts';
import { explainCycle } from './explain-cycle.ts';
import { KnownOrderLevels } from './known-order-levels.ts';
import { baseOf, type IsolationLevel, respectedOrderOf } from './level.ts';
import type { IsolationAnalysis, LevelBudget, LevelDecision } from './level-placement.ts';
import type { ExplainDependency } from './links.ts';
import { checkListReads, checkListWrites } from './list-anomalies.ts';
import { listDependencies, type ListVersions, orderListVersions, UNREAD } from './list-versions.ts';
import { LostAppends } from './lost-writes.ts';
import { decidePerKey, groupByKey, plainKeys } from './per-key.ts';
import { accessesOf } from './search/accesses.ts';
import { decideBySearch } from './search/decide-by-search.ts';
import type { SearchedBase } from './search/event-graph.ts';
import { isPrefix, READ, type Transactions, WRITE } from './transactions.ts';
import { decideByView, isWeak } from './weak/decide-weak.ts';

/**
 * Analyses a list-append history, whose reads reveal the version order. Levels are decided on the cyclic part of the
 * dependency graph alone, because the other transactions can be ordered around it.
 *
 * @param readsAreDirty excludes transactions of unknown outcome, even if they were read
 */
export function analyseListAppend(transactions: Transactions, readsAreDirty = false): IsolationAnalysis {
  const findings = new Findings();
  const versions = orderListVersions(transactions);
  const lost = new LostAppends(transactions, versions);
  const usable = checkListReads(transactions, versions, lost, findings);
  if (readsAreDirty) transactions.outcome.forEach((outcome, t) => (usable.present[t] = outcome === 'ok' ? 1 : 0));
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
  return transactions.outcome.some((outcome, t) => outcome === 'info' && isPresent(t))
    ? { ...analysis, withDirtyReads }
    : analysis;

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
  for (let i = 0; i < nodeOf.length; i++) if (nodeOf[i]! < nodeCount) componentOf[nodeOf[i]!] = of[i]!;
  const contested = new Set<number>();
  for (const writers of unread) {
    const seen = new Set<number>();
    for (const writer of writers) (seen.has(componentOf[writer]!) ? contested : seen).add(componentOf[writer]!);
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
  const { opTransaction } = transactions;
  const wider = kept.slice();
  for (let read = 0; read < readsFrom.length; read++) {
    const write = readsFrom[read]!;
    if (write >= 0 && kept[opTransaction[read]!] === 1) wider[opTransaction[write]!] = 1;
  }
  return wider;
}

/** Restricts dependencies to nodes that can be on a cycle; all others can be ordered around them. */
function restrictDependencies(dependencies: Dependencies, kept: Uint8Array): Dependencies {
  const { from, to, label, size } = dependencies.edges;
  const edges = new EdgeList(size >> 2);
  for (let e = 0; e < size; e++) if (kept[from[e]!] === 1 && kept[to[e]!] === 1) edges.add(from[e]!, to[e]!, label[e]!);
  return { ...dependencies, edges, present: dependencies.present.map((one, t) => one & kept[t]!) };
}

/** Explains edges of a list-append history by the reads that prove them. */
function explainListDependency(
  dependencies: Dependencies,
  versions: ListVersions,
  lost: LostAppends,
): ExplainDependency {
  const { transactions } = dependencies;
  const { opKey, opValue } = transactions;
  const { position, longestRead } = versions;
  const read = (op: number, focus?: number): Sentence =>
    sentence`${ownerOf(transactions, op)} ${describeStep(transactions, op, focus)}`;
  const element = (append: number): Sentence =>
    sentence`${cite.literal(opValue[append])} from ${ownerOf(transactions, append)}`;
  return (from, to, label, onKey) => {
    const pairs = listPairs(dependencies, versions, from, to, label).filter(
      ({ first }) => onKey === -1 || opKey[first] === onKey,
    );
    const { first, second } = pairs.reduce((best, pair) => (pair.distance < best.distance ? pair : best));
    if (label === WR) {
      // `position` applies only to prefixes of the longest read. In any other list, the appended element comes last.
      const focus = isPrefix(transactions.lists, second, longestRead[opKey[first]!]!) ? position[first] : undefined;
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
    const longest = read(longestRead[opKey[first]!]!, position[first]);
    const because =
      position[second] === UNREAD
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
  { position, longestRead }: ListVersions,
  from: number,
  to: number,
  label: number,
): ListPair[] {
  const { opStart, opKind, opKey, lists } = transactions;
  const rank = (write: number): number => (position[write] === UNREAD ? Number.MAX_SAFE_INTEGER : position[write]!);
  const pairs: ListPair[] = [];
  for (let first = opStart[from]!; first < opStart[from + 1]!; first++) {
    for (let second = opStart[to]!; second < opStart[to + 1]!; second++) {
      if (opKey[first] !== opKey[second]) continue;
      if (label === WR && opKind[second] === READ && opKind[first] === WRITE) {
        const source = readsFrom[second]!;
        if (source === first) pairs.push({ first, second, distance: 0 });
        else if (source >= 0 && rank(first) < rank(source) && isPrefix(lists, second, longestRead[opKey[first]!]!))
          pairs.push({ first, second, distance: rank(source) - rank(first) });
      }
      if (label === WR || opKind[second] !== WRITE) continue;
      if ((label === RW) !== (opKind[first] === READ)) continue;
      if (label === RW && (readsFrom[first] === UNUSABLE || !isPrefix(lists, first, longestRead[opKey[first]!]!)))
        continue;
      const distance = rank(second) - (label === RW ? lists.length[first]! : rank(first));
      if (distance >= (label === RW ? 0 : 1)) pairs.push({ first, second, distance });
    }
  }
  return pairs;
}
