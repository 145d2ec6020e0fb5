import { listText } from '../../text/plain-text.ts';
import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, describeOutcome, indicesOf } from '../describe.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import {
  entriesByKey,
  type NetworkEntry,
  type PaymentKey,
  paymentOf,
  readNetworkEntries,
  readPaymentKeys,
} from './payments.ts';

export const EXACTLY_ONCE_CHARGE: Guarantee = {
  name: 'exactly-once-charge',
  promise:
    'Each idempotency key is charged at most once: exactly once if a client saw success, never if every request was refused, and always the amount that was requested.',
  anomalies: {
    'double-capture': 'A customer asked to pay once, and money was taken more than once.',
    'no-capture': 'A client was told that it had paid, and no money was taken.',
    'phantom-capture': 'Money was taken before anyone had asked for it, or though nobody ever did.',
    'refused-but-captured': 'Every attempt was refused, and money was taken all the same.',
    'wrong-amount': 'Another amount was taken than was asked for.',
  },
  check: (history) => checkExactlyOnce(history, CHARGES),
};

export const EXACTLY_ONCE_REFUND: Guarantee = {
  name: 'exactly-once-refund',
  promise:
    'Each refund is paid at most once: exactly once if a client saw success, never if every request was refused, and always the amount that was requested.',
  anomalies: {
    'double-refund': 'A refund was asked for once, and money was given back more than once.',
    'no-refund': 'A client was told that money had been given back, and it was not.',
    'phantom-refund': 'Money was given back before anyone had asked for it, or though nobody ever did.',
    'refused-but-refunded': 'Every request for a refund was refused, and money was given back all the same.',
    'wrong-refund': 'Another amount was given back than was asked for.',
  },
  check: (history) => checkExactlyOnce(history, REFUNDS),
};

/** The requests that a check is about, the entries that they cause at the card network, and its anomalies. */
interface Subject {
  readonly operations: readonly string[];
  readonly type: NetworkEntry['type'];
  readonly verb: string;
  readonly kinds: Readonly<Record<'double' | 'none' | 'phantom' | 'refused' | 'wrong', string>>;
}

const CHARGES: Subject = {
  operations: ['charge', 'capture'],
  type: 'capture',
  verb: 'captured',
  kinds: {
    double: 'double-capture',
    none: 'no-capture',
    phantom: 'phantom-capture',
    refused: 'refused-but-captured',
    wrong: 'wrong-amount',
  },
};

const REFUNDS: Subject = {
  operations: ['refund'],
  type: 'refund',
  verb: 'refunded',
  kinds: {
    double: 'double-refund',
    none: 'no-refund',
    phantom: 'phantom-refund',
    refused: 'refused-but-refunded',
    wrong: 'wrong-refund',
  },
};

/**
 * Checks against the card network's ledger that each idempotency key moves money exactly once: at most one entry; one
 * before any success is returned; none if every attempt was refused; none before the first request. The amount must be
 * that of the successful attempts, or without a known success, that of an attempt that was not refused. O(attempts +
 * entries).
 */
function checkExactlyOnce(history: History, subject: Subject): Verdict {
  const keys = readPaymentKeys(history, subject.operations);
  const entries = readNetworkEntries(history).filter(({ type }) => type === subject.type);
  const check = new ExactlyOnceCheck(subject);
  const byKey = entriesByKey(entries);
  for (const paymentKey of keys.values()) check.checkKey(paymentKey, byKey.get(paymentKey.key) ?? []);
  for (const entry of entries) if (!keys.has(entry.reference)) check.addPhantom(entry);
  const exercised = exercisedBy(keys, entries, subject);
  return verdictOf(
    check.findings.all(),
    exercised,
    entries.length === 0 && !check.findings.has(subject.kinds.none)
      ? `the card network ${subject.verb} nothing`
      : undefined,
  );
}

