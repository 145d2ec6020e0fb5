// `npm run soak -- plans` runs the same property on more plans, and writes a case for each failure.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { hashText } from '../../../src/simulation/hash.ts';
import { systemNamed } from '../bundled.ts';
import { expectRun, keepsClaim } from '../expect-run.ts';
import { scaled } from '../scale.ts';
import { buildPlan } from './build-plan.ts';
import { outlineOf } from './outline.ts';

export function testAnyPlan(name: string): void {
  test(`${name} keeps its claim under plans that no preset draws`, async () => {
    const system = systemNamed(name);
    // With one seed, all systems would get plans of the same few sizes.
    const seed = hashText(`${name}/${fc.readConfigureGlobal().seed}`);
    // A failure is saved as a case, which `capcheck shrink` reduces further than fast-check could.
    const outlines = await fc.sample(fc.noBias(outlineOf(system)), { seed, numRuns: scaled(80) });
    const verdicts = outlines.map(
      (outline) => expectRun(buildPlan(system, outline), keepsClaim).result.claimResult.verdict,
    );
    expect(verdicts).toContain('holds');
  });
}
