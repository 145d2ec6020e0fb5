import { describe, expect, test } from 'vitest';
import { inOrder, type Job } from '../../../../../src/services/atomicity/checker/experiment.ts';
import { POLL_MILLIS, sleep, type Toy, type ToyContext } from '../../../../helpers/toy-service/toy.ts';
import {
  increase,
  race,
  READ,
  request,
  trialOf,
  withScheduler,
  WRITE,
} from '../../../../helpers/toy-service/trials.ts';

const PAIR = [request('order', 0), request('order', 1)] as const;

describe('jobs', () => {
  /** The job of caller 0 adds 1, and that of caller 1 adds 2. */
  const QUEUE: Toy = {
    operations: { order: ({ db, caller }) => db.enqueue('add', caller + 1) },
    jobs: { add: ({ db }, amount) => increase(db, amount) },
  };
  const jobOf = (caller: number): Job => ({ job: `worker: ${READ.name}`, caller });
  const RACE = race(
    [...PAIR, jobOf(0), jobOf(1)],
    { actor: 0 },
    { actor: 1 },
    { actor: 2, until: WRITE },
    { actor: 3 },
  );

  test('that are not listed run last, in the order of their requests', async () => {
    const { calls, n, trial } = await trialOf(QUEUE, inOrder(PAIR[1], PAIR[0]));
    expect([calls, n]).toEqual(['0 INSERT, 1 INSERT, 2 SELECT, 2 UPDATE, 3 SELECT, 3 UPDATE', 3]);
    expect(trial.actors.slice(2)).toMatchObject([
      { ...jobOf(1), readyTurn: trial.calls![0]!.turn },
      { ...jobOf(0), readyTurn: trial.calls![1]!.turn },
    ]);
  });

  test('that are listed run at their step', async () => {
    const { calls } = await trialOf(QUEUE, inOrder(PAIR[0], jobOf(0), PAIR[1]));
    expect(calls).toBe('0 INSERT, 1 SELECT, 1 UPDATE, 2 INSERT, 3 SELECT, 3 UPDATE');
  });

  test('can overtake each other', async () => {
    const { trial } = await trialOf(QUEUE, inOrder(...PAIR, jobOf(1), jobOf(0)));
    const writes = trial.calls!.filter(({ name }) => name === WRITE.name);
    expect(writes.map(({ text }) => /n = (\d)/.exec(text)![1])).toEqual(['2', '3']);
  });

  test('are preempted like requests', async () => {
    const { calls, n } = await trialOf(QUEUE, RACE);
    expect([calls, n]).toEqual(['0 INSERT, 1 INSERT, 2 SELECT, 3 SELECT, 3 UPDATE, 2 UPDATE held', 1]);
  });

  test('of a single worker cannot overlap, and still belong to their own requests', async () => {
    const { calls, n } = await trialOf({ ...QUEUE, workers: 1 }, inOrder(PAIR[0]), RACE);
    expect([calls, n]).toEqual(['0 INSERT, 1 INSERT, 2 SELECT, 2 UPDATE held, 3 SELECT, 3 UPDATE', 3]);
  });

  test('of one kind and one request are numbered', async () => {
    const order = ({ db }: ToyContext) => db.enqueue('add', 1).then(() => db.enqueue('add', 1));
    const { trial } = await trialOf({ ...QUEUE, operations: { order } }, inOrder(PAIR[0]));
    expect(trial.actors.slice(1).map((actor) => (actor as Job).copy)).toEqual([undefined, 1]);
  });

  test('that never appear are recorded without turns', async () => {
    const { trial } = await trialOf(QUEUE, inOrder(jobOf(0)));
    expect(trial.actors).toEqual([{ ...jobOf(0), accesses: [], hasWritten: false }]);
  });

  test('that sleep are waited for', async () => {
    const add = ({ db }: ToyContext) => increase(db, 1).then(() => sleep(8_000).then(() => increase(db, 1)));
    const { calls } = await trialOf({ ...QUEUE, jobs: { add } }, inOrder(PAIR[0]));
    expect(calls).toBe('0 INSERT, 1 SELECT, 1 UPDATE, 1 SELECT, 1 UPDATE');
  });

  test('that never end are given up', async () => {
    async function add({ db }: ToyContext): Promise<never> {
      for (;;) await db.select('counters', { id: 1 }).then(() => sleep(1_000));
    }
    const { scheduler } = await trialOf({ ...QUEUE, jobs: { add } }, inOrder(PAIR[0]));
    expect([...scheduler.endless]).toEqual([jobOf(0).job]);
  });

  test('become part of a request that waits for their result', async () => {
    async function order({ db }: ToyContext): Promise<void> {
      await db.enqueue('add', 1);
      while ((await db.select('counters', { n: 1 })).length === 0) await sleep(100);
    }
    const { trial, outcomes, n } = await trialOf({ ...QUEUE, operations: { order } }, inOrder(PAIR[0]));
    expect([trial.actors.length, outcomes, n]).toEqual([1, ['ok'], 1]);
  });
});

