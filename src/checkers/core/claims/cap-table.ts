// The CAP theorem, measured: for each property, whether a system keeps it, gives it up, or has no use for it.
import { combinedVerdict, type VerdictKind } from '../verdict.ts';
import type { HistoryClaim } from './history-claim.ts';
import { priceOfChoice, timesPaid } from './prices.ts';
import { checkProperty, PROPERTIES, type Property } from './properties.ts';
import type { Score } from './scorecard.ts';

/** A system may keep a property for some operations, and give it up for others. */
export interface CapCell {
  /** Set if the system claims the property. The verdict is undefined if no run checked it. */
  readonly claimed?: { readonly verdict: VerdictKind | undefined; readonly of: string | undefined } | undefined;
  /** Set if its CAP choice gives the property up: the price, and how often the runs paid it. */
  readonly givenUp?: { readonly price: string | undefined; readonly times: number };
  /** Why the cell has neither, in a word or two. */
  readonly whyAbsent: string;
}

export interface CapColumn extends Omit<Property, 'name'> {
  readonly name: Property['name'] | 'choices';
  cellOf(this: void, claim: HistoryClaim, score: Score): CapCell;
}

export const CAP_COLUMNS: readonly CapColumn[] = [
  {
    name: 'choices',
    title: 'answers when cut off',
    meaning: 'a client is served on any side of a partition',
    cellOf(claim, score) {
      const whyAbsent = 'no CAP choice';
      if (claim.cap !== 'AP')
        return claim.cap === 'CP' ? { givenUp: measurePrice(claim, score), whyAbsent } : { whyAbsent };
      const names = claim.guarantees.flatMap(({ name, choice }) => (choice?.cap === 'AP' ? name : []));
      // Reports before 1.5 stored too little of a claim.
      if (names.length === 0) return { whyAbsent: 'not recorded' };
      const results = score.guarantees.filter(({ name }) => names.includes(name));
      const verdict = results.length === 0 ? undefined : combinedVerdict(results);
      return { claimed: { verdict, of: claim.capOnlyFor }, whyAbsent };
    },
  },
  ...PROPERTIES.map((property): CapColumn => ({
    ...property,
    cellOf: (claim, score) => ({
      claimed: checkProperty(property, claim, score),
      ...(property.name === 'linearizability' && claim.cap === 'AP' && { givenUp: measurePrice(claim, score) }),
      whyAbsent: claim.doesNotApply?.[property.name] ?? 'not claimed',
    }),
  })),
];

function measurePrice(claim: HistoryClaim, score: Score): NonNullable<CapCell['givenUp']> {
  const price = priceOfChoice(claim);
  return { price, times: price === undefined ? 0 : timesPaid(price, score) };
}
