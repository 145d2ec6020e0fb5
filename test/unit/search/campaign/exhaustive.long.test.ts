import { describe, expect, test } from 'vitest';
import { checkClaim } from '../../../../src/checkers/core/claims/check-claim.ts';
import type { System } from '../../../../src/definition/systems/system.ts';
import { DYNAMO } from '../../../../src/models/dynamo/system.ts';
import { INVENTORY } from '../../../../src/models/inventory/system.ts';
import { STRIPE } from '../../../../src/models/stripe/system.ts';
import { SYNOD } from '../../../../src/models/synod/system.ts';
import {
  type CheckedSchedule,
  ExhaustiveTally,
  NotSmallError,
  runEverySchedule,
  type SmallScope,
} from '../../../../src/search/campaign/exhaustive.ts';
import { simulate } from '../../../helpers/bundled.ts';
import { errorOf } from '../../../helpers/error-of.ts';

const SMALL: SmallScope = { servers: 3, operations: 1, deviations: 2 };

function allOf(variant: string | null, scope: SmallScope): CheckedSchedule[] {
  return [...runEverySchedule(SYNOD, variant, scope)];
}

function tallyUntilViolation(variant: string | null, scope: SmallScope, system: System = SYNOD): ExhaustiveTally {
  const tally = new ExhaustiveTally();
  for (const schedule of runEverySchedule(system, variant, scope)) {
    tally.add(schedule);
    if (tally.violation !== undefined) break;
  }
  return tally;
}

describe('runEverySchedule', () => {
  test('runs each schedule once: those with n + 1 deviations are the choices of those with n', () => {
    const schedules = allOf(null, SMALL);
    const texts = schedules.map(({ workload, plan }) => JSON.stringify([workload, plan.deviations]));
    expect(new Set(texts).size).toBe(texts.length);
    for (const level of [0, 1]) {
      const choices = schedules
        .filter(({ deviations }) => deviations === level)
        .map(({ plan }) => simulate(plan).choices.length);
      const next = schedules.filter(({ deviations }) => deviations === level + 1);
      expect(next).toHaveLength(choices.reduce((sum, count) => sum + count));
    }
  });

  test('has choices of every kind, none twice, and only after the last deviation', () => {
    const [undisturbed] = allOf(null, { ...SMALL, deviations: 0 });
    const { choices } = simulate(undisturbed!.plan);
    expect(new Set(choices.map(({ kind }) => kind)).size).toBe(5);
    expect(new Set(choices.map((choice) => JSON.stringify(choice))).size).toBe(choices.length);
    const late = choices.at(-1)!;
    const after = simulate({ ...undisturbed!.plan, deviations: [late] }).choices;
    expect(after.every(({ event }) => event > late.event)).toBe(true);
  });

  test('finds nothing wrong with Paxos, for two operations and one fault', () => {
    const tally = tallyUntilViolation(null, { servers: 3, operations: 2, deviations: 1 });
    expect(tally.verdict).toBe('holds');
    expect(tally.byDeviations[0]).toBe(24);
    expect(tally.schedules).toBe(24 + tally.byDeviations[1]!);
    expect(tally.guarantees.get('linearizable-registers')?.exercised['concurrentPairs']).toBeGreaterThan(1000);
  });

  test('finds that clients notice forgetful acceptors, with two faults and no fewer', () => {
    // An invariant fails after one power loss. Schedules come in the order of their number of faults.
    let found: CheckedSchedule | undefined;
    for (found of runEverySchedule(SYNOD, 'forgets-accepted', { servers: 3, operations: 2, deviations: 2 })) {
      const { verdict } = found.claimResult.guarantees.find(({ name }) => name === 'linearizable-registers')!;
      if (verdict.verdict === 'violated') break;
    }
    const { plan, claimResult } = found!;
    expect(claimResult.guarantees[0]).toMatchObject({
      name: 'linearizable-registers',
      verdict: { verdict: 'violated' },
    });
    expect(plan.deviations?.map(({ kind }) => kind)).toEqual([expect.any(String), expect.stringMatching('power-loss')]);
    expect(simulate(plan).digest).toBe(simulate(plan).digest);
    expect(checkClaim(simulate({ ...plan, variant: null }).history, SYNOD.claim).verdict).toBe('holds');
  });

  test('finds proposers that ignore what was accepted, without any fault', () => {
    expect(tallyUntilViolation('ignores-accepted', SMALL).violation?.deviations).toBe(0);
  });

  test('rejects a system with too many schedules, and estimates their number', () => {
    const all = (): CheckedSchedule[] => [...runEverySchedule(STRIPE, null, { ...SMALL, operations: 2 })];
    expect(all).toThrow(NotSmallError);
    const [, places, schedules] =
      /has (\d+) choice points, which gives about (\d+) schedules with at most 2 faults/.exec(errorOf(all) ?? '') ?? [];
    const pairs = (Number(places) * (Number(places) - 1)) / 2;
    expect(Number(schedules) / pairs).toBeCloseTo(1, 1);
  });
});

describe('reference systems at small scope', () => {
  const TWO: SmallScope = { servers: 3, operations: 2, deviations: 1 };

  test.each([
    ['dynamo', DYNAMO, 'last-writer-wins', 0, 'no-lost-addition'],
    ['dynamo', DYNAMO, 'blind-put', 1, 'no-lost-addition'],
    ['inventory', INVENTORY, 'check-then-reserve', 0, 'no-oversell'],
  ] as const)('%s: finds a bug without a seed, with the fewest faults: %3$s', (_, system, variant, faults, broken) => {
    const { violation } = tallyUntilViolation(variant, TWO, system);
    expect(violation?.deviations).toBe(faults);
    const violated = violation!.claimResult.guarantees.filter(({ verdict }) => verdict.verdict === 'violated');
    expect(violated.map(({ name }) => name)).toContain(broken);
    expect(checkClaim(simulate({ ...violation!.plan, variant: null }).history, system.claim).verdict).toBe('holds');
  });

  test('inventory begins with leaders elected, and holds in every workload without a fault', () => {
    const schedules = [...runEverySchedule(INVENTORY, null, { ...TWO, deviations: 0 })];
    expect(schedules).toHaveLength(24);
    for (const { plan, claimResult, deviable } of schedules) {
      expect(claimResult.verdict).toBe('holds');
      const run = simulate(plan, { deviable: deviable! });
      expect(run.choices.length).toBeGreaterThan(100);
      const leaders = run.history.operations.filter(
        ({ f, time }) => f === 'lease' && time < 1_000 * deviable!.fromMicros,
      );
      expect(new Set(leaders.map(({ value }) => (value as { readonly group: string }).group))).toEqual(
        new Set(['stock', 'locks']),
      );
    }
  });
});
