// The incidents that have cases: a variant with the original bug, and the name of the fix.
import { variantNamed } from '../../src/definition/systems/look-up.ts';
import type { CaseFile } from '../../src/search/cases/case-file.ts';
import { signatureOf } from '../../src/search/shrink/signature.ts';
import { drawPlan, simulatePlan, systemNamed } from '../../test/helpers/bundled.ts';

interface Incident {
  readonly preset: string;
  readonly system: string;
  readonly variant: string;
  readonly remedy: string;
  /** For incidents that need fewer operations than usual. A goodput plot needs the full number. */
  readonly operations?: number;
  readonly firstSeed?: number;
}

export const INCIDENTS: readonly Incident[] = [
  {
    preset: 'split-brain-2013',
    system: 'kafka',
    variant: 'controller-without-epoch',
    remedy: 'epochs',
    operations: 60,
  },
  {
    preset: 'double-dispatch-2010',
    system: 'ringpop',
    variant: 'ring-decides',
    remedy: 'conditional-writes',
    operations: 60,
  },
  { preset: 'christmas-eve-2012', system: 'netflix', variant: 'no-way-out', remedy: 'evacuation' },
  { preset: 'new-years-eve-2016', system: 'geo', variant: 'no-load-shedding', remedy: 'load-shedding' },
  // With seed 1, too few apps crash to keep the servers overloaded.
  {
    preset: 'malformed-map-2019',
    system: 'geo',
    variant: 'unvalidated-map-data',
    remedy: 'checked-maps',
    firstSeed: 2,
  },
  {
    preset: 'free-meals-2019',
    system: 'cadence',
    variant: 'unknown-answer-is-success',
    remedy: 'look-ups',
    operations: 60,
  },
  {
    preset: 'world-cup-2014',
    system: 'twitter',
    variant: 'unbounded-fan-out',
    remedy: 'adaptive-fan-out',
  },
  {
    preset: 'metadata-overload-2015',
    system: 'dynamodb',
    variant: 'leaves-without-metadata',
    remedy: 'cached-maps',
  },
  { preset: 'dns-race-2025', system: 'dynamodb', variant: 'outdated-work', remedy: 'checks-at-the-write' },
];
const SEEDS = 40;
const OPERATIONS = 200;

/** The first plan of the incident that violates the variant's guarantee. */
export function findIncidentCase(incident: Incident): CaseFile | undefined {
  const { preset, system, variant, operations = OPERATIONS, firstSeed = 1 } = incident;
  const { guarantee } = variantNamed(systemNamed(system), variant);
  for (let seed = firstSeed; seed <= SEEDS; seed++) {
    const plan = drawPlan({ system, variant, seed, preset, outsideFaultModel: null, operations });
    const expected = signatureOf(simulatePlan(plan).result.claimResult, systemNamed(system), variant, guarantee);
    if (expected !== undefined) return { format: 'capcheck-case/1', plan, expected };
  }
  return undefined;
}
