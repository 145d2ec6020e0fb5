import { INITIAL } from '../dependencies.ts';
import { agrees } from '../key-value/values.ts';
import { OPEN } from './accesses.ts';
import type { CandidateOrder, SourceChoice } from './candidate.ts';
import { changeCounter } from './counters.ts';
import { type Clause, FALSE, TRUE } from './solver.ts';

/** Checks reads that must return the current version: at serializable, snapshot isolation and prefix. */
export function checkSnapshotReads(candidate: CandidateOrder, member: number): Clause | undefined {
  const { graph, pruning, store, literals } = candidate;
  const { readStart, readKey, values } = graph.accesses;
  for (let read = readStart[member]!; read < readStart[member + 1]!; read++) {
    const key = readKey[read]!;
    const source = pruning.source[read]!;
    const version = store.current[key]!;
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
  const { graph, store, rank, literals } = candidate;
  const { writeStart, writeKey, writer } = graph.accesses;
  const begin = graph.begin(member);
  const commit = graph.commit(member);
  for (let write = writeStart[member]!; write < writeStart[member + 1]!; write++) {
    const version = store.current[writeKey[write]!]!;
    if (version === INITIAL || rank[graph.commit(writer[version]!)]! < rank[begin]!) continue;
    const other = writer[version]!;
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
  const { readKey, reader, writer } = graph.accesses;
  const other = writer[store.current[readKey[read]!]!]!;
  const begin = graph.begin(reader[read]!);
  const commit = graph.commit(other);
  const orders =
    source === INITIAL
      ? [literals.precedes(begin, commit)]
      : either(candidate, [commit, graph.entry(writer[source]!)], [begin, commit]);
  return [...orders, literals.tookEffect(other) ^ 1];
}

type Edge = readonly [from: number, to: number];

/** Orders two alternative edges. Prefers the previously chosen edge, and then the one closer to the initial order. */
function either({ literals, solver, firstRank }: CandidateOrder, [a, b]: Edge, [c, d]: Edge): number[] {
  const first = literals.precedes(a, b);
  const second = literals.precedes(c, d);
  const wasFirst = solver.wasTrue(first) || solver.wasTrue(second ^ 1);
  const wasSecond = solver.wasTrue(second) || solver.wasTrue(first ^ 1);
  const isCloser = firstRank[a]! - firstRank[b]! <= firstRank[c]! - firstRank[d]!;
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
  const effect = chosen.write === INITIAL ? TRUE : literals.tookEffect(graph.accesses.writer[chosen.write]!);
  return solver.isTrue(effect) ? chosen : [effect, chosen.literal ^ 1];
}

/** Estimates how far events must move for a read to see a write. Writes that have not taken effect come last. */
function costOf(
  { graph, store, rank, isActive, solver }: CandidateOrder,
  read: number,
  { write, literal }: SourceChoice,
): number {
  const { readKey, reader, writer } = graph.accesses;
  const rankOf = (version: number): number => (version === INITIAL ? -1 : rank[graph.commit(writer[version]!)]!);
  if (solver.wasTrue(literal)) return -1;
  if (write !== INITIAL && isActive[writer[write]!] === 0) return 2 * graph.nodeCount - writer[write]!;
  const source = rankOf(write);
  const current = rankOf(store.current[readKey[read]!]!);
  const begin = rank[graph.begin(reader[read]!)]!;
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
    this.#source = candidate.pruning.source.slice();
    this.#choice = new Int32Array(this.#source.length).fill(TRUE);
  }

  /** @returns a clause that the candidate violates, or undefined */
  check(member: number): Clause | undefined {
    const { graph, store, literals } = this.#candidate;
    const { readStart, readKey } = graph.accesses;
    const checkEach = (repairsOf: (read: number) => number[] | undefined): Clause | undefined => {
      for (let read = readStart[member]!; read < readStart[member + 1]!; read++) {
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
        this.#source[read] === store.current[readKey[read]!] ? undefined : this.#hideNewerVersions(read),
      )
    );
  }

  #checkSource(read: number): number[] | undefined {
    const candidate = this.#candidate;
    const { graph, pruning, store } = candidate;
    const { readKey, writer, values } = graph.accesses;
    if (pruning.source[read] === OPEN) {
      const choice = chosenSource(candidate, read);
      if (Array.isArray(choice)) return choice;
      this.#source[read] = choice.write;
      this.#choice[read] = choice.literal;
    }
    const source = this.#source[read]!;
    if (store.incrementOf(source) === undefined) return undefined;
    const value = store.valueOf(source, readKey[read]!);
    if (agrees(values!.results[read], value)) return undefined;
    return [...changeCounter(candidate, read, writer[source]!, store.found[source]!, value), this.#choice[read]! ^ 1];
  }

  /**
   * If the reader also sees the version that overwrote its source, returns the literals that could hide that version.
   * Newer versions need no check, because seeing any of them implies seeing that version too.
   */
  #hideNewerVersions(read: number): number[] | undefined {
    const { graph, store, literals, budget } = this.#candidate;
    const { readKey, reader, writer } = graph.accesses;
    const source = this.#source[read]!;
    let next = store.current[readKey[read]!]!;
    for (; store.previous[next] !== source; budget.stepsLeft--) next = store.previous[next]!;
    const past = this.#searchPast(reader[read]!, writer[next]!);
    if (!past.has(writer[next]!)) return undefined;
    const repairs = [source === INITIAL ? FALSE : literals.precedes(writer[next]!, writer[source]!)];
    for (let t = writer[next]!; t !== reader[read]; t = past.get(t)!.child) {
      const { child, isOverwritten, choice } = past.get(t)!;
      repairs.push(isOverwritten ? literals.precedes(child, t) : choice ^ 1, literals.tookEffect(t) ^ 1);
    }
    return [...repairs, this.#choice[read]! ^ 1];
  }

  /** Collects the members that `member` sees. Stops once it finds `goal`, or has found all members after `goal`. */
  #searchPast(member: number, goal: number): Map<number, Sighting> {
    const { graph, pruning, backward, store, rank, budget } = this.#candidate;
    const { readStart, writeStart, writeKey, writer } = graph.accesses;
    const past = new Map<number, Sighting>([[member, { child: member, isOverwritten: false, choice: TRUE }]]);
    for (const child of past.keys()) {
      const see = (t: number, isOverwritten: boolean, choice: number): void => {
        budget.stepsLeft -= 2;
        if (rank[t]! >= rank[goal]! && !past.has(t)) past.set(t, { child, isOverwritten, choice });
      };
      budget.stepsLeft -= 8;
      for (let e = backward.offsets[child]!; e < backward.offsets[child + 1]!; e++)
        see(backward.targets[e]!, false, TRUE);
      for (let write = writeStart[child]!; write < writeStart[child + 1]!; write++) {
        const version = child === member ? store.current[writeKey[write]!]! : store.previous[write]!;
        if (version !== INITIAL) see(writer[version]!, true, TRUE);
      }
      for (let read = readStart[child]!; read < readStart[child + 1]!; read++)
        if (pruning.source[read] === OPEN && this.#source[read]! >= 0)
          see(writer[this.#source[read]!]!, false, this.#choice[read]!);
      if (past.has(goal)) break;
    }
    return past;
  }
}
