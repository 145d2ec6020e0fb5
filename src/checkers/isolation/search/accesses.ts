// Reduces a history to what the search for an order needs. A transaction's writes to one key count as one write, since
// others can only see the last. Each read points to its source, the write that it saw. Transactions that took no effect
// are dropped, and the others, the members, are renumbered. The layout is our own.
//
//   transaction                                  member   reads                  writes
//   T1: write(x, 1), write(x, 2), write(y, 1)      0                             0: x, 1: y
//   T2: write(x, 3), which fails
//   T3: read(x) = 2, read(z) = null, write(y, 2)   1      0: x from write 0,     2: y
//                                                         1: z from INITIAL
//
// So `reads.ownerOf(0)` is member 1, `source[0]` is write 0, and `writes.ownerOf(0)` is member 0.

import { AccessList } from '../access-list.ts';
import { type Dependencies, INITIAL } from '../dependencies.ts';
import { membersOf, type Transactions } from '../transactions.ts';

/** The source of a read that several writes may explain. */
export const OPEN = -2;

/**
 * The input of the search: what each transaction read from others and left for others, in columns. The transactions
 * that take part are called members and numbered from 0, in the order of their invocations.
 */
export interface Accesses {
  /** The certain dependencies. They include a wr edge for each read with a known source. */
  readonly dependencies: Dependencies;
  /** The transaction of each member. */
  readonly members: Int32Array;
  /** 1 for members that may or may not have taken effect. Their reads count only if they did. */
  readonly isOptional: Uint8Array;
  /** The reads and writes of each member. A member has one write for each key that it wrote. */
  readonly reads: AccessList;
  readonly writes: AccessList;
  /** The write that each read saw, or INITIAL, or OPEN. Reads by or from optional members are OPEN. */
  readonly source: Int32Array;
  /** Undefined if every source is known. */
  readonly values?: AccessValues;
}

export interface AccessValues {
  /** The result of each read: a value or a `Condition`. */
  readonly results: readonly unknown[];
  /** The value or the `Increment` of each write. */
  readonly written: readonly unknown[];
  /** 1 for keys with an `Increment`. */
  readonly isCounter: Uint8Array;
}

/** The accesses of a history in which the source of each read is known. Omits reads from transactions that are not present. */
export function accessesOf(dependencies: Dependencies): Accesses {
  const { transactions, present, readsFrom } = dependencies;
  const members = membersOf(transactions, (t) => present[t] === 1);
  const { writes, writeOf } = collectWrites(transactions, members);
  const capacity = transactions.opCount - writes.size;
  const reads = new AccessList(members.length, capacity);
  const source = new Int32Array(capacity);
  members.forEach((t, member) => {
    for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++) {
      const seen = readsFrom[op]!;
      if (transactions.isWrite(op) || seen < INITIAL || (seen !== INITIAL && writeOf[seen] === -1)) continue;
      source[reads.add(transactions.keyOf(op))] = seen === INITIAL ? INITIAL : writeOf[seen]!;
    }
    reads.close(member);
  });
  const isOptional = new Uint8Array(members.length);
  return { dependencies, members, isOptional, reads, writes, source: source.subarray(0, reads.size) };
}

/** Numbers the writes of the members. `writeOf` maps micro-operations to these numbers, or to -1. */
function collectWrites(transactions: Transactions, members: Int32Array): { writes: AccessList; writeOf: Int32Array } {
  const writes = new AccessList(members.length, transactions.opCount);
  const writeOf = new Int32Array(transactions.opCount).fill(-1);
  const latest = new Int32Array(transactions.keys.length).fill(-1);
  members.forEach((t, member) => {
    for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++) {
      if (transactions.isRead(op)) continue;
      const key = transactions.keyOf(op);
      const write = latest[key]!;
      const isOwn = write >= writes.startOf(member);
      writeOf[op] = latest[key] = isOwn ? write : writes.add(key);
    }
    writes.close(member);
  });
  return { writes, writeOf };
}

export function transactionOfMember({ members }: Pick<Accesses, 'members'>, member: number): number {
  return members[member]!;
}
