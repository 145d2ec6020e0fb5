// Decides the levels that only say which writes a transaction must see (Biswas and Enea, OOPSLA 2019). They share one
// rule: if a reader sees a writer of some key, but read that key from another writer, then the one that it sees must
// have committed first. What a transaction sees doesn't depend on the commit order, so no search is needed. It is
// enough to collect these forced orders, and look for a cycle.
//
//   T1: write(x, 1), write(y, 1)
//   T2: write(x, 2), write(y, 2)
//   T3: read(x) = 1, read(y) = 2
//
// Under read atomic, T3 sees both writers. It read x from T1, which forces T2 before T1, and y from T2, which forces T1
// before T2. That cycle is a fractured read.

import { cite, sentence } from '../../../history/text/sentence.ts';
import { buildGraph, EdgeList, findComponents } from '../../core/graph/graph.ts';
import { edgeSource, PathFinder } from '../../core/graph/path.ts';
import type { Anomaly } from '../../core/verdict.ts';
import { cycleKindOf, type RespectedOrder } from '../cycle-search.ts';
import { addSessionEdges, type Dependencies, INITIAL, PROCESS, RW, WR, WW } from '../dependencies.ts';
import { citeKey, describeStep, nameOf } from '../describe.ts';
import { edgeLabel, edgeTarget } from '../edges.ts';
import { describeCycle } from '../explain-cycle.ts';
import { cycleHeadline } from '../headlines.ts';
import type { BaseLevel } from '../level.ts';
import type { LevelBudget, LevelDecision } from '../level-placement.ts';
import { type DependencyLink, type ExplainDependency, linkOf } from '../links.ts';
import { lastWriteOf } from '../transactions.ts';
import {
  emitCausalOrders,
  emitCausalOrdersWithoutSessions,
  emitMonotonicViewOrders,
  type EmitOrder,
  emitReadAtomicOrders,
  type ForcedOrder,
  ReadsAndWrites,
  Sessions,
} from './views.ts';

/** The edge label for an ordering that the isolation level requires, as opposed to a data dependency. */
const FORCED = 64;

/** Cost of the passes over the history, which do not depend on the budget. */
const STEPS_PER_OPERATION = 12;

/** The memory used per forced order, counting its edge list entry, its graph edge and its cause. */
const BYTES_PER_ORDER = 48;

type WeakLevel = 'monotonic-atomic-view' | 'read-atomic' | 'causal';

/** One edge in the proof of a violation: either a data dependency or a forced order. */
interface WeakStep {
  readonly from: number;
  readonly to: number;
  readonly label: number;
  readonly forced?: ForcedOrder;
  /** For a forced order, the chain of read and session edges that makes `from` visible to the reader. */
  readonly sight?: readonly WeakStep[];
}

type WeakDecision =
  | Exclude<LevelDecision, { verdict: 'violated' }>
  /**
   * `steps` normally form a cycle. If `initial` is set, they instead lead from a writer to a reader that should have
   * seen its write, but read the initial value.
   */
  | { readonly verdict: 'violated'; readonly steps: readonly WeakStep[]; readonly initial?: ForcedOrder };

export function isWeak(base: BaseLevel): base is WeakLevel {
  return base === 'monotonic-atomic-view' || base === 'read-atomic' || base === 'causal';
}

/** Checks an isolation level that is defined by which writes each transaction must see. */
export function decideByView(
  dependencies: Dependencies,
  level: WeakLevel,
  order: RespectedOrder,
  budget: LevelBudget,
  explain: ExplainDependency,
): LevelDecision {
  const decision = decideWeak(dependencies, level, order === 'session', budget);
  budget.steps.stepsLeft -= STEPS_PER_OPERATION * dependencies.readsFrom.length;
  if (decision.verdict !== 'violated') return decision;
  return { verdict: 'violated', explain: () => [explainWeak(dependencies, level, decision, explain)] };
}

/**
 * Checks a visibility-based isolation level (Biswas and Enea, OOPSLA 2019). The level holds if some total order of the
 * transactions respects the read-from edges, the session order (if required), and every order that the level forces.
 * The check is complete if written values are unique.
 */
