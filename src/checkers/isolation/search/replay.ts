import { groupBy } from '../../../support/group-by.ts';
import { buildGraph, type Graph } from '../../core/graph/graph.ts';
import { IncrementalOrder } from '../../core/graph/incremental-order.ts';
import type { StepBudget } from '../../core/graph/path.ts';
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
    this.#candidate = {
      graph,
      pruning,
      backward: edges.backward,
      rank: this.#order.rank,
      firstRank: this.#order.rank.slice(),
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
    const { from, to, activated } = this.#candidate.literals;
    if (activated[literal] !== -1) this.#setActive(activated[literal]!, 1);
    const cycle = from[literal] === -1 ? undefined : this.#order.add(from[literal]!, to[literal]!, literal);
    return cycle && { literals: [literal, ...cycle].map((edge) => edge ^ 1) };
  }

  retract(literal: number): void {
    const { from, to, activated } = this.#candidate.literals;
    if (activated[literal] !== -1) this.#setActive(activated[literal]!, 0);
    if (from[literal] !== -1) this.#order.removeLast();
    // Undoing a choice of source requires replaying the reader, because causal reads depend on that choice as well as
    // on the order. Source literals are recognised by their negation having no edge.
    if (this.#causalReads !== undefined && to[literal] !== -1 && to[literal ^ 1] === -1)
      this.#rewind(this.#order.rank[to[literal]!]!);
  }

  findViolation(): Clause | undefined {
    const candidate = this.#candidate;
    const { graph, store, isActive, budget } = candidate;
    const { readStart, writeStart } = graph.accesses;
    const { nodes } = this.#order;
    for (; this.#position < nodes.length; this.#position++) {
      const node = nodes[this.#position]!;
      const member = graph.memberOf(node);
      budget.stepsLeft--;
      if (node >= graph.eventCount || isActive[member] === 0) continue;
      if (node === graph.begin(member)) {
        budget.stepsLeft -= readStart[member + 1]! - readStart[member]!;
        const clause = this.#causalReads ? this.#causalReads.check(member) : checkSnapshotReads(candidate, member);
        if (clause !== undefined) return clause;
        store.begin(member);
      }
      if (node !== graph.commit(member)) continue;
      budget.stepsLeft -= writeStart[member + 1]! - writeStart[member]!;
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
    return commits.map((node) => graph.accesses.members[graph.memberOf(node)]!);
  }

  /** The members whose order a clause is about. */
  membersOf({ literals }: Clause): number[] {
    const { graph, literals: meaning } = this.#candidate;
    const events = literals.flatMap((literal) => [meaning.from[literal]!, meaning.to[literal]!]);
    return events.filter((node) => node !== -1).map((node) => graph.memberOf(node));
  }

  #setActive(member: number, isActive: number): void {
    this.#rewind(this.#order.rank[this.#candidate.graph.begin(member)]!);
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
