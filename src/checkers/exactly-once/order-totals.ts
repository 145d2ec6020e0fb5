import { indicesOf } from '../describe.ts';
import type { Anomaly } from '../verdict.ts';
import type { NetworkEntry, PaymentKey } from './payments.ts';

type EntryType = NetworkEntry['type'];

/** The entries of the card network for one order so far, and the total amount of each type. */
export interface OrderTotals extends Readonly<Record<EntryType, number>> {
  readonly entries: readonly NetworkEntry[];
}

/** Adds up entries in their order: yields each with the totals of its order, itself included. O(entries). */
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

/** Cites all entries of an order after the given words. */
export function citeEntries(
  words: string,
  { entries }: OrderTotals,
  keys: ReadonlyMap<string, PaymentKey>,
): Omit<Anomaly, 'kind'> {
  const cited = entries.map(({ type, amount, reference }) => `${type} ${amount} (${reference})`);
  return {
    message: `${words}: ${cited.join(', ')}.`,
    operations: entries.flatMap(({ reference, index }) => [
      ...indicesOf(...(keys.get(reference)?.attempts ?? [])),
      index,
    ]),
  };
}
