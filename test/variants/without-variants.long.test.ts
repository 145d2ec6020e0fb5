import { expect, test } from 'vitest';
import { withRunner } from '../../scripts/mutation/runner.ts';
import { ALL_SYSTEMS, drawPlan, simulate } from '../helpers/bundled.ts';

test('the correct systems have the same digests with empty variants as after a run of a variant', async () => {
  // A system is refused if its tour names an unknown variant.
  const withoutVariants = (source: string, path: string): string =>
    path.endsWith('/variants.ts') ? 'export const VARIANTS = [];' : source.replace(/\btourVariants: \[.*?\],/s, '');
  await withRunner(withoutVariants, async (runner) => {
    for (const { name: system, variants } of ALL_SYSTEMS) {
      const request = { system, seed: 1, operations: 100 };
      simulate(drawPlan({ ...request, variant: variants[0]!.name }));
      const { digest } = simulate(drawPlan(request));
      expect(await runner.run(request)).toMatchObject({ outcome: 'survived', digest });
    }
  });
});