function decideWeak(
  dependencies: Dependencies,
  level: WeakLevel,
  sessions: boolean,
  budget: LevelBudget,
): WeakDecision {
  const causalSessions = level === 'causal' && sessions ? new Sessions(dependencies) : undefined;
  if (causalSessions !== undefined && causalSessions.clockBytes() > budget.memoryBytes / 2)
    return { verdict: 'unknown', exhausted: 'memory' };
  const observations = new ReadsAndWrites(dependencies);
  const edges = new EdgeList(2 * (observations.reads.size + dependencies.transactions.count));
  const data = dependencies.edges;
  for (let e = 0; e < data.size; e++) if (data.labelOf(e) === WW) edges.add(data.sourceOf(e), data.targetOf(e), WW);
  addReadEdges(observations, edges);
  if (sessions) addSessionEdges(dependencies, edges);
  const firstForced = edges.size;
  const causes: number[] = [];
  let initial: ForcedOrder | undefined;
  const isOutOfMemory = (): boolean => (edges.size - firstForced) * BYTES_PER_ORDER > budget.memoryBytes / 2;
  const emit: EmitOrder = (seen, before, reader, key) => {
    if (before === INITIAL) initial = { seen, before, reader, key };
    else {
      edges.add(seen, before, FORCED);
      causes.push(reader, key);
    }
    return before !== INITIAL && !isOutOfMemory();
  };
  if (level === 'monotonic-atomic-view') emitMonotonicViewOrders(observations, emit);
  else if (level === 'read-atomic') emitReadAtomicOrders(observations, sessions, emit);
  else if (causalSessions !== undefined) emitCausalOrders(observations, causalSessions, budget.steps, emit);
  else emitCausalOrdersWithoutSessions(observations, budget.steps, emit);
  const graph = buildGraph(dependencies.nodeCount, edges);
  const finder = new PathFinder(graph);
  const unlimited = { stepsLeft: Infinity };
  if (initial !== undefined) {
    const path = finder.find(initial.seen, initial.reader, WR | PROCESS, unlimited) ?? [];
    return { verdict: 'violated', steps: path.map(stepOf), initial };
  }
  const { of, cyclicCount } = findComponents(graph);
  if (cyclicCount === 0 && isOutOfMemory()) return { verdict: 'unknown', exhausted: 'memory' };
  if (cyclicCount === 0) return { verdict: level === 'causal' && budget.steps.stepsLeft <= 0 ? 'unknown' : 'holds' };
  for (let edge = 0; edge < graph.targets.length; edge++) {
    const from = edgeSource(graph, edge);
    const to = edgeTarget(graph, edge);
    if (of[from] !== of[to]) continue;
    const path = finder.find(to, from, 0xff, unlimited, { within: of });
    if (path !== undefined) return { verdict: 'violated', steps: [edge, ...path].map(stepOf) };
  }
  throw new Error('a component of several nodes has no cycle');

  function stepOf(edge: number): WeakStep {
    const from = edgeSource(graph, edge);
    const to = edgeTarget(graph, edge);
    const label = edgeLabel(graph, edge);
    if (label !== FORCED) return { from, to, label };
    let at = firstForced;
    while (edges.from[at] !== from || edges.to[at] !== to) at++;
    const cause = 2 * (at - firstForced);
    const forced = { seen: from, before: to, reader: causes[cause]!, key: causes[cause + 1]! };
    const sight = finder.find(from, forced.reader, WR | PROCESS, unlimited) ?? [];
    return { from, to, label, forced, sight: sight.map(stepOf) };
  }
}

function addReadEdges(observations: ReadsAndWrites, edges: EdgeList): void {
  const { reads, dependencies } = observations;
  for (let t = 0; t < dependencies.transactions.count; t++)
    for (let read = reads.startOf(t), end = reads.endOf(t); read < end; read++) {
      const writer = observations.writerOf(read);
      if (writer !== INITIAL) edges.add(writer, t, WR);
    }
}

const KINDS: Readonly<Record<WeakLevel, string>> = {
  'monotonic-atomic-view': 'non-monotonic-view',
  'read-atomic': 'fractured-read',
  causal: 'causality-violation',
};

/** Describes a violation of a weak level as a cycle. */
function explainWeak(
  dependencies: Dependencies,
  level: WeakLevel,
  { steps, initial }: Extract<WeakDecision, { verdict: 'violated' }>,
  explain: ExplainDependency,
): Anomaly {
  const { transactions } = dependencies;
  const link = (step: WeakStep, key?: number): DependencyLink => linkOf(transactions, step, explain, key);
  if (initial !== undefined) {
    const miss = link({ from: initial.reader, to: initial.seen, label: RW }, initial.key);
    return describeCycle(transactions, KINDS[level], [...steps.map((step) => link(step)), miss]);
  }
  // For each forced order, a cycle showing that the reader saw a transaction but missed one of its writes.
  const misses: (readonly DependencyLink[])[] = [];
  const links = steps.map((step): DependencyLink => {
    if (step.forced === undefined) return link(step);
    const { seen, before, reader, key } = step.forced;
    const sight = step.sight!.map((one) => link(one));
    const read = readOf(dependencies, step.forced);
    const first = lastWriteOf(transactions, seen, key);
    const second = lastWriteOf(transactions, before, key);
    const saw = sentence`${nameOf(transactions, reader)} saw ${nameOf(transactions, seen)} (${cite.join(
      sight.map(({ because }) => because),
      ', and ',
    )})`;
    const because = sentence`${saw}, which wrote ${citeKey(transactions, key)}, but ${describeStep(transactions, read)} (from ${nameOf(transactions, before)})`;
    misses.push([{ from: reader, to: seen, label: RW, first: read, second: first, because }, ...sight]);
    return { from: seen, to: before, label: FORCED, first, second, because, isForced: true };
  });
  const kind = misses.length > 0 ? KINDS[level] : cycleKindOf(steps.map(({ label }) => label));
  const anomaly = describeCycle(transactions, kind, links);
  // Blame a reader in the headline only if there is a single forced order. With several, we can't tell which reader was
  // wrong.
  return misses.length === 1 ? { ...anomaly, headline: cycleHeadline(transactions, misses[0]!) } : anomaly;
}

/** For a forced order, the reader's last read that returned the version written by `before`. */
function readOf({ transactions, readsFrom }: Dependencies, { before, reader, key }: ForcedOrder): number {
  const isFromBefore = (version: number): boolean => version >= 0 && transactions.transactionOf(version) === before;
  let read = transactions.endOp(reader) - 1;
  while (transactions.isWrite(read) || transactions.keyOf(read) !== key || !isFromBefore(readsFrom[read]!)) read--;
  return read;
}
