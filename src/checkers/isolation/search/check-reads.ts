// What each level requires of a transaction during the replay, after the axioms of Cerone, Bernardi and Gotsman (CONCUR
// 2015). A failed check returns a clause that lists every way to repair the order.
//
//   T1: write(x, 1)
//   T2: read(x) = 1, write(x, 2), write(y, 1)
//   T3: read(x) = 1
//
// Suppose that these are replayed one after the other. If reads come from a snapshot, T3 should have returned 2, so T2
// must commit before T1 or after T3 begins. Parallel snapshot isolation accepts the order as it is, because nothing
// makes T3 see T2. If T3 had also read y as 1, it would see T2, and its read of x would be wrong at that level too.

import { INITIAL } from '../dependencies.ts';
import { edgeTarget, endEdge, firstEdge } from '../edges.ts';
import { agrees } from '../key-value/values.ts';
import { OPEN } from './accesses.ts';
import type { CandidateOrder, SourceChoice } from './candidate.ts';
import { changeCounter } from './counters.ts';
import { type Clause, FALSE, TRUE } from './solver.ts';

/** Checks reads that must return the current version: at serializable, snapshot isolation and prefix. */
export function checkSnapshotReads(candidate: CandidateOrder, member: number): Clause | undefined {
  const { graph, pruning, store, literals } = candidate;
  const { reads, values } = graph.accesses;
  for (let read = reads.startOf(member); read < reads.endOf(member); read++) {
    const key = reads.keyOf(read);
    const source = pruning.sourceOf(read);
    const version = store.currentVersion(key);
    if (source !== OPEN && source !== version) return { read, literals: uncover(candidate, read, source) };
    const isCounter = values?.isCounter[key] === 1;
    if ((source !== OPEN && !isCounter) || agrees(values!.results[read], store.valueOf(version, key))) continue;
    const repairs = isCounter
      ? changeCounter(candidate, read, graph.begin(member), version)
      : repairOpenRead(candidate, read);
    return { read, literals: [...repairs, literals.tookEffect(member) ^ 1] };
  }
  return undefined;
}

/** Checks that no other writer of a member's keys has committed since its begin. */
export function checkOverlap(candidate: CandidateOrder, member: number): Clause | undefined {
  const { graph, store, rankOf, literals } = candidate;
  const { writes } = graph.accesses;
  const begin = graph.begin(member);
  const commit = graph.commit(member);
  for (let write = writes.startOf(member); write < writes.endOf(member); write++) {
    const version = store.currentVersion(writes.keyOf(write));
    if (version === INITIAL || rankOf(graph.writeEvent(version)) < rankOf(begin)) continue;
    const other = writes.ownerOf(version);
    const orders = either(candidate, [graph.commit(other), begin], [commit, graph.begin(other)]);
    return { literals: [...orders, literals.tookEffect(member) ^ 1, literals.tookEffect(other) ^ 1] };
  }
  return undefined;
}

/**
 * Lists the ways to fix a read whose source has been overwritten. The overwriting transaction must move before the
 * source, move after the reader, or not take effect.
 */
function uncover(candidate: CandidateOrder, read: number, source: number): number[] {
  const { graph, store, literals } = candidate;
  const { reads, writes } = graph.accesses;
  const other = writes.ownerOf(store.currentVersion(reads.keyOf(read)));
  const begin = graph.readEvent(read);
  const commit = graph.commit(other);
  const orders =
    source === INITIAL
      ? [literals.precedes(begin, commit)]
      : either(candidate, [commit, graph.entry(writes.ownerOf(source))], [begin, commit]);
  return [...orders, literals.tookEffect(other) ^ 1];
}

type Edge = readonly [from: number, to: number];

