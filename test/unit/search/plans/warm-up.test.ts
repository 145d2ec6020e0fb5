import { expect, test } from 'vitest';
import { defineSystem, workloads } from '../../../../src/api/index.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { simulate, simulatePlan } from '../../../../src/search/plans/run-plan.ts';
import { shrinkPlan } from '../../../../src/search/shrink/shrink-plan.ts';
import { signatureOf } from '../../../../src/search/shrink/signature.ts';

const SECOND_NANOS = 1e9;

/** Its clients all return the same id, at any uptime. */
const SYSTEM = defineSystem({
  name: 'constant',
  claim: { faultModel: { hasPermanentFaults: true } },
  workload: workloads.uniqueIds(),
  server: () => ({ receive() {} }),
  client: (host) => ({
    *perform() {
      yield* host.sleep(1);
      return { type: 'ok', value: 1 };
    },
  }),
});

test('a warm-up has 50 operations and no faults, and postpones the rest of the run by 30 s', () => {
  const { history } = simulate(SYSTEM, drawPlan(SYSTEM, { seed: 25, operations: 200 }));
  const seconds = history.invocations.map(({ invoke }) => invoke.time / SECOND_NANOS);
  for (let from = 0; from < 35; from += 5) expect(seconds.some((at) => at >= from && at < from + 5)).toBe(true);
  expect(seconds.filter((at) => at < 30)).toHaveLength(50);
  expect(history.nemesis().find(({ f }) => f.startsWith('start-'))?.time).toBeGreaterThan(30 * SECOND_NANOS);
  expect(history.nemesis().find(({ f }) => f === 'heal')?.time).toBe(40 * SECOND_NANOS);
});

test.each([
  [{ seed: 50, operations: 40 }, 6_000_000],
  [{ seed: 25, operations: 3 }, undefined],
  [{ seed: 20 }, undefined],
  [{ seed: 25, preset: 'core-heal' }, undefined],
])('the warm-up of %o lasts %s µs', (request, expected) => {
  expect(drawPlan(SYSTEM, request).warmUpMicros).toBe(expected);
});

test.each([true, false])(
  'shrinking removes a warm-up that a failure does not need (onlyRemoves: %s)',
  async (onlyRemoves) => {
    const plan = drawPlan(SYSTEM, { seed: 25, operations: 20 });
    const signature = signatureOf(simulatePlan(SYSTEM, plan).result.claimResult, SYSTEM, null)!;
    const shrunk = await shrinkPlan(SYSTEM, plan, { signature, onlyRemoves });
    expect(shrunk?.plan.operations).toHaveLength(2);
    expect(shrunk?.plan).not.toHaveProperty('warmUpMicros');
  },
);
