import { identityOf } from '../../history/canonical.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import { describeStep, introduceStep, ownerOf } from './describe.ts';
import {
  AFTER_OWN_APPEND,
  DISORDERED,
  IN_ORDER,
  type ListVersions,
  UNREAD,
  type UsableReads,
} from './list-versions.ts';
import type { LostAppends } from './lost-writes.ts';
import {
  describeAborted,
  describeFuture,
  describeIntermediate,
  describeInternal,
  describeLostUpdate,
  describeThinAir,
} from './read-anomalies.ts';
import {
  elementOf,
  firstDifference,
  isPrefix,
  lastElement,
  laterWrite,
  listReadBy,
  READ,
  shows,
  type Transactions,
  WRITE,
} from './transactions.ts';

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
  const { opKind, outcome, count } = transactions;
  const marks = new Uint8Array(opKind.length);
  const present = new Uint8Array(count);
  for (let t = 0; t < count; t++) if (outcome[t] === 'ok') present[t] = 1;
  const reads = new ListReads(transactions, versions, lost, findings, marks, present);
  for (let t = 0; t < count; t++) if (outcome[t] === 'ok') reads.checkTransaction(t);
  reads.checkLongest();
  return { marks, present };
}

class ListReads {
  readonly #transactions: Transactions;
  readonly #versions: ListVersions;
  readonly #lost: LostAppends;
  readonly #findings: Findings;
  readonly #marks: Uint8Array;
  readonly #present: Uint8Array;

  constructor(
    transactions: Transactions,
    versions: ListVersions,
    lost: LostAppends,
    findings: Findings,
    marks: Uint8Array,
    present: Uint8Array,
  ) {
    this.#transactions = transactions;
    this.#versions = versions;
    this.#lost = lost;
    this.#findings = findings;
    this.#marks = marks;
    this.#present = present;
  }

  checkTransaction(t: number): void {
    const { opStart, opKind, opKey, lists } = this.#transactions;
    const end = opStart[t + 1]!;
    for (let op = opStart[t]!; op < end; op++) {
      if (opKind[op] !== READ) continue;
      const isInOrder = isPrefix(lists, op, this.#versions.longestRead[opKey[op]!]!);
      if (!isInOrder) this.#incompatible(op);
      const ownAppends = this.#checkInternal(t, op);
      if (lists.length[op]! > 0) {
        this.#checkFuture(t, op);
        this.#checkIntermediate(t, op);
      }
      if (ownAppends === 0) this.#marks[op] = isInOrder ? IN_ORDER : DISORDERED;
      else if (isInOrder) this.#marks[op] = AFTER_OWN_APPEND;
    }
  }

  /** Checks the elements of the longest lists: each must have been appended, by a transaction that did not fail. */
  checkLongest(): void {
    const { longestRead, chain, chainStart, duplicates } = this.#versions;
    for (let key = 0; key < longestRead.length; key++) {
      const first = chainStart[key]!;
      for (let at = first; at < chainStart[key + 1]!; at++)
        this.#checkElement(longestRead[key]!, at - first, chain[at]!);
    }
    for (const at of duplicates) {
      const key = keyAt(chainStart, at);
      this.#duplicate(longestRead[key]!, at - chainStart[key]!);
    }
  }

  #element(read: number, i: number): unknown {
    const { lists } = this.#transactions;
    return elementOf(lists, lists.codes[lists.start[read]! + i]!);
  }

  #checkElement(read: number, i: number, append: number): void {
    const transactions = this.#transactions;
    if (append === -1) {
      const element = this.#element(read, i);
      if (this.#appendOf(read, element) === -1)
        this.#findings.add('thin-air', () => describeThinAir(transactions, read, element, i));
      return;
    }
    const writer = transactions.opTransaction[append]!;
    if (transactions.outcome[writer] === 'info') this.#present[writer] = 1;
    if (transactions.outcome[writer] === 'fail')
      this.#findings.add('G1a', () => describeAborted(transactions, read, append, i));
  }

  #incompatible(op: number): void {
    const transactions = this.#transactions;
    const list = listReadBy(transactions, op);
    const longest = this.#versions.longestRead[transactions.opKey[op]!]!;
    const at = firstDifference(transactions, op, longest);
    this.#findings.add('incompatible-order', () => {
      const elements = [op, longest].map((read) => this.#element(read, at));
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
    const { opStart, opKind, opKey, opValue, lists } = this.#transactions;
    const key = opKey[op]!;
    const length = lists.length[op]!;
    let own = 0;
    let agrees = true;
    let previous = op - 1;
    for (; previous >= opStart[t]!; previous--) {
      if (opKey[previous] !== key) continue;
      if (opKind[previous] === READ) break;
      own++;
      agrees &&= own <= length && identityOf(opValue[previous]) === identityOf(this.#element(op, length - own));
    }
    const hasRead = previous >= opStart[t]!;
    agrees &&= !hasRead || (lists.length[previous]! + own === length && isPrefix(lists, previous, op));
    if (!agrees) this.#contradiction(Math.max(previous, opStart[t]!), op);
    return hasRead ? own + this.#appendsBefore(t, previous) : own;
  }

  #appendsBefore(t: number, op: number): number {
    const { opStart, opKind, opKey } = this.#transactions;
    let count = 0;
    for (let at = opStart[t]!; at < op; at++) if (opKey[at] === opKey[op] && opKind[at] === WRITE) count++;
    return count;
  }

