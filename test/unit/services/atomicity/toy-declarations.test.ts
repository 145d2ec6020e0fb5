// Differences that are harmless in one service and lose money in another. They fail until the test declares them.
import { runInThisContext } from 'node:vm';
import { describe, expect, test } from 'vitest';
import type { AcceptedDifference } from '../../../../src/services/atomicity/checker/accept.ts';
import { Refused } from '../../../../src/services/definition/clients/client-errors.ts';
import type { Database } from '../../../helpers/toy-service/database.ts';
import { checkToy } from '../../../helpers/toy-service/environment.ts';
import { refuse, sleep, type Toy, type ToyContext } from '../../../helpers/toy-service/toy.ts';

const ONE = { id: 1 };
const accounts = [
  { id: 1, balance: 50 },
  { id: 2, balance: 20 },
];

/** Returns the messages of all findings. */
async function expectFailure(toy: Toy, name: string, preset?: 'none'): Promise<string> {
  const result = await checkToy(toy, preset);
  expect([result.verdict, result.findings.join()], result.notes).toEqual(['violated', expect.stringContaining(name)]);
  return result.verdict === 'violated' ? result.anomalies.map(({ message }) => message).join('\n') : '';
}

async function expectPass(toy: Toy, preset?: 'none'): Promise<string> {
  const { verdict, findings, warnings, notes } = await checkToy(toy, preset);
  expect([verdict, findings, warnings], notes).toEqual(['holds', [], []]);
  expect(notes).not.toContain('matched nothing');
  return notes;
}

/** Expects that a toy fails, and passes with the entries that it prints. Returns a function that adds those to a toy. */
async function declare(toy: Toy, name: string, preset?: 'none'): Promise<(other: Toy) => Toy> {
  const [, entries] = /add (\{.*\}) to "accept"/.exec(await expectFailure(toy, name, preset))!;
  const accept = runInThisContext(`[${entries}]`) as AcceptedDifference[];
  const declared = (other: Toy): Toy => ({ ...other, options: { ...other.options, accept } });
  await expectPass(declared(toy), preset);
  return declared;
}

describe('an effect after the commit', () => {
  const closing = (afterwards: (context: ToyContext) => unknown): Toy => ({
    tables: { orders: [{ id: 1, state: 'open' }], accounts },
    operations: {
      async close(context) {
        await context.transaction(async (db) => {
          if ((await db.update('orders', { id: 1, state: 'open' }, { state: 'closed' })).length === 0) refuse(409);
        });
        await afterwards(context);
      },
    },
  });
  const mail = ({ effect }: ToyContext): void => effect('mail', { to: 'ada' });
  const delivering = (record: (db: Database) => Promise<unknown>): Toy => ({
    ...closing(({ db }) => db.enqueue('deliver').catch(() => db.enqueue('deliver'))),
    jobs: {
      async deliver(context) {
        if ((await context.db.update('orders', { id: 1, state: 'closed' }, { state: 'mailed' })).length === 0) return;
        mail(context);
        await record(context.db);
      },
    },
  });

  test.for<[string, (context: ToyContext) => unknown]>([
    ['a payout without a debit', ({ effect }) => effect('payout', { amount: 80 })],
    ['a voucher without a number', ({ post }) => post('voucher', { to: 'ada' })],
    ['a row', ({ db }) => db.insert('invoices', { total: 5 })],
  ])('may be declared, which does not accept the loss of %s', async ([, more]) => {
    const declared = await declare(closing(mail), 'close interrupted');
    const toy = closing(async (context) => {
      await more(context);
      mail(context);
    });
    await expectFailure(declared(toy), 'close interrupted');
  });

  test('may be declared if its job is never queued, which does not accept an amount that the job books', async () => {
    const declared = await declare(
      delivering(async () => {}),
      'close interrupted',
    );
    await expectFailure(declared(delivering((db) => db.add('accounts', ONE, { balance: 5 }))), 'close interrupted');
  });
});

