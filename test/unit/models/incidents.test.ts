import { expect, test } from 'vitest';
import type { PresetName } from '../../../src/claims/vocabulary.ts';
import type { MapData } from '../../../src/models/geo/messages.ts';
import { GATEWAY_TRY_MICROS } from '../../../src/models/netflix/config.ts';
import { SYSTEMS } from '../../../src/models/registry.ts';
import { renderReport } from '../../../src/report/write-report.ts';
import { drawPlan } from '../../../src/search/draw-plan.ts';
import type { Plan } from '../../../src/search/plan.ts';
import { runPlan } from '../../../src/search/run-plan.ts';

function planOf(system: string, variant: string | null, preset: PresetName, seed = 1): Plan {
  return drawPlan({ system, variant, seed, preset, pastContract: null, operations: 200 });
}

function violatedBy(plan: Plan): readonly string[] {
  return runPlan(plan).result.judgement.guarantees.flatMap(({ name, verdict }) =>
    verdict.verdict === 'violated' ? name : [],
  );
}

/** `liveness` judges requests after the quiet phase, in which a mere backlog has time to drain. */
const STAYS_DOWN: unknown = expect.arrayContaining(['goodput-recovery', 'liveness']);

test.each([
  ['metadata-overload-2015', 'dynamodb', 'leaves-without-metadata'],
  ['dns-race-2025', 'dynamodb', 'outdated-work'],
  ['world-cup-2014', 'twitter', 'unbounded-fan-out'],
  ['new-years-eve-2016', 'geo', 'no-load-shedding'],
] as const)('%s: %s stays down, which takes both the trigger and the mistake %s', (preset, system, variant) => {
  const plan = planOf(system, variant, preset);
  expect(violatedBy(plan)).toEqual(STAYS_DOWN);
  expect(violatedBy({ ...plan, faults: [] })).toEqual([]);
  expect(violatedBy({ ...plan, variant: null })).toEqual([]);
});

test('malformed-map-2019: geo can stay down although a good map was sent after the malformed one', () => {
  const plans = Array.from({ length: 20 }, (_, nth) =>
    planOf('geo', 'unvalidated-map-data', 'malformed-map-2019', nth + 1),
  );
  const isNewestGood = (plan: Plan): boolean => {
    const maps = runPlan(plan)
      .run.history.of('publish-map')
      .map(({ invoke }) => invoke.value as MapData);
    return Array.isArray(maps.toSorted((a, b) => b.version - a.version)[0]?.streets);
  };
  const down = plans.find((plan) => isNewestGood(plan) && violatedBy(plan).includes('liveness'));
  expect(down && violatedBy(down)).toEqual(STAYS_DOWN);
  expect(down && violatedBy({ ...down, variant: null })).toEqual([]);
});

test('christmas-eve-2012: with spare capacity, a device reaches the other region within two seconds', () => {
  const plan = planOf('netflix', null, 'christmas-eve-2012');
  const { invocations } = runPlan({ ...plan, settings: { ...plan.settings, workMicros: 1_000 } }).run.history;
  const slowest = Math.max(
    ...invocations.map(({ invoke, completion }) => (completion?.time ?? Infinity) - invoke.time),
  );
  // It tries its own gateway, the other one of its region, and its own one again.
  expect(Math.floor(slowest / 1000 / GATEWAY_TRY_MICROS)).toBe(3);
});

test('the index shows both runs of one plan side by side, on the same axes', () => {
  const sectionOf = (...plans: Plan[]): string | undefined => {
    const cases = plans.map((plan, nth) => ({ caseFile: `${nth}.case.json`, ...runPlan(plan) }));
    const index = renderReport(SYSTEMS, [], cases).find(({ file }) => file === 'index.html');
    return index?.html.match(/id="incidents".*?<\/section>/s)?.[0];
  };
  const plan = planOf('twitter', 'unbounded-fan-out', 'world-cup-2014');
  const [shipped = '', mended = ''] = sectionOf(plan, { ...plan, variant: null })?.split('>Mended<') ?? [];
  expect(shipped).toMatch(/As shipped \(unbounded-fan-out\).*did not recover within the promised time/s);
  expect(mended).toContain('it recovered');
  const ticksOf = (html: string): readonly string[] => html.match(/<text.*?<\/text>/g) ?? [];
  expect(ticksOf(shipped)).not.toEqual([]);
  expect(ticksOf(shipped)).toEqual(ticksOf(mended));
  expect(sectionOf(plan, planOf('twitter', null, 'world-cup-2014', 2))).toBeUndefined();
});
