import { cite, type Sentence, sentence, withEvidence } from 'capcheck/unstable/checkers';
import type { NetworkEntry, PaymentKeys } from './payments.ts';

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