  /**
   * Reports a read that contradicts its transaction's earlier micro-operations on the same key, starting at `first`.
   */
  #contradiction(first: number, read: number): void {
    const transactions = this.#transactions;
    this.#findings.add('internal', () => {
      const between = Array.from({ length: read - first }, (_, i) => first + i);
      const earlier = between.filter((op) => transactions.opKey[op] === transactions.opKey[read]);
      return describeInternal(transactions, earlier, read);
    });
  }

  #checkFuture(t: number, op: number): void {
    const transactions = this.#transactions;
    const { opStart, opKind, opKey, opValue, lists } = transactions;
    for (let at = op + 1; at < opStart[t + 1]!; at++) {
      if (opKey[at] !== opKey[op] || opKind[at] !== WRITE || this.#versions.position[at] === UNREAD) continue;
      if (!shows(lists, op, opValue[at])) continue;
      const focus = (): number => listReadBy(transactions, op).map(identityOf).indexOf(identityOf(opValue[at]));
      this.#findings.add('future-read', () => describeFuture(transactions, op, at, focus()));
    }
  }

  #checkIntermediate(t: number, op: number): void {
    const transactions = this.#transactions;
    const { opTransaction, lists } = transactions;
    const last = this.#appendOf(op, lastElement(lists, op));
    if (last === -1 || opTransaction[last] === t) return;
    const later = laterWrite(transactions, last);
    if (later === -1 || transactions.outcome[opTransaction[last]!] === 'fail') return;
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
        sentence`${introduceStep(this.#transactions, read, i)}, which contains ${cite.literal(this.#element(read, i))} more than once`,
    );
  }

  #appendOf(read: number, element: unknown): number {
    return this.#versions.appends.find(this.#transactions.opKey[read]!, element);
  }
}

function keyAt(chainStart: Int32Array, at: number): number {
  let low = 0;
  let high = chainStart.length - 1;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (chainStart[middle]! <= at) low = middle;
    else high = middle;
  }
  return low;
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
  { position, longestRead }: ListVersions,
  present: Uint8Array,
  findings: Findings,
): void {
  const { opStart, opKind, opKey, opValue, count } = transactions;
  for (let t = 0; t < count; t++) {
    if (present[t] === 0) continue;
    for (let op = opStart[t]! + 1; op < opStart[t + 1]!; op++) {
      if (opKind[op] !== WRITE || position[op] === UNREAD) continue;
      const earlier = previousWrite(transactions, t, op);
      if (earlier === -1 || (position[earlier] !== UNREAD && position[earlier]! < position[op]!)) continue;
      findings.add('internal-write-order', () => {
        const read = longestRead[opKey[op]!]!;
        const flaw =
          position[earlier] === UNREAD
            ? sentence`with the second but without the first`
            : sentence`in the opposite order`;
        return sentence`${introduceStep(transactions, earlier)} and then ${cite.literal(opValue[op])}, but ${ownerOf(transactions, read)} ${describeStep(transactions, read, position[op])}, ${flaw}`;
      });
    }
  }
}

function previousWrite({ opStart, opKind, opKey }: Transactions, t: number, op: number): number {
  for (let at = op - 1; at >= opStart[t]!; at--) if (opKind[at] === WRITE && opKey[at] === opKey[op]) return at;
  return -1;
}

function checkDirtyUpdates(
  transactions: Transactions,
  { chain, chainStart }: ListVersions,
  present: Uint8Array,
  findings: Findings,
): void {
  const { opTransaction } = transactions;
  for (let key = 0; key + 1 < chainStart.length; key++) {
    let aborted = -1;
    for (let at = chainStart[key]!; at < chainStart[key + 1]!; at++) {
      const append = chain[at]!;
      if (append === -1) continue;
      const writer = opTransaction[append]!;
      if (transactions.outcome[writer] === 'fail') aborted = append;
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
  { chainStart }: ListVersions,
  { marks }: UsableReads,
  findings: Findings,
): void {
  const { opKind, opKey, opTransaction, keys, lists } = transactions;
  // One slot for each version of each key, including the initial one.
  const updater = new Int32Array(chainStart.at(-1)! + keys.length).fill(-1);
  for (let op = 0; op < opKind.length; op++) {
    if (marks[op] !== IN_ORDER) continue;
    const t = opTransaction[op]!;
    const key = opKey[op]!;
    if (laterWrite(transactions, op) === -1) continue;
    const version = chainStart[key]! + key + lists.length[op]!;
    const other = updater[version]!;
    updater[version] = t;
    if (other === -1 || other === t) continue;
    findings.add('lost-update', () => describeLostUpdate(transactions, other, op));
  }
}
