import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { diagnose } from '../../../../src/actions/cases/diagnose.ts';
import { loadFailureCase } from '../../../../src/actions/run/load-failure.ts';
import { casePage } from '../../../../src/report/html/page-html.ts';
import { withoutOperation } from '../../../../src/search/explain/explain-plan.ts';
import { evidenceOf } from '../../../../src/search/shrink/probe.ts';
import { findAnomaly } from '../../../../src/search/shrink/signature.ts';
import { readCase, simulatePlan, SYSTEMS } from '../../../helpers/bundled.ts';
import { between, textOf } from '../../../helpers/report/html.ts';

const TOUR = SYSTEMS.map(
  (system) => [system.name, system.tourVariants?.[0] ?? system.variants[0]!.name, system] as const,
);

test.each(TOUR)('the page of %s/%s says where the bug is', async (name, variant, system) => {
  const path = fileURLToPath(new URL(`../../../../histories/${name}/${variant}.case.json`, import.meta.url));
  const recorded = readCase(path);
  const failure = diagnose(system, await loadFailureCase({ system, path, recorded }));
  const html = casePage(failure, system);
  const code = textOf(between(html, '<h2 id="code"', '</section>'));
  expect(code).toMatch(new RegExp(`This variant (sets |replaces \\S+ src/models/${name}/variants\\.ts:\\d+)`));
  expect(code).toMatch(/First difference from the correct code, at [\d.]+ s .* this code .+ correct code ./);

  const story = textOf(between(html, '<ol class="story-steps">', '</ol>'));
  const hasBroken = failure.run.history.observations('broken-invariant').length > 0;
  expect(/broke the invariant .*? src\/models\/\S+\.ts:\d+/.test(story)).toBe(hasBroken);

  // An operation that "only shifts the timing" is one without which some other timing fails.
  const { run, result, diagnosis } = failure;
  const signature = recorded.shrunk!.signature;
  const best = { plan: run.plan, ...evidenceOf(system, run, findAnomaly(result.claimResult, signature)!) };
  for (const { kind, id, reason } of diagnosis!.needs) {
    expect(html).toContain('<span class="need">');
    if (kind !== 'operation' || !reason.includes('timing')) continue;
    const without = withoutOperation(best, [...run.invokedAt].find(([, index]) => index === id)![0]);
    const fails = (salt: number): boolean =>
      findAnomaly(simulatePlan({ ...without, reseed: { atMicros: 0, salt } }).result.claimResult, signature) !==
      undefined;
    expect([1, 2, 3, 4, 5, 6, 7, 8].some(fails)).toBe(true);
  }
});
