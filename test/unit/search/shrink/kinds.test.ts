import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import { kindsIn } from '../../../../src/search/shrink/faults.ts';
import { inPlaceProber } from '../../../../src/search/shrink/prober.ts';
import { shrinkPlan } from '../../../../src/search/shrink/shrink-plan.ts';
import { systemNamed } from '../../../helpers/bundled.ts';
import { bestOf, crashOf, plannedWrite, smallPlan } from '../../../helpers/small-plan.ts';

const KINDS = ['crash', 'pause', 'power-loss', 'slow-cpu', 'slow-disk'] as const;
const faults = Array.from(
  { length: 20 },
  (_, i) => ({ ...crashOf(i, 'n1', (1 + 3 * i) * 1e6), kind: KINDS[i % KINDS.length] }) as Fault,
);
const operations = Array.from({ length: 600 }, (_, i) => ({ ...plannedWrite(i, 'c1', 0), earliestMicros: i * 1e5 }));
const plan = { ...smallPlan(operations, faults), durationMicros: 60e6 };

test('a long run loses its other kinds of faults and its tail within half the budget of real programs', async () => {
  // Two power losses, at 7 s and 22 s, and operations from the start of the run and from 25 s.
  const fails = (one: Plan): boolean =>
    [2, 7].every((id) => one.faults.some((fault) => fault.id === id)) &&
    [3, 250].every((id) => one.operations.some((operation) => operation.id === id));
  const evidenceOf = (one: Plan) => {
    const { plan: _, ...evidence } = bestOf(one);
    const timing = one.operations.map(
      ({ id }) => [id, { startMicros: id * 1e5, endMicros: id * 1e5, lines: [] }] as const,
    );
    return { ...evidence, timing: new Map(timing) };
  };
  const system = systemNamed('dynamo');
  const shrunk = await shrinkPlan(system, plan, {
    signature: { guarantee: 'convergence', kind: 'diverged' },
    onlyRemoves: true,
    budget: 12,
    prober: {
      ...inPlaceProber(system),
      probe: async (task) => ({ evidence: fails(task.plan) ? evidenceOf(task.plan) : undefined }),
    },
  });
  expect(kindsIn(shrunk!.plan)).toEqual(['power-loss']);
  expect(shrunk!.plan.operations.length).toBeLessThanOrEqual(operations.length / 2);
});
