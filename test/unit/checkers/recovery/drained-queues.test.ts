import { expect, test } from 'vitest';
import { drainedQueues } from '../../../../src/checkers/recovery/drained-queues.ts';
import type { History } from '../../../../src/history/history.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const checkDrainedQueues = drainedQueues({ observation: 'backlog' }).check;

test('queues are empty once the recovery time has passed', () => {
  const recording = new Recording().final().observe('broker', 'backlog', { queue: 'events', pending: 0 });
  expect(summaryOf(checkDrainedQueues(recording.history()))).toBe('holds');
  recording.observe('db-1', 'backlog', { queue: 'outbox', pending: 2 });
  expect(messageOf(checkDrainedQueues(recording.history()))).toBe(
    'db-1 still had 2 items in its queue outbox (observation 3), although all faults had ended and the recovery time had passed.',
  );
});

test('a backlog is excused while a server stays down only if the queue needs all servers', () => {
  const { check } = drainedQueues({ observation: 'backlog', needsAllServers: true });
  const backlogAfter = (core?: readonly string[]): History =>
    new Recording().heal(core).final().observe('s1', 'backlog', { queue: 'hints', pending: 1 }).history();
  expect(summaryOf(check(backlogAfter(['s1', 's2'])))).toBe('vacuous');
  expect(summaryOf(check(backlogAfter()))).toBe('violated undrained-queue');
  expect(summaryOf(checkDrainedQueues(backlogAfter(['s1', 's2'])))).toBe('violated undrained-queue');
});

test('no server reports a backlog', () => {
  expect(summaryOf(checkDrainedQueues(new Recording().history()))).toBe('vacuous');
});

test('rejects an invalid report', () => {
  const recording = new Recording().observe('broker', 'backlog', { queue: 'events' });
  expect(() => checkDrainedQueues(recording.history())).toThrow(/expected \{ queue, pending \}/);
});
