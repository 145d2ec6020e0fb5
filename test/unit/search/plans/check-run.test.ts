import { describe, expect, test } from 'vitest';
import { NO_LOST_COMMIT } from '../../../../src/checkers/commits/no-lost-commit.ts';
import type { ClaimResult } from '../../../../src/checkers/core/claims/claim-result.ts';
import type { Ending } from '../../../../src/definition/run.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { checkRun } from '../../../../src/search/plans/check-run.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { completeRun } from '../../../../src/search/plans/run-plan.ts';
import type { TestDefinition } from '../../../../src/services/definition/tests/test-definition.ts';
import { kafka, queue, stream } from '../../../../src/workloads/catalogue/messaging.ts';
import { counter, set } from '../../../../src/workloads/catalogue/objects.ts';
import { payments } from '../../../../src/workloads/catalogue/payments.ts';
import { listAppend } from '../../../../src/workloads/catalogue/transactions.ts';
import type { Workload } from '../../../../src/workloads/workload.ts';
import { fakeLiveSystem } from '../../../helpers/live/fake-runner.ts';
import { operationsOf } from '../../../helpers/operations.ts';

/** An operation that succeeds, or the start of the final phase. */
type Step = readonly [process: number, f: string, value: unknown, result?: unknown] | 'final';

function entriesOf(steps: readonly Step[]): readonly Operation[] {
  const entries = steps.flatMap((step, i): object[] => {
    if (step === 'final') return [{ process: 'nemesis', type: 'info', f: 'final', value: null }];
    const [process, f, value, result = value] = step;
    const marks = steps.slice(0, i).includes('final') && { 'final?': true };
    return [
      { process, type: 'invoke', f, value, ...marks },
      { process, type: 'ok', f, value: result },
    ];
  });
  return entries.map((entry, index) => ({ ...entry, index, time: index }) as Operation);
}

function check(changes: Partial<TestDefinition>, entries: readonly Operation[], ending?: Ending): ClaimResult {
  const system = fakeLiveSystem({}, changes);
  const output = { history: new History(entries), ...(ending && { ending }) };
  return checkRun(system, completeRun(system, drawPlan(system, { seed: 1, preset: 'none' }), output)).result
    .claimResult;
}

const STOPPED = { type: 'stopped' } as const;

const lists = listAppend({ isolation: 'serializable' });
const charge = { idempotencyKey: 'k', account: 'a', amount: 1 };
const append = (element: number): Step => [0, 'txn', [['append', 0, element]]];
const readList = (list: readonly number[]): Step => [1, 'txn', [['r', 0, null]], [['r', 0, list]]];
const send = (offset: number): Step => [0, 'send', [['send', '0', offset]], [['send', '0', [offset, offset]]]];
const poll = (offset: number, value = offset): Step => [1, 'poll', [['poll']], [['poll', { 0: [[offset, value]] }]]];

describe('a run that ends early', () => {
  test.each<[string, Workload, readonly Step[]]>([
    ['set', set(), [[0, 'add', 1], [1, 'read', null, []], 'final', [1, 'read', null, [1]]]],
    ['counter', counter({ eventual: true }), [[0, 'add', 1], [1, 'read', null, 0], 'final', [1, 'read', null, 1]]],
    ['queue', queue(), [[0, 'enqueue', 1], [1, 'dequeue', null], 'final', [1, 'drain', null, [1]]]],
    [
      'payments',
      payments(),
      [[0, 'charge', charge], [0, 'charge', charge], 'final', [1, 'list-charges', { account: 'a' }, [charge]]],
    ],
    ['stream', stream(), [[0, 'publish', 1], [1, 'fetch', null, []], 'final', [1, 'fetch', null, [1]]]],
    ['kafka', kafka(), [send(0), send(1), 'final', poll(0), poll(1)]],
    [
      'list-append',
      { ...lists, guarantees: [...lists.guarantees, NO_LOST_COMMIT] },
      [append(1), readList([]), 'final', readList([1])],
    ],
  ])('is unknown at every point, for a correct %s whose reads lag', (_, workload, steps) => {
    const entries = entriesOf(steps);
    expect(check({ workload }, entries).verdict).toBe('holds');
    const verdicts = entries.map((__, length) => check({ workload }, entries.slice(0, length), STOPPED).verdict);
    expect(verdicts).toEqual(entries.map(() => 'unknown'));
    // A run that its plan has shortened leaves open what only final operations show, and spoils no other run's pass.
    const beforeFinal = entriesOf(steps.slice(0, steps.indexOf('final')));
    const shortened = check({ workload }, beforeFinal, { type: 'shortened' }).guarantees;
    expect(shortened.filter(({ verdict }) => ['violated', 'unknown'].includes(verdict.verdict))).toEqual([]);
    expect(shortened.find(({ name }) => name === 'recovery')!.verdict.verdict).toBe('vacuous');
  });

  test.each<[string, Workload, readonly Step[]]>([
    ['list-append', lists, [append(1), append(2), readList([1, 2]), readList([2, 1])]],
    ['kafka', kafka(), [send(0), poll(0, 7)]],
  ])('is violated if no later operation of %s could undo the violation', (_, workload, steps) => {
    expect(check({ workload }, entriesOf(steps), STOPPED).verdict).toBe('violated');
  });
});

describe('an item that is missing after a dequeue of unknown outcome', () => {
  function notesAfter(sent: boolean, options: { readonly singleRequests?: boolean }): string {
    const entries = operationsOf(
      [0, 'invoke', 'enqueue', 1],
      [0, 'ok', 'enqueue', 1],
      [0, 'invoke', 'dequeue'],
      [0, 'ok', 'dequeue', 1],
      [0, 'invoke', 'enqueue', 2],
      [0, 'ok', 'enqueue', 2],
      [1, 'invoke', 'dequeue'],
      [1, 'info', 'dequeue'],
      [0, 'invoke', 'drain'],
      [0, 'ok', 'drain', []],
    ).map((entry) => (entry.type === 'info' ? { ...entry, sent } : entry));
    const { guarantees, caveats = [] } = check({ workload: queue(), ...options }, entries);
    return [JSON.stringify(guarantees[0]!.verdict), ...caveats].join('\n');
  }

  test.each([{}, { singleRequests: true }])('does not pass if that dequeue sent nothing, with %j', (options) => {
    expect(notesAfter(false, options)).toMatch(/"unknown".*violated \(lost\).*singleRequests/);
  });

  test.each([
    [true, {}],
    [false, { singleRequests: false }],
  ])('passes with a note if sent is %s, with %j', (sent, options) => {
    expect(notesAfter(sent, options)).toMatch(
      /"holds".*total-queue assumes dequeues of unknown outcome took 1 missing item/s,
    );
  });
});