describe('work that a request does not wait for is a job', () => {
  test.for([
    ['at once', (work: () => unknown) => work()],
    ['after a pause', (work: () => unknown) => sleep(300).then(work)],
  ] as const)('if it starts %s', async ([, begin]) => {
    const toy: Toy = {
      operations: {
        async order({ db, caller }) {
          await db.insert('orders', { id: caller });
          void begin(() => increase(db, 1));
        },
      },
    };
    const { calls, trial } = await trialOf(toy, inOrder(...PAIR));
    expect(calls).toBe('0 INSERT, 1 INSERT, 2 SELECT, 2 UPDATE, 3 SELECT, 3 UPDATE');
    expect(trial.actors.slice(2)).toMatchObject([0, 1].map((caller) => ({ job: `api: ${READ.name}`, caller })));
  });

  test('if its first call is still held when the request replies', async () => {
    const toy: Toy = {
      operations: {
        async order({ db, caller }) {
          void increase(db, 1);
          // Calls that arrive together are released in alphabetical order.
          await db.insert('orders', { id: caller });
        },
      },
    };
    expect((await trialOf(toy, inOrder(PAIR[0]))).calls).toBe('0 INSERT, 1 SELECT, 1 UPDATE');
  });

  test('which interleaves a serial order if it blocks the connection of the next request', async () => {
    const order = ({ db }: ToyContext) => db.add('counters', { id: 1 }, { n: 5 }).then(() => void increase(db, 1));
    const { calls, trial } = await trialOf({ operations: { order }, sharesConnection: true }, inOrder(...PAIR));
    expect(calls).toBe('0 UPDATE, 2 SELECT, 1 UPDATE, 2 UPDATE, 3 SELECT, 3 UPDATE');
    expect(trial.isInterleaved).toBe(true);
  });
});

describe('a poller', () => {
  async function relay({ db, effect }: ToyContext): Promise<void> {
    for (const { id } of await db.select('outbox')) {
      effect('mail', { id });
      await db.delete('outbox', { id });
    }
  }
  const OUTBOX: Toy = { operations: { order: ({ db }) => db.insert('outbox', { id: 1 }) }, pollers: [relay] };
  const POLL: Job = { job: 'worker: SELECT * FROM outbox', caller: 0, isPoller: true };
  const API_POLL: Job = { ...POLL, job: 'api: SELECT * FROM outbox' };

  test('is found with its loops, and with the tables that it changes by itself', async () => {
    const tick = ({ db }: ToyContext) => db.add('counters', { id: 2 }, { n: 1 });
    const pollers = await withScheduler({ ...OUTBOX, pollers: [relay, relay, tick] }, async ({ actorTable }) => [
      ...actorTable.pollers.values(),
    ]);
    expect(pollers).toMatchObject([
      { job: POLL.job, loops: new Map([['worker', 2]]), tablesChangedWhileIdle: [] },
      { loops: new Map([['worker', 1]]), tablesChangedWhileIdle: ['counters'] },
    ]);
  });

  test.for([
    ['does not run unless it is listed', [PAIR[0]], '0 INSERT', 0],
    ['finds nothing before the request', [POLL, PAIR[0]], '0 SELECT, 1 INSERT', 0],
    ['finds the work of an earlier request', [PAIR[0], POLL], '0 INSERT, 1 SELECT, 1 DELETE', 1],
    ['runs one round for each step', [PAIR[0], POLL, POLL], '0 INSERT, 1 SELECT, 1 DELETE, 2 SELECT', 1],
  ] as const)('%s', async ([, actors, order, mails]) => {
    const { calls, rowsOf } = await trialOf(OUTBOX, inOrder(...actors));
    expect([calls, rowsOf('effect:mail').length]).toEqual([order, mails]);
  });

  test('runs by itself in the time for repairs, and only its busy rounds are recorded', async () => {
    const { calls, trial } = await trialOf(OUTBOX, { ...inOrder(PAIR[0]), repairMillis: 5 * POLL_MILLIS });
    expect([calls, trial.actors[1]!.ranOnTimer]).toEqual(['0 INSERT, 1 SELECT, 1 DELETE', true]);
  });

  test('with two loops can race itself', async () => {
    const until = { name: 'DELETE FROM outbox WHERE id = ?', occurrence: 0 };
    const experiment = race([PAIR[0], POLL, POLL], { actor: 0 }, { actor: 1, until }, { actor: 2 });
    const { calls, rowsOf } = await trialOf({ ...OUTBOX, pollers: [relay, relay] }, experiment);
    expect([calls, rowsOf('effect:mail').length]).toEqual(['0 INSERT, 1 SELECT, 2 SELECT, 2 DELETE, 1 DELETE held', 2]);
  });

  test('is not confused with a request that sends the same statement from the same host', async () => {
    const order = (context: ToyContext) => context.db.insert('outbox', { id: 1 }).then(() => relay(context));
    // Once its round has run, the poller could begin another at any time.
    const experiment = inOrder(API_POLL, PAIR[0]);
    const { calls, scheduler } = await trialOf({ ...OUTBOX, operations: { order }, hasOneHost: true }, experiment);
    expect(calls).toBe('0 SELECT, 1 INSERT, 1 SELECT, 1 DELETE');
    expect(scheduler.actorTable.pollers.get(API_POLL.job)!.isShared).toBe(true);
  });

  test('is not confused with a request that is asleep when a round begins', async () => {
    const order = ({ db }: ToyContext) => sleep(3 * POLL_MILLIS).then(() => increase(db, 1));
    const { calls } = await trialOf({ ...OUTBOX, operations: { order }, hasOneHost: true }, inOrder(API_POLL, PAIR[0]));
    expect(calls).toBe('0 SELECT, 1 SELECT, 1 UPDATE');
  });
});
