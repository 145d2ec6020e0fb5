import { sameValue } from '../../history/canonical.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { withOtherType } from '../core/operations/values.ts';
import type { Anomaly } from '../core/verdict.ts';
import { citeKey, describeStep, introduce, introduceStep, nameOf } from './describe.ts';
import { asUnrepeatableRead } from './headlines.ts';
import { firstDifference, READ, type Transactions, WRITE } from './transactions.ts';

// Describes the anomalies of single reads that lists, registers and key-value histories have in common.

type Witness = Omit<Anomaly, 'kind'>;

/**
 * A read that contradicts its own transaction.
 *
 * @param earlier the micro-operations on the key that it contradicts, in order
 */
export function describeInternal(transactions: Transactions, earlier: readonly number[], read: number): Witness {
  const { opKind, opKey, opTransaction } = transactions;
  const t = opTransaction[read]!;
  const first = earlier[0]!;
  const focus = opKind[first] === READ ? firstDifference(transactions, first, read) : undefined;
  const steps = cite.join(
    earlier.map((op) => describeStep(transactions, op, focus)),
    ', then ',
  );
  const contradiction = sentence`${steps}, but then ${describeStep(transactions, read, focus)}`;
  return {
    ...sentence`${introduce(transactions, t)} ${contradiction}`,
    headline: earlier.every((op) => opKind[op] === READ)
      ? asUnrepeatableRead(transactions, first, read)
      : sentence`Transaction ${nameOf(transactions, t)} contradicts itself on ${citeKey(transactions, opKey[read]!)}: it ${contradiction}.`,
  };
}

/** A read of a value, or of the list element at `focus`, that nobody wrote. */
export function describeThinAir(transactions: Transactions, read: number, value: unknown, focus?: number): Sentence {
  const { workload, opKind, opKey, opValue } = transactions;
  const initial = transactions.initial[opKey[read]!];
  if (value === null && initial !== null)
    return sentence`${introduceStep(transactions, read)}, but the key starts as ${cite.literal(initial)} and no transaction deleted it`;
  const verb = workload === 'list-append' ? sentence`appended` : sentence`wrote`;
  const unwritten = sentence`${introduceStep(transactions, read, focus)}, but no transaction ${verb} ${cite.literal(value)} to that key`;
  const counterpart = withOtherType(value);
  if (counterpart === undefined) return unwritten;
  const write = opValue.findIndex(
    (one, op) => opKind[op] === WRITE && opKey[op] === opKey[read] && sameValue(one, counterpart),
  );
  if (write === -1) return unwritten;
  return sentence`${unwritten}; ${introduceStep(transactions, write)}, which differs only in type`;
}

/** A read of a write whose transaction failed. */
export function describeAborted(transactions: Transactions, read: number, write: number, focus?: number): Sentence {
  const { hasRealTime, invokedAt, completedAt, opTransaction } = transactions;
  if (hasRealTime && invokedAt[opTransaction[write]!]! > completedAt[opTransaction[read]!]!)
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
  const t = transactions.opTransaction[read]!;
  const both = sentence`both ${describeStep(transactions, read)} and then updated it`;
  return {
    ...sentence`${introduce(transactions, other)} and ${introduce(transactions, t)} ${both} (lost update)`,
    headline: sentence`Transactions ${nameOf(transactions, other)} and ${nameOf(transactions, t)} ${both} (lost update).`,
  };
}
