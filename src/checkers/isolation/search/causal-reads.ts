import { INITIAL } from '../dependencies.ts';
import { agrees } from '../key-value/values.ts';
import { OPEN } from './accesses.ts';
import type { Candidate } from './candidate.ts';
import { changeCounter } from './counters.ts';
import { chosenSource } from './snapshot-reads.ts';
import { type Clause, FALSE, TRUE } from './solver.ts';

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
  readonly #candidate: Candidate;
  /** For each read that was replayed, its source, and the literal that chose it or TRUE. */
  readonly #source: Int32Array;
  readonly #choice: Int32Array;

  constructor(candidate: Candidate) {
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
