import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withRunner } from '../../scripts/mutation/runner.ts';
import { ALL_SYSTEMS, drawPlan, simulate } from '../helpers/bundled.ts';
import { inFullRun } from '../helpers/scale.ts';

const OPTIONAL = ['checks', 'incidents', 'original.ts', 'supported-clusters.ts'];

test.each(ALL_SYSTEMS)('the folder of $name has the common names, and only its variants know of bugs', ({ name }) => {
  const folder = `src/models/${name}`;
  const names = readdirSync(folder).filter((entry) => !OPTIONAL.includes(entry));
  expect(names).toEqual(['claim.ts', 'clients', 'operations.ts', 'servers', 'system.ts', 'variants.ts', 'workload.ts']);
  expect(readFileSync(`${folder}/variants.ts`, 'utf8').match(/^export \w+ \w+/gm)).toEqual(['export const VARIANTS']);
  const code = ['servers', 'clients'].flatMap((part) =>
    readdirSync(`${folder}/${part}`).map((file) => `${folder}/${part}/${file}`),
  );
  expect(code.filter((file) => /\b(?:mechanisms|variants?)\b/i.test(readFileSync(file, 'utf8')))).toEqual([]);
});

inFullRun(() => {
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
});
