import { sameValue } from '../../history/canonical.ts';
import { type Sentence, sentence } from '../../history/text/sentence.ts';
import { describeStep, describeWrite, ownerOf, valueOf } from './describe.ts';
import { READ, shows, type Transactions } from './transactions.ts';

/**
 * Describes the first key whose last read is missing an earlier acknowledged write. The write is lost unless the read
 * was stale, and the history can't tell which. Levels without real time allow both. O(n).
 */
export function describeMissingAtEnd(transactions: Transactions): Sentence | undefined {
  const { hasRealTime, keys, opKind, opKey, opTransaction, outcome, invokedAt, completedAt } = transactions;
  if (!hasRealTime) return undefined;
  const lastRead = new Int32Array(keys.length).fill(-1);
  const lastWriter = new Int32Array(keys.length).fill(-1);
  for (let op = 0; op < opKind.length; op++) {
    if (opKind[op] !== READ) lastWriter[opKey[op]!] = opTransaction[op]!;
    else if (lastWriter[opKey[op]!] !== opTransaction[op]) lastRead[opKey[op]!] = op;
  }
  const isList = transactions.workload === 'list-append';
  const latestWrite = new Int32Array(keys.length).fill(-1);
  /**
   * For each register, the latest history position at which the value of its last read may have been written, or -1 if
   * nobody wrote that value.
   */
  const sourceEnd = new Float64Array(keys.length).fill(-1);
  for (let op = 0; op < opKind.length; op++) {
    const key = opKey[op]!;
    const t = opTransaction[op]!;
    const read = lastRead[key]!;
    if (opKind[op] === READ || read === -1 || outcome[t] === 'fail') continue;
    if (outcome[t] === 'ok' && completedAt[t]! < invokedAt[opTransaction[read]!]!) latestWrite[key] = op;
    if (isList) continue;
    const written = valueOf(transactions, op);
    // An increment may lead to any value.
    if (written === undefined) sourceEnd[key] = Infinity;
    else if (sameValue(written, valueOf(transactions, read)))
      sourceEnd[key] = Math.max(sourceEnd[key]!, outcome[t] === 'ok' ? completedAt[t]! : Infinity);
  }
  const key = latestWrite.findIndex((write, k) => {
    if (write === -1) return false;
    if (isList) return !shows(transactions.lists, lastRead[k]!, valueOf(transactions, write));
    const value = valueOf(transactions, lastRead[k]!);
    if (value === undefined) return false;
    if (sourceEnd[k] === -1) return sameValue(value, transactions.initial[k]);
    return sourceEnd[k]! < invokedAt[opTransaction[write]!]!;
  });
  if (key === -1) return undefined;
  const read = lastRead[key]!;
  const last = isList ? transactions.lists.length[read]! - 1 : undefined;
  return sentence`Transaction ${describeWrite(transactions, latestWrite[key]!)} was acknowledged, but is missing from the last read of that key: ${ownerOf(transactions, read)} began later and ${describeStep(transactions, read, last)}. The write is lost, unless that read was stale.`;
}

/** Whether any write had a visible effect: it was acknowledged, or a read returned a non-initial value. */
export function hasEffectiveWrite(transactions: Transactions): boolean {
  const { workload, opKind, opKey, opTransaction, outcome, lists, initial } = transactions;
  return opKind.some((kind, op) => {
    if (kind !== READ) return outcome[opTransaction[op]!] === 'ok';
    if (workload === 'list-append') return lists.length[op]! > 0;
    const value = valueOf(transactions, op);
    return value !== undefined && !sameValue(value, initial[opKey[op]!]);
  });
}
