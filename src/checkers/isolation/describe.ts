import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { Increment, ReadCondition } from './key-value/values.ts';
import type { Moment, Transactions } from './transactions.ts';

/**
 * The history index by which messages refer to a transaction. This is the index of its completion, or of its invocation
 * if the outcome is unknown.
 */
export function citedIndex(transactions: Transactions, t: number): number {
  return (transactions.outcomeOf(t) === 'info' ? transactions.invocationOf(t) : transactions.completionOf(t)).index;
}

/** `T15`: the transaction whose completion has index 15. */
export function nameOf(transactions: Transactions, transaction: number): Sentence {
  return cite.transaction(citedIndex(transactions, transaction));
}

/** The name of the transaction that a micro-operation belongs to. */
export function ownerOf(transactions: Transactions, op: number): Sentence {
  return nameOf(transactions, transactions.transactionOf(op));
}

const OUTCOMES = { ok: sentence``, fail: sentence`, failed`, info: sentence`, outcome unknown` };

/** `T15 (client 3)`, with the outcome unless it is ok. */
export function introduce(transactions: Transactions, transaction: number): Sentence {
  const client = cite.client(transactions.processOf(transaction));
  return sentence`${nameOf(transactions, transaction)} (${client}${OUTCOMES[transactions.outcomeOf(transaction)]})`;
}

/** `key x`. */
export function citeKey({ keys }: Transactions, key: number): Sentence {
  return sentence`key ${cite.key(keys[key])}`;
}

/** The value that a micro-operation read or wrote; undefined for a condition or an increment, which have none. */
export function stepValueOf(transactions: Transactions, op: number): unknown {
  if (transactions.workload === 'list-append' && transactions.isRead(op)) return transactions.lists.listOf(op);
  const value = transactions.valueOf(op);
  return value instanceof ReadCondition || value instanceof Increment ? undefined : value;
}

/**
 * A micro-operation as a verb phrase, as the history records it: `read key x as [1 2]`, `wrote 3 to key x`.
 *
 * @param focus position of the element that must be shown if a list is shortened
 */
export function describeStep(transactions: Transactions, op: number, focus?: number): Sentence {
  const { workload, lists } = transactions;
  const key = citeKey(transactions, transactions.keyOf(op));
  const value = transactions.valueOf(op);
  if (value instanceof ReadCondition) return value.describe(key);
  if (value instanceof Increment) return sentence`added ${cite.literal(value.amount)} to ${key}`;
  if (transactions.isRead(op))
    return workload === 'list-append' && lists.lengthOf(op) === 0
      ? sentence`read ${key} as empty`
      : sentence`read ${key} as ${cite.literal(stepValueOf(transactions, op), focus)}`;
  if (workload === 'list-append') return sentence`appended ${cite.literal(value)} to ${key}`;
  return value === null ? sentence`deleted ${key}` : sentence`wrote ${cite.literal(value)} to ${key}`;
}

/** A micro-operation with its transaction and client: `T15 (client 3) read key x as 2`. */
export function introduceStep(transactions: Transactions, op: number, focus?: number): Sentence {
  return sentence`${introduce(transactions, transactions.transactionOf(op))} ${describeStep(transactions, op, focus)}`;
}

/** A write as a noun phrase: `T15's append of 3 to key x`. */
export function describeWrite(transactions: Transactions, write: number): Sentence {
  const writer = ownerOf(transactions, write);
  const key = citeKey(transactions, transactions.keyOf(write));
  const value = transactions.valueOf(write);
  if (value instanceof Increment) return sentence`${writer}'s increment of ${key}`;
  if (transactions.workload === 'list-append') return sentence`${writer}'s append of ${cite.literal(value)} to ${key}`;
  return value === null
    ? sentence`${writer}'s deletion of ${key}`
    : sentence`${writer}'s write of ${cite.literal(value)} to ${key}`;
}

/**
 * Formats the time between two entries, with a leading space. Returns an empty sentence if the history has no
 * timestamps, or if the timestamps contradict the order of the entries.
 */
export function describeGap(from: Moment, to: Moment): Sentence {
  const micros = (to.time - from.time) / 1000;
  const isRecorded = from.time !== from.index || to.time !== to.index;
  return isRecorded && micros >= 1 ? sentence` ${cite.duration(micros)}` : sentence``;
}
