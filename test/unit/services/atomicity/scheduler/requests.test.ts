import { describe, expect, test } from 'vitest';
import { inOrder } from '../../../../../src/services/atomicity/checker/experiment.ts';
import { PAUSE_MILLIS, STALL_MILLIS } from '../../../../../src/services/atomicity/experiments/timing.ts';
import type { Database } from '../../../../helpers/toy-service/database.ts';
import { TIMEOUT_MILLIS } from '../../../../helpers/toy-service/environment.ts';
import { sleep, type Toy } from '../../../../helpers/toy-service/toy.ts';
import { ADD, increase, race, READ, request, trialOf, WRITE } from '../../../../helpers/toy-service/trials.ts';

/** Caller 0 adds 1, and caller 1 adds 2, so the counter shows whose write survived. */
const COUNTER: Toy = { operations: { add: ({ db, caller }) => increase(db, caller + 1) } };
const PAIR = [request('add', 0), request('add', 1)] as const;
const BEFORE_WRITE = race(PAIR, { actor: 0, until: WRITE }, { actor: 1 });

describe('a serial order', () => {
  test('runs each request to its end before the next one starts', async () => {
    const { calls, bodies, n, trial } = await trialOf(COUNTER, inOrder(PAIR[1], PAIR[0]));
    expect([calls, bodies, n]).toEqual(['0 SELECT, 0 UPDATE, 1 SELECT, 1 UPDATE', [0, 2], 3]);
    expect(trial.actors[0]!.turns![1]).toBeLessThan(trial.actors[1]!.turns![0]);
    expect([trial.wasPreempted, trial.isInterleaved]).toEqual([undefined, undefined]);
  });

  test('starts from the saved data, whatever ran before', async () => {
    const { trial } = await trialOf(COUNTER, inOrder(...PAIR), inOrder(PAIR[0]));
    expect(trial.changes).toEqual([
      { table: 'counters', key: ['id'], before: { id: 1, n: 0 }, after: { id: 1, n: 1 } },
    ]);
  });

  test('records the boundaries of transactions, and what each actor accessed', async () => {
    const toy: Toy = { operations: { add: ({ transaction }) => transaction((db) => increase(db, 1)) } };
    const { calls, trial } = await trialOf(toy, inOrder(PAIR[0]));
    expect(calls).toBe('0 BEGIN, 0 SELECT, 0 UPDATE, 0 COMMIT');
    expect(trial.actors[0]!.accesses).toEqual([
      { reads: ['counters'], writes: [], count: 1 },
      { reads: ['counters'], writes: ['counters'], count: 1 },
    ]);
  });

  test('waits for a request that sleeps between its calls', async () => {
    const toy: Toy = {
      operations: { add: ({ db }) => increase(db, 1).then(() => sleep(5_000).then(() => increase(db, 1))) },
    };
    expect((await trialOf(toy, inOrder(...PAIR))).bodies).toEqual([1, 3]);
  });
});

