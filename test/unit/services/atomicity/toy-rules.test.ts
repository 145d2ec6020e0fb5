// What fails an atomicity test, what only warns, and what is allowed. Each tolerated service has harmful neighbours.
import { randomUUID } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { invariant } from '../../../../src/services/definition/invariants/invariant.ts';
import type { Database } from '../../../helpers/toy-service/database.ts';
import { checkToy } from '../../../helpers/toy-service/environment.ts';
import { refuse, sleep, type Toy, type ToyContext } from '../../../helpers/toy-service/toy.ts';

const ONE = { id: 1 };
const accounts = [
  { id: 1, balance: 50 },
  { id: 2, balance: 20 },
];

async function expectPass(toy: Toy, warnings: readonly string[], preset?: 'none'): Promise<string> {
  const result = await checkToy(toy, preset);
  expect([result.verdict, result.findings, result.warnings], result.notes).toEqual(['holds', [], warnings]);
  return result.notes;
}

async function expectFinding(
  toy: Toy,
  finding: string,
  preset?: 'none',
): Promise<Awaited<ReturnType<typeof checkToy>>> {
  const result = await checkToy(toy, preset);
  expect(result.findings, result.notes).toContain(finding);
  expect(result.verdict).toBe('violated');
  return result;
}

function messageOf(result: Awaited<ReturnType<typeof checkToy>>): string {
  return result.verdict === 'violated' ? result.anomalies[0].message : '';
}

describe('the loser of a race', () => {
  const WARNING = 'a reply may be a refusal';
  const saving = (lose: (db: Database) => unknown): Toy => ({
    tables: { pages: [{ id: 1, text: 'old', version: 1 }] },
    operations: {
      async save({ db, caller }) {
        const [{ version }] = await db.select('pages', ONE);
        const saved = await db.update('pages', { id: 1, version }, { text: `by ${caller}`, version: version + 1 });
        return saved.length > 0 ? { isSaved: true, text: saved[0].text } : lose(db);
      },
    },
  });

  test.for([400, 422])('may say so with %i', async (status) => {
    expect(
      await expectPass(
        saving(() => refuse(status)),
        [],
        'none',
      ),
    ).toContain('a request lost a race and said so');
  });

  const busy = (write: (db: Database) => Promise<unknown>, options: Toy['options'] = {}): Toy => {
    let isBusy = false;
    return {
      tables: { accounts },
      operations: {
        async deposit({ db }) {
          // This matches no row in any trial, so it is no sign of a lost race.
          await db.delete('holds', ONE);
          if (isBusy) refuse(400);
          isBusy = true;
          await write(db).finally(() => (isBusy = false));
        },
      },
      options,
    };
  };
  const credit = (db: Database) => db.add('accounts', ONE, { balance: 5 });

  test('gets a warning if no call shows that it lost', async () => {
    expect(await expectPass(busy(credit), [WARNING], 'none')).toContain(`{ refusals: { 400: 'conflict' } }`);
  });

  test('fails for that warning on request', () =>
    expectFinding(busy(credit, { failOnWarnings: true }), 'deposit + deposit: unexpected-error', 'none'));

  test('fails if it changes nothing, but hands out what only the winner may get', async () => {
    const toy: Toy = {
      tables: { codes: [ONE] },
      operations: {
        async redeem({ db }) {
          if ((await db.select('codes', ONE)).length === 0) refuse(404);
          await db.delete('codes', ONE);
          return { token: randomUUID() };
        },
      },
    };
    await expectFinding(toy, 'redeem + redeem: double-success', 'none');
  });

  test.for<[string, (db: Database) => unknown]>([
    ['replies with 500', () => refuse(500)],
    ['claims that the row is gone', () => refuse(404)],
    ['claims success', () => ({ isSaved: true })],
    ['claims success with a new message', () => ({ isSaved: true, text: 'Saved as undefined' })],
    [
      "returns the winner's text as its own",
      async (db) => ({ isSaved: true, text: (await db.select('pages'))[0].text }),
    ],
    ['returns the stored row', async (db) => (await db.select('pages'))[0]],
    ['leaves a row behind with its 400', (db) => db.insert('drafts', { text: 'lost' }).then(() => refuse(400))],
    [
      'leaves a row behind with its 200',
      (db) => db.insert('drafts', { text: 'lost' }).then(() => ({ status: 'busy' })),
    ],
  ])('fails if it %s', async ([, lose]) => {
    const { verdict, findings } = await checkToy(saving(lose), 'none');
    expect([verdict, findings[0]]).toEqual(['violated', expect.stringMatching(/^save \+ save/)]);
  });
});

