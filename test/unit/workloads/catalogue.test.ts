import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Charge, defineSystem, type Host, type Message, type Request, type Workload, workloads } from 'capcheck';
import { checkClaim } from 'capcheck/unstable/checkers';
import { drawPlan, simulate } from 'capcheck/unstable/search';
import { Random } from 'capcheck/unstable/simulation';
import { expect, test } from 'vitest';
import { atomic } from '../../../src/services/atomicity/workload.ts';
import { bank } from '../../../src/workloads/catalogue/anomalies.ts';
import { queue } from '../../../src/workloads/catalogue/messaging.ts';
import { lock } from '../../../src/workloads/catalogue/objects.ts';
import { payments } from '../../../src/workloads/catalogue/payments.ts';

type Result = { readonly type: 'ok' | 'fail'; readonly value: unknown; readonly error?: string };
type Perform = Message<'perform', Result> & { readonly f: string; readonly value: unknown; readonly client: string };
type Store = (f: string, value: unknown, client: string) => Result;

const ok = (value: unknown): Result => ({ type: 'ok', value });
const fail = (value: unknown, error: string): Result => ({ type: 'fail', value, error });

function ledger(isBuggy: boolean): Store {
  const charges: Charge[] = [];
  return (f, value) => {
    const charge = value as Charge;
    if (f === 'list-charges') return ok(charges.filter(({ account }) => account === charge.account));
    if (isBuggy || charges.every(({ idempotencyKey }) => idempotencyKey !== charge.idempotencyKey))
      charges.push(charge);
    return ok(charge);
  };
}

function mutex(isBuggy: boolean): Store {
  let owner: unknown = null;
  return (f, value) => {
    if (f === 'release' && owner !== value) return fail(value, 'not held');
    if (f === 'acquire' && owner !== null && !isBuggy) return fail(value, 'held');
    owner = f === 'acquire' ? value : null;
    return ok(value);
  };
}

function fifo(isBuggy: boolean): Store {
  const items: unknown[] = [];
  return (f, value) => {
    if (f !== 'enqueue') return ok(f === 'drain' ? items.splice(0) : (items.shift() ?? null));
    if (!isBuggy || items.length === 0) items.push(value);
    return ok(value);
  };
}

function accounts(isBuggy: boolean): Store {
  const balances: Record<string, number> = { a: 10, b: 10 };
  return (f, value) => {
    if (f === 'read') return ok({ ...balances });
    const { from, to, amount } = value as { from: string; to: string; amount: number };
    if (balances[from]! < amount) return fail(value, 'insufficient funds');
    if (!isBuggy) balances[from]! -= amount;
    balances[to]! += amount;
    return ok(value);
  };
}

function log(isBuggy: boolean): Store {
  const items: unknown[] = [];
  const positions = new Map<string, number>();
  return (f, value, client) => {
    if (f === 'publish') {
      items.push(value);
      return ok(value);
    }
    const { from, after } = (value ?? {}) as { from?: string; after?: unknown };
    if (after !== undefined && !items.includes(after)) return fail(value, 'unknown item');
    if (after !== undefined) positions.set(client, items.indexOf(after) + (isBuggy ? 2 : 1));
    if (from !== undefined) positions.set(client, from === 'start' ? 0 : items.length);
    const fetched = items.slice(positions.get(client) ?? 0);
    positions.set(client, items.length);
    return ok(fetched);
  };
}

function verdictsOf(workload: Workload, create: () => Store): readonly string[] {
  const system = defineSystem({
    name: 'tiny',
    workload,
    server() {
      const store = create();
      return {
        receive(request: Request<Perform>) {
          const { f, value, client } = request.message;
          request.reply(store(f, value, client));
        },
      };
    },
    client: (host: Host<Perform>) => ({
      *perform({ f, value }) {
        const message = { kind: 'perform', f, value, client: host.name } as const;
        return (yield* host.call('n1', message, 5_000_000)) ?? { type: 'info', value };
      },
    }),
  });
  const { history } = simulate(system, drawPlan(system, { seed: 1, preset: 'none' }));
  expect(history.operations.some((operation) => operation['final?'] === true)).toBe(true);
  return checkClaim(history, system.claim).guarantees.map(({ verdict }) => verdict.verdict);
}

