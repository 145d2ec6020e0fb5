import { sameValue } from '../../history/canonical.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { describeStep, describeWrite, ownerOf, stepValueOf } from './describe.ts';
import { agrees } from './key-value/values.ts';
import { type ListVersions, UNREAD } from './list-versions.ts';
import { elementOf, isPrefix, listReadBy, READ, shows, type Transactions, WRITE } from './transactions.ts';

/**
 * A key's final list: the read that returned it, and the most recently invoked append that it contains. Either field is
 * -1 if there is none.
 */
interface FinalList {
  readonly read: number;
  readonly append: number;
}

/**
 * Finds acknowledged appends that the store has lost: the final list of the key lacks them, but contains an append that
 * began after their acknowledgement. Levels without real time allow this, because they may order the append last.
 */
export class LostAppends {
  readonly #transactions: Transactions;
  readonly #versions: ListVersions;
  #lastReads: Int32Array | undefined;
  readonly #finals = new Map<number, FinalList>();

  constructor(transactions: Transactions, versions: ListVersions) {
    this.#transactions = transactions;
    this.#versions = versions;
  }

  /** All lost appends, in the order of their invocations. */
  all(): readonly number[] {
    const { opKind } = this.#transactions;
    const lost: number[] = [];
    for (let op = 0; op < opKind.length; op++) if (opKind[op] === WRITE && this.#isLost(op)) lost.push(op);
    return lost;
  }

  /** Describes how an append was lost. Returns undefined if it was not lost. */
  describe(append: number): Sentence | undefined {
    if (!this.#isLost(append)) return undefined;
    const transactions = this.#transactions;
    const { invokedAt, completedAt, opTransaction, opKey, outcome } = transactions;
    const { read } = this.#finalOf(opKey[append]!);
    const appends = listReadBy(transactions, read).map((element) =>
      this.#versions.appends.find(opKey[append]!, element),
    );
    // When the list is shortened, focus on the first later append, since that is where the gap shows.
    const position = appends.findIndex((op) => {
      const t = opTransaction[op];
      return t !== undefined && outcome[t] !== 'fail' && invokedAt[t]! > completedAt[opTransaction[append]!]!;
    });
    const later = appends[position]!;
    const evidence = sentence`${ownerOf(transactions, read)} ${describeStep(transactions, read, position)}`;
    return sentence`Transaction ${describeWrite(transactions, append)} was acknowledged and then lost: ${evidence}, which omits that element but includes the later append of ${cite.literal(transactions.opValue[later])}.`;
  }

  #isLost(append: number): boolean {
    const { hasRealTime, outcome, opKey, opValue, opTransaction, invokedAt, completedAt, lists } = this.#transactions;
    const writer = opTransaction[append]!;
    if (!hasRealTime || outcome[writer] !== 'ok') return false;
    const { read, append: newest } = this.#finalOf(opKey[append]!);
    if (newest === -1 || invokedAt[opTransaction[newest]!]! < completedAt[writer]!) return false;
    const { longestRead, position } = this.#versions;
    return read === longestRead[opKey[append]!] ? position[append] === UNREAD : !shows(lists, read, opValue[append]);
  }

  #finalOf(key: number): FinalList {
    const known = this.#finals.get(key);
    if (known !== undefined) return known;
    const { lists, opTransaction, outcome } = this.#transactions;
    const last = (this.#lastReads ??= findLastReads(this.#transactions))[key]!;
    const longest = this.#versions.longestRead[key]!;
    // If the last read is a prefix of the longest read, it may just be stale and proves no loss. Use the longest read
    // instead.
    const read = last === -1 || isPrefix(lists, last, longest) ? longest : last;
    let final: FinalList = { read, append: -1 };
    for (let i = 0; read !== -1 && i < lists.length[read]!; i++) {
      const append = this.#versions.appends.find(key, elementOf(lists, lists.codes[lists.start[read]! + i]!));
      // Micro-operations are numbered in the order of invocations.
      if (append > final.append && outcome[opTransaction[append]!] !== 'fail') final = { read, append };
    }
    this.#finals.set(key, final);
    return final;
  }
}

/** For each key, the read that began last, or -1. */
function findLastReads({ opKind, opKey, keys }: Transactions): Int32Array {
  const last = new Int32Array(keys.length).fill(-1);
  for (let op = 0; op < opKind.length; op++) if (opKind[op] === READ) last[opKey[op]!] = op;
  return last;
}

/** Whether the missed write is absent from the stale read and all later reads, and so may be lost. */
export function isNeverRead(transactions: Transactions, write: number, staleRead: number): boolean {
  const { workload, opKind, opKey, opValue, lists } = transactions;
  const written = stepValueOf(transactions, write);
  for (let op = staleRead + 1; op < opKind.length; op++) {
    if (opKind[op] !== READ || opKey[op] !== opKey[write]) continue;
    if (workload === 'list-append' ? shows(lists, op, written) : written === undefined || agrees(opValue[op], written))
      return false;
  }
  return true;
}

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
    const written = stepValueOf(transactions, op);
    // An increment may lead to any value.
    if (written === undefined) sourceEnd[key] = Infinity;
    else if (sameValue(written, stepValueOf(transactions, read)))
      sourceEnd[key] = Math.max(sourceEnd[key]!, outcome[t] === 'ok' ? completedAt[t]! : Infinity);
  }
  const key = latestWrite.findIndex((write, k) => {
    if (write === -1) return false;
    if (isList) return !shows(transactions.lists, lastRead[k]!, stepValueOf(transactions, write));
    const value = stepValueOf(transactions, lastRead[k]!);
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
    const value = stepValueOf(transactions, op);
    return value !== undefined && !sameValue(value, initial[opKey[op]!]);
  });
}