describe('a timer with a loop', () => {
  const due = [1, 2, 3].map((id) => ({ id, state: 'new' }));
  const expiring = (rechecks: boolean): Toy => ({
    tables: { orders: due },
    operations: {
      open: ({ db }) => db.update('orders', { state: 'new' }, { state: 'due' }).then(() => null),
      async pay({ db }) {
        const paid = await db.update('orders', { id: 3, state: 'due' }, { state: 'paid' });
        if (paid.length === 0) refuse(409);
      },
      list: ({ db }) => db.select('orders'),
    },
    pollers: [
      async ({ db }) => {
        for (const { id } of await db.select('orders', { state: 'due' }))
          await db.update('orders', { id, ...(rechecks && { state: 'due' }) }, { state: 'expired' });
      },
    ],
    options: { readers: ['list'] },
  });

  test('may be seen between two items', async () => {
    expect(await expectPass(expiring(true), [], 'none')).toContain('a timer waited between two items');
  });

  test('must not act on an outdated list, even for its last item', async () => {
    expect((await checkToy(expiring(false), 'none')).findings.join()).toMatch(/pay \+ poller/);
  });

  test('must not check a balance once for all items', async () => {
    const toy: Toy = {
      tables: { accounts, orders: due },
      operations: {
        open: ({ db }) => db.update('orders', { state: 'new' }, { state: 'due' }).then(() => null),
        spend: ({ transaction }) =>
          transaction(async (db) => {
            if ((await db.select('accounts', ONE, 'FOR UPDATE'))[0].balance < 30) refuse(409);
            await db.add('accounts', ONE, { balance: -30 });
          }),
      },
      pollers: [
        async ({ db, transaction }) => {
          const orders = await db.select('orders', { state: 'due' });
          for (const [i, { id }] of orders.entries())
            await transaction(async (tx) => {
              const [{ balance }] = await tx.select('accounts', ONE, 'FOR UPDATE');
              if (i === 0 && balance < 15 * orders.length) refuse(402);
              await tx.add('accounts', ONE, { balance: -15 });
              await tx.update('orders', { id }, { state: 'paid' });
            });
        },
      ],
    };
    expect((await checkToy(toy, 'none')).findings.join()).toContain('poller + spend');
  });

  test('must not be seen between the two sides of one transfer', async () => {
    const toy: Toy = {
      tables: { accounts },
      operations: {
        order: ({ db }) => db.insert('transfers', ONE, 'DO NOTHING').then(() => null),
        total: async ({ db }) => (await db.select('accounts')).reduce((sum, { balance }) => sum + balance, 0),
      },
      pollers: [
        async ({ db }) => {
          if ((await db.delete('transfers', ONE)).length === 0) return;
          await db.add('accounts', ONE, { balance: -3 });
          await db.add('accounts', { id: 2 }, { balance: 3 });
        },
      ],
      options: { readers: ['total'] },
    };
    await expectFinding(toy, 'poller + total: wrong-reply', 'none');
  });
});

test('two jobs of one kind may overtake each other, or fail separately', async () => {
  const toy: Toy = {
    tables: { builds: [{ id: 1, first: null }] },
    operations: {
      build: ({ transaction }) =>
        transaction(async (db) => {
          if ((await db.insert('starts', ONE, 'DO NOTHING')).length === 0) return;
          for (const suite of ['unit', 'full']) await db.enqueue('run', suite);
        }),
    },
    jobs: {
      run: ({ transaction }, suite) =>
        transaction(async (db) => {
          const [{ first }] = await db.select('builds', ONE, 'FOR UPDATE');
          await db.insert('runs', { suite });
          if (first === null) await db.update('builds', ONE, { first: suite });
        }),
    },
  };
  await expectPass(toy, []);
});