test.each([
  ['payments', workloads.payments(), ledger],
  ['lock', workloads.lock(), mutex],
  ['queue', workloads.queue(), fifo],
  ['bank', workloads.bank({ initial: { a: 10, b: 10 } }), accounts],
  ['stream', workloads.stream(), log],
])('%s passes a correct store and detects a buggy one', (_, workload, store) => {
  expect(verdictsOf(workload, () => store(false))).toEqual(workload.guarantees.map(() => 'holds'));
  expect(verdictsOf(workload, () => store(true))).toContain('violated');
});

test.each<[(options: object) => Workload, string, string]>([
  [queue, 'atleastOnce', 'atLeastOnce'],
  [workloads.counter, 'eventually', 'eventual'],
  [payments, 'account', 'accounts'],
  [workloads.register, 'independant', 'independent'],
  [workloads.casRegister, 'independant', 'independent'],
])('%o rejects the option %s', (create, given, meant) => {
  expect(() => create({ [given]: true })).toThrow(
    `unknown option of ${create.name}() "${given}". Did you mean "${meant}"?`,
  );
});

test('every workload rejects an unknown option', async () => {
  const folder = new URL('../../../src/workloads/catalogue/', import.meta.url);
  const files = readdirSync(folder).filter((name) => !['catalogue.ts', 'options.ts'].includes(name));
  const modules = await Promise.all(
    files.map((name) => import(fileURLToPath(new URL(name, folder))) as Promise<object>),
  );
  const factories = modules
    .flatMap((module) => Object.values(module) as unknown[])
    .filter((value) => typeof value === 'function');
  expect(factories).toEqual(expect.arrayContaining([lock, bank]));
  for (const create of factories)
    expect(() => void create(...(create === atomic ? [{ pay() {} }] : []), { typo: true })).toThrow(
      `unknown option of ${create.name}() "typo"`,
    );
});

/** The names of the first operations of one client. */
function namesOf(workload: Workload, client: number): ReadonlySet<string> {
  const generator = workload.generator(new Random('names'));
  return new Set(Array.from({ length: 200 }, (_, id) => generator.next(id, client)[0]));
}

test('with `readers`, every second client of a register only reads', () => {
  const workload = workloads.casRegister({ readers: true });
  expect(namesOf(workload, 2)).toEqual(new Set(['read', 'write', 'cas']));
  expect(namesOf(workload, 3)).toEqual(new Set(['read']));
});

test('with `onlyFinalReads`, sets and logs are not read during the run', () => {
  expect(namesOf(workloads.set({ onlyFinalReads: true }), 0)).toEqual(new Set(['add']));
  expect(namesOf(workloads.kafka({ onlyFinalReads: true }), 0)).toEqual(new Set(['assign', 'send']));
});

// A plan doesn't contain its probes, so a stored case replays exactly only as long as they stay the same.
test('lin-kv starts some keys with a cas, but probes like plain registers', () => {
  const draw = ({ generator }: Pick<Workload, 'generator'>, isProbe: boolean) => {
    const operations = generator(new Random('keys'));
    return Array.from({ length: 100 }, (_, id) => operations.next(id, 0, isProbe));
  };
  const updates = draw(workloads.named('lin-kv'), false).filter(([f]) => f !== 'read');
  const first = (key: string) => updates.find(([, value]) => (value as unknown[])[0] === key)![0];
  expect(['x', 'y', 'z'].map(first)).toEqual(['cas', 'write', 'cas']);
  expect(draw(workloads.named('lin-kv'), true)).toEqual(draw(workloads.casRegister({ independent: true }), false));
});
