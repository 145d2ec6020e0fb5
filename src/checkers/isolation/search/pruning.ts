// Settles as much of the version order as possible before the search, as Cobra does (Tan et al., OSDI 2020). If R read
// a key from W, any other writer of that key must come before W or after R. Whenever the graph rules out one of the
// two, the other becomes an edge, which may rule out more.
//
//   T1: write(x, 1), write(y, 1)
//   T2: read(y) = 1, write(x, 2), write(z, 1)
//   T3: read(x) = 1, read(z) = 1
//
// T3 read x from T1, so T2 comes before T1 or after T3. It can't come before T1, from which it read y, so pruning adds
// T3 -rw-> T2. But T3 read z from T2, so the graph now has a cycle, and the history is refuted without a search.

import { firstAtLeast } from '../../../support/binary-search.ts';
import { buildGraph, type EdgeList } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { noteSearchSteps } from '../../core/long-search.ts';
import { sortByKey } from '../access-list.ts';
import { INITIAL, RW, WR, WW } from '../dependencies.ts';
import { Edges } from '../edges.ts';
import { agrees, Increment } from '../key-value/values.ts';
import type { LevelBudget } from '../level-placement.ts';
import { OPEN } from './accesses.ts';
import { BYTES_PER_CLOCK_ENTRY, findChains, VectorClocks } from './clocks.ts';
import { type EventGraph, sortTopologically } from './event-graph.ts';

/** A writer that precedes a reader also precedes the version that the reader saw: a ww edge. */
export const SEEN_BY_READER = 1;
/** A writer that follows a version also follows its readers: an rw edge. */
export const OVERWRITES = 2;
/**
 * Under snapshot isolation, writers of a key cannot overlap. If A begins before B commits, A must also commit before B
 * begins, which adds a ww edge.
 */
const NO_OVERLAP = 3;
/** A read has one possible source left: a wr edge. */
const ONLY_SOURCE = 4;

/** Memory of an edge in the graph, in its reduction and in `Pruning.reasons`, with spare capacity. */
const BYTES_PER_EDGE = 64;

/** The clocks and the derived edges may each use this share of the memory. */
const MEMORY_SHARE = 1 / 4;

export interface PruningOptions {
  readonly maxChains: number;
  /** Members whose reachability matters most. */
  readonly focus?: ReadonlySet<number>;
}

/** Cost of looking up a node in a run. */
const STEPS_PER_RUN = 2;

/**
 * Derives edges that every valid order must respect, and adds them to the graph (Tan et al., Cobra, OSDI 2020). Instead
 * of enumerating all pairs of writers, it uses each read's vector clocks to find the nearest writers on each chain.
 */
export class Pruning {
  readonly graph: EventGraph;
  readonly clocks: VectorClocks;
  readonly writers: KeyWriters;
  /**
   * Working copies of the arrays in `Accesses`, updated as pruning learns which write a read saw and which transactions
   * took effect.
   */
  readonly #source: Int32Array;
  readonly isOptional: Uint8Array;
  /**
   * Records why each edge was derived. The entries correspond to the last edges of the graph. `label` is the rule,
   * `from` is the read (or the earlier write, for NO_OVERLAP), and `to` is the other write.
   */
  readonly reasons: Edges = new Edges();
  /** Edges with the same reachability as the graph. */
  reduced: EdgeList;
  /** A read without a possible source. */
  impossibleRead: number | undefined;
  readonly #steps: StepBudget;
  readonly #maxEdges: number;
  #openReads: Int32Array;
  #openWrites: Int32Array;

