// The anomalies of a list-append history that need no cycle, most of which Elle reports too. Each shows in one or two
// reads, or in the version order of one key. The names G1a and G1b are Adya's (1999).
//
//   G1a                 T1: append(x, 1), which fails      T2: read(x) = [1]
//   G1b                 T1: append(x, 1), append(x, 2)     T2: read(x) = [1]
//   incompatible-order  T1: read(x) = [1 2]                T2: read(x) = [2 1]
//   lost-update         T1: read(x) = [], append(x, 1)     T2: read(x) = [], append(x, 2)
//   internal            T1: append(x, 1), read(x) = []
//   future-read         T1: read(x) = [1], append(x, 1)
//
// A read that is a prefix of its key's longest read has no elements of its own to check, so elements are checked only
// in the longest read, and in reads that contradict it.

import { identityOf } from '../../history/canonical.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import { describeStep, introduceStep, ownerOf } from './describe.ts';
import { AFTER_OWN_APPEND, DISORDERED, IN_ORDER, type ListVersions, type UsableReads } from './list-versions.ts';
import type { LostAppends } from './lost-writes.ts';
import {
  describeAborted,
  describeFuture,
  describeIntermediate,
  describeInternal,
  describeLostUpdate,
  describeThinAir,
} from './read-anomalies.ts';
import { laterWrite, type Transactions } from './transactions.ts';

/**
 * Checks every list read against the version order, its own transaction, and the outcome of the appends that it saw.
 * Reports incompatible orders, internal contradictions, duplicates, and future, intermediate, aborted and thin-air
 * reads. Also determines which transactions of unknown outcome took effect.
 */
export function checkListReads(
  transactions: Transactions,
  versions: ListVersions,
  lost: LostAppends,
  findings: Findings,
): UsableReads {
  const reads = new ListReads(transactions, versions, lost, findings);
  for (let t = 0; t < transactions.count; t++) if (transactions.outcomeOf(t) === 'ok') reads.checkTransaction(t);
  reads.checkLongest();
  return { marks: reads.marks, present: reads.present };
}

class ListReads {
  readonly marks: Uint8Array;
  readonly present: Uint8Array;
  readonly #transactions: Transactions;
  readonly #versions: ListVersions;
  readonly #lost: LostAppends;
  readonly #findings: Findings;

  constructor(transactions: Transactions, versions: ListVersions, lost: LostAppends, findings: Findings) {
    this.#transactions = transactions;
    this.#versions = versions;
    this.#lost = lost;
    this.#findings = findings;
    this.marks = new Uint8Array(transactions.opCount);
    this.present = new Uint8Array(transactions.count).map((_, t) => (transactions.outcomeOf(t) === 'ok' ? 1 : 0));
  }

  checkTransaction(t: number): void {
    const transactions = this.#transactions;
    const { lists } = transactions;
    for (let op = transactions.firstOp(t), end = transactions.endOp(t); op < end; op++) {
      if (transactions.isWrite(op)) continue;
      const isInOrder = lists.isPrefix(op, this.#versions.longestRead(transactions.keyOf(op)));
      if (!isInOrder) this.#incompatible(op);
      const ownAppends = this.#checkInternal(t, op);
      if (lists.lengthOf(op) > 0) {
        this.#checkFuture(t, op);
        this.#checkIntermediate(t, op, this.#lastAppendOf(op, isInOrder));
      }
      if (ownAppends === 0) this.marks[op] = isInOrder ? IN_ORDER : DISORDERED;
      else if (isInOrder) this.marks[op] = AFTER_OWN_APPEND;
    }
  }

  /** Checks the elements of the longest lists: each must have been appended, by a transaction that did not fail. */
  checkLongest(): void {
    const versions = this.#versions;
    for (let key = 0; key < this.#transactions.keys.length; key++) {
      const read = versions.longestRead(key);
      for (let i = 0, length = versions.lengthOf(key); i < length; i++)
        this.#checkElement(read, i, versions.appendAt(key, i));
    }
    for (const { key, position } of versions.duplicates) this.#duplicate(versions.longestRead(key), position);
  }

  #checkElement(read: number, i: number, append: number): void {
    const transactions = this.#transactions;
    if (append === -1) {
      const element = transactions.lists.elementAt(read, i);
      if (this.#appendOf(read, element) === -1)
        this.#findings.add('thin-air', () => describeThinAir(transactions, read, element, i));
      return;
    }
    const writer = transactions.transactionOf(append);
    if (transactions.outcomeOf(writer) === 'info') this.present[writer] = 1;
    if (transactions.outcomeOf(writer) === 'fail')
      this.#findings.add('G1a', () => describeAborted(transactions, read, append, i));
  }

  #incompatible(op: number): void {
    const transactions = this.#transactions;
    const { lists } = transactions;
    const list = lists.listOf(op);
    const longest = this.#versions.longestRead(transactions.keyOf(op));
    const at = lists.firstDifference(op, longest);
    this.#findings.add('incompatible-order', () => {
      const elements = [op, longest].map((read) => lists.elementAt(read, at));
      const reads = [op, longest].map((read) => introduceStep(transactions, read, at));
      const difference = sentence`they first differ in ${cite.literal(elements[0])} and ${cite.literal(elements[1])}`;
      const witness = sentence`${cite.join(reads, ', but ')}: ${difference}, so no order of the appends explains both`;
      const appends = elements.map((element) => this.#appendOf(op, element)).filter((append) => append !== -1);
      const headline = appends.map((append) => this.#lost.describe(append)).find((loss) => loss !== undefined);
      return headline === undefined ? witness : { ...witness, headline };
    });
    const seen = new Set<unknown>();
    for (let i = 0; i < list.length; i++) {
      const identity = identityOf(list[i]);
      if (seen.has(identity)) this.#duplicate(op, i);
      seen.add(identity);
      if (i >= at) this.#checkElement(op, i, this.#appendOf(op, list[i]));
    }
  }