function exercisedBy(
  keys: ReadonlyMap<string, PaymentKey>,
  entries: readonly NetworkEntry[],
  { type }: Subject,
): Record<string, number> {
  const all = [...keys.values()];
  const attempts = all.flatMap((key) => key.attempts);
  return {
    keys: keys.size,
    attempts: attempts.length,
    [`${type}s`]: entries.length,
    repeatedKeys: all.filter((key) => key.attempts.length > 1).length,
    unknownOutcomes: attempts.filter(({ outcome }) => outcome === 'info').length,
  };
}

/** Compares the requests under each key with the entries of the card network. */
class ExactlyOnceCheck {
  readonly findings = new Findings();
  readonly #kinds: Subject['kinds'];
  readonly #verb: string;

  constructor({ kinds, verb }: Subject) {
    this.#kinds = kinds;
    this.#verb = verb;
  }

  checkKey({ key, attempts }: PaymentKey, entries: readonly NetworkEntry[]): void {
    const [first, second] = entries;
    const success = attempts.find(({ outcome }) => outcome === 'ok');
    if (second !== undefined)
      this.findings.add(this.#kinds.double, () => ({
        message: `The card network ${this.#verb} ${entries.length} times under the key ${key}: ${listText(entries.map(({ amount }) => String(amount)))}.`,
        operations: [...indicesOf(...attempts), ...entries.map(({ index }) => index)],
      }));
    const seen = attempts.find(({ outcome, completion }) => outcome === 'ok' && !isBefore(first, completion?.index));
    if (seen !== undefined) this.#addMissing(seen, first);
    if (first === undefined) return;
    if (first.index < (attempts[0]?.invoke.index ?? 0)) this.addPhantom(first);
    if (success === undefined && attempts.every(({ outcome }) => outcome === 'fail'))
      this.findings.add(this.#kinds.refused, () => ({
        message: `Every attempt under the key ${key} was refused, and yet the card network ${this.#verb} ${first.amount} (observation ${first.index}).`,
        operations: [...indicesOf(...attempts), first.index],
      }));
    for (const entry of entries) this.#checkAmount(attempts, entry);
  }

  addPhantom({ reference, amount, index }: NetworkEntry): void {
    this.findings.add(this.#kinds.phantom, () => ({
      message: `The card network ${this.#verb} ${amount} for ${reference} (observation ${index}) before anyone had asked for it.`,
      operations: [index],
    }));
  }

  #addMissing(success: Invocation, late: NetworkEntry | undefined): void {
    const when = late === undefined ? 'nothing' : `only later (observation ${late.index})`;
    this.findings.add(this.#kinds.none, () => ({
      message: `${describeInvocation(success)} ${describeOutcome(success)}, but the card network ${this.#verb} ${when}.`,
      operations: [...indicesOf(success), ...(late === undefined ? [] : [late.index])],
    }));
  }

  #checkAmount(attempts: readonly Invocation[], entry: NetworkEntry): void {
    const succeeded = attempts.filter(({ outcome }) => outcome === 'ok');
    const mayBe = succeeded.length > 0 ? succeeded : attempts.filter(({ outcome }) => outcome !== 'fail');
    const isAsked = mayBe.some(({ invoke }) => {
      const { merchant, amount } = paymentOf(invoke);
      return merchant === entry.merchant && amount === entry.amount;
    });
    if (isAsked || mayBe.length === 0) return;
    const whose = succeeded.length > 0 ? 'no attempt that succeeded' : "no attempt that wasn't refused";
    this.findings.add(this.#kinds.wrong, () => ({
      message: `The card network ${this.#verb} ${entry.amount} for ${entry.merchant} under the key ${entry.reference} (observation ${entry.index}); ${whose} asked for that.`,
      operations: [...indicesOf(...attempts), entry.index],
    }));
  }
}

function isBefore(entry: NetworkEntry | undefined, index = Infinity): boolean {
  return entry !== undefined && entry.index < index;
}
