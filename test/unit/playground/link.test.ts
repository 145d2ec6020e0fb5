import { systems } from 'capcheck/systems';
import { describe, expect, test } from 'vitest';
import { faultsThatStruck, planOf } from '../../../playground/edit-plan.ts';
import { formatExperimentLink, formatLink, parseExperimentLink, parseLink } from '../../../playground/link.ts';
import type { Plan } from '../../../src/definition/plan.ts';
import { parseDesign } from '../../../src/definition/systems/designs.ts';
import { systemNamed } from '../../../src/definition/systems/look-up.ts';
import { messageOf } from '../../../src/nemesis/faults/catalogue.ts';
import { drawPlan } from '../../../src/search/plans/draw-plan.ts';
import { simulate } from '../../../src/search/plans/run-plan.ts';

function planIn(fragment: string): Plan {
  const { request } = parseLink(fragment)!;
  return planOf(systems, request).plan;
}

describe('a link of the playground', () => {
  test.each([
    '#system=kafka&variant=acks-one&faults=split-brain&seed=4&ops=200',
    '#system=kafka&outside-fault-model=power-of-all-replicas&seed=0&ops=5&digest=0123456789abcdef',
    '#system=dynamo&faults=none&seed=1&ops=9&remove=1000,2001&partition=n1,n2@200-300&partition=primaries@400-500',
    '#system=dynamo&faults=ambush&seed=1&ops=9&remove=1000&faults-of=strict-quorum',
    '#system=dynamo@replicas%3D2&faults=ambush&seed=1&ops=9&remove=1000&faults-of-system=dynamo',
  ])('%s is written as it was read', (fragment) => {
    expect(formatLink(parseLink(fragment)!)).toBe(fragment);
  });

  test('is not the anchor of a skip link', () => {
    expect(parseLink('#VPContent')).toBeUndefined();
  });

  test('has the plan of the command, without removed faults and with added partitions', () => {
    const drawn = drawPlan(systemNamed(systems, 'kafka'), { seed: 4, preset: 'split-brain' });
    const link = '#system=kafka&faults=split-brain&seed=4';
    expect(planIn(link)).toEqual(drawn);
    const [first, ...others] = drawn.faults;
    const added = { kind: 'partition', atMicros: 200_000, durationMicros: 50_000 };
    const grudge = { n2: ['n1', 'n3'], n1: ['n2'], n3: ['n2'] };
    expect(planIn(`${link}&remove=${first!.id}&partition=n2@200-250`)).toEqual({
      ...drawn,
      faults: [expect.objectContaining({ ...added, grudge }), ...others],
    });
  });

  test('names an experiment, and nothing else', () => {
    const fragment = '#system=spanner&experiment=commit-wait';
    expect(formatExperimentLink(parseExperimentLink(fragment)!)).toBe(fragment);
    expect(parseExperimentLink('#system=spanner&seed=1')).toBeUndefined();
    expect(() => parseExperimentLink(`${fragment}&seed=2`)).toThrow('"seed"');
    expect(() => parseExperimentLink('#experiment=commit-wait')).toThrow('missing field "system"');
  });

  test.each([
    ['another variant', 'system=kafka&faults-of=acks-one', 'system=kafka&variant=acks-one'],
    ['other settings', 'system=dynamo@writeQuorum=1&faults-of-system=dynamo', 'system=dynamo'],
    ['the same system', 'system=kafka', 'system=kafka'],
  ])('an edited ambush meets %s with the same faults, and waits for no event in vain', (_, edited, original) => {
    const common = 'faults=ambush&seed=1&ops=40';
    const runOf = (plan: Plan) => simulate(systemNamed(systems, plan.system), plan);
    const lasting = faultsThatStruck(runOf(planIn(`#${original}&${common}`))).filter((fault) => !messageOf(fault));
    const [first, ...others] = lasting.map(({ id }) => id);
    const plan = planIn(`#${edited}&${common}&remove=${first}&partition=primaries@500-3000`);
    expect(others.length).toBeGreaterThan(1);
    expect(plan.faults.map(({ id }) => id)).toEqual(expect.arrayContaining(others));
    expect(runOf(plan).missedEvents).toBeUndefined();
    const { system, variant } = parseLink(`#${edited}`)!.request;
    expect(plan).toMatchObject({ system, variant, settings: parseDesign(system).settings });
  });

  test.each([
    ['seed=1', 'missing field "system"'],
    ['system=kafka&module=evil.js', 'unknown field "module"'],
    ['system=kafka&seed=1&seed=2', 'field "seed" occurs more than once'],
    ['system=constructor', 'unknown system "constructor"'],
    ['system=kafka&variant=__proto__', 'unknown kafka variant "__proto__"'],
    ['system=kafka&faults=./faults.json', 'unknown kafka preset "./faults.json"'],
    ['system=kafka&faults=none&outside-fault-model=x', 'mutually exclusive'],
    ['system=kafka&outside-fault-model=x', 'unknown outsideFaultModel fault "x"'],
    ['system=kafka&seed=1e3', 'invalid seed "1e3"'],
    ['system=kafka&ops=5001', 'expected an integer from 1 to 5000'],
    ['system=kafka&digest=x', 'invalid digest "x"'],
    ['system=kafka&faults=none&remove=1000', 'cannot remove fault 1000'],
    ['system=kafka&remove=1000&faults-of-system=dynamo', 'cannot run with the faults of dynamo'],
    ['system=kafka&partition=n1', 'expected SERVERS@FROM-TO'],
    ['system=kafka&partition=n99@500-900', 'unknown server "n99"'],
    ['system=kafka&seed=4&partition=n1,n2,n3@500-900', 'some, but not all'],
    ['system=kafka&partition=n1@900-500', 'invalid partition from 900 to 500 ms'],
    ['system=kafka&partition=n1@0-500', 'invalid partition from 0 to 500 ms'],
    ['system=kafka&partition=n1@500-10001', 'invalid partition from 500 to 10001 ms'],
  ])('#%s is rejected', (fields, message) => {
    expect(() => planIn(`#${fields}`)).toThrow(message);
  });

  test('cannot add a partition that takes the run outside the fault model', () => {
    const bundled = systemNamed(systems, 'schemaless');
    const faultModel = { ...bundled.claim.faultModel, settleMicros: 2_000_000 };
    const system = { ...bundled, claim: { ...bundled.claim, faultModel } };
    const plans = Array.from({ length: 300 }, (_, seed) => drawPlan(system, { seed, operations: 1 }));
    const { seed } = plans.find(({ faults }) => faults.some(({ kind }) => kind === 'disk-loss'))!;
    const { request } = parseLink(`#system=schemaless&seed=${seed}&partition=primaries@200-10000`)!;
    expect(() => planOf([system], request)).toThrow('disk damage');
  });
});
