import { expect, test } from 'vitest';
import { Cluster } from '../../../../../src/checkers/core/cluster/cluster.ts';
import { History } from '../../../../../src/history/history.ts';
import { errorOf } from '../../../../helpers/error-of.ts';
import { Recording } from '../../../../helpers/recording.ts';

test('a history without a topology has no cluster', () => {
  expect(Cluster.of(new History([]))).toBeUndefined();
});

test('rejects an invalid topology', () => {
  const history = new History([{ index: 0, time: 0, process: 'nemesis', type: 'info', f: 'topology', value: ['s1'] }]);
  expect(errorOf(() => Cluster.of(history))).toBe(
    'HistoryError: operation 0, field "value": invalid value [ \'s1\' ] for "topology"; expected its servers and clients',
  );
});

test('rejects a fault whose targets are not servers', () => {
  const history = new Recording().start('crash', 1, { targets: 7 }).history();
  expect(errorOf(() => Cluster.of(history))).toMatch(
    /^HistoryError: operation 1, field "value": invalid value \{ fault: 1, targets: 7 \} for "start-[\w-]+"; expected lists of servers/,
  );
});

test('states follow each other without a gap, and count faults that overlap', () => {
  const history = new Recording()
    .start('crash', 1, { targets: ['s1', 's2'] })
    .start('pause', 2, { targets: ['s2'] })
    .stop('crash', 1)
    .start('clock-drift', 3, { targets: ['s3'], amount: 5 })
    .stop('pause', 2)
    .history();
  const states = Cluster.of(history)?.states ?? [];
  expect(states.map(({ from, until, live }) => [from, until, [...live]])).toEqual([
    [-1, 1, [1, 1, 1]],
    [1, 2, [0, 0, 1]],
    [2, 3, [0, 0, 1]],
    [3, 5, [1, 0, 1]],
    [5, Infinity, [1, 1, 1]],
  ]);
});

test('a link is open again when no partition cuts it any more', () => {
  const cut = { grudge: { s1: ['s2'] } };
  const history = new Recording(['s1', 's2'])
    .start('partition', 1, cut)
    .start('partition', 2, cut)
    .stop('partition', 1)
    .stop('partition', 2)
    .history();
  const links = Cluster.of(history)?.states.map((state) => [...state.links]);
  const open = [1, 1, 1, 1];
  const oneWay = [1, 1, 0, 1];
  expect(links).toEqual([open, oneWay, oneWay, oneWay, open]);
});

test('one planned fault can crash several servers, each for a different duration', () => {
  const history = new Recording()
    .start('crash', 1, { targets: ['s1'] })
    .start('crash', 1, { targets: ['s2'] })
    .stop('crash', 1, { targets: ['s1'] })
    .stop('crash', 1, { targets: ['s2'] })
    .history();
  const live = Cluster.of(history)?.states.map((state) => [...state.live]);
  expect(live).toEqual([
    [1, 1, 1],
    [0, 1, 1],
    [0, 0, 1],
    [1, 0, 1],
    [1, 1, 1],
  ]);
});

test('a server that loses half of its messages counts as unreachable', () => {
  const history = new Recording(['s1', 's2'])
    .start('crash', 1, { targets: ['s2'] })
    .start('loss', 2, { targets: ['s1'], perMillion: 499_999 })
    .perform(0, 'put', ['x', 1])
    .start('loss', 3, { targets: ['s1'], perMillion: 500_000 })
    .perform(0, 'put', ['x', 2])
    .history();
  const reaches = history.invocations.map((invocation) => Cluster.of(history)?.canReachAnyone(invocation));
  expect(reaches).toEqual([true, false]);
});
