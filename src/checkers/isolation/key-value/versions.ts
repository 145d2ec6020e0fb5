import { identityOf } from '../../../history/canonical.ts';
import { INITIAL, UNUSABLE } from '../dependencies.ts';
import type { InitialValues } from '../read-transactions.ts';
import { laterWrite, READ, type Transactions, WRITE } from '../transactions.ts';
import { ABSENT, agrees, Condition, Increment } from './values.ts';

/** The value of a version that depends on a read with an open source. */
export const OPEN: unique symbol = Symbol('open');

/** The value of an impossible version: an increment of a text, or increments that depend on each other. */
const IMPOSSIBLE: unique symbol = Symbol('impossible');

/**
 * The versions that a read may see. `strict` (read atomic and above): versions that others committed, or the
 * transaction's own last write. `loose`: committed versions of others even after an own write. `dirty`: any write.
 */
export type Scope = 'strict' | 'loose' | 'dirty';

/** The writes to one key. */
interface KeyVersions {
  /** Last writes of transactions that may have committed, by the identity of their value. */
  readonly byValue: ReadonlyMap<unknown, readonly number[]>;
  /** The increments among them. */
  readonly increments: readonly number[];
  /** All writes, including those of failed transactions. */
  readonly all: readonly number[];
}

/**
 * The versions of keys whose values may repeat, be deleted or be incremented, so that a read may not identify its
 * write. A version is the number of a write, or INITIAL.
 */
export class Versions {
  readonly transactions: Transactions;
  readonly #initial: InitialValues;
  readonly #keys: readonly KeyVersions[];
  /** For each micro-operation, its transaction's previous write to the key, or -1. */
  readonly #ownWrite: Int32Array;

  constructor(transactions: Transactions, initial: InitialValues) {
    this.transactions = transactions;
    this.#initial = initial;
    this.#ownWrite = ownWrites(transactions);
    this.#keys = collect(transactions);
  }

  /** Whether a read saw the state of others, because its transaction had not written the key. */
  isExternal(read: number): boolean {
    return this.#ownWrite[read] === -1;
  }

  /**
   * The value of a version.
   *
   * @param readsFrom for each read the version that it saw, or UNUSABLE if this is open
   */
  valueOf(version: number, key: number, readsFrom: Int32Array, depth = 0): unknown {
    const { opValue, keys, count } = this.transactions;
    if (version === INITIAL) return this.#initial(keys[key]) ?? null;
    const written = opValue[version];
    if (!(written instanceof Increment)) return written;
    // If an increment is the first write of its transaction, the read that it needs directly precedes it.
    const own = this.#ownWrite[version]!;
    const before = own === -1 ? readsFrom[version - 1]! : own;
    if (before === UNUSABLE) return OPEN;
    if (depth > count) return IMPOSSIBLE;
    const value = this.valueOf(before, key, readsFrom, depth + 1);
    return value === OPEN || value === IMPOSSIBLE ? value : (written.appliedTo(value) ?? IMPOSSIBLE);
  }

  /** Whether a read can have returned a version, as far as values are known. */
  canShow(read: number, version: number, readsFrom: Int32Array): boolean {
    const { opKey, opValue } = this.transactions;
    const value = this.valueOf(version, opKey[read]!, readsFrom);
    const told = opValue[read] ?? null;
    // The result of an increment is a number.
    if (value === OPEN) return told !== null && told !== ABSENT;
    return value !== IMPOSSIBLE && agrees(told, value);
  }

  /** The versions that a read can have seen, starting with those of its own transaction. */
  candidates(read: number, scope: Scope, readsFrom: Int32Array): number[] {
    const own = this.#ownWrite[read]!;
    let versions: number[];
    if (scope === 'dirty') versions = [...this.#keys[this.transactions.opKey[read]!]!.all, INITIAL];
    else if (scope === 'strict' && own !== -1) versions = [own];
    else versions = [...this.#earlierOwn(own), ...this.#committed(read)];
    return versions.filter((version) => this.canShow(read, version, readsFrom));
  }

  /** Sorts versions by likelihood. The most likely one was committed last before the read completed. */
  newestFirst(read: number, versions: readonly number[]): readonly number[] {
    const { opTransaction, outcome, completedAt, invokedAt } = this.transactions;
    const until = completedAt[opTransaction[read]!]!;
    const placeOf = (version: number): number => {
      if (version === INITIAL) return -1;
      const writer = opTransaction[version]!;
      const at = outcome[writer] === 'ok' ? completedAt[writer]! : invokedAt[writer]!;
      return at < until ? at : -at;
    };
    return versions.toSorted((a, b) => placeOf(b) - placeOf(a));
  }

  /** The reads on whose sources the value of what a read saw depends: itself, and those of increments. */
  chainOf(read: number, readsFrom: Int32Array): readonly number[] {
    const chain = new Set<number>([read]);
    for (let version = readsFrom[read]!; this.transactions.opValue[version] instanceof Increment;) {
      const own = this.#ownWrite[version]!;
      const before = version - 1;
      if (own === -1 && chain.has(before)) break;
      if (own === -1) chain.add(before);
      version = own === -1 ? readsFrom[before]! : own;
    }
    return [...chain];
  }

  #earlierOwn(write: number): number[] {
    return write === -1 ? [] : [write, ...this.#earlierOwn(this.#ownWrite[write]!)];
  }

  /** The versions that others may have committed, filtered by the value that was read. */
  #committed(read: number): number[] {
    const { opKey, opValue, opTransaction } = this.transactions;
    const { byValue, increments } = this.#keys[opKey[read]!]!;
    const told = opValue[read] === ABSENT ? null : (opValue[read] ?? null);
    const writes = told instanceof Condition ? [...byValue.values()].flat() : (byValue.get(identityOf(told)) ?? []);
    const others = [...writes, ...increments].filter((write) => opTransaction[write] !== opTransaction[read]);
    return [...others, INITIAL];
  }
}

function ownWrites({ opStart, opKind, opKey, count }: Transactions): Int32Array {
  const own = new Int32Array(opKind.length).fill(-1);
  const last = new Map<number, number>();
  for (let t = 0; t < count; t++) {
    last.clear();
    for (let op = opStart[t]!; op < opStart[t + 1]!; op++) {
      own[op] = last.get(opKey[op]!) ?? -1;
      if (opKind[op] === WRITE) last.set(opKey[op]!, op);
    }
  }
  return own;
}

function collect(transactions: Transactions): readonly KeyVersions[] {
  const { opKind, opKey, opValue, opTransaction, outcome, keys } = transactions;
  const versions = keys.map(() => ({
    byValue: new Map<unknown, number[]>(),
    increments: [] as number[],
    all: [] as number[],
  }));
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] === READ) continue;
    const { byValue, increments, all } = versions[opKey[op]!]!;
    all.push(op);
    if (outcome[opTransaction[op]!] === 'fail' || laterWrite(transactions, op) !== -1) continue;
    const value = opValue[op];
    if (value instanceof Increment) increments.push(op);
    else {
      const same = byValue.get(identityOf(value));
      if (same === undefined) byValue.set(identityOf(value), [op]);
      else same.push(op);
    }
  }
  return versions;
}