  /**
   * Compares a read with the transaction's own earlier operations on the key. Returns the number of its own appends
   * since its previous read of the key.
   */
  #checkInternal(t: number, op: number): number {
    const transactions = this.#transactions;
    const { lists } = transactions;
    const first = transactions.firstOp(t);
    const key = transactions.keyOf(op);
    const length = lists.lengthOf(op);
    let own = 0;
    let agrees = true;
    let previous = op - 1;
    for (; previous >= first; previous--) {
      if (transactions.keyOf(previous) !== key) continue;
      if (transactions.isRead(previous)) break;
      own++;
      agrees &&=
        own <= length && identityOf(transactions.valueOf(previous)) === identityOf(lists.elementAt(op, length - own));
    }
    const hasRead = previous >= first;
    agrees &&= !hasRead || (lists.lengthOf(previous) + own === length && lists.isPrefix(previous, op));
    if (!agrees) this.#contradiction(Math.max(previous, first), op);
    return hasRead ? own + this.#appendsBefore(t, previous) : own;
  }

  #appendsBefore(t: number, op: number): number {
    const transactions = this.#transactions;
    let count = 0;
    for (let at = transactions.firstOp(t); at < op; at++)
      if (transactions.keyOf(at) === transactions.keyOf(op) && transactions.isWrite(at)) count++;
    return count;
  }

  /**
   * Reports a read that contradicts its transaction's earlier micro-operations on the same key, starting at `first`.
   */
  #contradiction(first: number, read: number): void {
    const transactions = this.#transactions;
    this.#findings.add('internal', () => {
      const between = Array.from({ length: read - first }, (_, i) => first + i);
      const earlier = between.filter((op) => transactions.keyOf(op) === transactions.keyOf(read));
      return describeInternal(transactions, earlier, read);
    });
  }

  #checkFuture(t: number, op: number): void {
    const transactions = this.#transactions;
    const { lists } = transactions;
    const key = transactions.keyOf(op);
    for (let at = op + 1, end = transactions.endOp(t); at < end; at++) {
      if (transactions.keyOf(at) !== key || transactions.isRead(at) || this.#versions.isUnread(at)) continue;
      const element = transactions.valueOf(at);
      if (!lists.shows(op, element)) continue;
      const focus = (): number => lists.listOf(op).map(identityOf).indexOf(identityOf(element));
      this.#findings.add('future-read', () => describeFuture(transactions, op, at, focus()));
    }
  }

  /** The append of a read's last element, or -1. For a read that is in order, the version order usually has it. */
  #lastAppendOf(read: number, isInOrder: boolean): number {
    const { lists } = this.#transactions;
    const known = isInOrder ? this.#versions.appendAt(this.#transactions.keyOf(read), lists.lengthOf(read) - 1) : -1;
    return known === -1 ? this.#appendOf(read, lists.lastElementOf(read)) : known;
  }

  #checkIntermediate(t: number, op: number, last: number): void {
    const transactions = this.#transactions;
    if (last === -1 || transactions.transactionOf(last) === t) return;
    const later = laterWrite(transactions, last);
    if (later === -1 || transactions.outcomeOfOp(last) === 'fail') return;
    this.#findings.add('G1b', () => describeIntermediate(transactions, op, last, later));
  }

  /**
   * Reports a list that contains an element more than once.
   * @param i the position of the repeated element
   */
  #duplicate(read: number, i: number): void {
    this.#findings.add(
      'duplicate-elements',
      () =>
        sentence`${introduceStep(this.#transactions, read, i)}, which contains ${cite.literal(this.#transactions.lists.elementAt(read, i))} more than once`,
    );
  }

  #appendOf(read: number, element: unknown): number {
    return this.#versions.appendOf(this.#transactions.keyOf(read), element);
  }
}

