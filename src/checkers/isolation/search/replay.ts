// Searches for a valid order by trying one and repairing it. The approach is our own. Most pairs of writers never
// matter, so instead of giving the solver a constraint for each pair, we run the transactions against a single copy of
// the data, and report only the first thing that goes wrong.
//
//   T1: write(x, 1)
//   T2: write(x, 2)
//   T3: read(x) = 1
//
// In the order T1, T2, T3, the replay finds 2 where T3 read 1. It reports the clause "T2 precedes T1, or T3 precedes
// T2". The solver picks one of the two, the order changes to respect it, and the replay goes on to the end. The final
// order is the proof that the level holds. A clause lists every way to repair what went wrong (see `check-reads.ts`),
// so if the clauses contradict each other, the level is violated.

import { buildGraph, type Graph } from '../../core/graph/graph.ts';
import { IncrementalOrder } from '../../core/graph/incremental-order.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { edgeTarget, endEdge, firstEdge } from '../edges.ts';
import { transactionOfMember } from './accesses.ts';
import { type CandidateOrder, Literals, ReplayStore } from './candidate.ts';
import { CausalReads, checkOverlap, checkSnapshotReads } from './check-reads.ts';
import { type EventGraph, reversed, sortTopologically } from './event-graph.ts';
import type { Pruning } from './pruning.ts';
import type { Clause, Solver, Theory } from './solver.ts';

/**
 * Replays the events in a topological order, up to the first one that goes wrong, and reports the clause that it
 * violates. When the solver adds an edge that changes the order, the replay resumes at the first event that moved.
 * Backtracking keeps the order, so repairs that had nothing to do with a conflict are not repeated.
 */
export class Replay implements Theory {
  readonly #candidate: CandidateOrder;
  readonly #order: IncrementalOrder;
  readonly #causalReads: CausalReads | undefined;
  /** The number of nodes that were replayed. */
  #position = 0;

  /** The pruned graph must be acyclic. */
  constructor(pruning: Pruning, solver: Solver, budget: StepBudget) {
    const { graph, reduced } = pruning;
    const edges = { forward: buildGraph(graph.nodeCount, reduced), backward: reversed(graph.nodeCount, reduced) };
    this.#order = new IncrementalOrder(firstOrder(pruning, edges.forward), edges, budget, (at) => this.#rewind(at));
    const { rank } = this.#order;
    const firstRank = rank.slice();
    this.#candidate = {
      graph,
      pruning,
      backward: edges.backward,
      rankOf: (node) => rank[node]!,
      firstRankOf: (node) => firstRank[node]!,
      isActive: pruning.isOptional.map((isOptional) => 1 - isOptional),
      store: new ReplayStore(graph.accesses),
      literals: new Literals(pruning, solver, budget),
      solver,
      budget,
    };
    this.#causalReads = graph.base === 'parallel-snapshot-isolation' ? new CausalReads(this.#candidate) : undefined;
    budget.stepsLeft -= 2 * reduced.size + 8 * graph.nodeCount;
  }

  assert(literal: number): Clause | undefined {
    const { literals } = this.#candidate;
    if (literals.activatedBy(literal) !== -1) this.#setActive(literals.activatedBy(literal), 1);
    const from = literals.earlierNode(literal);
    const cycle = from === -1 ? undefined : this.#order.add(from, literals.laterNode(literal), literal);
    return cycle && { literals: [literal, ...cycle].map((edge) => edge ^ 1) };
  }

  retract(literal: number): void {
    const { literals, rankOf } = this.#candidate;
    if (literals.activatedBy(literal) !== -1) this.#setActive(literals.activatedBy(literal), 0);
    if (literals.earlierNode(literal) !== -1) this.#order.removeLast();
    // Undoing a choice of source requires replaying the reader, because causal reads depend on that choice as well as
    // on the order. Source literals are recognised by their negation having no edge.
    if (this.#causalReads !== undefined && literals.laterNode(literal) !== -1 && literals.laterNode(literal ^ 1) === -1)
      this.#rewind(rankOf(literals.laterNode(literal)));
  }

  findViolation(): Clause | undefined {
    const candidate = this.#candidate;
    const { graph, store, isActive, budget } = candidate;
    const { reads, writes } = graph.accesses;
    const { nodes } = this.#order;
    for (; this.#position < nodes.length; this.#position++) {
      const node = nodes[this.#position]!;
      const member = graph.memberOf(node);
      budget.stepsLeft--;
      if (node >= graph.eventCount || isActive[member] === 0) continue;
      if (node === graph.begin(member)) {
        budget.stepsLeft -= reads.countOf(member);
        const clause = this.#causalReads ? this.#causalReads.check(member) : checkSnapshotReads(candidate, member);
        if (clause !== undefined) return clause;
        store.begin(member);
      }
      if (node !== graph.commit(member)) continue;
      budget.stepsLeft -= writes.countOf(member);
      const clause = graph.base === 'snapshot-isolation' ? checkOverlap(candidate, member) : undefined;
      if (clause !== undefined) return clause;
      store.commit(member);
    }
    return undefined;
  }

  /** The transactions that take effect, in the order of their commits. */
  commitOrder(): Int32Array {
    const { graph } = this.#candidate;
    const commits = this.#order.nodes.filter((node) => this.#isActiveCommit(node));
    return commits.map((node) => graph.transactionOf(node));
  }

  /** The members whose order a clause is about. */
  membersOf({ literals }: Clause): number[] {
    const { graph, literals: meaning } = this.#candidate;
    const events = literals.flatMap((literal) => [meaning.earlierNode(literal), meaning.laterNode(literal)]);
    return events.filter((node) => node !== -1).map((node) => graph.memberOf(node));
  }

  #setActive(member: number, isActive: number): void {
    const { graph, rankOf } = this.#candidate;
    this.#rewind(rankOf(graph.begin(member)));
    this.#candidate.isActive[member] = isActive;
  }

  /**
   * Undoes the replay back to `position`. This is not charged to the budget, since replaying those events already was.
   */
  #rewind(position: number): void {
    const { graph, store } = this.#candidate;
    while (this.#position > position) {
      const node = this.#order.nodes[--this.#position]!;
      if (this.#isActiveCommit(node)) store.rollBack(graph.memberOf(node));
    }
  }

  #isActiveCommit(node: number): boolean {
    const { graph, isActive } = this.#candidate;
    const member = graph.memberOf(node);
    return node < graph.eventCount && node === graph.commit(member) && isActive[member] === 1;
  }
}