describe('an effect of an interrupted job', () => {
  type Relay = (context: ToyContext) => Promise<unknown>;
  const NEW = { id: 1, state: 'new' };
  const store = (db: Database) => db.insert('payouts', NEW, 'DO NOTHING');
  const mark = async (db: Database, state: string) => (await db.update('payouts', NEW, { state })).length > 0;
  const polled = (...pollers: Relay[]): Toy => ({
    operations: { withdraw: ({ db }) => store(db).then(() => null) },
    pollers,
  });
  const queued = (pay: Relay, retries: number): Toy => ({
    operations: {
      withdraw: ({ transaction }) =>
        transaction(async (db) => {
          if ((await store(db)).length > 0) await db.enqueue('pay');
        }),
    },
    jobs: { pay },
    retries,
  });
  const inBackground = (pay: Relay): Toy['operations'] => ({
    async withdraw(context) {
      await store(context.db);
      void Promise.allSettled([sleep(10).then(() => pay(context))]);
    },
  });
  const markThenSend: Relay = async ({ db, post }) => (await mark(db, 'sent')) && post('payout');
  const sendThenMark: Relay = ({ transaction, post }) =>
    transaction(async (db) => {
      if ((await db.select('payouts', NEW, 'FOR UPDATE')).length === 0) return;
      await post('payout', {}, 'key');
      await mark(db, 'sent');
    });

  test.for<[string, Toy]>([
    ['an outbox that marks a row before it sends', polled(markThenSend)],
    [
      'an outbox that deletes a row before it sends',
      polled(async ({ db, post }) => (await db.delete('payouts', NEW)).length > 0 && post('payout')),
    ],
    [
      'an outbox that claims a row by marking it, and then calls no other node',
      polled(async ({ db, effect }) => (await mark(db, 'sent')) && effect('payout')),
    ],
    [
      'an outbox that commits its mark before the effect',
      polled(async ({ transaction, effect }) => {
        const isMarked = await transaction(
          async (db) => (await db.select('payouts', NEW, 'SKIP LOCKED')).length > 0 && mark(db, 'sent'),
        );
        if (isMarked) effect('payout');
      }),
    ],
    [
      'an outbox that never releases a claim',
      polled(async ({ db, post }) => {
        if (await mark(db, 'sending')) await post('payout').then(() => db.update('payouts', ONE, { state: 'sent' }));
      }),
    ],
    ['a job whose retry finds the row marked', queued(markThenSend, 1)],
    ['a job that swallows its error', queued((context) => sendThenMark(context).catch(() => {}), 1)],
    ['background work that nothing retries', { operations: inBackground(sendThenMark) }],
  ])('is lost by %s, which may be declared', async ([, toy]) => {
    const declared = await declare(toy, 'interrupted');
    expect(declared(toy).options!.accept).toEqual([
      { operations: ['withdraw'], table: 'effect:payout', damage: 'missing-row', reason: 'may be lost' },
    ]);
  });

  test.for<[string, Toy]>([
    ['an outbox that sends before it marks a row', polled(sendThenMark)],
    ['a job that is retried', queued(sendThenMark, 1)],
    ['a job that its queue lists as failed', queued(sendThenMark, 0)],
    ['background work that a poller completes', { operations: inBackground(sendThenMark), pollers: [sendThenMark] }],
  ])('is not lost by %s', async ([, toy]) => {
    await expectPass(toy);
  });

  const unkeyed =
    (send: (context: ToyContext) => unknown, pauseMillis = 0): Relay =>
    async (context) => {
      await sleep(pauseMillis);
      await context.transaction(async (db) => {
        if ((await db.select('payouts', NEW, 'FOR UPDATE')).length === 0) return;
        await send(context);
        await mark(db, 'sent');
      });
    };

  test.for<[string, Toy]>([
    ['a poller that sends no key', polled(unkeyed(({ post }) => post('payout')))],
    ['a poller that acts by itself', polled(unkeyed(({ effect }) => effect('payout')))],
    ['a rare poller', polled(unkeyed(({ post }) => post('payout'), 30_000))],
    [
      'a job that sends no key',
      queued(
        unkeyed(({ post }) => post('payout')),
        1,
      ),
    ],
    ['a job whose only call is to the provider', queued(({ post }) => post('payout'), 1)],
  ])('is repeated by %s, which may be declared', async ([, toy]) => {
    const declared = await declare(toy, 'interrupted: repeated-effect');
    expect(declared(toy).options!.accept).toEqual([
      { operations: ['withdraw'], table: 'effect:payout', damage: 'extra-row', reason: 'may be repeated' },
    ]);
  });

  test('may be declared as repeated, which does not accept another repeated effect', async () => {
    const declared = await declare(polled(unkeyed(({ post }) => post('mail'))), 'interrupted');
    const charging = polled(unkeyed(({ post }) => post('mail').then(() => post('charge'))));
    await expectFailure(declared(charging), 'interrupted: repeated-effect');
  });

  test('that is a row is lost by an outbox that marks its entry first', async () => {
    const crediting = polled(async ({ db }) => (await mark(db, 'sent')) && db.add('accounts', ONE, { balance: 5 }));
    await expectFailure({ ...crediting, tables: { accounts } }, 'poller interrupted');
  });

  test('is not lost behind a lease that expires within the repair time', async () => {
    const toy = polled(async ({ db, post }) => {
      const [row] = await db.select('payouts', NEW);
      if (row === undefined || Date.parse(row.until) > Date.now()) return;
      await db.update('payouts', NEW, { until: new Date(Date.now() + 80_000).toISOString() });
      await post('payout', {}, 'key');
      await db.update('payouts', NEW, { state: 'sent', until: null });
    });
    expect(await expectFailure(toy, 'poller interrupted')).toContain('set "repairMillis"');
    await expectPass({ ...toy, options: { repairMillis: 90_000 } });
  });
});