/** Orders two alternative edges. Prefers the previously chosen edge, and then the one closer to the initial order. */
function either({ literals, solver, firstRankOf }: CandidateOrder, [a, b]: Edge, [c, d]: Edge): number[] {
  const first = literals.precedes(a, b);
  const second = literals.precedes(c, d);
  const wasFirst = solver.wasTrue(first) || solver.wasTrue(second ^ 1);
  const wasSecond = solver.wasTrue(second) || solver.wasTrue(first ^ 1);
  const isCloser = firstRankOf(a) - firstRankOf(b) <= firstRankOf(c) - firstRankOf(d);
  return (wasFirst === wasSecond ? isCloser : wasFirst) ? [first, second] : [second, first];
}

function repairOpenRead(candidate: CandidateOrder, read: number): number[] {
  const choice = chosenSource(candidate, read);
  return Array.isArray(choice) ? choice : [...uncover(candidate, read, choice.write), choice.literal ^ 1];
}

/**
 * The source that the solver chose for an open read. If no source was chosen, or it hasn't taken effect, returns the
 * literals of a clause that requires one.
 */
function chosenSource(candidate: CandidateOrder, read: number): SourceChoice | number[] {
  const { graph, literals, solver, budget } = candidate;
  const choices = literals.sourcesOf(read);
  const chosen = choices.find(({ literal }) => solver.isTrue(literal));
  if (chosen === undefined) {
    budget.stepsLeft -= 8 * choices.length;
    return choices
      .map((choice) => ({ literal: choice.literal, cost: costOf(candidate, read, choice) }))
      .sort((a, b) => a.cost - b.cost)
      .map(({ literal }) => literal);
  }
  const effect = chosen.write === INITIAL ? TRUE : literals.tookEffect(graph.accesses.writes.ownerOf(chosen.write));
  return solver.isTrue(effect) ? chosen : [effect, chosen.literal ^ 1];
}

/** Estimates how far events must move for a read to see a write. Writes that have not taken effect come last. */
function costOf(
  { graph, store, rankOf, isActive, solver }: CandidateOrder,
  read: number,
  { write, literal }: SourceChoice,
): number {
  const { reads, writes } = graph.accesses;
  const rankOfVersion = (version: number): number => (version === INITIAL ? -1 : rankOf(graph.writeEvent(version)));
  if (solver.wasTrue(literal)) return -1;
  if (write !== INITIAL && isActive[writes.ownerOf(write)] === 0) return 2 * graph.nodeCount - writes.ownerOf(write);
  const source = rankOfVersion(write);
  const current = rankOfVersion(store.currentVersion(reads.keyOf(read)));
  const begin = rankOf(graph.readEvent(read));
  if (source > begin) return source - begin;
  return Math.min(current - source, 2 * (begin - current) + (current - source) / graph.nodeCount);
}

/** How a search of a member's causal past reached another member: from `child`, via a ww edge or a chosen source. */
interface Sighting {
  readonly child: number;
  readonly isOverwritten: boolean;
  readonly choice: number;
}

/**
 * Checks reads under parallel snapshot isolation, where each member (a transaction in the search) is a single graph
 * node. A member sees the transactions that it read from, its session's earlier transactions, earlier writers of the
 * keys that it writes, and transitively everything that they see. A read may return an old version, as long as its
 * member sees no newer version.
 */
export class CausalReads {
  readonly #candidate: CandidateOrder;
  /** For each read that was replayed, its source, and the literal that chose it or TRUE. */
  readonly #source: Int32Array;
  readonly #choice: Int32Array;

  constructor(candidate: CandidateOrder) {
    this.#candidate = candidate;
    this.#source = candidate.graph.accesses.source.map((_, read) => candidate.pruning.sourceOf(read));
    this.#choice = new Int32Array(this.#source.length).fill(TRUE);
  }

  /** @returns a clause that the candidate violates, or undefined */
  check(member: number): Clause | undefined {
    const { graph, store, literals } = this.#candidate;
    const { reads } = graph.accesses;
    const checkEach = (repairsOf: (read: number) => number[] | undefined): Clause | undefined => {
      for (let read = reads.startOf(member); read < reads.endOf(member); read++) {
        const repairs = repairsOf(read);
        if (repairs !== undefined)
          return { read, literals: [...new Set([...repairs, literals.tookEffect(member) ^ 1])] };
      }
      return undefined;
    };
    // Resolve every read's source before looking for newer versions, because each source adds to what the transaction
    // sees.
    return (
      checkEach((read) => this.#checkSource(read)) ??
      checkEach((read) =>
        this.#sourceOf(read) === store.currentVersion(reads.keyOf(read)) ? undefined : this.#hideNewerVersions(read),
      )
    );
  }

  #sourceOf(read: number): number {
    return this.#source[read]!;
  }

