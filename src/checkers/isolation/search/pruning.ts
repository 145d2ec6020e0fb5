import { firstAtLeast } from '../../../support/binary-search.ts';
import { buildGraph, EdgeList } from '../../core/graph/graph.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import { noteSearchSteps } from '../../core/long-search.ts';
import { INITIAL, RW, WR, WW } from '../dependencies.ts';
import { agrees, Increment } from '../key-value/values.ts';
import type { LevelBudget } from '../level-placement.ts';
import { sortByKey } from '../sort-by-key.ts';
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
    this.clocks = new VectorClocks(findChains(graph, Math.min(maxChains, affordable), focus));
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

/**
 * Indexes each key's writes by chain. A "run" is a key's writes on one chain, in chain order. Writes that aren't on any
 * chain form a final run, with chain -1. A node's vector clocks split each run into writes that precede the node, are
 * concurrent with it, or follow it.
 */
class KeyWriters {
  /** The runs of a key are `firstRun[key] .. firstRun[key + 1] - 1`. */
  readonly firstRun: Int32Array;
  readonly runChain: Int32Array;
  /** The entries of a run are `runStart[run] .. runStart[run + 1] - 1`. */
  readonly runStart: Int32Array;
  /** For each entry, the write, and the position of its commit on the chain. */
  readonly writes: Int32Array;
  readonly places: Int32Array;
  readonly #graph: EventGraph;
  readonly #clocks: VectorClocks;

  constructor(graph: EventGraph, clocks: VectorClocks) {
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
function membersByChain(graph: EventGraph, { chains: { chain, place, lengths } }: VectorClocks): Int32Array {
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
