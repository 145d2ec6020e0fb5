import { identityOf } from '../../../history/canonical.ts';
import { add, type Integer } from '../../core/operations/integer.ts';
import { INITIAL, UNUSABLE } from '../dependencies.ts';
import { laterWrites, type Transactions } from '../transactions.ts';
import { ABSENT, agrees, Increment, ReadCondition } from './values.ts';

/** Placeholder for a value that is not known yet, because it depends on a read whose source is undecided. */
const OPEN: unique symbol = Symbol('open');

/** The value of an impossible version: an increment of a string, or increments that depend on each other. */
const IMPOSSIBLE: unique symbol = Symbol('impossible');

/**
 * Which versions a read may see:
 * - `strict` (read atomic and above): the transaction's own last write or, if it has none, any committed version
 * - `loose`: the transaction's own earlier writes, and any committed version
 * - `dirty`: any write at all
 */
export type VersionScope = 'strict' | 'loose' | 'dirty';

const STEPS_PER_CANDIDATE = 5;

/** The writes to one key. */
interface KeyVersions {
  /** Last writes of transactions that may have committed, by the identity of their value. */
  readonly byValue: ReadonlyMap<unknown, readonly number[]>;
  /** The increments among those last writes. */
  readonly increments: readonly number[];
  /** All writes, including those of failed transactions. */
  readonly all: readonly number[];
}

/**
 * Indexes the versions of each key, for histories in which a read's value may not identify its write because values
 * repeat, are deleted or are incremented. A version is represented by its write's micro-operation index, or by INITIAL.
 */
export class Versions {
  readonly transactions: Transactions;
  /** The work done so far, for callers with a step budget. */
  steps = 0;
  readonly #keys: readonly KeyVersions[];
  /** For each micro-operation, its transaction's previous write to the key, or -1. */
  readonly #ownWrite: Int32Array;

  constructor(transactions: Transactions) {
    this.transactions = transactions;
    this.#ownWrite = ownWrites(transactions);
    this.#keys = collect(transactions);
  }

  /** Whether a read saw other transactions' writes, because its transaction had not written the key. */
  isExternal(read: number): boolean {
    return this.#ownWrite[read] === -1;
  }

  isIncremented(key: number): boolean {
    return this.#writesTo(key).all.some((write) => this.transactions.valueOf(write) instanceof Increment);
  }

  /** The previous write of a read's transaction to the key, or -1. */
  ownWrite(read: number): number {
    return this.#ownWrite[read]!;
  }

  /**
   * The value of a version.
   *
   * @param readsFrom for each read the version that it saw, or UNUSABLE if undetermined
   */
  valueOf(version: number, key: number, readsFrom: Int32Array): unknown {
    const { transactions } = this;
    const valueIn = (write: number): unknown =>
      write === INITIAL ? transactions.initial[key] : transactions.valueOf(write);
    let sum: Integer | undefined;
    let origin = version;
    let value = valueIn(origin);
    for (let depth = 0; value instanceof Increment; value = valueIn(origin)) {
      this.steps++;
      if (depth++ > this.#writesTo(key).all.length) return IMPOSSIBLE;
      sum = add(sum ?? 0, value.amount);
      // If an increment is its transaction's first write, its implicit read is the preceding micro-operation.
      origin = this.ownWrite(origin) === -1 ? readsFrom[origin - 1]! : this.ownWrite(origin);
      if (origin === UNUSABLE) return OPEN;
    }
    return sum === undefined ? value : (new Increment(sum).appliedTo(value) ?? IMPOSSIBLE);
  }

  /** Whether `read` may have returned `version`, judging by the values that are known so far. */
  canShow(read: number, version: number, readsFrom: Int32Array): boolean {
    const value = this.valueOf(version, this.transactions.keyOf(read), readsFrom);
    const result = this.transactions.valueOf(read) ?? null;
    // The value is not known yet, but it comes from an increment, so the key must exist.
    if (value === OPEN) return result !== null && result !== ABSENT;
    return value !== IMPOSSIBLE && agrees(result, value);
  }

  /**
   * Returns up to `limit` versions that are consistent with `read` and with all the reads in `others`. The
   * transaction's own writes come first.
   */
  candidates(
    read: number,
    scope: VersionScope,
    readsFrom: Int32Array,
    limit: number,
    others: readonly number[] = [],
  ): number[] {
    const found: number[] = [];
    for (const version of this.#inScope(read, scope)) {
      this.steps += STEPS_PER_CANDIDATE;
      if (!this.canShow(read, version, readsFrom) || !others.every((other) => this.canShow(other, version, readsFrom)))
        continue;
      if (found.push(version) === limit) break;
    }
    return found;
  }

  /** Sorts versions by likelihood. The most likely one was committed last before the read completed. */
  newestFirst(read: number, versions: readonly number[]): readonly number[] {
    const { transactions } = this;
    const until = transactions.completedAt(transactions.transactionOf(read));
    const placeOf = (version: number): number => {
      if (version === INITIAL) return -1;
      const writer = transactions.transactionOf(version);
      const at =
        transactions.outcomeOf(writer) === 'ok' ? transactions.completedAt(writer) : transactions.invokedAt(writer);
      return at < until ? at : -at;
    };
    return versions.toSorted((a, b) => placeOf(b) - placeOf(a));
  }

  /** The versions that a read may see. Other transactions' commits are filtered by the value that was read. */
  *#inScope(read: number, scope: VersionScope): Generator<number> {
    const { transactions } = this;
    const { all, byValue, increments } = this.#writesTo(transactions.keyOf(read));
    if (scope === 'dirty') yield* all;
    else {
      for (let own = this.ownWrite(read); own !== -1; own = this.ownWrite(own)) {
        yield own;
        if (scope === 'strict') return;
      }
      const reader = transactions.transactionOf(read);
      const result = transactions.valueOf(read) === ABSENT ? null : (transactions.valueOf(read) ?? null);
      for (const writes of result instanceof ReadCondition ? byValue.values() : [byValue.get(identityOf(result)) ?? []])
        for (const write of writes) if (transactions.transactionOf(write) !== reader) yield write;
      for (const write of increments) if (transactions.transactionOf(write) !== reader) yield write;
    }
    yield INITIAL;
  }

  #writesTo(key: number): KeyVersions {
    return this.#keys[key]!;
  }
}

function ownWrites(transactions: Transactions): Int32Array {
  const own = new Int32Array(transactions.opCount).fill(-1);
  const last = new Map<number, number>();
  for (let t = 0; t < transactions.count; t++) {
    last.clear();
    for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++) {
      own[op] = last.get(transactions.keyOf(op)) ?? -1;
      if (transactions.isWrite(op)) last.set(transactions.keyOf(op), op);
    }
  }
  return own;
}

function collect(transactions: Transactions): readonly KeyVersions[] {
  const later = laterWrites(transactions);
  const versions = transactions.keys.map(() => ({
    byValue: new Map<unknown, number[]>(),
    increments: [] as number[],
    all: [] as number[],
  }));
  for (let op = 0; op < transactions.opCount; op++) {
    if (transactions.isRead(op)) continue;
    const { byValue, increments, all } = versions[transactions.keyOf(op)]!;
    all.push(op);
    if (transactions.outcomeOfOp(op) === 'fail' || later[op] !== -1) continue;
    const value = transactions.valueOf(op);
    if (value instanceof Increment) increments.push(op);
    else {
      const same = byValue.get(identityOf(value));
      if (same === undefined) byValue.set(identityOf(value), [op]);
      else same.push(op);
    }
  }
  return versions;
}
