import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../../../src/checkers/core/verdict.ts';
import { operationsSucceed } from '../../../../src/checkers/progress/check-progress.ts';
import { measureProgress } from '../../../../src/checkers/progress/measure-progress.ts';
import { progressNotes } from '../../../../src/checkers/progress/progress-text.ts';
import { timelyRecovery } from '../../../../src/checkers/recovery/timely-recovery.ts';
import { historyFrom } from '../../../../src/history/read.ts';
import { Random } from '../../../helpers/linearizability/random.ts';
import { timedRecords } from '../../../helpers/timed-records.ts';

const MILLI = 1_000_000;
const PARTITION = ['start-partition 100', 'stop-partition 200'];

const historyOf = (...lines: readonly string[]) => historyFrom(timedRecords(...lines));
const summaryOf = (verdict: Verdict): string =>
  verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind).join() : verdict.verdict;

describe('measureProgress', () => {
  test('counts by operation and by fault, and times the recovery of each operation', () => {
    const { operations, faults } = measureProgress(
      historyOf(
        ...PARTITION,
        ...['write 90 110', 'write 120 130 info', 'write 150 205', 'write 210 220 fail', 'write 230 260'],
        ...['read 140 145', 'read 201 215', 'read 300 0 pending'],
      ),
    );
    expect(operations).toMatchObject([
      { f: 'read', total: { invoked: 3, ok: 2, info: 1 }, underFaults: { invoked: 1, ok: 1 } },
      { f: 'write', total: { invoked: 5, ok: 3, fail: 1, info: 1 }, underFaults: { invoked: 2, ok: 0, late: 1 } },
    ]);
    expect(faults).toMatchObject([
      {
        during: { invoked: 3, ok: 1, info: 1, late: 1 },
        recovery: { nanos: 15 * MILLI, byOperation: [{ nanos: 15 * MILLI }, { f: 'write', nanos: 60 * MILLI }] },
      },
    ]);
  });

  test("Jepsen's fault is active between its inner entries, and recovery counts from the last", () => {
    const history = historyOf('start 100', 'start 110', 'stop 200', 'stop 210', 'read 101 105', 'read 202 230');
    expect(measureProgress(history).faults).toMatchObject([
      { during: { invoked: 0 }, recovery: { nanos: 20 * MILLI } },
    ]);
  });

  test('agrees with a direct count on random histories, although most operations are only tallied', () => {
    for (let seed = 0; seed < 100; seed++) {
      const random = new Random(seed);
      const calls = Array.from({ length: 60 }, () => {
        const from = random.below(300) + 0.25;
        const outcome = random.pick(['ok', 'ok', 'fail', 'info']);
        return { f: random.pick(['read', 'write']), from, to: from + random.below(30) + 0.25, outcome };
      });
      const lines = calls.map(({ f, from, to, outcome }) => `${f} ${from} ${to} ${outcome}`);
      const { operations, faults } = measureProgress(historyOf(...PARTITION, ...lines));
      operations.forEach(({ f, total, underFaults }, i) => {
        const ok = calls.filter((call) => call.f === f && call.outcome === 'ok');
        const after = ok.filter(({ from }) => from > 200).map(({ to }) => (to - 200) * MILLI);
        expect(total).toMatchObject({ invoked: calls.filter((call) => call.f === f).length, ok: ok.length });
        expect(underFaults.ok).toBe(ok.filter(({ from, to }) => from > 100 && to < 200).length);
        expect(faults[0]!.recovery!.byOperation[i]!.nanos ?? Infinity).toBe(Math.min(...after));
      });
    }
  });

  test.each([
    [['read 10 20', 'read 110 120', 'read 210 220'], []],
    [['read 10 20 info'], ['no operation succeeded']],
    [['read 10 20', 'cas 30 40 fail'], ['never succeeded: cas (1 invoked: 1 failed)']],
    [
      ['write 1 2', 'write 110 120 fail', 'read 130 140'],
      ['never succeeded during a fault: write (1 invoked: 1 failed)'],
    ],
    [['read 110 220'], ['no operation succeeded during the partition at 0.100 s']],
    [['read 10 20', 'read 210 220 info'], ['no recovery was observed after the partition at 0.100 s']],
  ])('notes on %j', (lines, notes) => {
    expect(progressNotes(measureProgress(historyOf(...PARTITION, ...lines)))).toEqual(notes);
  });
});