  constructor(
    graph: EventGraph,
    { steps, memoryBytes }: LevelBudget,
    { maxChains, focus = new Set() }: PruningOptions,
  ) {
    const { source, isOptional, writes } = graph.accesses;
    const affordable = Math.floor((MEMORY_SHARE * memoryBytes) / BYTES_PER_CLOCK_ENTRY / graph.nodeCount);
    this.graph = graph;
    this.clocks = new VectorClocks(findChains(graph, Math.min(maxChains, affordable), focus), graph.nodeCount);
    this.writers = new KeyWriters(graph, this.clocks);
    this.#source = source.slice();
    this.isOptional = isOptional.slice();
    this.reduced = graph.edges;
    this.#steps = steps;
    this.#maxEdges = (MEMORY_SHARE * memoryBytes) / BYTES_PER_EDGE;
    this.#openReads = source.map((_, read) => read);
    this.#openWrites = new Int32Array(graph.base === 'snapshot-isolation' ? writes.size : 0).map((_, write) => write);
    steps.stepsLeft -= 4 * (graph.edges.size + source.length + writes.size);
  }

  /** The write that a read is known to have seen, or INITIAL, or OPEN. */
  sourceOf(read: number): number {
    return this.#source[read]!;
  }

  /**
   * Derives edges in rounds, until a round finds fewer than `minEdges` or only `reserve` steps are left.
   *
   * @returns false if no valid order exists: the graph has a cycle, or `impossibleRead` is set
   */
  run(minEdges: number, reserve: number): boolean {
    const steps = this.#steps;
    const mayContinue = (): boolean =>
      steps.stepsLeft > reserve && this.reasons.size < this.#maxEdges && this.impossibleRead === undefined;
    for (let isLast = false; ;) {
      const stepsBefore = steps.stepsLeft;
      const edgesBefore = this.reasons.size;
      const forward = buildGraph(this.graph.nodeCount, this.reduced);
      const order = sortTopologically(forward);
      if (order === undefined) return false;
      if (isLast) return true;
      this.reduced = this.clocks.update(order, forward, steps);
      this.#openReads = retain(this.#openReads, (read) => !mayContinue() || this.#checkRead(read));
      this.#openWrites = retain(this.#openWrites, (write) => !mayContinue() || this.#checkWrite(write));
      noteSearchSteps(stepsBefore - steps.stepsLeft);
      if (this.impossibleRead !== undefined) return false;
      isLast = this.reasons.size - edgesBefore < minEdges || !mayContinue();
    }
  }

  /** @returns whether a later round may derive more from the read */
  #checkRead(read: number): boolean {
    if (this.isOptional[this.graph.accesses.reads.ownerOf(read)] === 1) return true;
    if (this.sourceOf(read) !== OPEN) return this.#orderWriters(read);
    const [only, other] = this.writers.possibleSources(read, 2, this.#steps);
    if (only === undefined) this.impossibleRead = read;
    else if (other === undefined) this.#setSource(read, only);
    return true;
  }

