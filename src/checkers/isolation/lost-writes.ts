// Looks for acknowledged writes that the store has lost. Levels without real time may allow that, but users want to
// know anyway, so the verdict carries a warning. If a read that is marked `final?` lacks such a write, it is a violation. The rules are our own. Here, each transaction completes before the
// next begins:
//
//   T1: append(x, 1)
//   T2: append(x, 2)
//   T3: read(x) = [2]
//
// The history is serializable, in the order T2, T3, T1. But T3's read can't just be stale, since it includes an append
// that began after T1 was acknowledged: 1 is lost. Without T2, and with an empty read, 1 would only be missing at the
// end, and the warning would say that the read may have been stale.

import { identityOf, sameValue } from '../../history/canonical.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import type { Holds, Violated } from '../core/verdict.ts';
import { describeStep, describeWrite, ownerOf, stepValueOf } from './describe.ts';
import { agrees } from './key-value/values.ts';
import type { ListVersions } from './list-versions.ts';
import type { Transactions } from './transactions.ts';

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
    const transactions = this.#transactions;
    const lost: number[] = [];
    for (let op = 0; op < transactions.opCount; op++) if (transactions.isWrite(op) && this.#isLost(op)) lost.push(op);
    return lost;
  }

  /** Describes how an append was lost. Returns undefined if it was not lost. */
  describe(append: number): Sentence | undefined {
    if (!this.#isLost(append)) return undefined;
    const transactions = this.#transactions;
    const key = transactions.keyOf(append);
    const { read } = this.#finalOf(key);
    const appends = transactions.lists.listOf(read).map((element) => this.#versions.appendOf(key, element));
    // When the list is shortened, focus on the first later append, since that is where the gap shows.
    const position = appends.findIndex(
      (op) => op !== -1 && transactions.outcomeOfOp(op) !== 'fail' && beganAfter(transactions, op, append),
    );
    const later = appends[position]!;
    const evidence = sentence`${ownerOf(transactions, read)} ${describeStep(transactions, read, position)}`;
    return sentence`Transaction ${describeWrite(transactions, append)} was acknowledged and then lost: ${evidence}, which omits that element but includes the later append of ${cite.literal(transactions.valueOf(later))}.`;
  }

  #isLost(append: number): boolean {
    const transactions = this.#transactions;
    if (!transactions.hasRealTime || transactions.outcomeOfOp(append) !== 'ok') return false;
    const key = transactions.keyOf(append);
    const { read, append: newest } = this.#finalOf(key);
    if (newest === -1 || !beganAfter(transactions, newest, append)) return false;
    return read === this.#versions.longestRead(key)
      ? this.#versions.isUnread(append)
      : !transactions.lists.shows(read, transactions.valueOf(append));
  }

  #finalOf(key: number): FinalList {
    const known = this.#finals.get(key);
    if (known !== undefined) return known;
    const transactions = this.#transactions;
    const { lists } = transactions;
    const last = (this.#lastReads ??= findLastReads(transactions))[key]!;
    const longest = this.#versions.longestRead(key);
    // If the last read is a prefix of the longest read, it may just be stale and proves no loss. Use the longest read
    // instead.
    const read = last === -1 || lists.isPrefix(last, longest) ? longest : last;
    let final: FinalList = { read, append: -1 };
    for (let i = 0; read !== -1 && i < lists.lengthOf(read); i++) {
      const append = this.#versions.appendOf(key, lists.elementAt(read, i));
      // Micro-operations are numbered in the order of invocations.
      if (append > final.append && transactions.outcomeOfOp(append) !== 'fail') final = { read, append };
    }
    this.#finals.set(key, final);
    return final;
  }
}

/** Whether the transaction of `op` began after the transaction of `other` had completed. */
function beganAfter(transactions: Transactions, op: number, other: number): boolean {
  return (
    transactions.invokedAt(transactions.transactionOf(op)) > transactions.completedAt(transactions.transactionOf(other))
  );
}

/** For each key, the read that began last, or -1. */
function findLastReads(transactions: Transactions): Int32Array {
  const last = new Int32Array(transactions.keys.length).fill(-1);
  for (let op = 0; op < transactions.opCount; op++) if (transactions.isRead(op)) last[transactions.keyOf(op)] = op;
  return last;
}

/** Whether the missed write is absent from the stale read and all later reads, and so may be lost. */
export function isNeverRead(transactions: Transactions, write: number, staleRead: number): boolean {
  const key = transactions.keyOf(write);
  const written = stepValueOf(transactions, write);
  const showsWrite = (read: number): boolean =>
    transactions.workload === 'list-append'
      ? transactions.lists.shows(read, written)
      : written === undefined || agrees(transactions.valueOf(read), written);
  for (let op = staleRead + 1; op < transactions.opCount; op++)
    if (transactions.isRead(op) && transactions.keyOf(op) === key && showsWrite(op)) return false;
  return true;
}

/** How the history of a key ends. Each field is -1 if there is none. */
interface KeyEnd {
  lastWriter: number;
  /** The last read, apart from those that follow their transaction's own write. */
  read: number;
  /** The last write that was acknowledged before that read began. */
  write: number;
  /** For a register, the latest history position at which the value of that read may have been written. */
  sourceEnd: number;
}

/**
 * Describes the first key whose last read is missing an earlier acknowledged write. The write is lost unless the read
 * was stale, and the history can't tell which. Levels without real time allow both. O(n).
 */