describe("a client's retry", () => {
  const toppingUp = (hasKey: boolean): Toy => ({
    operations: {
      async topUp({ db, post, caller }) {
        await post('transfer', { amount: 5 + caller }, hasKey && `top-up ${caller}`);
        await db.insert('top_ups', { ...(hasKey && { id: caller }), amount: 5 + caller }, hasKey && 'DO NOTHING');
      },
    },
  });
  const announcing = (name: string, valueOf: (id: number) => object): Toy => ({
    operations: {
      comment: ({ transaction }) =>
        transaction(async (db) => void (await db.enqueue('announce', (await db.insert('comments', {}))[0].id))),
    },
    jobs: {
      async announce({ db, effect }, id) {
        await db.select('comments', { id });
        effect(name, { ...valueOf(id) });
      },
    },
  });

  test('must not repeat an effect, even if the rows match two requests', async () => {
    const accept = [{ table: 'top_ups', reason: 'only the effect is of interest' }];
    const result = await checkToy({ ...toppingUp(false), options: { accept } });
    expect([result.findings[0], result.severities[0]]).toEqual([
      expect.stringMatching(/^topUp interrupted/),
      'lost or repeated',
    ]);
  });

  const idempotent = (order: Toy['operations'][string], options: Toy['options'] = {}): Toy => ({
    tables: { accounts },
    operations: { order },
    options: { idempotent: ['order'], ...options },
  });
  const insert = ({ db }: ToyContext) => db.insert('orders', { item: 'lamp' }).then(() => null);

  test.for<[string, Toy['operations'][string]]>([
    ['insert a row twice', insert],
    ['add an amount twice', ({ db }) => db.add('accounts', ONE, { balance: 5 })],
  ])('of an idempotent operation must not %s', async ([, order]) => {
    await expectFinding(idempotent(order), 'order interrupted: repeated-write');
  });

  test('of an idempotent operation may get another reply, and set a time again', () =>
    expectPass(
      idempotent(async ({ db }) => {
        await db.update('accounts', ONE, { seen: new Date().toISOString() });
        return { isNew: (await db.insert('orders', ONE, 'DO NOTHING')).length > 0 };
      }),
      [],
    ));

  test('of an idempotent operation may be declared to write again', async () => {
    const entry = `{ operations: ['order'], table: 'orders', damage: 'extra-row', reason: 'records every attempt' }`;
    expect(messageOf(await checkToy(idempotent(insert)))).toContain(entry);
    const accept = [{ operations: ['order'], table: 'orders', damage: 'extra-row', reason: 'a log' }] as const;
    expect(await expectPass(idempotent(insert, { accept }), [])).not.toContain('matched nothing');
  });

  test('of any other operation is a second request, which the result counts', async () => {
    const notes = await expectPass({ operations: { order: insert } }, []);
    expect(notes).toContain('a retry without an idempotency key repeated a write');
  });

  test('holds with an idempotency key', () => expectPass(toppingUp(true), []));

  test('may create a second row, which a job announces', () =>
    expectPass(
      announcing('mail', (id) => ({ id })),
      [],
    ));

  test.for<[string, Toy]>([
    ['charge twice', announcing('charge', (id) => ({ id }))],
    ['send the same message twice', announcing('mail', () => ({ to: 'ada' }))],
  ])('must not let its jobs %s', async ([, toy]) => {
    expect(messageOf(await expectFinding(toy, 'comment interrupted: repeated-effect'))).toMatch(
      /retry repeated effect:/,
    );
  });
});

describe('a job in a serial order', () => {
  const publishing = (handle: NonNullable<Toy['jobs']>[string], more: Partial<Toy> = {}): Toy => ({
    tables: { posts: [{ id: 1, views: 0 }] },
    operations: {
      publish: ({ db }) => db.enqueue('index').then(() => null),
      remove: ({ db }) => db.delete('posts', ONE).then(() => null),
    },
    jobs: { index: handle },
    ...more,
  });
  const strict = async ({ db }: ToyContext): Promise<void> => {
    if ((await db.add('posts', ONE, { views: 1 })).length === 0) throw new Error('no such post');
  };

  test('must not fail, which is one cause however many orders show it', async () => {
    const { findings, severities } = await checkToy(publishing(strict), 'none');
    expect([findings, severities]).toEqual([[expect.stringMatching(/remove.*: failed-job$/)], ['error']]);
  });

  test('may be accepted', () => {
    const accept = [{ damage: 'failed-job', reason: 'posts are rarely removed' }] as const;
    return expectPass(publishing(strict, { options: { accept } }), [], 'none');
  });

  test('may fail once if its retry succeeds', async () => {
    const once = async ({ db }: ToyContext): Promise<void> => {
      if ((await db.insert('attempts', ONE, 'DO NOTHING')).length > 0) throw new Error('not yet');
    };
    expect((await checkToy(publishing(once, { retries: 2 }), 'none')).findings.join()).not.toContain('failed-job');
  });

  test('may time out while the scheduler holds it', async () => {
    const impatient = ({ db }: ToyContext): Promise<unknown> =>
      Promise.race([db.add('posts', ONE, { views: 1 }), sleep(3_000).then(() => Promise.reject(new Error('timeout')))]);
    const rare = ({ db }: ToyContext): Promise<unknown> => sleep(30_000).then(() => db.delete('posts', { id: 2 }));
    const { findings } = await checkToy(publishing(impatient, { pollers: [rare] }), 'none');
    expect(findings.join()).not.toContain('failed-job');
  });
});

