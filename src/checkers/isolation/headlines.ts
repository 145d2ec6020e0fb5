import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { PROCESS, REALTIME, RW, WR, WW } from './dependencies.ts';
import { citedIndex, citeKey, describeStep, describeWrite, nameOf } from './describe.ts';
import { isOfAbsentRow } from './key-value/values.ts';
import type { DependencyLink } from './links.ts';
import { isNeverRead } from './lost-writes.ts';
import { laterWrite, type Transactions } from './transactions.ts';

const MAX_NAMED = 4;

/**
 * Says in one sentence what a cycle means. Adya's class can't do that: a G-single cycle may be a lost update, a stale
 * read or read skew, and only its edges show which.
 */
export function cycleHeadline(transactions: Transactions, cycle: readonly DependencyLink[]): Sentence {
  const misses = cycle.filter(({ label }) => label === RW);
  const loss = lossIn(cycle)?.loss;
  if (loss !== undefined) return loss;
  const start = misses.length === 0 ? cycle.findIndex((link) => !isOrder(link)) : cycle.indexOf(misses[0]!);
  const links = [...cycle.slice(start), ...cycle.slice(0, start)];
  return (
    asLostUpdate(transactions, links) ??
    (misses.length === 0 ? asWrongOrder : misses.length === 1 ? asMissedWrite : asSkew)(transactions, links) ??
    asContradiction(transactions, links)
  );
}

/** The link to a lost write that explains a cycle. One loss can't explain a cycle with several missed writes. */
export function lossIn(cycle: readonly DependencyLink[]): DependencyLink | undefined {
  return cycle.filter(({ label }) => label === RW).length > 1
    ? undefined
    : cycle.find(({ loss }) => loss !== undefined);
}

/**
 * The headline for a lost update: all transactions in the cycle update the same key, and one of them missed another's
 * update.
 */
function asLostUpdate(transactions: Transactions, links: readonly DependencyLink[]): Sentence | undefined {
  const [miss] = links;
  if (miss?.label !== RW) return undefined;
  const key = transactions.keyOf(miss.first);
  const isUpdate = ({ label, first }: DependencyLink): boolean =>
    (label === WW || (label === RW && laterWrite(transactions, first) !== -1)) && transactions.keyOf(first) === key;
  if (!links.every(isUpdate)) return undefined;
  return sentence`Transaction ${nameOf(transactions, miss.from)} updated ${citeKey(transactions, key)} based on a read that missed ${describeWrite(transactions, miss.second)} (lost update).`;
}

/** The headline for a cycle without anti-dependencies. `links` must start with a data dependency. */
function asWrongOrder(transactions: Transactions, links: readonly DependencyLink[]): Sentence | undefined {
  if (links.some(({ isForced }) => isForced === true)) return undefined;
  const [link, ...rest] = links as readonly [DependencyLink, ...DependencyLink[]];
  const from = nameOf(transactions, link.from);
  const to = nameOf(transactions, link.to);
  const write = describeWrite(transactions, link.first);
  if (rest.every(isOrder))
    return link.label === WR
      ? sentence`Transaction ${to} saw ${write}, although ${from} began only after ${to} had completed.`
      : sentence`Transaction ${write} took effect before ${describeWrite(transactions, link.second)}, although ${from} began only after ${to} had completed.`;
  if (links.some(isOrder)) return undefined;
  const members = membersOf(transactions, links);
  if (links.every(({ label }) => label === WW))
    return sentence`The writes of transactions ${members} took effect in conflicting orders (dirty write).`;
  if (links.length === 2 && links.every(({ label }) => label === WR))
    return sentence`Transactions ${members} each saw a write from the other (circular information flow).`;
  return sentence`Transactions ${members} depend on each other's writes in a cycle (circular information flow).`;
}

/**
 * The headline for a cycle with exactly one anti-dependency, which must come first in `links`. The remaining links lead
 * from the missed writer back to the reader.
 */