test.each([
  ['overall', [], 'vacuous'],
  ['overall', ['read 10 20', 'cas 30 40 fail'], 'never-succeeded'],
  ['overall', [...PARTITION, 'read 10 20', 'read 110 120 fail'], 'holds'],
  ['under-faults', [...PARTITION, 'read 10 20', 'read 110 220'], 'never-succeeded-under-faults'],
  ['under-faults', ['read 10 20'], 'vacuous'],
  ['under-faults', [...PARTITION, 'read 10 20'], 'vacuous'],
  ['under-faults', [...PARTITION, 'read 110 120', 'kill 300', 'read 310 320 info'], 'holds'],
  ['each-fault', [...PARTITION, 'read 110 120', 'kill 300', 'read 310 320 info'], 'no-progress'],
  ['each-fault', [...PARTITION, 'add 110 120', 'kill 300', 'start 400', 'read 410 420'], 'holds'],
] as const)('operationsSucceed %s on %j: %s', (scope, lines, expected) => {
  expect(summaryOf(operationsSucceed({ scope }).check(historyOf(...lines)))).toBe(expected);
});

describe('timelyRecovery within 50 ms of a partition that ends at 200 ms', () => {
  test.each([
    ['failures, then a success in time', ['read 201 210 fail', 'read 240 250'], 'holds'],
    ['a failure after the deadline', ['read 251 260 fail', 'read 270 280'], 'slow-recovery'],
    ['a wait across the deadline', ['read 201 280'], 'slow-recovery'],
    ['a wait, beside a later quick success', ['read 201 400', 'read 270 271'], 'slow-recovery'],
    ['no success until the end', ['read 201 230 info', 'read 231 260 info'], 'not-recovered'],
    ['a request that is never answered', ['read 201 0 pending', 'final 300'], 'not-recovered'],
    ['only reads recover', ['read 201 210', 'write 220 270 info'], 'not-recovered'],
    ['failures after the recovery', ['read 201 210', 'read 260 270 fail'], 'holds'],
    ['a failure without an error beside reads', ['read 201 210', 'cas 260 270 fail'], 'unknown'],
    ['a cas that fails alone', ['cas 260 270 fail'], 'not-recovered'],
    ['an expected error', ['pay 201 210 fail declined', 'pay 260 270 fail declined'], 'holds'],
    ['a request at the end of the history', ['read 201 210', 'write 300 0 pending'], 'holds'],
    ['idle clients', ['read 400 410'], 'vacuous'],
    ['a first request just before the deadline', ['read 249 255'], 'vacuous'],
    ['a success that began under the fault', ['read 190 210'], 'vacuous'],
    ['a history that ends before the deadline', ['read 201 210 fail'], 'vacuous'],
    ['the next fault before the deadline', ['read 201 300 info', 'kill 240'], 'vacuous'],
    ['an unknown action of the nemesis', ['shrink 240', 'read 260 270 fail'], 'vacuous'],
    ['a restart that ends no fault', ['restart 240', 'read 260 270 fail'], 'vacuous'],
    ['another fault that is still active', ['pause 150', 'read 260 270 fail', 'resume 300', 'read 301 310'], 'holds'],
  ])('%s', (_, lines, expected) => {
    const guarantee = timelyRecovery({ maxRecoveryMicros: 50_000, expectedErrors: ['declined'] });
    expect(summaryOf(guarantee.check(historyOf(...PARTITION, ...lines)))).toBe(expected);
  });
});

test.each([
  ['overlaps it', 150, 'holds'],
  ['comes later', 210, 'no-progress'],
])('a thread stall excuses a fault without progress only if it overlaps it: one that %s', (_, from, expected) => {
  const history = historyOf(
    ...PARTITION,
    ...[`start-stalled-thread ${from}`, 'stop-stalled-thread 250', 'start-crash 300', 'stop-crash 400'],
    ...['write 110 120 info', 'write 220 230 info', 'write 310 320'],
  );
  expect(summaryOf(operationsSucceed({ scope: 'each-fault' }).check(history))).toBe(expected);
});
