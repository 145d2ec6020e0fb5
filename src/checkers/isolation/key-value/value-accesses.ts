// Prepares a key-value history for the search. Whatever a transaction does to one key amounts to a requirement on the
// value that it found, and a value or an increment that it leaves behind. The reduction is our own.
//
//   steps on x                  must find        leaves
//   write(x, 1), read(x) = 1    anything         1
//   inc(x, 2), inc(x, 3)        null or integer  an increment by 5
//   inc(x, 2), read(x) = 7      5                7
//   read(x) = 1, read(x) = 2    the impossible   nothing
//
// If exactly one write can have produced the value that a read requires, it becomes the read's source. Otherwise the
// source stays open, and the search chooses it.

import { identityOf } from '../../../history/canonical.ts';
import { sentence } from '../../../history/text/sentence.ts';
import { add, isInteger } from '../../core/operations/integer.ts';
import { AccessList } from '../access-list.ts';
import { INITIAL, WR } from '../dependencies.ts';
import { Edges } from '../edges.ts';
import { type Accesses, type AccessValues, OPEN, transactionOfMember } from '../search/accesses.ts';
import { membersOf, type Transactions } from '../transactions.ts';
import { ABSENT, agrees, Increment, ReadCondition } from './values.ts';

export interface ValueAccesses extends Accesses {
  readonly values: AccessValues;
  /** For each read, the first micro-operation that it stands for. */
  readonly readOp: Int32Array;
}

const IMPOSSIBLE = conditionOf(() => false);

/** The requirements and the effect of one transaction on a key, up to some step. */
interface KeyUse {
  /** The first read that constrains the key's incoming value (or -1), and the combined constraint. */
  op: number;
  result: unknown;
  /** Undefined before the first write. An `Increment` is relative to the value that the transaction found. */
  written: unknown;
}

/**
 * The accesses of a key-value history. The steps of a transaction on one key become at most one read and one write, so
 * an increment whose result is read becomes an ordinary write.
 *
 * @param isIgnored whether a read imposes no constraint
 */
export function valueAccesses(transactions: Transactions, isIgnored: (read: number) => boolean): ValueAccesses {
  const isOk = (t: number): boolean => transactions.outcomeOf(t) === 'ok';
  const members = membersOf(
    transactions,
    (t) => isOk(t) || (transactions.outcomeOf(t) === 'info' && !transactions.isReadOnly(t)),
  );
  const reads = new AccessList(members.length, members.length);
  const writes = new AccessList(members.length, members.length);
  const readOp: number[] = [];
  const values = {
    results: [] as unknown[],
    written: [] as unknown[],
    isCounter: new Uint8Array(transactions.keys.length),
  };
  members.forEach((t, member) => {
    const uses = new Map<number, KeyUse>();
    for (let op = transactions.firstOp(t); op < transactions.endOp(t); op++) {
      if (transactions.isRead(op) && isIgnored(op)) continue;
      const key = transactions.keyOf(op);
      const value = transactions.valueOf(op);
      let use = uses.get(key);
      if (use === undefined) uses.set(key, (use = { op: -1, result: undefined, written: undefined }));
      if (transactions.isRead(op)) applyRead(use, op, value === ABSENT ? null : value);
      else applyWrite(use, op, value);
    }
    for (const [key, { op, result, written }] of uses) {
      if (op !== -1) {
        reads.add(key);
        readOp.push(op);
        values.results.push(result);
      }
      if (written === undefined) continue;
      writes.add(key);
      values.written.push(written);
      if (written instanceof Increment) values.isCounter[key] = 1;
    }
    reads.close(member);
    writes.close(member);
  });
  const isOptional = Uint8Array.from(members, (t) => (isOk(t) ? 0 : 1));
  return withSources(transactions, { members, isOptional, reads, writes, readOp: Int32Array.from(readOp), values });
}

function applyRead(use: KeyUse, op: number, result: unknown): void {
  const { written } = use;
  if (written === undefined) return constrain(use, op, result);
  if (!(written instanceof Increment)) return agrees(result, written) ? undefined : constrain(use, op, IMPOSSIBLE);
  const found = isInteger(result) ? add(result, -written.amount) : 0;
  // An increment cannot distinguish 0 from a missing key.
  constrain(use, op, found === 0 ? conditionOf((value) => agrees(result, written.appliedTo(value))) : found);
  if (!(result instanceof ReadCondition)) use.written = result;
}

function applyWrite(use: KeyUse, op: number, value: unknown): void {
  const { written, result } = use;
  if (!(value instanceof Increment)) use.written = value;
  else if (written instanceof Increment) use.written = new Increment(add(written.amount, value.amount));
  else if (written === undefined && (use.op === -1 || result instanceof ReadCondition)) use.written = value;
  else {
    use.written = value.appliedTo(written === undefined ? result : written) ?? null;
    if (use.written === null) constrain(use, op, IMPOSSIBLE);
  }
}

/** Adds a constraint on the value that a transaction found. */
function constrain(use: KeyUse, op: number, result: unknown): void {
  const known = use.result;
  if (use.op === -1) [use.op, use.result] = [op, result];
  else if (!(known instanceof ReadCondition)) use.result = agrees(result, known) ? known : IMPOSSIBLE;
  else if (!(result instanceof ReadCondition)) use.result = known.accepts(result) ? result : IMPOSSIBLE;
  else use.result = conditionOf((value) => known.accepts(value) && result.accepts(value));
}

function conditionOf(accepts: (value: unknown) => boolean): ReadCondition {
  return new ReadCondition((key) => sentence`read ${key}`, accepts);
}

/** Finds the reads whose value has only one source. */
function withSources(
  transactions: Transactions,
  accesses: Omit<ValueAccesses, 'source' | 'dependencies'>,
): ValueAccesses {
  const { members, isOptional, reads, writes, values } = accesses;
  const versions = transactions.initial.map((value) => new Map([[identityOf(value), INITIAL]]));
  values.written.forEach((value, write) => {
    const key = writes.keyOf(write);
    if (values.isCounter[key] === 1) return;
    const ofKey = versions[key]!;
    const identity = identityOf(value);
    ofKey.set(identity, ofKey.has(identity) || isOptional[writes.ownerOf(write)] === 1 ? OPEN : write);
  });
  const edges = new Edges(reads.size);
  const source = new Int32Array(reads.size).map((_, read) => {
    const key = reads.keyOf(read);
    const reader = reads.ownerOf(read);
    const result = values.results[read];
    if (values.isCounter[key] === 1 || result instanceof ReadCondition || isOptional[reader] === 1) return OPEN;
    const version = versions[key]!.get(identityOf(result)) ?? OPEN;
    if (version < 0) return version;
    const writer = writes.ownerOf(version);
    if (writer === reader) return OPEN;
    edges.add(transactionOfMember(accesses, writer), transactionOfMember(accesses, reader), WR);
    return version;
  });
  const present = new Uint8Array(transactions.count);
  for (const t of members) present[t] = 1;
  const dependencies = { transactions, present, readsFrom: new Int32Array(0), edges, nodeCount: transactions.count };
  return { ...accesses, source, dependencies };
}