  #setSource(read: number, write: number): void {
    const { graph } = this;
    this.#source[read] = write;
    if (write === INITIAL) return void this.#orderWriters(read);
    this.isOptional[graph.accesses.writes.ownerOf(write)] = 0;
    this.#derive(graph.writeEvent(write), graph.readEvent(read), ONLY_SOURCE, read, write);
  }

  /**
   * Derives edges from the rule that any other writer of the key must commit either before the read's source or after
   * the reader begins. Returns whether a later round may derive more.
   */
  #orderWriters(read: number): boolean {
    const { graph, writers, clocks } = this;
    if (graph.base === 'parallel-snapshot-isolation') return false;
    const key = graph.accesses.reads.keyOf(read);
    const source = this.sourceOf(read);
    const begin = graph.readEvent(read);
    const entry = source === INITIAL ? -1 : graph.entry(graph.accesses.writes.ownerOf(source));
    const endRun = writers.endRun(key);
    let isOpen = false;
    this.#steps.stepsLeft -= STEPS_PER_RUN * (endRun - writers.firstRun(key) + 1);
    for (let run = writers.firstRun(key); run < endRun; run++) {
      const chain = writers.chainOf(run);
      if (chain === -1) break;
      const start = writers.startOf(run);
      const end = writers.endOf(run);
      const afterReader = clocks.after(begin, chain);
      // The first write that follows the source must follow the reader too.
      const first = source === INITIAL ? start : writers.firstFrom(run, clocks.after(entry, chain));
      const later = first < end && writers.writeAt(first) === source ? first + 1 : first;
      if (later < end && writers.placeAt(later) < afterReader) {
        const write = writers.writeAt(later);
        this.#derive(begin, graph.writeEvent(write), OVERWRITES, read, write);
      }
      if (first === start) continue;
      // The last write that precedes the reader must precede the source too.
      const beforeSource = clocks.before(entry, chain);
      if (writers.placeAt(first - 1) < beforeSource) continue;
      const unseen = Math.min(first, writers.firstFrom(run, clocks.before(begin, chain)));
      if (unseen > start && writers.placeAt(unseen - 1) >= beforeSource) {
        const write = writers.writeAt(unseen - 1);
        this.#derive(graph.writeEvent(write), entry, SEEN_BY_READER, read, write);
      }
      isOpen ||= unseen < first && writers.placeAt(unseen) < afterReader;
    }
    return isOpen;
  }

  /**
   * Derives edges from the rule that writers of a key cannot overlap. Returns whether a later round may derive more.
   */
  #checkWrite(write: number): boolean {
    const { graph, writers, clocks } = this;
    const { writes } = graph.accesses;
    const member = writes.ownerOf(write);
    if (this.isOptional[member] === 1) return true;
    const key = writes.keyOf(write);
    const begin = graph.begin(member);
    const commit = graph.commit(member);
    const ownChain = clocks.chains.chainOf(begin);
    const endRun = writers.endRun(key);
    let isOpen = false;
    this.#steps.stepsLeft -= STEPS_PER_RUN * (endRun - writers.firstRun(key) + 1);
    for (let run = writers.firstRun(key); run < endRun; run++) {
      const chain = writers.chainOf(run);
      if (chain === -1) break;
      if (chain === ownChain) continue;
      const later = writers.firstFrom(run, clocks.after(begin, chain));
      // `placeAt` gives commit positions. Subtract 1 to get the writer's begin, which directly precedes its commit on
      // the chain.
      if (later < writers.endOf(run) && writers.placeAt(later) - 1 < clocks.after(commit, chain)) {
        const other = writers.writeAt(later);
        this.#derive(commit, graph.begin(writes.ownerOf(other)), NO_OVERLAP, write, other);
      }
      isOpen ||= later > writers.startOf(run) && writers.placeAt(later - 1) >= clocks.before(begin, chain);
    }
    return isOpen;
  }

  #derive(from: number, to: number, rule: number, cause: number, write: number): void {
    const label = rule === ONLY_SOURCE ? WR : rule === OVERWRITES ? RW : WW;
    this.graph.edges.add(from, to, label);
    this.reduced.add(from, to, label);
    this.reasons.add(cause, write, rule);
  }
}

/** Filters in place. */
function retain(items: Int32Array, isKept: (item: number) => boolean): Int32Array {
  let size = 0;
  for (const item of items) if (isKept(item)) items[size++] = item;
  return items.subarray(0, size);
}

/**
 * Indexes each key's writes by chain. A "run" is a key's writes on one chain, in chain order. Writes that aren't on any
 * chain form a final run, with chain -1. A node's vector clocks split each run into writes that precede the node, are
 * concurrent with it, or follow it.
 */
class KeyWriters {
  readonly #firstRun: Int32Array;
  readonly #runChain: Int32Array;
  readonly #runStart: Int32Array;
  readonly #writes: Int32Array;
  readonly #places: Int32Array;
  readonly #graph: EventGraph;
  readonly #clocks: VectorClocks;