/**
 * Checks the order of appends: within one transaction (internal write order), after aborted ones (dirty update), and by
 * two transactions that read the same version (lost update). O(micro-operations).
 */
export function checkListWrites(
  transactions: Transactions,
  versions: ListVersions,
  usable: UsableReads,
  findings: Findings,
): void {
  checkWriteOrder(transactions, versions, usable.present, findings);
  checkDirtyUpdates(transactions, versions, usable.present, findings);
  checkLostUpdates(transactions, versions, usable, findings);
}

function checkWriteOrder(
  transactions: Transactions,
  versions: ListVersions,
  present: Uint8Array,
  findings: Findings,
): void {
  for (let t = 0; t < transactions.count; t++) {
    if (present[t] === 0) continue;
    for (let op = transactions.firstOp(t) + 1, end = transactions.endOp(t); op < end; op++) {
      if (transactions.isRead(op) || versions.isUnread(op)) continue;
      const earlier = previousWrite(transactions, t, op);
      if (earlier === -1) continue;
      if (!versions.isUnread(earlier) && versions.positionOf(earlier) < versions.positionOf(op)) continue;
      findings.add('internal-write-order', () => {
        const read = versions.longestRead(transactions.keyOf(op));
        const flaw = versions.isUnread(earlier)
          ? sentence`with the second but without the first`
          : sentence`in the opposite order`;
        return sentence`${introduceStep(transactions, earlier)} and then ${cite.literal(transactions.valueOf(op))}, but ${ownerOf(transactions, read)} ${describeStep(transactions, read, versions.positionOf(op))}, ${flaw}`;
      });
    }
  }
}

function previousWrite(transactions: Transactions, t: number, op: number): number {
  const key = transactions.keyOf(op);
  for (let at = op - 1; at >= transactions.firstOp(t); at--)
    if (transactions.isWrite(at) && transactions.keyOf(at) === key) return at;
  return -1;
}

function checkDirtyUpdates(
  transactions: Transactions,
  versions: ListVersions,
  present: Uint8Array,
  findings: Findings,
): void {
  for (let key = 0; key < transactions.keys.length; key++) {
    let aborted = -1;
    for (let position = 0, length = versions.lengthOf(key); position < length; position++) {
      const append = versions.appendAt(key, position);
      if (append === -1) continue;
      const writer = transactions.transactionOf(append);
      if (transactions.outcomeOf(writer) === 'fail') aborted = append;
      if (aborted === -1 || present[writer] === 0) continue;
      const dirty = aborted;
      findings.add(
        'dirty-update',
        () =>
          sentence`${introduceStep(transactions, append)} on top of a failed append: ${introduceStep(transactions, dirty)}`,
      );
      aborted = -1;
    }
  }
}

function checkLostUpdates(
  transactions: Transactions,
  versions: ListVersions,
  { marks }: UsableReads,
  findings: Findings,
): void {
  const { opCount, keys, lists } = transactions;
  // One slot for each version of each key, including the initial one.
  const updater = new Int32Array(versions.size + keys.length).fill(-1);
  for (let op = 0; op < opCount; op++) {
    if (marks[op] !== IN_ORDER) continue;
    const t = transactions.transactionOf(op);
    const key = transactions.keyOf(op);
    if (laterWrite(transactions, op) === -1) continue;
    const version = versions.slotOf(key, lists.lengthOf(op)) + key;
    const other = updater[version]!;
    updater[version] = t;
    if (other === -1 || other === t) continue;
    findings.add('lost-update', () => describeLostUpdate(transactions, other, op));
  }
}
