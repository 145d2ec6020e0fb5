import { systems } from 'capcheck/systems';
import { describe, expect, test } from 'vitest';
import { planOf } from '../../../playground/edit-plan.ts';
import { formatLink, parseLink } from '../../../playground/link.ts';
import type { Plan } from '../../../src/definition/plan.ts';
import { systemNamed } from '../../../src/definition/systems/look-up.ts';
import { drawPlan } from '../../../src/search/plans/draw-plan.ts';

function planIn(fragment: string): Plan {
  const { request } = parseLink(fragment)!;
  return planOf(systemNamed(systems, request.system), request).plan;
}

describe('a link of the playground', () => {
  test.each([
    '#system=kafka&variant=acks-one&faults=split-brain&seed=4&ops=200',
    '#system=kafka&outside-fault-model=power-of-all-replicas&seed=0&ops=5&digest=0123456789abcdef',
    '#system=dynamo&faults=none&seed=1&ops=9&remove=1000,2001&partition=n1,n2@200-300&partition=primaries@400-500',
    '#system=dynamo&faults=ambush&seed=1&ops=9&remove=1000&faults-of=strict-quorum',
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

  test('an edited plan keeps the faults of an ambush for another variant', () => {
    const link = '#system=dynamo&faults=ambush&seed=4&ops=20&partition=n1@500-900';
    const { faults, ambush } = planIn(`${link}&variant=strict-quorum`);
    expect([faults.length > 1, ambush]).toEqual([true, undefined]);
    expect(planIn(`${link}&faults-of=strict-quorum`)).toMatchObject({ variant: null, faults });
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
    expect(() => planOf(system, request)).toThrow('disk damage');
  });
});
