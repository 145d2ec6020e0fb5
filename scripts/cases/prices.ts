// Searches a small case in which a correct system pays the price of its CAP choice.
import { timesPaid } from '../../src/checkers/core/claims/prices.ts';
import { DEFAULT_OPERATIONS } from '../../src/definition/plan.ts';
import { withPrice } from '../../src/definition/systems/designs.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { underLongPartition } from '../../src/search/campaign/long-partition.ts';
import type { CaseFile } from '../../src/search/cases/case-file.ts';
import { findPrice, isClearExample } from '../../src/search/cases/find-price.ts';
import { shrinkPlan } from '../../src/search/shrink/shrink-plan.ts';
import { shrunkFrom } from '../../src/search/shrink/shrunk-from.ts';
import { drawPlan, simulatePlan } from '../../test/helpers/bundled.ts';

const SEEDS = Array.from({ length: 30 }, (_, i) => i + 1);
const BUDGET = 500;

/** Whether the partition is the only fault, and the cause: the same plan without it pays nothing. */
export function isClearPrice({ plan, expected }: CaseFile): boolean {
  if (expected === undefined || !isClearExample(expected) || plan.faults.length !== 1) return false;
  const { claimResult } = simulatePlan({ ...plan, faults: [] }).result;
  const { operations, answered } = claimResult.availabilityCost;
  return answered === operations && timesPaid(expected.guarantee, claimResult) === 0;
}

export async function findPriceCase(system: System, price: string): Promise<CaseFile | undefined> {
  const priced = withPrice(system, price);
  const usual = { system: system.name, variant: null, outsideFaultModel: null, operations: DEFAULT_OPERATIONS };
  const [setting] = underLongPartition(system, { ...usual, preset: 'none' });
  // The long partition of a system with regions leaves each of them a quorum.
  const settings = [setting!, { ...usual, preset: 'split-brain' }];
  for (const request of settings.flatMap((one) => SEEDS.map((seed) => ({ ...one, seed })))) {
    const results = [{ ...simulatePlan(drawPlan(request)).result, operations: usual.operations }];
    const paid = await findPrice(priced, results);
    if (paid === undefined || !isClearExample(paid.expected)) continue;
    const { run, expected } = paid;
    const small = await shrinkPlan(priced, run.plan, { signature: expected, budget: BUDGET, onlyRemoves: true });
    if (small?.end !== 'minimal') continue;
    const shrunk = shrunkFrom(run.plan, small, expected);
    const found = { format: 'capcheck-case/1', plan: small.plan, expected, shrunk } as const;
    if (isClearPrice(found)) return found;
  }
  return undefined;
}
