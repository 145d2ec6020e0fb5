import type { Guarantee } from '../guarantee.ts';
import { combinedVerdict, type VerdictKind } from '../verdict.ts';
import type { HistoryClaim } from './history-claim.ts';
import type { Score } from './scorecard.ts';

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

/** Whether a system has a property that it claims. */
export interface PropertyResult {
  /** What the matching guarantees apply to, such as `charges, refunds`. */
  readonly of: string;
  /** `holds` only if every matching guarantee holds. Undefined if none was checked. */
  readonly verdict: VerdictKind | undefined;
}

/** The guarantees of a claim that are instances of a property. */
function instancesOf({ name }: Property, claim: Pick<HistoryClaim, 'guarantees'> | undefined): readonly Guarantee[] {
  return claim?.guarantees.filter((guarantee) => propertyOf(guarantee)?.name === name) ?? [];
}

/** Undefined if the claim has no instance of the property. */
export function checkProperty(
  property: Property,
  claim: Pick<HistoryClaim, 'guarantees'>,
  score: Score,
): PropertyResult | undefined {
  const instances = instancesOf(property, claim);
  if (instances.length === 0) return undefined;
  const of = [...new Set(instances.map((instance) => instance.property!.of))].join(', ');
  const verdicts = instances.map(({ name }) => score.guarantees.find((scored) => scored.name === name)?.verdict);
  if (verdicts.every((verdict) => verdict === undefined)) return { of, verdict: undefined };
  return { of, verdict: combinedVerdict(verdicts.map((verdict = 'vacuous') => ({ verdict }))) };
}
