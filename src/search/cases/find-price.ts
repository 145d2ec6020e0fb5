import { IN_PARTITION, timesPaid } from '../../checkers/core/claims/prices.ts';
import type { Run } from '../../definition/run.ts';
import { designOf } from '../../definition/systems/designs.ts';
import type { System } from '../../definition/systems/system.ts';
import type { SeedResult } from '../executors/run-batch.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { runPlan } from '../plans/run-plan.ts';
import { type Signature, signatureOf } from '../shrink/signature.ts';

const MAX_RERUNS = 4;

interface PricedRun {
  readonly run: Run;
  readonly expected: Signature;
}

/**
 * Finds the run that shows a price best. Undefined if no run shows it.
 *
 * @param priced the result of `withPrice`
 * @param results runs of the same system without a variant, within its fault model
 */
export async function findPrice(priced: System, results: readonly SeedResult[]): Promise<PricedRun | undefined> {
  const price = designOf(priced).price!;
  // A partition and little else makes the clearest example.
  const noise = ({ faults }: SeedResult): number =>
    faults.includes('partition') ? faults.length : Number.MAX_SAFE_INTEGER;
  const paying = results.filter(({ claimResult }) => timesPaid(price, claimResult) > 0);
  let best: PricedRun | undefined;
  for (const result of paying.toSorted((a, b) => noise(a) - noise(b) || a.seed - b.seed).slice(0, MAX_RERUNS)) {
    const rerun = await runPlan(priced, drawPlan(priced, result));
    const expected = signatureOf(rerun.result.claimResult, priced, null, price);
    if (expected === undefined) continue;
    if (expected.kind.endsWith(IN_PARTITION)) return { run: rerun.run, expected };
    best ??= { run: rerun.run, expected };
  }
  return best;
}
