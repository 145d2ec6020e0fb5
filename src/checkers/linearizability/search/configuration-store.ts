import { doubled } from '../../../history/value-column.ts';
import { type CrashedCounts, type Cursor, hasBit } from './configuration.ts';
import type { Limit } from './problem.ts';
import { bytesHeld, finishHash, mixHash } from './tables.ts';
import type { ReturnOrder } from './timeline.ts';

// Each arena entry consists of the fields below, a bit set of linearized calls and, for some specs, a bit set of
// overwritten calls. These are pending writes that may have taken effect unobserved, right before another write (see
// `Cursor`). A call's bit in either set is its slot (see `ReturnOrder`).
const RANK = 0;
const STATE = 1;
const CRASHED = 2;
const PARENT = 3;
const ROW = 4;
/** The next entry in the queue of the same priority. */
const NEXT = 5;
/** The next entry that differs only in its crashed and overwritten calls. */
const SIBLING = 6;
const FIELDS = 7;

const NOTHING = -1;
/** The RANK of an entry that was dropped because another entry subsumes it. */
const INCLUDED = -1;
const INITIAL_ENTRIES = 16;
const COMPACT_ENTRIES = 1 << 15;
const CACHED_BUCKETS = 1 << 17;
const WORK_OF_CACHE_MISSES = 24;

/**
 * The set of visited configurations (Lowe 2017), each with its parent, and the queue of those that still have to be
 * expanded. A hash table with open addressing over one array of integers.
 *
 *     client 0   |─ write 2 ─ (crashed)
 *     client 1     |──────── write 2 ────────|
 *     client 2        |─ read 2 ─|
 *
 * Either write can explain the read. After both returns, the two configurations have the same rank, state and
 * linearized calls, so they belong in the same bucket of the table. The one that has not spent the crashed write
 * subsumes the other, and only it is kept. Where neither of two such configurations subsumes the other, for example
 * because they spent crashed writes of different values, they share the bucket as siblings.
 */
export class ConfigurationStore {
  /** The length of the queue. */
  waiting = 0;
  /** Units of work so far. */
  work = 0;
  readonly #words: number;
  readonly #stride: number;
  readonly #crashed: CrashedCounts | undefined;
  readonly #hasOverwriting: boolean;
  readonly #limit: Limit | undefined;
  /** See `Limit`; 0 if the priority of an entry is its rank. */
  readonly #penalty: number;
  /** The newest entry in the queue for each priority. */
  readonly #heads: Int32Array;
  #lowest: number;
  #highest = 0;
  #arena: Int32Array;
  #count = 0;
  #buckets = new Int32Array(2 * INITIAL_ENTRIES).fill(NOTHING);
  #compactAt = COMPACT_ENTRIES;

  /**
   * @param crashed undefined when every call returned
   * @param hasOverwriting whether calls can be overwritten
   */
  constructor(
    { words, returns }: ReturnOrder,
    crashed: CrashedCounts | undefined,
    hasOverwriting: boolean,
    limit: Limit | undefined,
  ) {
    this.#penalty = limit?.kind === 'restricted' && crashed !== undefined ? limit.penalty : 0;
    const highest = returns.length + this.#penalty * (crashed?.totalWeight ?? 0);
    this.#limit = limit;
    this.#words = words;
    this.#hasOverwriting = hasOverwriting;
    this.#stride = FIELDS + (hasOverwriting ? 2 * words : words);
    this.#arena = new Int32Array(this.#stride * INITIAL_ENTRIES);
    this.#heads = new Int32Array(highest + 1).fill(NOTHING);
    this.#lowest = highest;
    this.#crashed = crashed;
  }