/**
 * Builds the order that the search starts from, by sorting events topologically according to their likely times. Any
 * topological order would work, but a realistic order needs fewer repairs.
 * @param forward the pruned graph, which must be acyclic
 */
function firstOrder(pruning: Pruning, forward: Graph): Int32Array {
  const { graph } = pruning;
  const { members, dependencies } = graph.accesses;
  const { transactions } = dependencies;
  const times = new Float64Array(graph.nodeCount).fill(-Infinity);
  if (transactions.hasRealTime || isInFileOrder(graph)) setRecordedTimes(graph, times);
  else if (graph.order === 'session') setTimesByClocks(pruning, times);
  else setTimesBySession(graph, times);
  // A transaction of unknown outcome takes effect as late as possible, where it disturbs the fewest reads.
  const isUnknown = (node: number): boolean =>
    node < graph.eventCount && transactions.outcomeOf(graph.transactionOf(node)) !== 'ok';
  if (members.some((t) => transactions.outcomeOf(t) !== 'ok'))
    for (const node of sortTopologically(forward)!.filter(isUnknown).reverse()) {
      times[node] = Infinity;
      for (let e = firstEdge(forward, node); e < endEdge(forward, node); e++)
        times[node] = Math.min(times[node], times[edgeTarget(forward, e)]!);
    }
  return sortTopologically(forward, times)!;
}

/**
 * Whether every read appears in the file after the write that it saw, as in a commit log. If so, file order can replace
 * the missing timestamps.
 */
function isInFileOrder({ accesses: { source, reads, writes } }: EventGraph): boolean {
  return (
    source.some((write) => write >= 0) &&
    source.every((write, read) => write < 0 || writes.ownerOf(write) < reads.ownerOf(read))
  );
}

function setRecordedTimes(graph: EventGraph, times: Float64Array): void {
  const { members, dependencies } = graph.accesses;
  members.forEach((transaction, t) => {
    const invoked = dependencies.transactions.invokedAt(transaction);
    const completed = dependencies.transactions.completedAt(transaction);
    times[graph.begin(t)] = invoked;
    times[graph.commit(t)] = graph.begin(t) === graph.commit(t) ? (invoked + completed) / 2 : completed;
  });
}

/** Places each node midway between the events that must precede it and the events that must follow it. */
function setTimesByClocks({ graph, clocks }: Pruning, times: Float64Array): void {
  for (let node = 0; node < graph.eventCount; node++) {
    let sum = 0;
    for (let chain = 0; chain < clocks.chains.count; chain++)
      sum += clocks.before(node, chain) + clocks.after(node, chain);
    times[node] = sum;
  }
}

/** Assumes that all sessions ran from the start to the end, each at its own steady pace. */
function setTimesBySession(graph: EventGraph, times: Float64Array): void {
  const { members, dependencies } = graph.accesses;
  const sessions = Map.groupBy([...members.keys()], (t) =>
    dependencies.transactions.processOf(transactionOfMember(graph.accesses, t)),
  );
  for (const session of sessions.values())
    session.forEach((t, i) => {
      times[graph.begin(t)] = i / session.length;
      times[graph.commit(t)] = (i + 0.5) / session.length;
    });
}
