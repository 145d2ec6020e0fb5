import { IN_PARTITION, isUnknownOutcome, timesPaid } from '../../checkers/core/claims/prices.ts';
import type { Run } from '../../definition/run.ts';
import { designOf } from '../../definition/systems/designs.ts';
import type { System } from '../../definition/systems/system.ts';
import type { SeedResult } from '../executors/run-batch.ts';
import { checkRun } from '../plans/check-run.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { execute } from '../plans/run-plan.ts';
import { type Signature, signatureOf } from '../shrink/signature.ts';

const MAX_RERUNS = 4;

interface PricedRun {
  readonly run: Run;
  readonly expected: Signature;
}

/**
 * The runs that may show a price, the most promising first.
 *
 * @param results runs of one system without a variant, within its fault model
 */
export function runsPaying(price: string, results: readonly SeedResult[]): readonly SeedResult[] {
  // A partition and little else makes the clearest example.
  const noise = ({ faults }: SeedResult): number =>
    faults.includes('partition') ? faults.length : Number.MAX_SAFE_INTEGER;
  const paying = results.filter(({ claimResult }) => timesPaid(price, claimResult) > 0);
  return paying.toSorted((a, b) => noise(a) - noise(b) || a.seed - b.seed).slice(0, MAX_RERUNS);
}

/** The two cases in the proof of the CAP theorem: across a partition, a request fails, or a read misses a write. */
export function isClearExample({ kind }: Signature): boolean {
  return kind.endsWith(IN_PARTITION) && !isUnknownOutcome(kind);
}

/**
 * Finds the run that shows a price best. Undefined if no run shows it.
 *
 * @param priced the result of `withPrice`
 * @param paying see `runsPaying`
 */
export async function findPrice(priced: System, paying: readonly SeedResult[]): Promise<PricedRun | undefined> {
  const price = designOf(priced).price!;
  let best: PricedRun | undefined;
  for (const result of paying) {
    // Nothing of this run is shown, so it needs no trace for redaction.
    const rerun = checkRun(priced, await execute(priced, drawPlan(priced, result)));
    const expected = signatureOf(rerun.result.claimResult, priced, null, price);
    if (expected === undefined) continue;
    if (isClearExample(expected)) return { run: rerun.run, expected };
    best ??= { run: rerun.run, expected };
  }
  return best;
}