describe('a counter that a retry advances twice', () => {
  const numbering = (table: string, step: number, more?: (db: Database) => Promise<unknown>): Toy => ({
    tables: { [table]: [{ id: 1, n: 9 }], accounts },
    operations: {
      async bill({ db }) {
        const [{ n }] = await db.add(table, ONE, { n: step });
        await more?.(db);
        await db.insert('receipts', { label: `R-${n}` });
      },
    },
  });

  test.for([1, -1])('fails, since it may be credits that change by %i', async (step) => {
    await expectFailure(numbering('credits', step), 'bill interrupted');
  });

  test('may be declared, which accepts neither a repeated fee nor a number that is drawn twice', async () => {
    const declared = await declare(numbering('counters', 1), 'bill interrupted');
    const charging = numbering('counters', 1, (db) => db.add('accounts', ONE, { balance: -1 }));
    await expectFailure(declared(charging), 'bill interrupted');
    const unlocked: Toy['operations'] = {
      async bill({ db }) {
        const [{ n }] = await db.select('counters', ONE);
        await db.update('counters', ONE, { n: n + 1 });
        await db.insert('receipts', { label: `R-${n + 1}` });
      },
    };
    await expectFailure(declared({ ...charging, operations: unlocked }), 'bill + bill');
  });
});

