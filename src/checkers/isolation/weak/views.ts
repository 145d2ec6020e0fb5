import { firstAtLeast } from '../../../support/binary-search.ts';
import { doubled } from '../../../history/value-column.ts';
import { type Dependencies, INITIAL, UNUSABLE } from '../dependencies.ts';
import { READ, WRITE } from '../transactions.ts';

/**
 * A placeholder key. A list read sees the writers of all its elements, but reads from only the last. Each earlier
 * writer is recorded as an extra read with this key.
 */
export const NO_KEY = -1;

/** Up to this many keys, a linear scan is cheaper than sorting for a binary search. */
const FEW_WRITES = 16;

/** Each transaction's reads and writes, for isolation levels that are defined by which writes a transaction can see. */
export interface Observations {
  readonly dependencies: Dependencies;
  /** Usable reads of transaction t, in program order: `readStart[t] .. readStart[t + 1] - 1`. */
  readonly readStart: Int32Array;
  /** The key, or NO_KEY. */
  readonly readKey: Int32Array;
  /** The transaction that wrote the value, or INITIAL. */
  readonly readWriter: Int32Array;
  /** The distinct keys that transaction t wrote, if it took effect. Sorted if there are more than FEW_WRITES. */
  readonly writeStart: Int32Array;
  readonly writeKey: Int32Array;
}

/**
 * An ordering constraint implied by an isolation level. `reader` could see `seen`'s write to `key`, yet read `before`'s
 * version, so `seen` must precede `before`. If `before` is INITIAL, the constraint can't be met.
 */
export interface ForcedOrder {
  readonly seen: number;
  readonly before: number;
  readonly reader: number;
  readonly key: number;
}

/** Receives the orders that a level forces. Returns false to stop. */
export type EmitOrder = (seen: number, before: number, reader: number, key: number) => boolean;

/** Collects the reads and writes of the transactions that are marked in `dependencies.present`. */
export function observe(dependencies: Dependencies): Observations {
  const { transactions, readsFrom, previousAppend, present } = dependencies;
  const { opStart, opKind, opKey, opTransaction, count } = transactions;
  const readStart = new Int32Array(count + 1);
  const writeStart = new Int32Array(count + 1);
  // Only list reads, which get several entries, can exceed this capacity.
  let readKey = new Int32Array(opKind.length);
  let readWriter = new Int32Array(opKind.length);
  const writeKey = new Int32Array(opKind.length);
  let readCount = 0;
  let writeCount = 0;
  const lastWriter = new Int32Array(transactions.keys.length).fill(-1);
  const seenBy = new Int32Array(previousAppend === undefined ? 0 : count).fill(-1);
  for (let t = 0; t < count; t++) {
    for (let op = opStart[t]!; op < opStart[t + 1]! && present[t] === 1; op++) {
      if (opKind[op] === WRITE) {
        if (lastWriter[opKey[op]!] !== t) writeKey[writeCount++] = opKey[op]!;
        lastWriter[opKey[op]!] = t;
        continue;
      }
      if (opKind[op] !== READ || readsFrom[op] === UNUSABLE) continue;
      const source = readsFrom[op]!;
      if (source !== INITIAL && present[opTransaction[source]!] === 0) continue;
      addRead(opKey[op]!, source === INITIAL ? INITIAL : opTransaction[source]!);
      if (previousAppend === undefined || source === INITIAL) continue;
      for (let append = previousAppend(source); append !== INITIAL; append = previousAppend(append)) {
        const writer = opTransaction[append]!;
        // Stop at an excluded writer: neither it nor any earlier writer can be in a cycle with this reader.
        if (present[writer] === 0) break;
        if (writer === t || seenBy[writer] === t) continue;
        seenBy[writer] = t;
        addRead(NO_KEY, writer);
      }
    }
    if (writeCount - writeStart[t]! > FEW_WRITES) writeKey.subarray(writeStart[t], writeCount).sort();
    readStart[t + 1] = readCount;
    writeStart[t + 1] = writeCount;
  }
  return {
    dependencies,
    readStart,
    readKey: readKey.subarray(0, readCount),
    readWriter: readWriter.subarray(0, readCount),
    writeStart,
    writeKey: writeKey.subarray(0, writeCount),
  };

  function addRead(key: number, writer: number): void {
    if (readCount === readKey.length) {
      readKey = doubled(readKey);
      readWriter = doubled(readWriter);
    }
    readKey[readCount] = key;
    readWriter[readCount++] = writer;
  }
}

/** Whether a transaction wrote a key. */
export function writes({ writeStart, writeKey }: Observations, t: number, key: number): boolean {
  const end = writeStart[t + 1]!;
  let at = writeStart[t]!;
  if (end - at > FEW_WRITES) at = firstAtLeast(writeKey, at, end, key);
  else while (at < end && writeKey[at] !== key) at++;
  return at < end && writeKey[at] === key;
}

/**
 * Emits the ordering constraints of monotonic atomic view: once a transaction has read from a writer, its later reads
 * must see all of that writer's writes, or newer versions.
 *
 * This is AWDIT's read committed algorithm (Møldrup and Pavlogiannis, PLDI 2025). It scans reads backwards and tracks
 * only the next two writers of each key, since the remaining constraints follow by transitivity. O(n^1.5).
 */
