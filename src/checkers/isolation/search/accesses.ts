import { type Dependencies, INITIAL } from '../dependencies.ts';
import { membersOf, READ, type Transactions } from '../transactions.ts';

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
  /** The reads of member t are `readStart[t] .. readStart[t + 1] - 1`; likewise its writes, one for each key. */
  readonly readStart: Int32Array;
  readonly readKey: Int32Array;
  readonly reader: Int32Array;
  /** The write that each read saw, or INITIAL, or OPEN. Reads by or from optional members are OPEN. */
  readonly source: Int32Array;
  readonly writeStart: Int32Array;
  readonly writeKey: Int32Array;
  readonly writer: Int32Array;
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
  const { opStart, opKind, opKey } = transactions;
  const members = membersOf(transactions, (t) => present[t] === 1);
  const { writeOf, ...writes } = collectWrites(transactions, members);
  const capacity = opKind.length - writes.writer.length;
  const readKey = new Int32Array(capacity);
  const reader = new Int32Array(capacity);
  const source = new Int32Array(capacity);
  const readStart = new Int32Array(members.length + 1);
  let size = 0;
  for (let member = 0; member < members.length; member++) {
    const t = members[member]!;
    for (let op = opStart[t]!; op < opStart[t + 1]!; op++) {
      const seen = readsFrom[op]!;
      if (opKind[op] !== READ || seen < INITIAL || (seen !== INITIAL && writeOf[seen] === -1)) continue;
      readKey[size] = opKey[op]!;
      reader[size] = member;
      source[size++] = seen === INITIAL ? INITIAL : writeOf[seen]!;
    }
    readStart[member + 1] = size;
  }
  return {
    dependencies,
    members,
    isOptional: new Uint8Array(members.length),
    readStart,
    readKey: readKey.subarray(0, size),
    reader: reader.subarray(0, size),
    source: source.subarray(0, size),
    ...writes,
  };
}

/** Numbers the writes of the members. `writeOf` maps micro-operations to these numbers, or to -1. */
function collectWrites(
  { opStart, opKind, opKey, keys }: Transactions,
  members: Int32Array,
): Pick<Accesses, 'writeStart' | 'writeKey' | 'writer'> & { readonly writeOf: Int32Array } {
  const writeOf = new Int32Array(opKind.length).fill(-1);
  const latest = new Int32Array(keys.length).fill(-1);
  const writeKey = new Int32Array(opKind.length);
  const writer = new Int32Array(opKind.length);
  const writeStart = new Int32Array(members.length + 1);
  let size = 0;
  for (let member = 0; member < members.length; member++) {
    const t = members[member]!;
    for (let op = opStart[t]!; op < opStart[t + 1]!; op++) {
      if (opKind[op] === READ) continue;
      const key = opKey[op]!;
      if (latest[key]! < writeStart[member]!) {
        writeKey[size] = key;
        writer[size] = member;
        latest[key] = size++;
      }
      writeOf[op] = latest[key]!;
    }
    writeStart[member + 1] = size;
  }
  return { writeOf, writeStart, writeKey: writeKey.subarray(0, size), writer: writer.subarray(0, size) };
}
