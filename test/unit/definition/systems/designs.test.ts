import { describe, expect, test } from 'vitest';
import { parseDesign, listSettings, withSettings } from '../../../../src/definition/systems/designs.ts';
import { systemNamed, whyUnsupportedCluster } from '../../../../src/definition/systems/look-up.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { simulate } from '../../../../src/search/plans/run-plan.ts';
import { SYSTEMS } from '../../../helpers/bundled.ts';

const dynamo = systemNamed(SYSTEMS, 'dynamo');
const kafka = systemNamed(SYSTEMS, 'kafka');

test.each([1, 2, 3, 4, 5])('the plans of three designs differ only in their setting, with seed %d', (seed) => {
  const usual = drawPlan(dynamo, { seed });
  for (const writeQuorum of [1, 2, 3])
    expect(drawPlan(withSettings(dynamo, { writeQuorum }), { seed })).toEqual({
      ...usual,
      system: `dynamo@writeQuorum=${writeQuorum}`,
      settings: { ...usual.settings, writeQuorum },
    });
});

test('the name of a design is enough to rebuild it, in whatever order its settings were given', () => {
  const { name } = withSettings(withSettings(dynamo, { writeQuorum: 1 }), { readQuorum: 1 });
  expect(name).toBe('dynamo@readQuorum=1@writeQuorum=1');
  expect(drawPlan(systemNamed(SYSTEMS, name), { seed: 1 }).settings).toMatchObject({ readQuorum: 1, writeQuorum: 1 });
});

test('any other text is the name of a system', () => {
  for (const name of ['etcd/serializable', 'a@b', 'a@b=c', 'c++'])
    expect(parseDesign(name)).toMatchObject({ system: name, settings: {} });
});

test('the settings include those that are drawn, and the mechanisms that are numbers or switches', () => {
  expect(listSettings(dynamo)).toContainEqual({ name: 'writeQuorum', type: 'number', usual: [2], covered: [2, 6] });
  expect(listSettings(kafka)).toContainEqual({ name: 'acksAll', type: 'boolean', usual: [true], covered: undefined });
  expect(listSettings(systemNamed(SYSTEMS, 'spanner')).map(({ name }) => name)).not.toContain('leapSecond');
});

test('a mechanism that is set has the same effect as the variant that changes it', () => {
  const design = withSettings(kafka, { acksAll: false });
  const request = { seed: 1, preset: 'none', operations: 20 };
  const answers = (system: typeof kafka, variant: string | null) =>
    simulate(system, drawPlan(system, { ...request, variant })).history.invocations.map((one) => one.completion?.time);
  expect(answers(design, null)).toEqual(answers(kafka, 'acks-one'));
  expect(answers(design, null)).not.toEqual(answers(kafka, null));
});

describe('what is refused', () => {
  test.each([
    [{ writeQuorom: 1 }, 'unknown dynamo setting "writeQuorom". Did you mean "writeQuorum"?'],
    [{ writeQuorum: 0 }, 'must be an integer of at least 1, not 0'],
    [{ writeQuorum: 1.5 }, 'must be an integer of at least 1, not 1.5'],
    [{ writeQuorum: true }, 'must be an integer of at least 1, not true'],
    [{ writeQuorum: 4 }, 'a quorum of 4 exceeds the number of replicas'],
    [{ replicas: 7 }, "7 replicas don't fit on 6 servers"],
  ])('%o', (settings, message) => {
    expect(() => drawPlan(withSettings(dynamo, settings), { seed: 1 })).toThrow(message);
  });

  test('a weak cluster that the user has not asked for, as shrinking might make', () => {
    const { topology, settings } = drawPlan(dynamo, { seed: 1 });
    const weak = { topology, settings: { ...settings, readQuorum: 1 } };
    expect(whyUnsupportedCluster(dynamo, weak)).toContain('must add up to more than the 3 replicas');
    expect(whyUnsupportedCluster(withSettings(dynamo, { readQuorum: 1 }), weak)).toBeUndefined();
  });

  test('a plan whose settings contradict the name of its design', () => {
    const plan = drawPlan(dynamo, { seed: 1 });
    expect(whyUnsupportedCluster(withSettings(dynamo, { readQuorum: 1 }), plan)).toContain('readQuorum');
  });
});