function asMissedWrite(transactions: Transactions, links: readonly DependencyLink[]): Sentence {
  const [miss, ...path] = links as readonly [DependencyLink, DependencyLink, ...DependencyLink[]];
  const reader = nameOf(transactions, miss.from);
  const writer = nameOf(transactions, miss.to);
  const missed = describeWrite(transactions, miss.second);
  if (path.every(isOrder)) {
    const when = path.every(({ label }) => label === PROCESS)
      ? sentence`its own client had committed earlier`
      : sentence`was acknowledged before ${reader} began`;
    const stale = sentence`Transaction ${reader} missed ${missed}, which ${when}`;
    return transactions.hasRealTime && isNeverRead(transactions, miss.second, miss.first)
      ? sentence`${stale}; no later read shows it (lost write or stale read).`
      : sentence`${stale} (stale read).`;
  }
  const first = path[0];
  const last = path.at(-1)!;
  if (first.label === WR && path.length > 1 && path.slice(1).every(isOrder))
    return sentence`Transaction ${reader} missed ${missed}, although ${nameOf(transactions, first.to)} had seen ${writer} before ${reader} began (stale read).`;
  if (last.label !== WR) return sentence`Transaction ${reader} missed ${missed}, although ${writer} must precede it.`;
  const seen = describeWrite(transactions, last.first);
  if (path.length > 1)
    return sentence`Transaction ${reader} saw ${seen} but missed ${missed}, although ${writer} must precede ${nameOf(transactions, last.from)}.`;
  if (transactions.keyOf(last.second) === transactions.keyOf(miss.first))
    return asUnrepeatableRead(transactions, Math.min(miss.first, last.second), Math.max(miss.first, last.second));
  const name = isOfAbsentRow(transactions.valueOf(miss.first)) ? sentence`phantom` : sentence`read skew`;
  return sentence`Transaction ${reader} saw ${seen} but missed ${missed} (${name}).`;
}

/** Two reads of one key by one transaction, which saw different versions. */
export function asUnrepeatableRead(transactions: Transactions, first: number, second: number): Sentence {
  const isPhantom = isOfAbsentRow(transactions.valueOf(first)) || isOfAbsentRow(transactions.valueOf(second));
  const focus = transactions.lists.firstDifference(first, second);
  const before = describeStep(transactions, first, focus);
  const after = describeStep(transactions, second, focus);
  return sentence`Transaction ${nameOf(transactions, transactions.transactionOf(first))} ${before}, but then ${after} (${isPhantom ? sentence`phantom` : sentence`non-repeatable read`}).`;
}

/** The headline for a cycle with several anti-dependencies. `links` must start with one of them. */
function asSkew(transactions: Transactions, links: readonly DependencyLink[]): Sentence | undefined {
  const shape = links.map(({ label }) => (label === RW ? 'rw' : label === WR ? 'wr' : '-')).join(' ');
  const name = (t: number): Sentence => nameOf(transactions, t);
  const missed = (link: DependencyLink): Sentence => describeWrite(transactions, link.second);
  const saw = (read: DependencyLink, miss: DependencyLink): Sentence =>
    sentence`${name(read.to)} saw ${describeWrite(transactions, read.first)} but missed ${missed(miss)}`;
  const [a, b, c, d] = links as readonly [DependencyLink, DependencyLink, DependencyLink, DependencyLink];
  if (shape === 'rw rw') {
    const isPhantom = links.some(({ first }) => isOfAbsentRow(transactions.valueOf(first)));
    return sentence`Transaction ${name(a.from)} missed ${missed(a)}, and ${name(b.from)} missed ${missed(b)} (write skew${isPhantom ? sentence` with a phantom` : sentence``}).`;
  }
  if (shape === 'rw wr rw wr') return sentence`Transaction ${saw(d, a)}, while ${saw(b, c)} (long fork).`;
  if (shape !== 'rw rw wr' && shape !== 'rw wr rw') return undefined;
  const [read, miss, earlier] = shape === 'rw rw wr' ? [c, a, b] : [b, c, a];
  const suffix = transactions.isReadOnly(read.to) ? sentence` (read-only anomaly)` : sentence``;
  return sentence`Transaction ${saw(read, miss)}, although ${name(earlier.from)} must precede ${name(earlier.to)}, whose write it missed${suffix}.`;
}

/** The fallback, which applies to any cycle. */
function asContradiction(transactions: Transactions, links: readonly DependencyLink[]): Sentence {
  const has = (label: number): boolean => links.some((link) => link.label === label);
  const order = has(REALTIME) ? sentence` and real time` : has(PROCESS) ? sentence` and their sessions` : sentence``;
  const misses = links
    .filter(({ label }) => label === RW)
    .map(({ from, second }) => sentence`${nameOf(transactions, from)} missed ${describeWrite(transactions, second)}`);
  const detail = misses.length === 0 ? sentence`` : sentence`: ${cite.list(misses, MAX_NAMED - 1)}`;
  return sentence`No serial order of transactions ${membersOf(transactions, links)} agrees with what was read${order}${detail}.`;
}

function membersOf(transactions: Transactions, links: readonly DependencyLink[]): Sentence {
  const indices = new Set(links.map(({ from }) => citedIndex(transactions, from)));
  return cite.list([...indices].sort((a, b) => a - b).map(cite.transaction), MAX_NAMED);
}

function isOrder({ label }: DependencyLink): boolean {
  return label === PROCESS || label === REALTIME;
}