  get bytes(): number {
    const arena = bytesHeld(this.#arena, this.#count, this.#arena.length / this.#stride);
    const buckets = bytesHeld(this.#buckets, this.#count, this.#buckets.length / 2);
    return arena + buckets + this.#heads.byteLength + (this.#crashed?.bytes ?? 0);
  }

  rankOf(entry: number): number {
    return this.#arena[entry * this.#stride + RANK]!;
  }

  /** Whether an entry was dropped because a later entry subsumes it. */
  isIncluded(entry: number): boolean {
    return this.rankOf(entry) === INCLUDED;
  }

  stateOf(entry: number): number {
    return this.#arena[entry * this.#stride + STATE]!;
  }

  crashedOf(entry: number): number {
    return this.#arena[entry * this.#stride + CRASHED]!;
  }

  parentOf(entry: number): number {
    return this.#arena[entry * this.#stride + PARENT]!;
  }

  /** The call that led from the parent to the entry; -1 for none. */
  rowOf(entry: number): number {
    return this.#arena[entry * this.#stride + ROW]!;
  }

  isLinearized(entry: number, slot: number): boolean {
    return hasBit(this.#arena, entry * this.#stride + FIELDS, slot);
  }

  isOverwritten(entry: number, slot: number): boolean {
    return this.#hasOverwriting && hasBit(this.#arena, entry * this.#stride + FIELDS + this.#words, slot);
  }

  hasSameLinearized(a: number, b: number): boolean {
    for (let word = 0; word < this.#words; word++)
      if (this.#linearizedWord(a, word) !== this.#linearizedWord(b, word)) return false;
    return true;
  }

  load(entry: number, cursor: Cursor): void {
    cursor.rank = this.rankOf(entry);
    cursor.state = this.stateOf(entry);
    cursor.crashed = this.crashedOf(entry);
    for (let word = 0; word < this.#words; word++) {
      cursor.linearized[word] = this.#linearizedWord(entry, word);
      if (this.#hasOverwriting) cursor.overwritten[word] = this.#overwrittenWord(entry, word);
    }
  }

  /** Adds a configuration to the visited set and the queue. Returns its entry, or -1 if a visited one subsumes it. */
  add(cursor: Cursor, parent: number, row: number): number {
    const { crashed } = cursor;
    const mask = this.#buckets.length - 1;
    // Lookups in a table that exceeds the processor's caches take several times as long.
    this.work += this.#words + (mask > CACHED_BUCKETS ? WORK_OF_CACHE_MISSES : 0);
    let hash = mixHash(cursor.rank, cursor.state);
    for (let word = 0; word < this.#words; word++) hash = mixHash(hash, cursor.linearized[word]!);
    let bucket = finishHash(hash) & mask;
    for (;;) {
      const head = this.#buckets[bucket]!;
      if (head === NOTHING) break;
      if (this.#holds(head, cursor)) {
        if (!this.#makeRoom(head, bucket, cursor)) return NOTHING;
        break;
      }
      bucket = (bucket + 1) & mask;
    }
    // If `#makeRoom` merged the configuration with another, no single call leads to it from its parent, so record no
    // call.
    const entry = this.#append(cursor, parent, cursor.crashed === crashed ? row : NOTHING);
    this.#arena[entry * this.#stride + SIBLING] = this.#buckets[bucket]!;
    this.#buckets[bucket] = entry;
    this.#wait(entry);
    if (this.#count * 2 > mask) this.#rehash(mask * 2 + 2, 0, undefined);
    return entry;
  }

  /** Takes the newest entry of the highest priority from the queue; -1 when the queue is empty. */
  takeLast(): number {
    while (this.waiting > 0) {
      for (; this.#newestAt(this.#highest) === NOTHING; this.work++) this.#highest--;
      const entry = this.#take(this.#highest);
      if (!this.isIncluded(entry)) return entry;
    }
    return NOTHING;
  }

  /**
   * Takes an entry of the lowest rank from the queue; -1 when the queue is empty. Occasionally drops unreachable
   * entries.
   */
  takeFirst(): number {
    while (this.waiting > 0) {
      for (; this.#newestAt(this.#lowest) === NOTHING; this.work++) this.#lowest++;
      if (this.#count > this.#compactAt) this.#compact();
      const entry = this.#take(this.#lowest);
      if (!this.isIncluded(entry)) return entry;
    }
    return NOTHING;
  }

  #newestAt(priority: number): number {
    return this.#heads[priority]!;
  }

  #nextOf(entry: number): number {
    return this.#arena[entry * this.#stride + NEXT]!;
  }

  #siblingOf(entry: number): number {
    return this.#arena[entry * this.#stride + SIBLING]!;
  }

  #linearizedWord(entry: number, word: number): number {
    return this.#arena[entry * this.#stride + FIELDS + word]!;
  }

  #overwrittenWord(entry: number, word: number): number {
    return this.#arena[entry * this.#stride + FIELDS + this.#words + word]!;
  }

  #take(priority: number): number {
    const entry = this.#newestAt(priority);
    this.#heads[priority] = this.#nextOf(entry);
    this.waiting--;
    return entry;
  }

  #wait(entry: number): void {
    const sets = this.#penalty === 0 ? undefined : this.#crashed;
    const unspent = sets === undefined ? 0 : sets.totalWeight - sets.weightOf(this.crashedOf(entry));
    const priority = this.rankOf(entry) + this.#penalty * unspent;
    this.#arena[entry * this.#stride + NEXT] = this.#newestAt(priority);
    this.#heads[priority] = entry;
    this.waiting++;
    if (priority > this.#highest) this.#highest = priority;
    if (priority < this.#lowest) this.#lowest = priority;
  }

  #holds(entry: number, cursor: Cursor): boolean {
    const base = entry * this.#stride;
    if (this.#arena[base + RANK] !== cursor.rank || this.#arena[base + STATE] !== cursor.state) return false;
    for (let word = 0; word < this.#words; word++)
      if (this.#arena[base + FIELDS + word] !== cursor.linearized[word]) return false;
    return true;
  }

  /**
   * Among configurations that differ only in crashed and overwritten calls, A subsumes B if it used fewer crashed calls
   * and has more overwritten calls, since A can then do everything that B can. Returns false if an entry subsumes the
   * new configuration. Otherwise drops the entries that the new configuration subsumes.
   */
  #makeRoom(head: number, bucket: number, cursor: Cursor): boolean {
    for (let entry = head; entry !== NOTHING; entry = this.#siblingOf(entry)) {
      this.work += 2;
      if (this.#comparesOverwritten(entry, cursor, 1) && this.#usedAtMost(this.crashedOf(entry), cursor.crashed))
        return false;
    }
    const sets = this.#crashed;
    const rival = sets && this.#limit ? this.#rivalOf(head, cursor, sets, this.#limit) : NOTHING;
    if (sets !== undefined && rival !== NOTHING) {
      const other = this.crashedOf(rival);
      if (this.#limit?.kind === 'relaxed') cursor.crashed = sets.common(cursor.crashed, other);
      else if (sets.weightOf(cursor.crashed) >= sets.weightOf(other)) return false;
    }
    const { crashed } = cursor;
    let kept = NOTHING;
    for (let entry = head; entry !== NOTHING;) {
      const base = entry * this.#stride;
      const sibling = this.#siblingOf(entry);
      if (
        entry === rival ||
        (this.#usedAtMost(crashed, this.crashedOf(entry)) && this.#comparesOverwritten(entry, cursor, -1))
      )
        this.#arena[base + RANK] = INCLUDED;
      else {
        this.#arena[base + SIBLING] = kept;
        kept = entry;
      }
      entry = sibling;
    }
    this.#buckets[bucket] = kept;
    return true;
  }

  /**
   * If a new configuration would exceed the width limit, picks the stored entry that it competes with. A relaxed search
   * picks the most similar entry, to merge with it. A restricted search picks the entry whose used crashed calls weigh
   * the most, as a candidate for dropping.
   */
  #rivalOf(head: number, cursor: Cursor, sets: CrashedCounts, { width, kind }: Limit): number {
    let rival = NOTHING;
    let best = -Infinity;
    let count = 0;
    for (let entry = head; entry !== NOTHING; entry = this.#siblingOf(entry)) {
      if (!this.#comparesOverwritten(entry, cursor, 1) || !this.#comparesOverwritten(entry, cursor, -1)) continue;
      const spent = this.crashedOf(entry);
      if (this.#usedAtMost(cursor.crashed, spent)) return NOTHING;
      const score = kind === 'relaxed' ? -sets.distance(cursor.crashed, spent) : sets.weightOf(spent);
      if (score > best) [rival, best] = [entry, score];
      count++;
    }
    return count < width ? NOTHING : rival;
  }

  #usedAtMost(fewer: number, more: number): boolean {
    return this.#crashed === undefined || this.#crashed.includes(fewer, more);
  }

  /** Whether the overwritten calls of an entry are a superset of the cursor's (`side` 1), or a subset (-1). */
  #comparesOverwritten(entry: number, cursor: Cursor, side: 1 | -1): boolean {
    if (!this.#hasOverwriting) return true;
    for (let word = 0; word < this.#words; word++) {
      const here = this.#overwrittenWord(entry, word);
      const there = cursor.overwritten[word]!;
      if ((side === 1 ? there & ~here : here & ~there) !== 0) return false;
    }
    return true;
  }

  #append(cursor: Cursor, parent: number, row: number): number {
    const entry = this.#count++;
    const base = entry * this.#stride;
    if (base + this.#stride > this.#arena.length) this.#arena = doubled(this.#arena);
    const arena = this.#arena;
    arena[base + RANK] = cursor.rank;
    arena[base + STATE] = cursor.state;
    arena[base + CRASHED] = cursor.crashed;
    arena[base + PARENT] = parent;
    arena[base + ROW] = row;
    for (let word = 0; word < this.#words; word++) {
      arena[base + FIELDS + word] = cursor.linearized[word]!;
      if (this.#hasOverwriting) arena[base + FIELDS + this.#words + word] = cursor.overwritten[word]!;
    }
    return entry;
  }

  /**
   * Rebuilds the hash table, keeping only entries whose rank is at least `rank`. After a compaction, `moved` maps old
   * entry indices to new ones.
   */
  #rehash(size: number, rank: number, moved: Int32Array | undefined): void {
    const old = this.#buckets;
    this.#buckets = new Int32Array(size).fill(NOTHING);
    for (const head of old) {
      if (head === NOTHING) continue;
      const entry = moved === undefined ? head : moved[head]!;
      if (entry === NOTHING || this.rankOf(entry) < rank) continue;
      let hash = mixHash(this.rankOf(entry), this.stateOf(entry));
      for (let word = 0; word < this.#words; word++) hash = mixHash(hash, this.#linearizedWord(entry, word));
      let bucket = finishHash(hash) & (size - 1);
      while (this.#buckets[bucket] !== NOTHING) bucket = (bucket + 1) & (size - 1);
      this.#buckets[bucket] = entry;
    }
  }

  /**
   * Frees the entries whose rank is below every queued entry's, since the search cannot reach them again. Ancestors of
   * queued entries are kept, because they are needed to reconstruct the linearization. Parents are stored before their
   * children, so one backward pass finds all ancestors.
   */
  #compact(): void {
    const arena = this.#arena;
    const stride = this.#stride;
    const isAncestor = new Uint8Array(this.#count);
    this.#forEachWaiting((entry) => (isAncestor[entry] = 1));
    for (let entry = this.#count - 1; entry >= 0; entry--) {
      const parent = this.parentOf(entry);
      if (isAncestor[entry] === 1 && parent !== NOTHING) isAncestor[parent] = 1;
    }
    const moved = new Int32Array(this.#count).fill(NOTHING);
    let kept = 0;
    for (let entry = 0; entry < this.#count; entry++)
      if (isAncestor[entry] === 1 || this.rankOf(entry) >= this.#lowest) moved[entry] = kept++;
    const renumbered = (entry: number): number => (entry === NOTHING ? NOTHING : moved[entry]!);
    this.#forEachWaiting((entry) => (arena[entry * stride + NEXT] = renumbered(this.#nextOf(entry))));
    for (let entry = 0; entry < this.#count; entry++) {
      if (moved[entry] === NOTHING) continue;
      arena[entry * stride + PARENT] = renumbered(this.parentOf(entry));
      arena[entry * stride + SIBLING] = renumbered(this.#siblingOf(entry));
      arena.copyWithin(renumbered(entry) * stride, entry * stride, (entry + 1) * stride);
    }
    for (let rank = this.#lowest; rank <= this.#highest; rank++) this.#heads[rank] = renumbered(this.#newestAt(rank));
    this.#count = kept;
    this.#rehash(this.#buckets.length, this.#lowest, moved);
    this.#compactAt = Math.max(COMPACT_ENTRIES, kept * 2);
  }

  #forEachWaiting(visit: (entry: number) => void): void {
    for (let rank = this.#lowest; rank <= this.#highest; rank++)
      for (let entry = this.#newestAt(rank); entry !== NOTHING;) {
        const next = this.#nextOf(entry);
        visit(entry);
        entry = next;
      }
  }
}
