import { expect, test } from 'vitest';
import { drainedQueues } from '../../../../src/checkers/liveness/drained-queues.ts';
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

test('no server reports a backlog', () => {
  expect(summaryOf(checkDrainedQueues(new Recording().history()))).toBe('vacuous');
});

test('rejects an invalid report', () => {
  const recording = new Recording().observe('broker', 'backlog', { queue: 'events' });
  expect(() => checkDrainedQueues(recording.history())).toThrow(/expected \{ queue, pending \}/);
});
