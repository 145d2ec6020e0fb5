// The search, the scheduler and the checker together, on toy services with one bug each and on their fixed twins.
import { describe, expect, test } from 'vitest';
import { checkToy } from '../../../helpers/toy-service/environment.ts';
import type { Database } from '../../../helpers/toy-service/database.ts';
import { refuse, sleep, type Toy, type ToyContext } from '../../../helpers/toy-service/toy.ts';

/** The worst finding of the buggy twin, and both twins. */
type Twins = readonly [finding: string, toy: (isFixed: boolean) => Toy];

const ONE = { id: 1 };
const accounts = [
  { id: 1, balance: 10 },
  { id: 2, balance: 20 },
];

async function deposit(db: Database, amount: number, isAtomic: boolean): Promise<void> {
  if (isAtomic) return void (await db.add('accounts', ONE, { balance: amount }));
  const [{ balance }] = await db.select('accounts', ONE);
  await db.update('accounts', ONE, { balance: balance + amount });
}

const TWINS: Readonly<Record<string, Twins>> = {
  'a balance is read and then written': [
    'deposit + deposit: lost-update',
    (isFixed) => ({ tables: { accounts }, operations: { deposit: ({ db }) => deposit(db, 5, isFixed) } }),
  ],
  'find-or-create has no unique key': [
    'visit + visit: duplicate-insert',
    (isFixed) => ({
      operations: {
        async visit({ db }) {
          if ((await db.select('days', { name: 'monday' })).length > 0) return;
          await db.insert('days', { ...(isFixed && ONE), name: 'monday' }, isFixed && 'DO NOTHING');
        },
      },
    }),
  ],
  'find-or-create does not expect the unique key to fail': [
    'visit + visit: unexpected-error',
    (isFixed) => ({
      operations: {
        async visit({ db }) {
          if ((await db.select('days', ONE)).length === 0) await db.insert('days', ONE, isFixed && 'DO NOTHING');
        },
      },
    }),
  ],
  'the last two doctors go off call': [
    'leave + leave: write-skew',
    (isFixed) => ({
      tables: { doctors: [0, 1].map((id) => ({ id, onCall: true })) },
      operations: {
        leave: ({ transaction, caller }) =>
          transaction(async (db) => {
            if ((await db.select('doctors', { onCall: true }, isFixed && 'FOR UPDATE')).length < 2) refuse(409);
            await db.update('doctors', { id: caller }, { onCall: false });
          }),
      },
    }),
  ],
  'two guests book one seat': [
    'book + book: double-success',
    (isFixed) => ({
      tables: { seats: [{ id: 1, guest: null }] },
      operations: {
        book: ({ transaction, caller }) =>
          transaction(async (db) => {
            const [{ guest }] = await db.select('seats', ONE, isFixed && 'FOR UPDATE');
            if (guest !== null) refuse(409);
            await db.update('seats', ONE, { guest: caller });
          }),
      },
    }),
  ],
  'transfers lock their accounts in opposite orders': [
    'transfer + transfer: unexpected-error',
    (isFixed) => ({
      tables: { accounts },
      operations: {
        transfer: ({ transaction, caller }) =>
          transaction(async (db) => {
            if (isFixed) await db.select('accounts', {}, 'FOR UPDATE');
            await db.add('accounts', { id: 1 + caller }, { balance: -1 - caller });
            await db.add('accounts', { id: 2 - caller }, { balance: 1 + caller });
          }),
      },
    }),
  ],
  'a total is read in two statements': [
    'total + transfer: wrong-reply',
    (isFixed) => ({
      tables: { accounts },
      operations: {
        transfer: ({ transaction }) =>
          transaction(async (db) => {
            await db.add('accounts', ONE, { balance: -3 });
            await db.add('accounts', { id: 2 }, { balance: 3 });
          }),
        async total({ db }) {
          const rows = isFixed
            ? await db.select('accounts')
            : [...(await db.select('accounts', ONE)), ...(await db.select('accounts', { id: 2 }))];
          return rows[0].balance + rows[1].balance;
        },
      },
      options: { readers: ['total'] },
    }),
  ],
  'a transfer has no transaction': [
    'transfer interrupted: partial-write',
    (isFixed) => {
      const transfer = async (db: Database): Promise<void> => {
        await db.add('accounts', ONE, { balance: -3 });
        await db.add('accounts', { id: 2 }, { balance: 3 });
      };
      return {
        tables: { accounts },
        operations: { transfer: ({ db, transaction }) => (isFixed ? transaction(transfer) : transfer(db)) },
      };
    },
  ],
  'a failed write is ignored': [
    'deposit interrupted: lost-write',
    (isFixed) => ({
      tables: { accounts },
      operations: { deposit: ({ db }) => deposit(db, 5, true).catch(() => (isFixed ? refuse(500) : undefined)) },
    }),
  ],
  'a charge is retried without a key': [
    'pay interrupted: repeated-write',
    (isFixed) => ({
      operations: {
        async pay({ post, caller }) {
          const charge = () => post('charge', { amount: 5 }, isFixed && `order ${caller}`);
          await charge().catch(charge);
        },
      },
    }),
  ],
  'a job reads a balance and then writes it': [
    'job of order + job of order: lost-update',
    (isFixed) => ({
      tables: { accounts },
      operations: { order: async ({ db }) => void (await db.enqueue('reward')) },
      jobs: { reward: ({ db }) => deposit(db, 5, isFixed) },
    }),
  ],
  'work after the reply reads a balance and then writes it': [
    'job of order + job of order: lost-update',
    (isFixed) => ({
      tables: { accounts },
      operations: {
        async order({ db, caller }) {
          await db.insert('orders', { id: caller }, 'DO NOTHING');
          void Promise.allSettled([sleep(100).then(() => deposit(db, 5, isFixed))]);
        },
      },
    }),
  ],
  'a job is queued before its row is committed': [
    'job of write + write: not-atomic',
    (isFixed) => ({
      operations: {
        write: ({ db: outside, transaction }) =>
          transaction(async (db) => {
            const [{ id }] = await db.insert('letters', { sent: false });
            await (isFixed ? db : outside).enqueue('send', id);
          }),
      },
      jobs: { send: ({ db }, id) => db.update('letters', { id }, { sent: true }) },
    }),
  ],
  'two pollers mail the same reminder': [
    'poller + poller: not-atomic',
    (isFixed) => {
      const poll = async ({ db, effect }: ToyContext): Promise<void> => {
        for (const { id } of await db.select('reminders', { sent: false })) {
          const marked = await db.update('reminders', { id, ...(isFixed && { sent: false }) }, { sent: true });
          if (marked.length > 0) effect('mail', { id });
        }
      };
      return {
        operations: { remind: ({ db }) => db.insert('reminders', { id: 1, sent: false }, 'DO NOTHING') },
        pollers: [poll, poll],
        options: { accept: [{ table: 'effect:mail', damage: 'missing-row', reason: 'only a reminder' }] },
      };
    },
  ],
};

describe.for(Object.entries(TWINS))('%s', ([, [finding, toy]]) => {
  test(`is found as ${finding}`, async () => {
    const { verdict, findings } = await checkToy(toy(false));
    expect([verdict, findings[0]]).toEqual(['violated', finding]);
  });

  test('holds once it is fixed', async () => {
    const { verdict, findings, notes } = await checkToy(toy(true));
    expect([verdict, findings], notes).toEqual(['holds', []]);
  });
});

test('a bug that needs a lost call is not found without faults', async () => {
  const [, toy] = TWINS['a transfer has no transaction']!;
  expect(await checkToy(toy(false), 'none')).toMatchObject({ verdict: 'holds', exercised: { interruptions: 0 } });
});