describe('an interrupted job', () => {
  const rewarding = (reward: NonNullable<Toy['jobs']>[string], more: Partial<Toy> = {}): Toy => ({
    tables: { accounts, workers: [{ id: 1, beats: 0 }] },
    operations: { order: ({ db }) => db.enqueue('reward').then(() => null) },
    jobs: { reward },
    ...more,
  });
  const credit = (db: Database) => db.add('accounts', ONE, { balance: 5 });

  test('must not give up and tell its queue that it succeeded', () =>
    expectFinding(
      rewarding(({ db }) => credit(db).catch(() => {})),
      'job of order interrupted: lost-write',
    ));

  test('may give up if its queue lists it as failed', async () => {
    const toy = rewarding(({ db }) => credit(db));
    expect(await expectPass(toy, [])).toContain('an interrupted job failed');
  });

  describe('with a heartbeat table', () => {
    const beat = ({ db }: ToyContext) => db.add('workers', ONE, { beats: 1 });
    const beating = (work: (context: ToyContext) => Promise<unknown>): Toy =>
      rewarding((context) => context.db.select('workers', ONE).then(() => work(context)), {
        retries: 1,
        retryMillis: 8_000,
        pollers: [beat],
      });

    test.for<[string, (context: ToyContext) => Promise<unknown>]>([
      ['an insert', ({ db }) => db.insert('rewards', { amount: 5 })],
      ['an update', ({ db }) => credit(db)],
    ])('must not repeat %s', async ([, work]) => {
      await expectFinding(beating(work), 'job of order interrupted: repeated-write');
    });

    test.for<[string, (context: ToyContext) => Promise<unknown>]>([
      ['a row', ({ db }) => db.insert('rewards', ONE, 'DO NOTHING')],
      ['an effect', ({ post }) => post('mail', {}, 'key')],
    ])('holds if its retry does not repeat %s', async ([, work]) => {
      await expectPass(beating(work), []);
    });

    test('may store a later heartbeat in its retry', async () => {
      const copy = async ({ db }: ToyContext) =>
        db.update('accounts', ONE, { seen: (await db.select('workers', ONE))[0].beats });
      const { findings, notes } = await checkToy(beating(copy));
      expect(findings.join()).not.toContain('job of order interrupted');
      expect(notes).toContain('a job was retried beside a poller');
    });
  });
});

describe('an invariant', () => {
  /** The credits are checked by the request, and billed by its job. */
  const billing = (reserves: boolean, more: Partial<Toy> = {}): Toy => ({
    tables: { teams: [{ id: 1, credits: 5 }] },
    operations: {
      start: ({ transaction }) =>
        transaction(async (db) => {
          if ((await db.select('teams', ONE, 'FOR UPDATE'))[0].credits < 5) refuse(402);
          await (reserves ? db.add('teams', ONE, { credits: -5 }) : db.enqueue('bill'));
        }),
      credits: async ({ db }) => (await db.select('teams', ONE))[0].credits,
    },
    ...(!reserves && { jobs: { bill: ({ db }) => db.add('teams', ONE, { credits: -5 }) } }),
    options: { readers: ['credits'], final: ['credits'] },
    invariants: [invariant('credits are never negative', ({ final }) => Number(final('credits')) >= 0)],
    ...more,
  });

  test('is checked in serial orders', async () => {
    const result = await checkToy(billing(false), 'none');
    expect(result.findings).toEqual(['start, then start: broken-invariant']);
    expect(messageOf(result)).toMatch(/^"credits are never negative" does not hold.*-5/);
  });

  test('holds once the credits are reserved', async () => {
    expect(await expectPass(billing(true), [])).toContain('after every trial: credits-are-never-negative');
  });

  test('is suggested if a serial order takes a number below zero', async () => {
    const notes = await expectPass(billing(false, { invariants: [], options: { readers: ['credits'] } }), [], 'none');
    expect(notes).toContain('start, then start leaves teams.credits at -5');
  });

  test('is checked after a fault', async () => {
    const toy: Toy = {
      operations: {
        async join({ db, effect, caller }) {
          if ((await db.insert('members', { id: caller }, 'DO NOTHING')).length > 0) effect('welcome');
        },
        members: ({ db }) => db.select('members'),
      },
      options: { readers: ['members'], final: ['members'] },
      invariants: [
        invariant(
          'members are welcomed',
          ({ final, effects }) => effects('welcome').length === final('members').length,
        ),
      ],
    };
    expect(messageOf(await expectFinding(toy, 'join interrupted: not-atomic'))).toMatch(/^"members are welcomed"/);
  });

  test('waits for a poller that makes it true', async () => {
    const toy: Toy = {
      operations: {
        order: ({ db }) => db.insert('orders', { isBilled: false }).then(() => null),
        unbilled: ({ db }) => db.select('orders', { isBilled: false }),
      },
      pollers: [({ db }) => db.update('orders', { isBilled: false }, { isBilled: true })],
      options: { readers: ['unbilled'], final: ['unbilled'] },
      invariants: [invariant('every order is billed', ({ final }) => final('unbilled').length === 0)],
    };
    await expectPass(toy, [], 'none');
  });

  test.for<[string, Partial<Toy>, RegExp]>([
    ['its final operation is not listed', { options: { readers: ['credits'] } }, /no final credits succeeded.*"final"/],
    [
      'it reads an effect that never happens',
      { invariants: [invariant('few mails', ({ effects }) => effects('mial').length < 2)] },
      /"mial"/,
    ],
  ])('gives no pass if %s', async ([, more, reason]) => {
    expect(await checkToy(billing(true, more), 'none')).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringMatching(reason),
    });
  });
});

