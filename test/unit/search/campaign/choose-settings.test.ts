import { describe, expect, test } from 'vitest';
import type { System } from '../../../../src/definition/systems/system.ts';
import { LARGE_MODEL_SHARES } from '../../../../src/models/parts/shares.ts';
import { chooseSettings, isNarrowedSearch } from '../../../../src/search/campaign/choose-settings.ts';
import { composeHead } from '../../../../src/search/campaign/compose-head.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { CATALOGUE, systemNamed, SYSTEMS } from '../../../helpers/bundled.ts';

const OPS = { ops: 200 };

const presetsOf = (system: System): readonly string[] =>
  chooseSettings({ ...CATALOGUE, systems: [system] }, [system.name], OPS).map(({ preset }) => preset);

describe('selection of runs', () => {
  test('defaults to every system, under the search and without faults', () => {
    const settings = chooseSettings(CATALOGUE, [], OPS);
    expect([...new Set(settings.map(({ system }) => system))]).toEqual(SYSTEMS.map(({ name }) => name));
    const presets = settings.filter(({ system }) => system === 'dynamo').map(({ preset }) => preset);
    expect(presets).toEqual(['none', 'everything']);
  });

  test('adds the presets that have a share, unless they inject nothing', () => {
    const withShare = (name: string) => presetsOf({ ...systemNamed(name), shares: { 'power-flicker': 5 } });
    expect(withShare('spanner')).toContain('power-flicker');
    expect(withShare('kafka')).not.toContain('power-flicker');
  });

  test('leaves out permanent faults if the design needs all servers', () => {
    const synod = { ...systemNamed('synod'), shares: { 'never-heals': 5 } };
    const operations = { write: { access: 'write', requires: 'all-servers' } } as const;
    const unanimous = { ...synod, claim: { ...synod.claim, operations } };
    const hasCore = (system: System): boolean =>
      Array.from({ length: 40 }, (_, seed) => drawPlan(system, { seed, operations: 1 })).some(({ core }) => core);
    expect([presetsOf(synod).includes('never-heals'), hasCore(synod)]).toEqual([true, true]);
    expect([presetsOf(unanimous).includes('never-heals'), hasCore(unanimous)]).toEqual([false, false]);
  });

  test('a variant runs on its system, under the preset that reveals it', () => {
    expect(chooseSettings(CATALOGUE, [], { ...OPS, variant: 'strict-quorum' })).toEqual([
      { system: 'dynamo', variant: 'strict-quorum', operations: 200, preset: 'flapping', outsideFaultModel: null },
    ]);
  });

  test('a variant without a preset runs what its system runs', () => {
    const settings = chooseSettings(CATALOGUE, ['synod'], { ...OPS, variant: 'forgets-accepted' });
    expect(settings.map(({ preset }) => preset)).toEqual(presetsOf(systemNamed('synod')));
  });

  test('presets get their own shares of the runs only if the user chose neither seeds nor faults', () => {
    const sharesOf = (system: string, hasDefaultSeeds: boolean, flags = {}): unknown => {
      const settings = chooseSettings(CATALOGUE, [system], flags);
      const { shares } = composeHead(CATALOGUE, settings, { first: 1, last: 20 }, { hasDefaultSeeds });
      return shares && Object.fromEntries(settings.map(({ preset }, i) => [preset, shares[i]]));
    };
    expect(sharesOf('synod', true)).toEqual({ everything: 700, none: 10 });
    expect(sharesOf('spanner', true)).toMatchObject({ everything: LARGE_MODEL_SHARES['everything'] });
    expect(sharesOf('synod', false)).toEqual({ everything: 20, none: 1 });
    expect(sharesOf('synod', true, { faults: 'ambush' })).toBeUndefined();
  });

  test('small shares still make a default search, which must test every guarantee', () => {
    const presets = presetsOf(systemNamed('synod'));
    const system = { ...systemNamed('synod'), shares: Object.fromEntries(presets.map((name) => [name, 2])) };
    expect(isNarrowedSearch(system, presets, 2 * presets.length)).toBe(false);
    expect(isNarrowedSearch(system, presets, presets.length)).toBe(true);
  });

  test('--outside-fault-model selects the first listed fault, or the named one', () => {
    const [first] = chooseSettings(CATALOGUE, ['spanner'], { ...OPS, outsideFaultModel: true });
    expect(first).toMatchObject({ preset: 'none', outsideFaultModel: 'clock-beyond-uncertainty' });
    const [named] = chooseSettings(CATALOGUE, ['spanner'], { ...OPS, outsideFaultModel: 'majority-disk-loss' });
    expect(named).toMatchObject({ outsideFaultModel: 'majority-disk-loss' });
  });

  test('a system’s name after --outside-fault-model is a system', () => {
    expect(chooseSettings(CATALOGUE, [], { ...OPS, outsideFaultModel: 'spanner' })).toEqual(
      chooseSettings(CATALOGUE, ['spanner'], { ...OPS, outsideFaultModel: true }),
    );
  });

  test('a system named twice runs once', () => {
    expect(chooseSettings(CATALOGUE, ['dynamo', 'dynamo'], { ...OPS, faults: 'none' })).toHaveLength(1);
  });
});
