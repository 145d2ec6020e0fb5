import { sameValue } from '../../history/canonical.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { withOtherType } from '../core/operations/values.ts';
import type { Anomaly } from '../core/verdict.ts';
import { citeKey, describeStep, introduce, introduceStep, nameOf } from './describe.ts';
import { asUnrepeatableRead } from './headlines.ts';
import type { Transactions } from './transactions.ts';

// Describes the anomalies of single reads that lists, registers and key-value histories have in common.

type Witness = Omit<Anomaly, 'kind'>;

/**
 * A read that contradicts its own transaction.
 *
 * @param earlier the micro-operations on the key that it contradicts, in order
 */
export function describeInternal(transactions: Transactions, earlier: readonly number[], read: number): Witness {
  const t = transactions.transactionOf(read);
  const first = earlier[0]!;
  const focus = transactions.isRead(first) ? transactions.lists.firstDifference(first, read) : undefined;
  const steps = cite.join(
    earlier.map((op) => describeStep(transactions, op, focus)),
    ', then ',
  );
  const contradiction = sentence`${steps}, but then ${describeStep(transactions, read, focus)}`;
  return {
    ...sentence`${introduce(transactions, t)} ${contradiction}`,
    headline: earlier.every((op) => transactions.isRead(op))
      ? asUnrepeatableRead(transactions, first, read)
      : sentence`Transaction ${nameOf(transactions, t)} contradicts itself on ${citeKey(transactions, transactions.keyOf(read))}: it ${contradiction}.`,
  };
}

/** A read of a value, or of the list element at `focus`, that nobody wrote. */
export function describeThinAir(transactions: Transactions, read: number, value: unknown, focus?: number): Sentence {
  const key = transactions.keyOf(read);
  const initial = transactions.initial[key];
  if (value === null && initial !== null)
    return sentence`${introduceStep(transactions, read)}, but the key starts as ${cite.literal(initial)} and no transaction deleted it`;
  const verb = transactions.workload === 'list-append' ? sentence`appended` : sentence`wrote`;
  const unwritten = sentence`${introduceStep(transactions, read, focus)}, but no transaction ${verb} ${cite.literal(value)} to that key`;
  const counterpart = withOtherType(value);
  if (counterpart === undefined) return unwritten;
  const write = transactions.findOp(
    (op) =>
      transactions.isWrite(op) && transactions.keyOf(op) === key && sameValue(transactions.valueOf(op), counterpart),
  );
  if (write === -1) return unwritten;
  return sentence`${unwritten}; ${introduceStep(transactions, write)}, which differs only in type`;
}

/** A read of a write whose transaction failed. */
export function describeAborted(transactions: Transactions, read: number, write: number, focus?: number): Sentence {
  const writer = transactions.transactionOf(write);
  const reader = transactions.transactionOf(read);
  if (transactions.hasRealTime && transactions.invokedAt(writer) > transactions.completedAt(reader))
    return sentence`${introduceStep(transactions, read, focus)}, although ${introduceStep(transactions, write)} only later`;
  return sentence`${introduceStep(transactions, read, focus)}, which includes a write from a failed transaction: ${introduceStep(transactions, write)}`;
}

/** Describes a read that returned a value which its own transaction wrote only later. */
export function describeFuture(transactions: Transactions, read: number, write: number, focus?: number): Sentence {
  return sentence`${introduceStep(transactions, read, focus)} before it ${describeStep(transactions, write)}`;
}

/** Describes a read of an intermediate value, which the writing transaction later overwrote. */
export function describeIntermediate(transactions: Transactions, read: number, write: number, later: number): Sentence {
  return sentence`${introduceStep(transactions, read)}, an intermediate state: ${introduceStep(transactions, write)} and then ${describeStep(transactions, later)}`;
}

/** Two transactions that read the same version of a key before they wrote it. */
export function describeLostUpdate(transactions: Transactions, other: number, read: number): Witness {
  const t = transactions.transactionOf(read);
  const both = sentence`both ${describeStep(transactions, read)} and then updated it`;
  return {
    ...sentence`${introduce(transactions, other)} and ${introduce(transactions, t)} ${both} (lost update)`,
    headline: sentence`Transactions ${nameOf(transactions, other)} and ${nameOf(transactions, t)} ${both} (lost update).`,
  };
}
