import { expect, test } from 'vitest';
import { presetNamed } from '../../../src/definition/systems/look-up.ts';
import { resolveFaults } from '../../../src/nemesis/fault-names.ts';
import { chooseSettings } from '../../../src/search/campaign/choose-settings.ts';
import { drawPlan } from '../../../src/search/plans/draw-plan.ts';
import { node } from '../../../src/services/definition/nodes/node.ts';
import type { TestDefinition } from '../../../src/services/definition/tests/test-definition.ts';
import { liveSystem } from '../../../src/services/live/live-system.ts';
import { serviceSystem } from '../../../src/services/simulated/service-system.ts';
import { counter } from '../../../src/workloads/catalogue/objects.ts';
import { CATALOGUE, systemNamed } from '../../helpers/bundled.ts';
import { serviceTest } from '../../helpers/service-test.ts';

test.each([
  [
    ['chaos-monkey', '-power-loss'],
    ['crash', 'mid-write-power-loss'],
  ],
  [['chaos-monkey', '-kill', '-power-loss'], ['mid-write-power-loss']],
  [
    ['clock', '-clock-jump', 'once-each'],
    ['clock-offset', 'clock-drift'],
  ],
  [
    ['gameday', '-network', '-clock'],
    ['crash', 'mid-write-power-loss', 'pause'],
  ],
])('%j leaves %j', (names, kinds) => {
  expect(resolveFaults(names).kinds).toEqual(kinds);
});

test.each([
  [['chaos-monkey', '-powerloss'], 'Did you mean "power-loss"?'],
  [['latency-monkey', '-crash'], /"-crash" leaves out nothing.*: delay, reordering/],
  [['split-brain', '-partition'], 'leaves no fault'],
  [['split-brain', '-bridge'], 'Use "-partition"'],
])('%j is refused', (names, message) => {
  expect(() => resolveFaults(names)).toThrow(message);
});

test.each(['everything', 'dead-node', 'fault-in-fault', 'never-heals', 'core-heal'])(
  'no schedule of %s brings back a kind that was left out',
  (preset) => {
    const kindsUnder = (faults: string): ReadonlySet<string> => {
      const plans = Array.from({ length: 16 }, (_, seed) =>
        drawPlan(systemNamed('spanner'), { seed: seed + 1, preset: faults, operations: 1 }),
      );
      return new Set(plans.flatMap((plan) => plan.faults.map(({ kind }) => kind)));
    };
    for (const kind of kindsUnder(preset)) {
      const others = kindsUnder(`${preset}+-${kind}`);
      expect(others).not.toContain(kind);
      expect(others.size).toBeGreaterThan(0);
    }
  },
);

test('an exclusion applies to the default search of a model', () => {
  const presetsUnder = (faults: string): readonly string[] =>
    chooseSettings(CATALOGUE, ['dynamo'], { faults }).map(({ preset }) => preset);
  const presets = presetsUnder('default+-partition');
  expect(presets).toEqual(['none', 'everything+-partition']);
  expect(presetsUnder('-partition')).toEqual(presets);
  expect(() => presetsUnder('default+-fail-over')).toThrow('leaves out nothing');
});

function testWith(faults?: TestDefinition['faults']) {
  const base = { workload: counter(), client: () => ({}) } as Pick<TestDefinition, 'workload' | 'client'>;
  return serviceTest({ ...base, nodes: { api: node('api.js'), worker: node('worker.js') }, ...(faults && { faults }) });
}

test.each([serviceSystem, liveSystem])('a test and the command line leave out the same faults (%#)', (systemOf) => {
  const usual = systemOf(testWith());
  const expected = presetNamed(usual, 'default').kinds.filter((kind) => kind !== 'power-loss');
  expect(presetNamed(usual, 'default+-power-loss').kinds).toEqual(expected);
  for (const faults of [['default', '-power-loss'], ['-power-loss']] as const) {
    const system = systemOf(testWith(faults));
    expect(presetNamed(system, 'default').kinds).toEqual(expected);
    expect(presetNamed(system, 'default+-power-loss').kinds).toEqual(expected);
  }
  const { kinds } = presetNamed(systemOf(testWith(['default', 'loss', '-lost-call'])), 'default');
  expect(kinds).toEqual(expect.arrayContaining(['crash', 'loss']));
  expect(kinds).not.toContain('lost-call');
});

test('a test that leaves out a fault that it does not have is refused', () => {
  expect(() => presetNamed(serviceSystem(testWith(['default', '-bit-rot'])), 'default')).toThrow('leaves out nothing');
});
