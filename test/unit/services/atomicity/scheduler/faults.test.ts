import { describe, expect, test } from 'vitest';
import { POLL_MILLIS, refuse, sleep, type Toy } from '../../../../helpers/toy-service/toy.ts';
import { ADD, increase, interruption, request, trialOf, WRITE } from '../../../../helpers/toy-service/trials.ts';

const COUNTER: Toy = { operations: { add: ({ db }) => increase(db, 1) } };
const ALONE = [request('add')];

describe('a request that fails is sent again', () => {
  test.for([
    ['call', '0 SELECT, 0 UPDATE lost, 1 SELECT, 1 UPDATE', 1],
    ['reply', '0 SELECT, 0 UPDATE reply-lost, 1 SELECT, 1 UPDATE', 2],
  ] as const)('after a lost %s', async ([loses, order, total]) => {
    const { calls, outcomes, n, trial } = await trialOf(COUNTER, interruption(ALONE, { until: WRITE, loses }));
    expect([calls, outcomes, n]).toEqual([order, ['error', 'ok'], total]);
    expect(trial.actors.map(({ hasWritten }) => hasWritten)).toEqual([loses === 'reply', true]);
  });

  test.for([
    ['call', 1],
    ['reply', 2],
  ] as const)('after its commit has lost its %s', async ([loses, total]) => {
    const toy: Toy = { operations: { add: ({ transaction }) => transaction((db) => increase(db, 1)) } };
    const until = { name: 'COMMIT of counters', occurrence: 0 };
    const { outcomes, n } = await trialOf(toy, interruption(ALONE, { until, loses }));
    expect([outcomes, n]).toEqual([['error', 'ok'], total]);
  });

  test.for([
    ['twice after an error', 500, undefined, 3],
    ['once after a refusal', 400, undefined, 2],
    ['once after a refusal, even with time for repairs', 400, 1_000, 2],
    ['once more after a conflict, when the time for repairs has passed', 409, 1_000, 3],
  ] as const)('%s', async ([, status, repairMillis, attempts]) => {
    const toy: Toy = { operations: { add: ({ db }) => increase(db, 1).finally(() => refuse(status)) } };
    const experiment = interruption(ALONE, { until: WRITE, loses: 'call' });
    const { outcomes } = await trialOf(toy, { ...experiment, ...(repairMillis && { repairMillis }) });
    expect(outcomes).toHaveLength(attempts);
  });
});

test('a retry within the service belongs to the same request', async () => {
  const toy: Toy = {
    operations: {
      add({ post }) {
        const charge = () => post('charge');
        return charge().catch(() => sleep(500).then(charge));
      },
    },
  };
  const until = { name: 'POST /charge', occurrence: 0 };
  const { calls, outcomes, rowsOf } = await trialOf(toy, interruption(ALONE, { until, loses: 'reply' }));
  expect([calls, outcomes, rowsOf('effect:charge')]).toEqual(['0 POST reply-lost, 0 POST', ['ok'], [{}, {}]]);
});

describe('during a slow call', () => {
  test('pollers go on', async () => {
    const toy: Toy = { ...COUNTER, pollers: [({ db }) => db.update('counters', { id: 1, n: 0 }, { n: 50 })] };
    const { n, trial } = await trialOf(toy, interruption(ALONE, { until: WRITE, delayMillis: 2 * POLL_MILLIS }));
    // Only the first round finds a row to change, and the slow write then overwrites it.
    expect(trial.actors).toMatchObject([{ outcome: 'ok' }, { isPoller: true, ranOnTimer: true, hasWritten: true }]);
    expect([n, trial.calls!.at(-1)!.fate]).toEqual([1, 'slow']);
  });

  test.for([
    [500, '0 UPDATE slow', 1],
    [3_000, '0 UPDATE, 0 UPDATE slow', 2],
  ] as const)(
    'of %i ms, a service that tries again after a second makes the calls %s',
    async ([delayMillis, ...expected]) => {
      const toy: Toy = {
        operations: {
          async add({ db }) {
            const add = () => db.add('counters', { id: 1 }, { n: 1 });
            const first = add();
            if (!(await Promise.race([first, sleep(1_000)]))) await Promise.all([first, add()]);
          },
        },
      };
      const { calls, n, trial } = await trialOf(toy, interruption(ALONE, { until: ADD, delayMillis }));
      expect([calls, n]).toEqual(expected);
      // A timer sent the second attempt, so its sender is not certain.
      expect(trial.calls!.filter(({ isGuessed }) => isGuessed)).toHaveLength(expected[1] - 1);
    },
  );
});

describe('a job that loses a call', () => {
  const toy: Toy = {
    operations: { add: ({ db }) => db.enqueue('add') },
    jobs: { add: ({ db }) => db.add('counters', { id: 1 }, { n: 1 }) },
  };
  const experiment = interruption([...ALONE, { job: `worker: ${ADD.name}`, caller: 0 }], { until: ADD, loses: 'call' });

  test('stays in the queue as failed', async () => {
    const { calls, rowsOf } = await trialOf(toy, experiment);
    expect(calls).toBe('0 INSERT, 1 UPDATE lost');
    expect(rowsOf('jobs:queue')).toMatchObject([{ '(state)': 'failed' }]);
  });

  test('is retried by its queue in the time for repairs', async () => {
    const { calls, n, rowsOf } = await trialOf({ ...toy, retries: 1 }, { ...experiment, repairMillis: 5_000 });
    expect([calls, n, rowsOf('jobs:queue')]).toEqual(['0 INSERT, 1 UPDATE lost, 2 UPDATE', 1, []]);
  });
});
