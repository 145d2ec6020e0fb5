import type { History, Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { fieldsOf } from '../values.ts';

const PAYMENT_SHAPE = '{ key, merchant, amount, … }';
const NETWORK_SHAPE = '{ entry, type, token, reference, order, merchant, amount }';

/** Operations about money, each under an idempotency key. */
export const PAYMENTS: readonly string[] = ['charge', 'authorize', 'capture', 'void', 'refund'];

/** Those that move money, and so have an entry in the ledger. */
export const MOVING: readonly string[] = ['charge', 'capture', 'refund'];

/** The error of a charge or authorization that has failed for good. */
export const DECLINED = 'card declined';

const ENTRY_TYPES = ['authorization', 'capture', 'void', 'refund', 'reversal'] as const;

/** All attempts of one payment, by its idempotency key. */
export interface PaymentKey {
  readonly key: string;
  /** In the order of their invocations; at least one. */
  readonly attempts: readonly Invocation[];
}

/** An entry of the card network's ledger, as the network reports it. */
export interface NetworkEntry {
  /** Number in the network's ledger. The network may report the same entry repeatedly. */
  readonly entry: number;
  readonly type: (typeof ENTRY_TYPES)[number];
  /** The merchant's number for the request, which is the idempotency key. */
  readonly reference: string;
  /** The key of the charge or authorization that the entry is about. */
  readonly order: string;
  readonly merchant: string;
  readonly amount: number;
  /** Index in the history of the first report. */
  readonly index: number;
}

/** The payments of a history by idempotency key, in the order of the first use of each key. */
export function readPaymentKeys(
  history: History,
  operations: readonly string[] = PAYMENTS,
): ReadonlyMap<string, PaymentKey> {
  const keys = new Map<string, { readonly key: string; readonly attempts: Invocation[] }>();
  for (const attempt of history.of(...operations)) {
    const { key } = paymentOf(attempt.invoke);
    const known = keys.get(key);
    if (known === undefined) keys.set(key, { key, attempts: [attempt] });
    else known.attempts.push(attempt);
  }
  return keys;
}

/** The parameters of a payment, from its invocation or its completion. */
export function paymentOf(operation: Operation): {
  readonly key: string;
  readonly merchant: unknown;
  readonly amount: unknown;
} {
  const { key, merchant, amount } = fieldsOf(operation, PAYMENT_SHAPE);
  if (typeof key !== 'string') throw unexpected(operation, PAYMENT_SHAPE);
  return { key, merchant, amount };
}

/** The entries of the card network's ledger, each once, at its first report. */
export function readNetworkEntries(history: History): readonly NetworkEntry[] {
  const entries = new Map<number, NetworkEntry>();
  for (const stated of history.observations('network-entry')) {
    const { entry, type: name, reference, order = reference, merchant, amount } = fieldsOf(stated, NETWORK_SHAPE);
    const type = ENTRY_TYPES.find((known) => known === name);
    if (
      typeof entry !== 'number' ||
      type === undefined ||
      typeof reference !== 'string' ||
      typeof order !== 'string' ||
      typeof merchant !== 'string' ||
      typeof amount !== 'number'
    )
      throw unexpected(stated, NETWORK_SHAPE);
    if (!entries.has(entry))
      entries.set(entry, { entry, type, reference, order, merchant, amount, index: stated.index });
  }
  return [...entries.values()];
}

/** The entries that moved money: captures and refunds. */
export function readMovements(history: History): readonly NetworkEntry[] {
  return readNetworkEntries(history).filter(({ type }) => type === 'capture' || type === 'refund');
}

/** Groups entries of the card network by idempotency key. */
export function entriesByKey(entries: readonly NetworkEntry[]): ReadonlyMap<string, readonly NetworkEntry[]> {
  const byKey = new Map<string, NetworkEntry[]>();
  for (const entry of entries) {
    const known = byKey.get(entry.reference);
    if (known === undefined) byKey.set(entry.reference, [entry]);
    else known.push(entry);
  }
  return byKey;
}

export function unexpected({ f, index, value }: Operation, shape: string): HistoryError {
  return new HistoryError(`${show(value)} is no value of "${f}"; expected ${shape}`, {
    operation: index,
    field: 'value',
  });
}