  constructor(graph: EventGraph, clocks: VectorClocks) {
    const { writes, dependencies } = graph.accesses;
    const { chains } = clocks;
    const keyCount = dependencies.transactions.keys.length;
    const byKey = sortByKey(chains.members, writes, keyCount, (_, write) => write);
    this.#graph = graph;
    this.#clocks = clocks;
    this.#writes = byKey.values;
    this.#places = new Int32Array(writes.size);
    this.#firstRun = new Int32Array(keyCount + 1);
    this.#runChain = new Int32Array(writes.size);
    this.#runStart = new Int32Array(writes.size + 1);
    let runs = 0;
    for (let key = 0; key < keyCount; key++) {
      for (let entry = byKey.startOf(key); entry < byKey.endOf(key); entry++) {
        const commit = graph.writeEvent(this.writeAt(entry));
        const chain = chains.chainOf(commit);
        this.#places[entry] = chains.placeOf(commit);
        if (entry === byKey.startOf(key) || chain !== this.chainOf(runs - 1)) this.#runChain[runs++] = chain;
        this.#runStart[runs] = entry + 1;
      }
      this.#firstRun[key + 1] = runs;
    }
  }

  /** The runs of a key are `firstRun(key) .. endRun(key) - 1`. */
  firstRun(key: number): number {
    return this.#firstRun[key]!;
  }

  endRun(key: number): number {
    return this.firstRun(key + 1);
  }

  chainOf(run: number): number {
    return this.#runChain[run]!;
  }

  /** The entries of a run are `startOf(run) .. endOf(run) - 1`. */
  startOf(run: number): number {
    return this.#runStart[run]!;
  }

  endOf(run: number): number {
    return this.startOf(run + 1);
  }

  writeAt(entry: number): number {
    return this.#writes[entry]!;
  }

  /** The position of an entry's commit on the chain. */
  placeAt(entry: number): number {
    return this.#places[entry]!;
  }

  /** The first entry of a run whose position is at least `place`, or the end of the run. */
  firstFrom(run: number, place: number): number {
    return firstAtLeast(this.#places, this.startOf(run), this.endOf(run), place);
  }

  /**
   * Returns a key's writes that may commit either before or after the node. Writes that aren't on a chain are always
   * included.
   */
  concurrentWith(key: number, node: number, budget: StepBudget): number[] {
    const found: number[] = [];
    for (let run = this.firstRun(key); run < this.endRun(key); run++) {
      const end = this.#firstAfter(run, node);
      for (let i = this.#firstNotBefore(run, node); i < end; i++) found.push(this.writeAt(i));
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
    const { reads, writes, values, dependencies } = graph.accesses;
    const { results, written } = values!;
    const key = reads.keyOf(read);
    const reader = reads.ownerOf(read);
    const begin = graph.begin(reader);
    const firstRun = this.firstRun(key);
    const endRun = this.endRun(key);
    const latest: number[] = [];
    for (let run = firstRun; run < endRun; run++) {
      const i = this.#firstNotBefore(run, begin);
      if (i > this.startOf(run)) latest.push(graph.writeEvent(this.writeAt(i - 1)));
    }
    const found = latest.length === 0 && agrees(results[read], dependencies.transactions.initial[key]) ? [INITIAL] : [];
    budget.stepsLeft -= 3 * STEPS_PER_RUN * (endRun - firstRun + 1);
    for (let run = firstRun; run < endRun && found.length < limit; run++) {
      const end = this.#firstAfter(run, begin);
      let i = Math.max(this.startOf(run), this.#firstNotBefore(run, begin) - 1);
      for (; i < end && found.length < limit; i++) {
        const write = this.writeAt(i);
        budget.stepsLeft--;
        if (writes.ownerOf(write) === reader) continue;
        if (!(written[write] instanceof Increment) && !agrees(results[read], written[write])) continue;
        const commit = graph.writeEvent(write);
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
    const { chains } = this.#clocks;
    const chain = this.chainOf(run);
    if (chain === -1) return this.startOf(run);
    return this.firstFrom(
      run,
      chain === chains.chainOf(node) ? chains.placeOf(node) : this.#clocks.before(node, chain),
    );
  }

  #firstAfter(run: number, node: number): number {
    const chain = this.chainOf(run);
    return chain === -1 ? this.endOf(run) : this.firstFrom(run, this.#clocks.after(node, chain));
  }
}
