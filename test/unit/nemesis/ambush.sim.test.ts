import { describe, expect, test } from 'vitest';
import type { Plan } from '../../../src/definition/plan.ts';
import { defineSystem } from '../../../src/definition/systems/define-system.ts';
import type { ClaimDefinition } from '../../../src/definition/systems/definition.ts';
import type { System } from '../../../src/definition/systems/system.ts';
import { faultIntervals } from '../../../src/history/fault-intervals.ts';
import { SYNOD } from '../../../src/models/synod/system.ts';
import { presetsFor } from '../../../src/search/campaign/choose-settings.ts';
import { caseOf, validateCase } from '../../../src/search/cases/case-file.ts';
import { drawPlan } from '../../../src/search/plans/draw-plan.ts';
import { simulate, simulatePlan } from '../../../src/search/plans/run-plan.ts';
import { accountForFaults } from '../../../src/search/plans/skipped-faults.ts';
import { ALL_SYSTEMS, systemNamed } from '../../helpers/bundled.ts';
import { scaled } from '../../helpers/scale.ts';

const seedsUpTo = (last: number): readonly number[] => Array.from({ length: last }, (_, i) => i + 1);

const ambushOf = (system: System, seed: number, preset = 'ambush'): Plan =>
  drawPlan(system, { seed, preset, operations: 50 });

/** The faults that some ambushes record. */
function faultsOf(system: System, changes: Partial<Plan> = {}, preset?: string) {
  return seedsUpTo(25).map((seed) =>
    faultIntervals(simulate(system, { ...ambushOf(system, seed, preset), ...changes }).history),
  );
}

const kindsIn = (runs: ReturnType<typeof faultsOf>): readonly string[] =>
  [...new Set(runs.flat().map(({ kind }) => kind))].sort();

function synodWith(faultModel: NonNullable<ClaimDefinition['faultModel']>): System {
  return defineSystem({
    ...SYNOD.definition,
    claim: { ...SYNOD.definition.claim!, faultModel: { clockOffsetMicros: 0, ...faultModel } },
  } as typeof SYNOD.definition);
}

test.each(ALL_SYSTEMS)('$name holds, and its saved case repeats the run without the ambush', (system) => {
  for (const seed of seedsUpTo(scaled(3))) {
    const checked = simulatePlan(system, ambushOf(system, seed, 'ambush'));
    expect(checked.result.claimResult.verdict).toBe('holds');
    const { plan } = validateCase([system], 'case', JSON.parse(JSON.stringify(caseOf(system, checked))));
    expect(plan.ambush).toBeUndefined();
    expect(simulate(system, plan, { trace: true }).digest).toBe(checked.run.digest);
  }
});

describe('an ambush stays within the fault model', () => {
  test.each([
    [['loss'], ['loss', 'lost-message']],
    [['partition'], ['partition', 'server-partition']],
    [
      ['crash', 'duplication'],
      ['crash', 'duplication'],
    ],
    [
      ['pause', 'reordering'],
      ['held-message', 'pause', 'reordering'],
    ],
    [
      ['duplication', 'reordering'],
      ['copied-message', 'duplication', 'held-message', 'reordering'],
    ],
  ] as const)('%j gives %j', (faults, kinds) => {
    expect(kindsIn(faultsOf(synodWith({ faults })))).toEqual(kinds);
  });

  test('kinds can be left out', () => {
    expect(kindsIn(faultsOf(synodWith({ faults: ['loss', 'crash'] }), {}, 'ambush+-loss'))).toEqual(['crash']);
  });

  test('ordered links lose, hold and copy no single message', () => {
    const kinds = kindsIn(faultsOf(SYNOD, { links: 'ordered' }));
    expect(kinds).toContain('server-partition');
    expect(kinds.filter((kind) => kind.endsWith('-message'))).toEqual([]);
  });

  test('power losses keep their distance', () => {
    const runs = faultsOf(synodWith({ faults: ['power-loss'], powerLossesAtOnce: 1, settleMicros: 700_000 }));
    const gaps = runs.flatMap((losses) => losses.slice(1).map(({ fromNanos }, i) => fromNanos - losses[i]!.toNanos));
    expect(gaps.length).toBeGreaterThan(10);
    expect(Math.min(...gaps)).toBeGreaterThan(700_000_000);
    for (const { value } of runs.flat()) expect(value).toMatchObject({ targets: [expect.any(String)] });
  });

  test('only the targets of a kind are stopped', () => {
    const system = { ...synodWith({ faults: ['crash', 'pause'] }), faultTargets: () => ['n2'] };
    for (const { value } of faultsOf(system, { faults: [] }).flat()) expect(value).toMatchObject({ targets: ['n2'] });
  });
});

test('an ambush causes more elections than partitions at random times', () => {
  const system = systemNamed('inventory');
  const elections = (preset: string): number =>
    seedsUpTo(40).reduce(
      (sum, seed) => sum + simulate(system, ambushOf(system, seed, preset)).history.observations('elected').length,
      0,
    );
  expect(elections('partition+failover-storm')).toBeGreaterThan(1.5 * elections('split-brain'));
});

test.each([['slow-disk'], ['duplication']] as const)('a fault model with only %s gets no ambush', (kind) => {
  expect(seedsUpTo(10).some((seed) => ambushOf(synodWith({ faults: [kind] }), seed, 'everything').ambush)).toBe(false);
  expect(() => presetsFor(synodWith({ faults: [kind] }), null, 'ambush')).toThrow('one of the faults partition');
});

test('clock faults without any allowed error test nothing', () => {
  const account = (clockOffsetMicros: number) => {
    const system = synodWith({ faults: ['clock-offset'], clockOffsetMicros });
    return accountForFaults(system, simulate(system, ambushOf(system, 1, 'clock-offset')));
  };
  expect([account(0).isUntested, account(5_000).isUntested]).toEqual([true, false]);
});
