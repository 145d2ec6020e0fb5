import {
  cite,
  type History,
  type Invocation,
  oneOf,
  type Operation,
  readFields,
  type Sentence,
  sentence,
  withEvidence,
} from 'capcheck/unstable/checkers';

/** The payment operations. Each carries an idempotency key. */
export const PAYMENTS: readonly string[] = ['charge', 'authorize', 'capture', 'void', 'refund'];

/** The payment operations that move money, and therefore create a ledger entry. */
export const MOVING: readonly string[] = ['charge', 'capture', 'refund'];

/** The error for a declined charge or authorization. Retrying does not change it. */
export const DECLINED = 'card declined';

/** The terms that merchants are promised. Times in microseconds. */
export type Terms = {
  /** The fee of a charge or capture, rounded down to cents. */
  readonly feePercent: number;
  /** How long an authorization stays valid on a regular card and on a prepaid card. */
  readonly holdMicros: number;
  readonly prepaidHoldMicros: number;
  /** In the absence of faults, an expired authorization is voided within this time. */
  readonly releaseMicros: number;
  /** Time after which an unanswered authorization may be declined. */
  readonly reversalMicros: number;
  /** Maximum error of a duration that servers measure. */
  readonly clockErrorMicros: number;
};

/** A payment request. Fields that do not apply to the operation are undefined. */
export interface PaymentRequest {
  readonly operation: Invocation;
  readonly f: string;
  readonly key: string;
  readonly merchant: string;
  readonly order: string | undefined;
  readonly card: string | undefined;
  readonly amount: number;
}

/** Returns all payment requests in invocation order. Voids have an amount of 0. */
export function readRequests(history: History): readonly PaymentRequest[] {
  return history.of(...PAYMENTS).map((operation) => {
    const shape = { key: 'string', merchant: 'string', order: isText, card: isText, amount: 'unknown' } as const;
    const { key, merchant, order, card, amount } = readFields(operation.invoke, shape);
    return { operation, f: operation.invoke.f, key, merchant, order, card, amount: Number(amount ?? 0) };
  });
}

function isText(value: unknown): value is string | undefined {
  return value === undefined || typeof value === 'string';
}

/** Lifetime of an authorization in nanoseconds. */
export function holdNanosOf({ card }: PaymentRequest, terms: Terms): number {
  return (card === 'prepaid' ? terms.prepaidHoldMicros : terms.holdMicros) * 1000;
}

/** An entry of the card network's ledger. */
export interface NetworkEntry {
  readonly type: 'authorization' | 'capture' | 'void' | 'refund' | 'reversal';
  /** The idempotency key of the request. */
  readonly reference: string;
  /** The key of the charge or authorization that the entry is about. */
  readonly order: string;
  readonly merchant: string;
  readonly amount: number;
  /** The network's first report of the entry. */
  readonly report: Operation;
}

const NETWORK_ENTRY = {
  entry: 'number',
  type: oneOf('authorization', 'capture', 'void', 'refund', 'reversal'),
  reference: 'string',
  order: isText,
  merchant: 'string',
  amount: 'number',
} as const;

/** The attempts of each payment by idempotency key, in the order of their invocations. */
export type PaymentKeys = ReadonlyMap<string, readonly Invocation[]>;

export function readPaymentKeys(history: History): PaymentKeys {
  return Map.groupBy(history.of(...PAYMENTS), ({ invoke }) => readFields(invoke, { key: 'string' }).key);
}

/**
 * Returns the card network's ledger entries without duplicates. After a crash, the network may report an entry again
 * under the same number.
 */
export function readNetworkEntries(history: History): readonly NetworkEntry[] {
  const entries = new Map<number, NetworkEntry>();
  for (const report of history.observations('network-entry')) {
    const { entry, type, reference, order = reference, merchant, amount } = readFields(report, NETWORK_ENTRY);
    if (!entries.has(entry)) entries.set(entry, { type, reference, order, merchant, amount, report });
  }
  return [...entries.values()];
}

/** The entries that moved money: captures and refunds. */
export function readMovements(history: History): readonly NetworkEntry[] {
  return history.view(readNetworkEntries).filter(({ type }) => type === 'capture' || type === 'refund');
}

type EntryType = NetworkEntry['type'];

/** The entries of the card network for one order so far, and the total amount of each type. */
export interface OrderTotals extends Readonly<Record<EntryType, number>> {
  readonly entries: readonly NetworkEntry[];
}

/** Yields each entry together with the running totals for its order, including that entry. O(entries). */
export function* addUp(entries: readonly NetworkEntry[]): Iterable<readonly [NetworkEntry, OrderTotals]> {
  const orders = new Map<string, Record<EntryType, number> & { readonly entries: NetworkEntry[] }>();
  for (const entry of entries) {
    const { order, type, amount } = entry;
    const totals = orders.get(order) ?? { authorization: 0, capture: 0, void: 0, refund: 0, reversal: 0, entries: [] };
    orders.set(order, totals);
    totals[type] += amount;
    totals.entries.push(entry);
    yield [entry, totals];
  }
}

/** Appends a list of an order's entries to a sentence, and attaches the corresponding requests as evidence. */
export function withEntries(start: Sentence, { entries }: OrderTotals, keys: PaymentKeys): Sentence {
  const cited = entries.map(({ type, amount, reference, report }) => {
    const money = amount === 0 ? sentence`` : sentence` of ${cite.count(amount, 'cent')}`;
    return sentence`${type}${money} for ${reference}${cite.entries(report)}`;
  });
  const attempts = entries.flatMap(({ reference }) => keys.get(reference) ?? []);
  return withEvidence(sentence`${start}: ${cite.list(cited)}.`, ...attempts);
}
