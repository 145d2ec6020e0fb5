import { firstAtLeast } from '../../../support/binary-search.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { INITIAL } from '../dependencies.ts';
import { agrees, Increment } from '../key-value/values.ts';
import { sortByKey } from '../sort-by-key.ts';
import type { Clocks } from './clocks.ts';
import type { EventGraph } from './event-graph.ts';

/** Cost of looking up a node in a run. */
export const STEPS_PER_RUN = 2;

/**
 * Indexes each key's writes by chain. A "run" is a key's writes on one chain, in chain order. Writes that aren't on any
 * chain form a final run, with chain -1. A node's vector clocks split each run into writes that precede the node, are
 * concurrent with it, or follow it.
 */
export class KeyWriters {
  /** The runs of a key are `firstRun[key] .. firstRun[key + 1] - 1`. */
  readonly firstRun: Int32Array;
  readonly runChain: Int32Array;
  /** The entries of a run are `runStart[run] .. runStart[run + 1] - 1`. */
  readonly runStart: Int32Array;
  /** For each entry, the write, and the position of its commit on the chain. */
  readonly writes: Int32Array;
  readonly places: Int32Array;
  readonly #graph: EventGraph;
  readonly #clocks: Clocks;

  constructor(graph: EventGraph, clocks: Clocks) {
    const { writeStart, writeKey, writer, dependencies } = graph.accesses;
    const { chain, place } = clocks.chains;
    const keyCount = dependencies.transactions.keys.length;
    this.#graph = graph;
    this.#clocks = clocks;
    const { start, values } = sortByKey(
      membersByChain(graph, clocks),
      writeStart,
      writeKey,
      keyCount,
      (_, write) => write,
    );
    this.writes = values;
    this.places = new Int32Array(writeKey.length);
    this.firstRun = new Int32Array(keyCount + 1);
    this.runChain = new Int32Array(writeKey.length);
    this.runStart = new Int32Array(writeKey.length + 1);
    let runs = 0;
    for (let key = 0, i = 0; key < keyCount; key++) {
      for (const first = i; i < start[key + 1]!; i++) {
        const commit = graph.commit(writer[this.writes[i]!]!);
        this.places[i] = place[commit]!;
        if (i === first || chain[commit] !== this.runChain[runs - 1]) this.runChain[runs++] = chain[commit]!;
        this.runStart[runs] = i + 1;
      }
      this.firstRun[key + 1] = runs;
    }
  }

  /** The first entry of a run whose position is at least `place`, or the end of the run. */
  firstFrom(run: number, place: number): number {
    return firstAtLeast(this.places, this.runStart[run]!, this.runStart[run + 1]!, place);
  }

  /**
   * Returns a key's writes that may commit either before or after the node. Writes that aren't on a chain are always
   * included.
   */
  concurrentWith(key: number, node: number, budget: StepBudget): number[] {
    const found: number[] = [];
    for (let run = this.firstRun[key]!; run < this.firstRun[key + 1]!; run++) {
      const end = this.#firstAfter(run, node);
      for (let i = this.#firstNotBefore(run, node); i < end; i++) found.push(this.writes[i]!);
      budget.stepsLeft -= STEPS_PER_RUN;
    }
    budget.stepsLeft -= found.length;
    return found;
  }

  /**
   * Returns up to `limit` writes (or INITIAL) that an unresolved read may have seen. A candidate must be able to
   * produce the value read, must not come after the read, and must not be overwritten before the read.
   */
  possibleSources(read: number, limit: number, budget: StepBudget): number[] {
    const graph = this.#graph;
    const { readKey, reader, writer, values, dependencies } = graph.accesses;
    const { results, written } = values!;
    const key = readKey[read]!;
    const begin = graph.begin(reader[read]!);
    const firstRun = this.firstRun[key]!;
    const endRun = this.firstRun[key + 1]!;
    const latest: number[] = [];
    for (let run = firstRun; run < endRun; run++) {
      const i = this.#firstNotBefore(run, begin);
      if (i > this.runStart[run]!) latest.push(graph.commit(writer[this.writes[i - 1]!]!));
    }
    const found = latest.length === 0 && agrees(results[read], dependencies.transactions.initial[key]) ? [INITIAL] : [];
    budget.stepsLeft -= 3 * STEPS_PER_RUN * (endRun - firstRun + 1);
    for (let run = firstRun; run < endRun && found.length < limit; run++) {
      const end = this.#firstAfter(run, begin);
      let i = Math.max(this.runStart[run]!, this.#firstNotBefore(run, begin) - 1);
      for (; i < end && found.length < limit; i++) {
        const write = this.writes[i]!;
        budget.stepsLeft--;
        if (writer[write] === reader[read]) continue;
        if (!(written[write] instanceof Increment) && !agrees(results[read], written[write])) continue;
        const commit = graph.commit(writer[write]!);
        budget.stepsLeft -= latest.length >> 1;
        if (!this.#clocks.reaches(begin, commit) && !this.#isOverwritten(commit, latest)) found.push(write);
      }
    }
    return found;
  }

  #isOverwritten(commit: number, latest: readonly number[]): boolean {
    for (const other of latest) if (other !== commit && this.#clocks.reaches(commit, other)) return true;
    return false;
  }

  #firstNotBefore(run: number, node: number): number {
    const { before, chains } = this.#clocks;
    const chain = this.runChain[run]!;
    if (chain === -1) return this.runStart[run]!;
    return this.firstFrom(
      run,
      chain === chains.chain[node] ? chains.place[node]! : before[node * chains.count + chain]!,
    );
  }

  #firstAfter(run: number, node: number): number {
    const { after, chains } = this.#clocks;
    const chain = this.runChain[run]!;
    return chain === -1 ? this.runStart[run + 1]! : this.firstFrom(run, after[node * chains.count + chain]!);
  }
}

/** Sorts the transactions by chain and position. Transactions that aren't on a chain come last. */
function membersByChain(graph: EventGraph, { chains: { chain, place, lengths } }: Clocks): Int32Array {
  const offsets = [0];
  for (const length of lengths) offsets.push(offsets.at(-1)! + length);
  const sorted = new Int32Array(graph.accesses.members.length);
  // Chain positions are measured in events, so convert them to transaction positions with `memberOf`.
  let loose = graph.memberOf(offsets.at(-1)!);
  for (let t = 0; t < sorted.length; t++) {
    const begin = graph.begin(t);
    sorted[chain[begin] === -1 ? loose++ : graph.memberOf(offsets[chain[begin]!]! + place[begin]!)] = t;
  }
  return sorted;
}
