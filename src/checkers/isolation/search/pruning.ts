import { buildGraph, EdgeList } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { noteSearchSteps } from '../../core/long-search.ts';
import { INITIAL, RW, WR, WW } from '../dependencies.ts';
import type { LevelBudget } from '../level-placement.ts';
import { OPEN } from './accesses.ts';
import { findChains } from './chains.ts';
import { BYTES_PER_CLOCK_ENTRY, Clocks } from './clocks.ts';
import { type EventGraph, sortTopologically } from './event-graph.ts';
import { KeyWriters, STEPS_PER_RUN } from './key-writers.ts';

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

/**
 * Derives edges that every valid order must respect, and adds them to the graph (Tan et al., Cobra, OSDI 2020). Instead
 * of enumerating all pairs of writers, it uses each read's vector clocks to find the nearest writers on each chain.
 */
export class Pruning {
  readonly graph: EventGraph;
  readonly clocks: Clocks;
  readonly writers: KeyWriters;
  /**
   * Working copies of the arrays in `Accesses`, updated as pruning learns which write a read saw and which transactions
   * took effect.
   */
  readonly source: Int32Array;
  readonly isOptional: Uint8Array;
  /**
   * Records why each edge was derived. The entries correspond to the last edges of the graph. `label` is the rule,
   * `from` is the read (or the earlier write, for NO_OVERLAP), and `to` is the other write.
   */
  readonly reasons: EdgeList = new EdgeList();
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
    const { source, isOptional, writer } = graph.accesses;
    const affordable = Math.floor((MEMORY_SHARE * memoryBytes) / BYTES_PER_CLOCK_ENTRY / graph.nodeCount);
    this.graph = graph;
    this.clocks = new Clocks(findChains(graph, Math.min(maxChains, affordable), focus));
    this.writers = new KeyWriters(graph, this.clocks);
    this.source = source.slice();
    this.isOptional = isOptional.slice();
    this.reduced = graph.edges;
    this.#steps = steps;
    this.#maxEdges = (MEMORY_SHARE * memoryBytes) / BYTES_PER_EDGE;
    this.#openReads = source.map((_, read) => read);
    this.#openWrites = graph.base === 'snapshot-isolation' ? writer.map((_, write) => write) : new Int32Array(0);
    steps.stepsLeft -= 4 * (graph.edges.size + source.length + writer.length);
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
      const order = sortTopologically(buildGraph(this.graph.nodeCount, this.reduced));
      if (order === undefined) return false;
      if (isLast) return true;
      this.reduced = this.clocks.update(order, this.reduced, steps);
      this.#openReads = retain(this.#openReads, (read) => !mayContinue() || this.#checkRead(read));
      this.#openWrites = retain(this.#openWrites, (write) => !mayContinue() || this.#checkWrite(write));
      noteSearchSteps(stepsBefore - steps.stepsLeft);
      if (this.impossibleRead !== undefined) return false;
      isLast = this.reasons.size - edgesBefore < minEdges || !mayContinue();
    }
  }

  /** @returns whether a later round may derive more from the read */
  #checkRead(read: number): boolean {
    if (this.isOptional[this.graph.accesses.reader[read]!] === 1) return true;
    if (this.source[read] !== OPEN) return this.#orderWriters(read);
    const [only, other] = this.writers.possibleSources(read, 2, this.#steps);
    if (only === undefined) this.impossibleRead = read;
    else if (other === undefined) this.#setSource(read, only);
    return true;
  }

  #setSource(read: number, write: number): void {
    const { graph } = this;
    const { reader, writer } = graph.accesses;
    this.source[read] = write;
    if (write === INITIAL) return void this.#orderWriters(read);
    this.isOptional[writer[write]!] = 0;
    this.#derive(graph.commit(writer[write]!), graph.begin(reader[read]!), ONLY_SOURCE, read, write);
  }

  /**
   * Derives edges from the rule that any other writer of the key must commit either before the read's source or after
   * the reader begins. Returns whether a later round may derive more.
   */
  #orderWriters(read: number): boolean {
    const { graph, writers } = this;
    const { readKey, reader, writer } = graph.accesses;
    const { before, after, chains } = this.clocks;
    const { firstRun, runChain, runStart, writes, places } = writers;
    if (graph.base === 'parallel-snapshot-isolation') return false;
    const key = readKey[read]!;
    const source = this.source[read]!;
    const begin = graph.begin(reader[read]!);
    const entry = source === INITIAL ? -1 : graph.entry(writer[source]!);
    const readerRow = begin * chains.count;
    const sourceRow = entry * chains.count;
    let isOpen = false;
    this.#steps.stepsLeft -= STEPS_PER_RUN * (firstRun[key + 1]! - firstRun[key]! + 1);
    for (let run = firstRun[key]!; run < firstRun[key + 1]! && runChain[run] !== -1; run++) {
      const chain = runChain[run]!;
      const first = source === INITIAL ? runStart[run]! : writers.firstFrom(run, after[sourceRow + chain]!);
      const end = runStart[run + 1]!;
      const later = first < end && writes[first] === source ? first + 1 : first;
      if (later < end && places[later]! < after[readerRow + chain]!)
        this.#derive(begin, graph.commit(writer[writes[later]!]!), OVERWRITES, read, writes[later]!);
      if (first === runStart[run] || places[first - 1]! < before[sourceRow + chain]!) continue;
      const unseen = Math.min(first, writers.firstFrom(run, before[readerRow + chain]!));
      if (unseen > runStart[run]! && places[unseen - 1]! >= before[sourceRow + chain]!)
        this.#derive(graph.commit(writer[writes[unseen - 1]!]!), entry, SEEN_BY_READER, read, writes[unseen - 1]!);
      isOpen ||= unseen < first && places[unseen]! < after[readerRow + chain]!;
    }
    return isOpen;
  }

  /**
   * Derives edges from the rule that writers of a key cannot overlap. Returns whether a later round may derive more.
   */
  #checkWrite(write: number): boolean {
    const { graph, writers } = this;
    const { writeKey, writer } = graph.accesses;
    const { before, after, chains } = this.clocks;
    const { firstRun, runChain, runStart, writes, places } = writers;
    if (this.isOptional[writer[write]!] === 1) return true;
    const key = writeKey[write]!;
    const begin = graph.begin(writer[write]!);
    const commit = graph.commit(writer[write]!);
    let isOpen = false;
    this.#steps.stepsLeft -= STEPS_PER_RUN * (firstRun[key + 1]! - firstRun[key]! + 1);
    for (let run = firstRun[key]!; run < firstRun[key + 1]! && runChain[run] !== -1; run++) {
      const chain = runChain[run]!;
      if (chain === chains.chain[begin]) continue;
      const later = writers.firstFrom(run, after[begin * chains.count + chain]!);
      // `places` holds commit positions. Subtract 1 to get the writer's begin, which directly precedes its commit on
      // the chain.
      if (later < runStart[run + 1]! && places[later]! - 1 < after[commit * chains.count + chain]!)
        this.#derive(commit, graph.begin(writer[writes[later]!]!), NO_OVERLAP, write, writes[later]!);
      isOpen ||= later > runStart[run]! && places[later - 1]! >= before[begin * chains.count + chain]!;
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
  for (let i = 0; i < items.length; i++) if (isKept(items[i]!)) items[size++] = items[i]!;
  return items.subarray(0, size);
}
