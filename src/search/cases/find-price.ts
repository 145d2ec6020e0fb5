import { IN_PARTITION, timesPaid } from '../../checkers/core/claims/prices.ts';
import { parseSystemName } from '../../definition/systems/designs.ts';
import type { System } from '../../definition/systems/system.ts';
import type { SeedResult } from '../executors/run-batch.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { runPlan } from '../plans/run-plan.ts';
import { shrinkPlan } from '../shrink/shrink-plan.ts';
import { shrunkFrom } from '../shrink/shrunk-from.ts';
import { signatureOf } from '../shrink/signature.ts';
import type { CaseFile } from './case-file.ts';

const MAX_RERUNS = 4;

/**
 * Finds the run that shows a price best, and shrinks it. Undefined if no run shows it.
 *
 * @param priced the result of `withPrice`
 * @param results runs of the same system without a variant, within its fault model
 * @param budget the number of runs for shrinking
 */
export async function findPrice(
  priced: System,
  results: readonly SeedResult[],
  budget: number,
  signal?: AbortSignal,
): Promise<CaseFile | undefined> {
  const price = parseSystemName(priced.name).price!;
  // A partition and little else makes the clearest example.
  const noise = ({ faults }: SeedResult): number =>
    faults.includes('partition') ? faults.length : Number.MAX_SAFE_INTEGER;
  const paying = results.filter(({ claimResult }) => timesPaid(price, claimResult) > 0);
  let best: Required<Pick<CaseFile, 'format' | 'plan' | 'expected'>> | undefined;
  for (const result of paying.toSorted((a, b) => noise(a) - noise(b) || a.seed - b.seed).slice(0, MAX_RERUNS)) {
    const rerun = await runPlan(priced, drawPlan(priced, result));
    const expected = signatureOf(rerun.result.claimResult, priced, null, price);
    if (expected === undefined) continue;
    const isClear = expected.kind.endsWith(IN_PARTITION);
    if (isClear || best === undefined) best = { format: 'capcheck-case/1', plan: rerun.run.plan, expected };
    if (isClear) break;
  }
  if (best === undefined || budget === 0) return best;
  const { plan, expected: signature } = best;
  const small = await shrinkPlan(priced, plan, { signature, budget, onlyRemoves: true, ...(signal && { signal }) });
  return small === undefined ? best : { ...best, plan: small.plan, shrunk: shrunkFrom(plan, small, signature) };
}