describe('a preemption', () => {
  test('holds a call while the other request runs', async () => {
    const { calls, bodies, n, trial } = await trialOf(COUNTER, BEFORE_WRITE);
    expect([calls, bodies, n]).toEqual(['0 SELECT, 1 SELECT, 1 UPDATE, 0 UPDATE held', [0, 0], 1]);
    expect(trial.wasPreempted).toBe(true);
    expect(trial.actors.map(({ heldTurn }) => heldTurn)).toEqual([trial.calls![0]!.turn, undefined]);
  });

  test('can follow another one', async () => {
    const { calls, n } = await trialOf(
      COUNTER,
      race(PAIR, { actor: 0, until: WRITE }, { actor: 1, until: WRITE }, { actor: 0 }),
    );
    expect([calls, n]).toEqual(['0 SELECT, 1 SELECT, 0 UPDATE held, 1 UPDATE held', 2]);
  });

  test('tells calls of one name apart by their occurrence', async () => {
    const toy: Toy = {
      operations: { ...COUNTER.operations, twice: ({ db }) => increase(db, 5).then(() => increase(db, 5)) },
    };
    const until = { ...READ, occurrence: 1 };
    const { calls, bodies } = await trialOf(toy, race([request('twice'), PAIR[1]], { actor: 0, until }, { actor: 1 }));
    expect([calls, bodies]).toEqual(['0 SELECT, 0 UPDATE, 1 SELECT, 1 UPDATE, 0 SELECT held, 0 UPDATE', [7, 5]]);
  });

  test('at a call that never comes leaves a trial that is no race', async () => {
    const { n, trial } = await trialOf(COUNTER, race(PAIR, { actor: 0, until: ADD }, { actor: 1 }));
    expect([n, trial.wasPreempted]).toEqual([3, undefined]);
  });

  test('can hold the reply, so that the write is visible before its sender goes on', async () => {
    const toy: Toy = { operations: { add: async ({ db, effect }) => effect('saw', { n: await increase(db, 1) }) } };
    const { calls, rowsOf } = await trialOf(
      toy,
      race(PAIR, { actor: 0, until: WRITE, holdsReply: true }, { actor: 1 }),
    );
    expect(calls).toBe('0 SELECT, 0 UPDATE reply-held, 1 SELECT, 1 UPDATE');
    expect(rowsOf('effect:saw')).toEqual([{ n: 1 }, { n: 0 }]);
  });
});

describe('a request that has to wait for the preempted one', () => {
  const LOCKING: Toy = {
    operations: { add: ({ transaction, caller }) => transaction((db) => increase(db, caller + 1, 'FOR UPDATE')) },
  };

  test('for a row lock goes on after the commit', async () => {
    const { calls, n, runs } = await trialOf(LOCKING, BEFORE_WRITE);
    expect(calls).toBe('0 BEGIN, 0 SELECT, 0 UPDATE held, 0 COMMIT, 1 BEGIN, 1 SELECT blocked, 1 UPDATE, 1 COMMIT');
    expect([n, runs.map(({ waitedFor }) => waitedFor)]).toEqual([3, [undefined, 'lock']]);
  });

  test('in a deadlock goes on after the victim has been rolled back', async () => {
    const toy: Toy = {
      operations: {
        add: ({ transaction, caller }) =>
          transaction(async (db) => {
            for (const id of [1 + caller, 2 - caller]) await db.add('counters', { id }, { n: caller + 1 });
          }),
      },
    };
    const until = { ...ADD, occurrence: 1 };
    // Request 0 closes the cycle when it resumes.
    const { outcomes, rowsOf, trial } = await trialOf(toy, race(PAIR, { actor: 0, until }, { actor: 1 }));
    expect(outcomes).toEqual(['error', 'ok']);
    expect(trial.actors.map(({ isAborted }) => isAborted)).toEqual([true, undefined]);
    expect(rowsOf('counters').map(({ n }) => n)).toEqual([2, 2]);
  });

  test("for a mutex keeps its calls, although it sends the first in the other's turn", async () => {
    let mutex: Promise<unknown> = Promise.resolve();
    const toy: Toy = { operations: { add: ({ db, caller }) => (mutex = mutex.then(() => increase(db, caller + 1))) } };
    const { calls, n, runs } = await trialOf(toy, BEFORE_WRITE);
    expect([calls, n, runs[1]!.waitedFor]).toEqual(['0 SELECT, 0 UPDATE held, 1 SELECT, 1 UPDATE', 3, 'memory']);
  });

  test('for a shared connection does not push the held call through', async () => {
    const { calls, n, runs } = await trialOf({ ...COUNTER, sharesConnection: true }, BEFORE_WRITE);
    expect([calls, n, runs[1]!.waitedFor]).toEqual(['0 SELECT, 0 UPDATE held, 1 SELECT, 1 UPDATE', 3, 'connection']);
  });

  test('by polling a row is set aside after five identical replies', async () => {
    const toy: Toy = {
      operations: {
        async add({ db, caller }) {
          while ((await db.insert('locks', { id: 1 }, 'DO NOTHING')).length === 0) await sleep(10);
          await increase(db, caller + 1);
          await db.delete('locks', { id: 1 });
        },
      },
    };
    const { calls, n } = await trialOf(toy, BEFORE_WRITE);
    expect(calls).toBe(
      `0 INSERT, 0 SELECT, ${'1 INSERT, '.repeat(5)}0 UPDATE held, 0 DELETE, 1 INSERT, 1 SELECT, 1 UPDATE, 1 DELETE`,
    );
    expect(n).toBe(3);
  });
});

