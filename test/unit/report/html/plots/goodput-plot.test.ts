import { expect, test } from 'vitest';
import { withDeclarations } from '../../../../../src/history/declarations.ts';
import { faultIntervals } from '../../../../../src/history/fault-intervals.ts';
import { History } from '../../../../../src/history/history.ts';
import { type Goodput, goodputOf } from '../../../../../src/report/html/plots/goodput-plot.tsx';
import { HistoryBuilder } from '../../../../helpers/report/history-builder.ts';

function declared({ operations }: History): History {
  return new History(withDeclarations(operations, { read: { access: 'read', requires: 'quorum' } }));
}

/** One minute at ten requests per second, of which the given number succeed; an incident lasts from second 20 to 30. */
function goodput(kind: string, answeredIn: (second: number) => number): Goodput | undefined {
  const builder = new HistoryBuilder().fault(1, kind, 20_000, 30_000, { targets: ['n1'] });
  for (let second = 0; second < 60; second++)
    for (let i = 0; i < 10; i++)
      builder.operation(1000 * second + 50 * i, 1, i, 'read', ['x', null], i < answeredIn(second) ? 'ok' : 'fail');
  const history = declared(builder.build());
  return goodputOf(history, faultIntervals(history), [{ fromNanos: 0, toNanos: 60e9 }]);
}

test('measures goodput before, during and after an incident', () => {
  const found = goodput('retry-storm', (second) => (second < 20 || second >= 35 ? 8 : 2));
  expect(found?.before).toBeCloseTo(8);
  expect(found?.during).toBeCloseTo(2);
  // Nine tenths of 8 are reached in the second that begins 5 s after the end.
  expect(found?.recoveryMicros).toBeCloseTo(5_000_000);
  expect(found?.bins[25]).toMatchObject({ invoked: 10, done: 2 });
});

test('a system that stays down after the incident has no time of recovery', () => {
  expect(goodput('thundering-herd', (second) => (second < 20 ? 8 : 7))?.recoveryMicros).toBeUndefined();
});

test('requests after the end of the plot are in no bin', () => {
  const builder = new HistoryBuilder().fault(1, 'clog', 100, 200, { targets: ['n1'] });
  for (const millis of [700, 5_000]) builder.operation(millis, 1, 0, 'read', ['x', null], 'ok');
  const history = declared(builder.build());
  expect(
    goodputOf(history, faultIntervals(history), [{ fromNanos: 0, toNanos: 1e9 }])?.bins.map(({ done }) => done),
  ).toEqual([0, 1]);
});
