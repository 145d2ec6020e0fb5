import {
  type LogRecord,
  type LogStart,
  NO_PRODUCER,
  type ProducerSnapshot,
  type ProducerStamp,
} from './partition-log.ts';

/** State of a producer, derived from the log. */
interface ProducerState {
  epoch: number;
  nextSequence: number;
  /** Offsets of the records of the current epoch, by sequence number. */
  offsets: Map<number, number>;
  /** The offsets of the records in this producer's open transaction. */
  open: number[];
}

/** A transaction whose marker is in the log. Consumers see its outcome once the marker is committed. */
interface EndedTransaction {
  readonly first: number;
  readonly last: number;
}

/** Verdict on a record's producer epoch and sequence number. */
export type StampVerdict =
  { readonly is: 'next' | 'fenced' | 'out-of-order' } | { readonly is: 'repeated'; readonly offset: number };

/** Sequence numbers and transactions of a partition's producers (KIP-98, KIP-890). */
export class ProducerStates {
  readonly #producers = new Map<number, ProducerState>();
  readonly #aborted = new Set<number>();
  #ended: EndedTransaction[] = [];
  #end = 0;
  #firstOverlap = Infinity;

  /** The offset of the next record. */
  get end(): number {
    return this.#end;
  }

  /**
   * The first offset at which a producer wrote in a new transaction while its previous transaction had no end marker,
   * or Infinity if this never happened. A deposed leader that missed the marker can append such a record, but can never
   * commit it.
   */
  get firstOverlap(): number {
    return this.#firstOverlap;
  }

  /** Updates the state with the next record of the log. */
  apply(record: LogRecord): void {
    const offset = this.#end++;
    const { id, epoch, sequence } = record.producer;
    if (id === NO_PRODUCER.id) return;
    const isNewEpoch = epoch > this.epochOf(id);
    const state = this.#stateOf(id, epoch);
    if (record.type === 'data') {
      if (isNewEpoch && state.open.length > 0) this.#firstOverlap = Math.min(this.#firstOverlap, offset);
      state.nextSequence = sequence + 1;
      state.offsets.set(sequence, offset);
      if (record.isTransactional) state.open.push(offset);
      return;
    }
    const [first] = state.open;
    if (first === undefined) return;
    this.#ended.push({ first, last: offset });
    if (record.type === 'abort') for (const aborted of state.open) this.#aborted.add(aborted);
    state.open = [];
  }

  /** Rebuilds the state from a log. */
  rebuild({ offset, producers }: LogStart, records: readonly LogRecord[]): void {
    this.#producers.clear();
    this.#aborted.clear();
    this.#ended = [];
    this.#end = offset;
    this.#firstOverlap = Infinity;
    for (const { id, epoch, nextSequence, offsets } of producers)
      this.#producers.set(id, { epoch, nextSequence, offsets: new Map(offsets), open: [] });
    for (const record of records) this.apply(record);
  }

  /** A snapshot for an offset at which no transaction is open. */
  snapshot(): ProducerSnapshot {
    return [...this.#producers].map(([id, { epoch, nextSequence, offsets }]) => ({
      id,
      epoch,
      nextSequence,
      offsets: [...offsets],
    }));
  }

  evaluate({ id, epoch, sequence }: ProducerStamp): StampVerdict {
    const state = this.#producers.get(id);
    if (state === undefined || epoch > state.epoch) return { is: sequence === 0 ? 'next' : 'out-of-order' };
    if (epoch < state.epoch) return { is: 'fenced' };
    const offset = state.offsets.get(sequence);
    if (offset !== undefined) return { is: 'repeated', offset };
    return { is: sequence === state.nextSequence ? 'next' : 'out-of-order' };
  }

  /** The highest known epoch of a producer; -1 for an unknown one. */
  epochOf(id: number): number {
    return this.#producers.get(id)?.epoch ?? -1;
  }

  /** The last stable offset: every transaction below it has ended, so consumers may read up to it. */
  lastStableOffset(highWatermark: number): number {
    let stable = highWatermark;
    this.#ended = this.#ended.filter(({ last }) => last >= highWatermark);
    for (const { first } of this.#ended) stable = Math.min(stable, first);
    for (const { open } of this.#producers.values()) stable = Math.min(stable, open[0] ?? stable);
    return stable;
  }

  isAborted(offset: number): boolean {
    return this.#aborted.has(offset);
  }

  #stateOf(id: number, epoch: number): ProducerState {
    const known = this.#producers.get(id);
    if (known?.epoch === epoch) return known;
    const state = { epoch, nextSequence: 0, offsets: new Map<number, number>(), open: known?.open ?? [] };
    this.#producers.set(id, state);
    return state;
  }
}
