import type { Guarantee } from '../guarantee.ts';

/** A well-known property that a guarantee can declare it checks. */
export interface Property {
  readonly name: NonNullable<Guarantee['property']>['name'];
  readonly title: string;
  readonly meaning: string;
}

/** The properties by which the tour and the report compare systems. Charging and delivery share one check. */
export const PROPERTIES: readonly Property[] = [
  {
    name: 'linearizability',
    title: 'linearizability',
    meaning: 'each operation takes effect at one instant while it runs',
  },
  {
    name: 'external-consistency',
    title: 'external consistency',
    meaning: 'transactions take effect in an order that agrees with real time',
  },
  {
    name: 'exactly-once-charging',
    title: 'exactly-once charging',
    meaning: 'money moves once, however often a payment is retried',
  },
  {
    name: 'exactly-once',
    title: 'exactly-once delivery',
    meaning: 'a message or record takes effect once despite retries',
  },
  { name: 'convergence', title: 'convergence', meaning: 'all copies agree after the faults end' },
];

/** The entry of `PROPERTIES` that a guarantee checks, if any. Reports count `converged-values` as convergence. */
export function propertyOf(guarantee: Guarantee | undefined): Property | undefined {
  const checked = guarantee?.property?.name;
  return PROPERTIES.find(({ name }) => name === (checked === 'converged-values' ? 'convergence' : checked));
}

/** What some guarantees of one property apply to, such as `charges, refunds`. */
export function subjectOf(instances: readonly Guarantee[]): string {
  return [...new Set(instances.map(({ property }) => property!.of))].join(', ');
}