describe('a write that loses a race and replies with 200', () => {
  const depositing = (lose: (db: Database) => unknown, inspect = (_body: unknown): void => {}): Toy => ({
    tables: { accounts },
    operations: {
      async deposit({ db }) {
        const [{ balance }] = await db.select('accounts', ONE);
        const saved = await db.update('accounts', { id: 1, balance }, { balance: balance + 7 });
        const body = saved.length > 0 ? { status: 'done', credited: 7 } : await lose(db);
        inspect(body);
        return body;
      },
    },
  });

  test.for([
    { status: 'duplicate', credited: 7 },
    { status: 'done', credited: 0 },
    { status: 'done', credited: 7, isReplay: true },
    { status: 'done', credited: 7, 'credit-result': 'busy' },
    { status: 'done', credited: 7, 'v1.meta': { "it's": 'busy' } },
  ])('fails with %j until that reply is declared as a refusal', async (reply) => {
    const message = await expectFailure(
      depositing(() => reply),
      'deposit + deposit',
      'none',
    );
    const line = /if \(body.*Refused\(\);/.exec(message)![0];
    const inspect = runInThisContext(`(Refused) => (body) => { ${line} }`)(Refused) as (body: unknown) => void;
    await expectPass(
      depositing(() => reply, inspect),
      'none',
    );
    const charging = (db: Database) => db.add('accounts', { id: 2 }, { balance: -1 }).then(() => reply);
    for (const lose of [charging, () => ({ status: 'queued', credited: 7 })])
      await expectFailure(depositing(lose, inspect), 'deposit + deposit', 'none');
  });
});

describe('SKIP LOCKED', () => {
  const creditUnlessLocked = async (db: Database): Promise<void> => {
    if ((await db.select('accounts', ONE, 'SKIP LOCKED')).length > 0) await db.add('accounts', ONE, { balance: 3 });
  };
  const topUp = ({ transaction }: ToyContext): Promise<void> => transaction(creditUnlessLocked);
  const order = ({ db }: ToyContext) => db.insert('tasks', { amount: 3 }).then(() => null);
  const rename = ({ transaction }: ToyContext) =>
    transaction(async (db) => {
      await db.select('accounts', ONE, 'FOR UPDATE');
      await db.update('accounts', ONE, { name: 'new' });
    });
  const working =
    (work: (db: Database) => Promise<unknown>) =>
    ({ transaction }: ToyContext) =>
      transaction(async (db) => {
        const [task] = await db.select('tasks', {}, 'SKIP LOCKED');
        if (task === undefined) return;
        await work(db);
        await db.delete('tasks', { id: task.id });
      });

  test.for<[string, Omit<Toy, 'tables'>, string]>([
    ['a request', { operations: { topUp } }, 'topUp + topUp'],
    [
      'a job',
      { operations: { order: ({ db }) => db.enqueue('topUp').then(() => null) }, jobs: { topUp } },
      'job of order + job of order',
    ],
    ['a poller', { operations: { order, rename }, pollers: [working(creditUnlessLocked)] }, 'poller + rename'],
    [
      'a request beside a poller that has claimed the row',
      {
        operations: {
          topUp: ({ transaction }) =>
            transaction(async (db) => {
              if ((await db.select('accounts', ONE, 'SKIP LOCKED')).length > 0) await db.insert('credits', {});
            }),
        },
        pollers: [rename],
      },
      'poller + topUp',
    ],
  ])('fails if it makes %s drop its work', async ([, toy, name]) => {
    expect(await expectFailure({ tables: { accounts }, ...toy }, name, 'none')).toContain("damage: 'skipped-row'");
  });

  test('may be declared if a request takes the next row instead, which looks like a lost update', async () => {
    const creditAny = ({ transaction }: ToyContext) =>
      transaction(async (db) => {
        const [{ id }] = await db.select('accounts', {}, 'SKIP LOCKED');
        await db.add('accounts', { id }, { balance: 3 });
      });
    const toy = { tables: { accounts }, operations: { creditAny } };
    const declared = await declare(toy, 'lost-update', 'none');
    expect(declared(toy).options!.accept).toMatchObject([{ table: 'accounts', damage: 'skipped-row' }]);
  });

  test('lets workers share a queue', async () => {
    const work = ({ transaction }: ToyContext) =>
      transaction(async (db) => {
        const [task] = await db.select('tasks', {}, 'SKIP LOCKED');
        if (task === undefined) return;
        await db.update('accounts', ONE, { balance: task.amount });
        await db.delete('tasks', { id: task.id });
      });
    const operations: Toy['operations'] = {
      order: ({ transaction }) =>
        transaction(async (db) => {
          for (const amount of [3, 4]) await db.insert('tasks', { amount });
        }),
    };
    await expectPass({ tables: { accounts }, operations, pollers: [work, work] }, 'none');
  });

  test('lets a poller pass over a row that it handles later', async () => {
    const operations: Toy['operations'] = {
      order: ({ transaction }) =>
        transaction(async (db) => {
          for (const id of [1, 2]) await db.insert('tasks', { id }, 'DO NOTHING');
        }),
      edit: ({ transaction }) =>
        transaction(async (db) => {
          if ((await db.select('tasks', ONE, 'FOR UPDATE')).length > 0) await db.update('tasks', ONE, { note: 'new' });
        }),
    };
    const work = working((db) => db.add('accounts', ONE, { balance: 3 }));
    await expectPass({ tables: { accounts }, operations, pollers: [work] }, 'none');
  });

  test('may be declared for a request, which accepts neither a skip in another table nor a lost update', async () => {
    const claiming = (more: (db: Database) => Promise<unknown>): Toy => ({
      tables: { accounts, tasks: [1, 2].map((id) => ({ id, isFree: true })) },
      operations: {
        claim: ({ transaction }) =>
          transaction(async (db) => {
            const [task] = await db.select('tasks', { isFree: true }, 'SKIP LOCKED');
            if (task !== undefined) await db.update('tasks', { id: task.id }, { isFree: false });
            await more(db);
          }),
        edit: ({ transaction }) =>
          transaction(async (db) => {
            await db.update('tasks', ONE, { note: 'new' });
            await more(db);
          }),
      },
    });
    const declared = await declare(
      claiming(async () => {}),
      'claim + edit',
      'none',
    );
    const creditUnlocked = async (db: Database): Promise<unknown> =>
      db.update('accounts', ONE, { balance: (await db.select('accounts', ONE))[0].balance + 3 });
    for (const more of [creditUnlessLocked, creditUnlocked]) {
      const result = await checkToy(declared(claiming(more)), 'none');
      expect(JSON.stringify(result)).toContain('claim + edit');
      expect(result.verdict).toBe('violated');
    }
  });
});
