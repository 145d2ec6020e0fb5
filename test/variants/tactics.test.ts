// Each of these tactics finds a published bug by itself, with faults that a saved case can repeat.
import { describe, expect, test } from 'vitest';
import type { TacticName } from '../../src/nemesis/ambush/scene.ts';
import { drawPlan } from '../../src/search/plans/draw-plan.ts';
import { simulate, simulatePlan } from '../../src/search/plans/run-plan.ts';
import { loadCatalogue } from '../../src/services/load-catalogue.ts';

describe.each<[TacticName, string, string]>([
  ['quick-restarts', 'vr', 'forgotten-view-change'],
  ['thin-quorums', 'bookkeeper', 'unfenced-recovery-reads'],
  ['thin-quorums', 'mongodb', 'position-without-term'],
])('%s', (tactic, model, variant) => {
  test(`finds ${variant}, and the correct ${model} holds under the same ambush`, async () => {
    const { systems } = await loadCatalogue([`bench/protocols/models/${model}.ts`]);
    const system = systems.find(({ variants }) => variants.some(({ name }) => name === variant))!;
    const attack = (seed: number, bug: string | null) => {
      const plan = drawPlan(system, { seed, variant: bug, preset: 'ambush' });
      return simulatePlan(system, { ...plan, ambush: { ...plan.ambush!, tactics: [tactic, 'cues'] } });
    };
    const seeds = Array.from({ length: 100 }, (_, i) => i + 1);
    const seed = seeds.find((one) => attack(one, variant).result.claimResult.verdict === 'violated');
    expect(seed).toBeDefined();
    const { run } = attack(seed!, variant);
    expect(run.plan.ambush).toBeUndefined();
    expect(simulate(system, run.plan).digest).toBe(run.digest);
    expect(attack(seed!, null).result.claimResult.verdict).toBe('holds');
  });
});