export function describeMissingAtEnd(transactions: Transactions): Sentence | undefined {
  const { hasRealTime, keys, opCount, lists } = transactions;
  if (!hasRealTime) return undefined;
  const ends = keys.map((): KeyEnd => ({ lastWriter: -1, read: -1, write: -1, sourceEnd: -1 }));
  for (let op = 0; op < opCount; op++) {
    const end = ends[transactions.keyOf(op)]!;
    const t = transactions.transactionOf(op);
    if (transactions.isWrite(op)) end.lastWriter = t;
    else if (end.lastWriter !== t) end.read = op;
  }
  const isList = transactions.workload === 'list-append';
  for (let op = 0; op < opCount; op++) {
    if (transactions.isRead(op)) continue;
    const end = ends[transactions.keyOf(op)]!;
    const t = transactions.transactionOf(op);
    const outcome = transactions.outcomeOf(t);
    if (end.read === -1 || outcome === 'fail') continue;
    if (outcome === 'ok' && beganAfter(transactions, end.read, op)) end.write = op;
    if (isList) continue;
    const written = stepValueOf(transactions, op);
    // An increment may lead to any value.
    if (written === undefined) end.sourceEnd = Infinity;
    else if (sameValue(written, stepValueOf(transactions, end.read)))
      end.sourceEnd = Math.max(end.sourceEnd, outcome === 'ok' ? transactions.completedAt(t) : Infinity);
  }
  const missing = ends.find(({ read, write, sourceEnd }, key) => {
    if (write === -1) return false;
    if (isList) return !lists.shows(read, stepValueOf(transactions, write));
    const value = stepValueOf(transactions, read);
    if (value === undefined) return false;
    if (sourceEnd === -1) return sameValue(value, transactions.initial[key]);
    return sourceEnd < transactions.invokedAt(transactions.transactionOf(write));
  });
  if (missing === undefined) return undefined;
  const { read, write } = missing;
  const last = isList ? lists.lengthOf(read) - 1 : undefined;
  return sentence`Transaction ${describeWrite(transactions, write)} was acknowledged, but is missing from the last read of that key: ${ownerOf(transactions, read)} began later and ${describeStep(transactions, read, last)}. The write is lost, unless that read was stale.`;
}

const HINT_ON_STALE = 'if the store need never catch up, remove the marks, or set `allowStaleFinalReads`';

/** A level may allow stale reads, but a read that is marked `final?` must reflect every acknowledged write. */
export function withFinalReads(verdict: Holds, transactions: Transactions): Holds | Violated {
  if (transactions.finalInvocations.size === 0 || !transactions.hasRealTime) return verdict;
  const ops = Array.from({ length: transactions.opCount }, (_, op) => op);
  const writes = ops.filter((op) => transactions.isWrite(op) && transactions.outcomeOfOp(op) !== 'fail');
  const writesByKey = Map.groupBy(writes, (op) => transactions.keyOf(op));
  const findings = new Findings();
  for (const read of ops) {
    const position = transactions.invokedAt(transactions.transactionOf(read));
    if (!transactions.isRead(read) || !transactions.finalInvocations.has(position)) continue;
    const own = writesByKey.get(transactions.keyOf(read)) ?? [];
    const isMissing = missingFrom(transactions, read, own);
    const lost = own.find(
      (write) => transactions.outcomeOfOp(write) === 'ok' && beganAfter(transactions, read, write) && isMissing(write),
    );
    if (lost === undefined) continue;
    findings.add(
      'lost-write',
      () =>
        sentence`Transaction ${describeWrite(transactions, lost)} was acknowledged and then lost: ${ownerOf(transactions, read)} is a final read, and ${describeStep(transactions, read)}. The level allows stale reads, but not those marked final.`,
    );
  }
  const [first, ...others] = findings.all();
  if (first === undefined) return verdict;
  const { certificate: _, warnings: __, ...common } = verdict;
  return { ...common, verdict: 'violated', anomalies: [first, ...others], hints: [HINT_ON_STALE] };
}

/**
 * Tells which of a key's writes a read certainly lacks. The writes of a register may take effect in any order, so that
 * is certain only for its initial value, and for a value that the writer had read.
 */
function missingFrom(transactions: Transactions, read: number, writes: readonly number[]): (write: number) => boolean {
  const value = stepValueOf(transactions, read);
  if (transactions.workload === 'list-append') {
    const elements = new Set((value as readonly unknown[]).map(identityOf));
    return (write) => !elements.has(identityOf(transactions.valueOf(write)));
  }
  const written = writes.map((write) => stepValueOf(transactions, write));
  if (value === undefined || written.includes(undefined)) return () => false;
  const key = transactions.keyOf(read);
  const sources = writes.filter((_, i) => sameValue(written[i], value));
  if (sameValue(value, transactions.initial[key])) return () => sources.length === 0;
  return (write) => {
    if (sources.length !== 1 || sources[0] === write) return false;
    for (let op = transactions.firstOp(transactions.transactionOf(write)); op < write; op++)
      if (transactions.isRead(op) && transactions.keyOf(op) === key && sameValue(stepValueOf(transactions, op), value))
        return true;
    return false;
  };
}

/** Whether any write had a visible effect: it was acknowledged, or a read returned a non-initial value. */
export function hasEffectiveWrite(transactions: Transactions): boolean {
  const showsEffect = (op: number): boolean => {
    if (transactions.isWrite(op)) return transactions.outcomeOfOp(op) === 'ok';
    if (transactions.workload === 'list-append') return transactions.lists.lengthOf(op) > 0;
    const value = stepValueOf(transactions, op);
    return value !== undefined && !sameValue(value, transactions.initial[transactions.keyOf(op)]);
  };
  return transactions.findOp(showsEffect) !== -1;
}