describe('the search', () => {
  test('races an operation against an identical copy, and leads with the missing refusal', async () => {
    const toy: Toy = {
      operations: {
        async register({ db, caller }) {
          const email = `guest${caller}@example.com`;
          if ((await db.select('guests', { email })).length > 0) refuse(409);
          await db.insert('guests', { email });
        },
      },
    };
    const result = await expectFinding(toy, 'register + register: duplicate-insert', 'none');
    expect(result.severities).toEqual(['lost or repeated']);
    expect(messageOf(result)).toMatch(
      /^Both identical requests succeeded, but in every serial order one of them failed with 409/,
    );
  });

  test('races an operation that needs an earlier request by the same caller', async () => {
    const toy: Toy = {
      operations: {
        order: ({ db, caller }) => db.insert('invoices', { id: caller, isPaid: false }, 'DO NOTHING').then(() => null),
        async pay({ db, caller, effect }) {
          if ((await db.select('invoices', { id: caller, isPaid: false })).length === 0) refuse(404);
          await db.update('invoices', { id: caller }, { isPaid: true });
          effect('charge');
        },
      },
    };
    expect((await checkToy(toy, 'none')).findings.join()).toContain('pay + pay');
  });

  const leasing = (isFixed: boolean, millis: number): Toy => ({
    operations: {
      async acquire({ db, caller, effect }) {
        const until = new Date(Date.now() + millis).toISOString();
        if ((await db.insert('leases', { id: 1, until, caller }, 'DO NOTHING')).length === 0) {
          const [lease] = await db.select('leases', ONE);
          if (Date.parse(lease.until) > Date.now()) refuse(409);
          const taken = await db.update('leases', { id: 1, ...(isFixed && { until: lease.until }) }, { until, caller });
          if (taken.length === 0) refuse(409);
        }
        effect('work');
      },
    },
  });

  test('races after a deadline has passed', async () => {
    const { findings } = await checkToy(leasing(false, 300_000), 'none');
    expect(findings).toEqual([expect.stringMatching(/^acquire \+ acquire after an expiry/)]);
    await expectPass(leasing(true, 300_000), [], 'none');
  });

  test('says which deadlines are too far away', async () => {
    expect(await expectPass(leasing(false, 86_400_000), [], 'none')).toContain('races after the expiry of leases');
  });

  test('lists the safeguards that no race contested', async () => {
    const toy: Toy = {
      tables: { accounts, pages: [{ id: 1, version: 1 }] },
      operations: {
        deposit: ({ transaction }) =>
          transaction(async (db) => {
            const [{ balance }] = await db.select('accounts', ONE, 'FOR UPDATE');
            await db.update('accounts', ONE, { balance: balance + 5 });
          }),
        // Each request works on a row of its own.
        async draft({ transaction }) {
          await transaction(async (db) => {
            const [{ id }] = await db.insert('drafts', { version: 1 });
            await db.select('drafts', { id }, 'FOR UPDATE');
            await db.update('drafts', { id, version: 1 }, { version: 2 });
          });
        },
      },
    };
    const [line] = /^safeguards.*/m.exec(await expectPass(toy, [], 'none'))!;
    expect(line.split(': ')[1]!.split('; ')).toEqual([
      'the lock in SELECT * FROM drafts WHERE id = ? FOR UPDATE',
      'the condition in UPDATE drafts SET version = ? WHERE id = ? AND version = ?',
    ]);
  });
});