export function emitMonotonicViewOrders(observations: Observations, emit: EmitOrder): void {
  const { readStart, readKey, readWriter, writeStart, writeKey, dependencies } = observations;
  const { count, keys } = dependencies.transactions;
  const next = new NextWriters(keys.length);
  const firstRead = new Int32Array(count).fill(-1);
  const keysSeen: number[] = [];
  for (let t = 0; t < count; t++) {
    const start = readStart[t]!;
    const end = readStart[t + 1]!;
    if (end - start < 2) continue;
    for (let r = end - 1; r >= start; r--) if (readWriter[r]! >= 0) firstRead[readWriter[r]!] = r;
    keysSeen.length = 0;
    for (let r = end - 1; r >= start; r--) {
      const seen = readWriter[r]!;
      if (seen >= 0 && firstRead[seen] === r) {
        const fewWrites = writeStart[seen + 1]! - writeStart[seen]! <= keysSeen.length;
        const bound = fewWrites ? writeStart[seen + 1]! : keysSeen.length;
        for (let i = fewWrites ? writeStart[seen]! : 0; i < bound; i++) {
          const key = fewWrites ? writeKey[i]! : keysSeen[i]!;
          if (!fewWrites && !writes(observations, seen, key)) continue;
          const before = next.otherThan(key, t, seen);
          if (before !== undefined && !emit(seen, before, t, key)) return;
        }
      }
      if (readKey[r] !== NO_KEY && next.add(readKey[r]!, t, seen)) keysSeen.push(readKey[r]!);
    }
  }
}

/** For each key, the next two distinct writers that the current transaction reads from. */
class NextWriters {
  readonly #owner: Int32Array;
  readonly #first: Int32Array;
  readonly #second: Int32Array;

  constructor(keyCount: number) {
    this.#owner = new Int32Array(keyCount).fill(-1);
    this.#first = new Int32Array(keyCount);
    this.#second = new Int32Array(keyCount);
  }

  /** @returns whether the transaction accesses the key for the first time */
  add(key: number, owner: number, writer: number): boolean {
    if (this.#owner[key] !== owner) {
      this.#owner[key] = owner;
      this.#first[key] = this.#second[key] = writer;
      return true;
    }
    if (this.#first[key] === writer) return false;
    this.#second[key] = this.#first[key]!;
    this.#first[key] = writer;
    return false;
  }

  otherThan(key: number, owner: number, writer: number): number | undefined {
    if (this.#owner[key] !== owner) return undefined;
    if (this.#first[key] !== writer) return this.#first[key];
    return this.#second[key] === writer ? undefined : this.#second[key];
  }
}

/**
 * Emits the ordering constraints of read atomic: a transaction that reads from a writer must see all of that writer's
 * writes. With `sessions`, it must also see the earlier transactions in its session, as in AWDIT (PLDI 2025). Iterating
 * over the smaller of the two key sets makes this O(n^1.5).
 */
export function emitReadAtomicOrders(observations: Observations, sessions: boolean, emit: EmitOrder): void {
  const { readStart, readKey, readWriter, writeStart, writeKey, dependencies } = observations;
  const { count, process, outcome, keys } = dependencies.transactions;
  const reader = new Int32Array(keys.length).fill(-1);
  const writerRead = new Int32Array(keys.length);
  const visited = new Int32Array(count).fill(-1);
  const lastWriters = new Map<number, Map<number, number>>();
  for (let t = 0; t < count; t++) {
    const start = readStart[t]!;
    const end = readStart[t + 1]!;
    for (let r = end - 1; r >= start; r--) {
      if (readKey[r] === NO_KEY) continue;
      reader[readKey[r]!] = t;
      writerRead[readKey[r]!] = readWriter[r]!;
    }
    for (let r = start; r < end; r++) {
      const seen = readWriter[r]!;
      if (seen < 0 || visited[seen] === t) continue;
      visited[seen] = t;
      const fewWrites = writeStart[seen + 1]! - writeStart[seen]! <= end - start;
      const bound = fewWrites ? writeStart[seen + 1]! : end;
      for (let i = fewWrites ? writeStart[seen]! : start; i < bound; i++) {
        const key = fewWrites ? writeKey[i]! : readKey[i]!;
        if (fewWrites ? reader[key] !== t : !writes(observations, seen, key)) continue;
        if (writerRead[key] !== seen && !emit(seen, writerRead[key]!, t, key)) return;
      }
    }
    if (!sessions || outcome[t] !== 'ok') continue;
    let own = lastWriters.get(process[t]!);
    if (own === undefined) lastWriters.set(process[t]!, (own = new Map()));
    for (let r = start; r < end; r++) {
      const seen = own.get(readKey[r]!);
      if (seen !== undefined && seen !== readWriter[r] && !emit(seen, readWriter[r]!, t, readKey[r]!)) return;
    }
    for (let w = writeStart[t]!; w < writeStart[t + 1]!; w++) own.set(writeKey[w]!, t);
  }
}
