import { expect, test } from 'vitest';
import { checkClaim } from '../../../../src/checkers/core/claims/check-claim.ts';
import type { Run } from '../../../../src/definition/run.ts';
import type { History } from '../../../../src/history/history.ts';
import { DAY_MICROS, HOUR_MICROS, MINUTE_MICROS, PROVIDER } from '../../../../src/models/cadence/servers/config.ts';
import type { WorkflowEvent } from '../../../../src/models/cadence/servers/messages.ts';
import { CADENCE } from '../../../../src/models/cadence/system.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import { simulate } from '../../../../src/search/plans/run-plan.ts';
import type { PlannedOperation } from '../../../../src/workloads/planned-operation.ts';
import { drawPlan } from '../../../helpers/bundled.ts';

const PLAN = drawPlan({
  system: 'cadence',
  variant: null,
  seed: 1,
  preset: 'none',
  outsideFaultModel: null,
  operations: 1,
});

type Step = readonly [thinkMicros: number, f: string, value: object];

/** Runs the steps of one workflow in sequence, within a fault phase of this many days. */
function run(workflow: string, days: number, steps: readonly Step[], faults: readonly Fault[] = []): Run {
  const operations = steps.map(([thinkMicros, f, value], id): PlannedOperation => {
    // Operations with these ids have the usual timeout.
    return { id: 4 * id, client: 'c1', phase: 'chaos', thinkMicros, f, value: { workflow, ...value } };
  });
  return simulate(CADENCE, { ...PLAN, durationMicros: days * DAY_MICROS, operations, faults });
}

/** The events in the last read. */
function eventsOf(history: History): readonly WorkflowEvent[] {
  const value = history.of('read-history').at(-1)?.completion?.value;
  return (value as { readonly events: readonly WorkflowEvent[] }).events;
}

test('a month of rides with a crash every six hours is one bill, and costs few events', () => {
  const servers = PLAN.topology.servers.map(({ name }) => name).filter((name) => name !== PROVIDER);
  const crashes = Array.from({ length: 31 * 4 }, (_, id): Fault => {
    const target = servers[id % servers.length] ?? '';
    const atMicros = (id + 1) * 6 * HOUR_MICROS;
    return { kind: 'crash', id, atMicros, durationMicros: 10 * MINUTE_MICROS, targets: [target] };
  });
  const { history, events } = run(
    'month',
    33,
    [
      [0, 'start-workflow', { workflowType: 'pass', input: { rider: 'ann' } }],
      ...Array.from({ length: 29 }, (_, day): Step => [
        DAY_MICROS,
        'signal-workflow',
        { signal: 'ride', request: `day ${day}` },
      ]),
      [3 * DAY_MICROS, 'read-history', {}],
    ],
    crashes,
  );
  const found = eventsOf(history);
  const rides = found.filter(({ type }) => type === 'signaled').length;
  expect(found.at(-1)).toMatchObject({ commands: [{ type: 'complete-workflow', result: `${rides} rides` }] });
  expect(found.filter(({ type }) => type === 'workflow-started').length).toBeGreaterThan(5);
  const broken = checkClaim(history, CADENCE.claim).guarantees.filter(({ verdict }) => verdict.verdict === 'violated');
  expect(broken).toEqual([]);
  // A third of a second of CPU time.
  expect(events).toBeLessThan(200_000);
});

test('a rider who cancels before the driver arrives does not pay; one who cancels a pass does', () => {
  const cancelled = (workflowType: string): readonly WorkflowEvent[] =>
    eventsOf(
      run(workflowType, 1, [
        [0, 'start-workflow', { workflowType, input: { rider: 'ann' } }],
        [MINUTE_MICROS, 'cancel-workflow', { request: 'enough' }],
        [MINUTE_MICROS, 'read-history', {}],
      ]).history,
    );
  expect(cancelled('trip').at(-1)).toMatchObject({ commands: [{ type: 'complete-workflow', result: 'cancelled' }] });
  expect(cancelled('pass').at(-2)).toMatchObject({ type: 'activity-completed', result: 'paid' });
});

test.each([1, 2, 3].flatMap((host) => [1, 2, 3].map((store) => [`host-${host}`, `store-${store}`])))(
  'a timer fires within the recovery time if %s and %s have died while idle',
  (...targets) => {
    const timeoutMicros = 30 * MINUTE_MICROS;
    const steps: readonly Step[] = [
      [0, 'start-workflow', { workflowType: 'trip', input: { rider: 'ann', timeoutMicros } }],
      [HOUR_MICROS, 'read-history', {}],
    ];
    const crash: Fault = { kind: 'crash', id: 1, atMicros: MINUTE_MICROS, durationMicros: 5 * HOUR_MICROS, targets };
    const events = eventsOf(run('trip', 1, steps, [crash]).history);
    const dueAt = events[0]!.at + timeoutMicros;
    expect(events.at(-1)).toMatchObject({ commands: [{ type: 'complete-workflow', result: 'nobody came' }] });
    expect(events.at(-1)!.at - dueAt).toBeLessThan(CADENCE.claim.recoveryMicros);
  },
);

test('a payment follows soon after the provider has been down for ten minutes', () => {
  const durationMicros = 10 * MINUTE_MICROS;
  const steps: readonly Step[] = [
    [0, 'start-workflow', { workflowType: 'pass', input: { rider: 'ann', validMicros: 1 } }],
    [durationMicros + MINUTE_MICROS, 'read-history', {}],
  ];
  const crash: Fault = { kind: 'crash', id: 1, atMicros: 1, durationMicros, targets: [PROVIDER] };
  expect(eventsOf(run('pass', 1, steps, [crash]).history).at(-2)).toMatchObject({ type: 'activity-completed' });
});