  #choiceOf(read: number): number {
    return this.#choice[read]!;
  }

  #checkSource(read: number): number[] | undefined {
    const candidate = this.#candidate;
    const { graph, pruning, store } = candidate;
    const { reads, writes, values } = graph.accesses;
    if (pruning.sourceOf(read) === OPEN) {
      const choice = chosenSource(candidate, read);
      if (Array.isArray(choice)) return choice;
      this.#source[read] = choice.write;
      this.#choice[read] = choice.literal;
    }
    const source = this.#sourceOf(read);
    if (store.incrementOf(source) === undefined) return undefined;
    const value = store.valueOf(source, reads.keyOf(read));
    if (agrees(values!.results[read], value)) return undefined;
    const repairs = changeCounter(candidate, read, writes.ownerOf(source), store.foundBy(source), value);
    return [...repairs, this.#choiceOf(read) ^ 1];
  }

  /**
   * If the reader also sees the version that overwrote its source, returns the literals that could hide that version.
   * Newer versions need no check, because seeing any of them implies seeing that version too.
   */
  #hideNewerVersions(read: number): number[] | undefined {
    const { graph, store, literals, budget } = this.#candidate;
    const { reads, writes } = graph.accesses;
    const source = this.#sourceOf(read);
    const reader = reads.ownerOf(read);
    let next = store.currentVersion(reads.keyOf(read));
    for (; store.replacedBy(next) !== source; budget.stepsLeft--) next = store.replacedBy(next);
    const overwriter = writes.ownerOf(next);
    const past = this.#searchPast(reader, overwriter);
    if (!past.has(overwriter)) return undefined;
    const repairs = [source === INITIAL ? FALSE : literals.precedes(overwriter, writes.ownerOf(source))];
    for (let t = overwriter; t !== reader;) {
      const { child, isOverwritten, choice } = past.get(t)!;
      repairs.push(isOverwritten ? literals.precedes(child, t) : choice ^ 1, literals.tookEffect(t) ^ 1);
      t = child;
    }
    return [...repairs, this.#choiceOf(read) ^ 1];
  }

  /** Collects the members that `member` sees. Stops once it finds `goal`, or has found all members after `goal`. */
  #searchPast(member: number, goal: number): Map<number, Sighting> {
    const { graph, pruning, backward, store, rankOf, budget } = this.#candidate;
    const { reads, writes } = graph.accesses;
    const past = new Map<number, Sighting>([[member, { child: member, isOverwritten: false, choice: TRUE }]]);
    for (const child of past.keys()) {
      const see = (t: number, isOverwritten: boolean, choice: number): void => {
        budget.stepsLeft -= 2;
        if (rankOf(t) >= rankOf(goal) && !past.has(t)) past.set(t, { child, isOverwritten, choice });
      };
      budget.stepsLeft -= 8;
      for (let e = firstEdge(backward, child); e < endEdge(backward, child); e++)
        see(edgeTarget(backward, e), false, TRUE);
      for (let write = writes.startOf(child); write < writes.endOf(child); write++) {
        const version = child === member ? store.currentVersion(writes.keyOf(write)) : store.replacedBy(write);
        if (version !== INITIAL) see(writes.ownerOf(version), true, TRUE);
      }
      for (let read = reads.startOf(child); read < reads.endOf(child); read++)
        if (pruning.sourceOf(read) === OPEN && this.#sourceOf(read) >= 0)
          see(writes.ownerOf(this.#sourceOf(read)), false, this.#choiceOf(read));
      if (past.has(goal)) break;
    }
    return past;
  }
}