describe('a pause', () => {
  async function addSlowly(db: Database, id: number): Promise<void> {
    await db.select('counters', { id });
    await sleep(2 * STALL_MILLIS);
    await db.update('counters', { id }, { n: 1 });
  }

  test('that the scheduler has seen before is not mistaken for a wait', async () => {
    const toy: Toy = { operations: { add: ({ db }) => addSlowly(db, 1) } };
    const { calls, runs } = await trialOf(toy, inOrder(PAIR[0]), BEFORE_WRITE);
    expect([calls, runs[1]!.waitedFor]).toEqual(['0 SELECT, 1 SELECT, 1 UPDATE, 0 UPDATE held', undefined]);
  });

  test("that ends in another request's turn leaves a transaction with its owner", async () => {
    const toy: Toy = {
      operations: { add: ({ transaction, caller }) => transaction((db) => addSlowly(db, caller + 1)) },
    };
    // Request 1 is set aside halfway through its pause, and wakes up during that of request 0.
    const { runs } = await trialOf(toy, race(PAIR, { actor: 0, until: READ }, { actor: 1 }));
    expect(runs.map(({ calls }) => calls.map(({ text, isGuessed }) => isGuessed ?? text))).toEqual(
      [1, 2].map((id) => [
        `SELECT * FROM counters WHERE id = ${id}`,
        `UPDATE counters SET n = 1 WHERE id = ${id}`,
        'COMMIT',
      ]),
    );
  });

  test('after the reply is waited for only in the first trial', async () => {
    const alone = inOrder(PAIR[0]);
    const trials = [await trialOf(COUNTER, alone), await trialOf(COUNTER, alone, alone)];
    expect(trials.map(({ trial }) => trial.endMillis - trial.startMillis >= PAUSE_MILLIS)).toEqual([true, false]);
  });
});

describe('concurrent branches', () => {
  const toy: Toy = { operations: { add: ({ db }) => Promise.all([increase(db, 1), increase(db, 2)]) } };

  test.for([
    [undefined, '0 SELECT, 0 UPDATE, 0 SELECT, 0 UPDATE', [0, 1], 3],
    ['reversed', '0 SELECT, 0 UPDATE, 0 SELECT, 0 UPDATE', [2, 0], 3],
    ['interleaved', '0 SELECT, 0 SELECT, 0 UPDATE, 0 UPDATE', [0, 0], 2],
  ] as const)('with branches: %s', async ([branches, order, body, total]) => {
    const { calls, bodies, n, runs } = await trialOf(toy, { ...inOrder(PAIR[0]), ...(branches && { branches }) });
    expect([calls, bodies, n, runs[0]!.hasBranches]).toEqual([order, [body], total, true]);
  });

  test('are not seen in consecutive calls', async () => {
    expect((await trialOf(COUNTER, inOrder(PAIR[0]))).runs[0]!.hasBranches).toBe(false);
  });
});

test.for([
  [TIMEOUT_MILLIS - 1_000, 'ok'],
  [TIMEOUT_MILLIS + 1_000, 'timeout'],
] as const)(
  'a request that replies after %i ms ends with %s, and the next one still runs',
  async ([millis, outcome]) => {
    const toy: Toy = { operations: { ...COUNTER.operations, wait: () => sleep(millis) } };
    const { outcomes, n } = await trialOf(toy, inOrder(request('wait'), PAIR[1]));
    expect([outcomes, n]).toEqual([[outcome, 'ok'], 2]);
  },
);
