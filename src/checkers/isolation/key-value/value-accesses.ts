import { identityOf } from '../../../history/canonical.ts';
import { sentence } from '../../../history/text/sentence.ts';
import { EdgeList } from '../../core/graph/graph.ts';
import { add, isInteger } from '../../core/operations/integer.ts';
import { INITIAL, WR } from '../dependencies.ts';
import { type Accesses, type AccessValues, OPEN } from '../search/accesses.ts';
import { membersOf, READ, type Transactions } from '../transactions.ts';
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
  const { outcome, opStart, opKind, opKey, opValue, keys } = transactions;
  const hasWrites = (t: number): boolean => opKind.subarray(opStart[t], opStart[t + 1]).some((kind) => kind !== READ);
  const members = membersOf(transactions, (t) => outcome[t] === 'ok' || (outcome[t] === 'info' && hasWrites(t)));
  const readStart = new Int32Array(members.length + 1);
  const writeStart = new Int32Array(members.length + 1);
  const [readOp, reader, writeKey, writer]: [number[], number[], number[], number[]] = [[], [], [], []];
  const values = { results: [] as unknown[], written: [] as unknown[], isCounter: new Uint8Array(keys.length) };
  members.forEach((t, member) => {
    const uses = new Map<number, KeyUse>();
    for (let op = opStart[t]!; op < opStart[t + 1]!; op++) {
      if (opKind[op] === READ && isIgnored(op)) continue;
      let use = uses.get(opKey[op]!);
      if (use === undefined) uses.set(opKey[op]!, (use = { op: -1, result: undefined, written: undefined }));
      if (opKind[op] === READ) applyRead(use, op, opValue[op] === ABSENT ? null : opValue[op]);
      else applyWrite(use, op, opValue[op]);
    }
    for (const [key, { op, result, written }] of uses) {
      if (op !== -1) {
        readOp.push(op);
        reader.push(member);
        values.results.push(result);
      }
      if (written === undefined) continue;
      writeKey.push(key);
      writer.push(member);
      values.written.push(written);
      if (written instanceof Increment) values.isCounter[key] = 1;
    }
    readStart[member + 1] = reader.length;
    writeStart[member + 1] = writer.length;
  });
  return withSources(transactions, {
    members,
    isOptional: Uint8Array.from(members, (t) => (outcome[t] === 'ok' ? 0 : 1)),
    readStart,
    readOp: Int32Array.from(readOp),
    readKey: Int32Array.from(readOp, (op) => opKey[op]!),
    reader: Int32Array.from(reader),
    writeStart,
    writeKey: Int32Array.from(writeKey),
    writer: Int32Array.from(writer),
    values,
  });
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
  const { members, isOptional, readKey, reader, writeKey, writer, values } = accesses;
  const versions = transactions.initial.map((value) => new Map([[identityOf(value), INITIAL]]));
  writeKey.forEach((key, write) => {
    if (values.isCounter[key] === 1) return;
    const identity = identityOf(values.written[write]);
    versions[key]!.set(identity, versions[key]!.has(identity) || isOptional[writer[write]!] === 1 ? OPEN : write);
  });
  const edges = new EdgeList(reader.length);
  const source = readKey.map((key, read) => {
    const result = values.results[read];
    if (values.isCounter[key] === 1 || result instanceof ReadCondition || isOptional[reader[read]!] === 1) return OPEN;
    const version = versions[key]!.get(identityOf(result)) ?? OPEN;
    if (version < 0) return version;
    if (writer[version] === reader[read]) return OPEN;
    edges.add(members[writer[version]!]!, members[reader[read]!]!, WR);
    return version;
  });
  const present = new Uint8Array(transactions.count);
  for (const t of members) present[t] = 1;
  const dependencies = { transactions, present, readsFrom: new Int32Array(0), edges, nodeCount: transactions.count };
  return { ...accesses, source, dependencies };
}
