import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { clients, type ClientContext, type RegisterSession, workloads } from 'capcheck';
import { expect, onTestFinished, test } from 'vitest';
import { History } from '../../../../src/history/history.ts';
import { ClientContract } from '../../../../src/services/definition/clients/client-functions.ts';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import { serviceTest } from '../../../helpers/service-test.ts';

const CONTEXT = { home: () => '127.0.0.1' } as unknown as ClientContext;

function contractOf(definition: Pick<Parameters<typeof serviceTest>[0], 'workload' | 'client'>): ClientContract {
  const test = serviceTest({ nodes: { db: node('none.js') }, ...definition });
  return new ClientContract(test, { connects: 0, writes: 0 });
}

/** The verdict on a write of 1, followed by a swap from `from` that gets this answer, and a read of 1. */
async function verdictOnSwap(from: number, answer: unknown): Promise<string> {
  const session = { read: async () => 1, write: async () => {}, cas: async () => answer } as RegisterSession;
  const registers = clients.registers(() => session);
  const contract = contractOf(registers);
  const functions = contract.accept(await registers.client(CONTEXT));
  const calls = [
    ['write', ['x', 1]],
    ['cas', ['x', [from, 2]]],
    ['read', ['x', null]],
  ] as const;
  const entries = [];
  for (const [f, value] of calls) {
    const [outcome] = await Promise.allSettled([contract.callOf(functions, f, value)()]);
    entries.push({ type: 'invoke' as const, f, value }, { f, ...contract.completionOf(f, value, outcome, false) });
  }
  const history = new History(entries.map((entry, index) => ({ ...entry, index, time: index, process: 0 })));
  return registers.workload.guarantees[0]!.check(history).verdict;
}

test('a swap may say no only if the key has another value', async () => {
  expect(await verdictOnSwap(7, false)).toBe('holds');
  expect(await verdictOnSwap(1, false)).toBe('violated');
});

test.for([undefined, 'false', { swapped: false }])('a swap must not answer %j', async (answer) => {
  await expect(verdictOnSwap(7, answer)).rejects.toThrow('cas must return true or false');
});

test('a replica is read by key, like a session', async () => {
  const connect = () => ({}) as RegisterSession;
  const { replicas } = clients.registers(connect, {
    replicas: { db: ({ host }) => (host === 'arbiter' ? null : { read: async (key) => key.length + host.length }) },
  });
  const open = (host: string) => replicas!['db']!({ host, setup: undefined });
  expect(await (await open('db1'))!.read!(['x', null])).toEqual(['x', 4]);
  expect(await open('arbiter')).toBeNull();
});

test('a replica keeps its state, and a misspelt function reaches the runner', async () => {
  const open = (db: unknown) =>
    clients.registers(() => ({}) as RegisterSession, { replicas: { db: db as never } }).replicas!['db']!;
  const context = { host: 'db1', setup: undefined };
  expect((await open(() => ({ read() {}, state: () => 7 }))(context))!.state!()).toBe(7);
  expect(await open(() => ({ raed() {} }))(context)).toHaveProperty('raed');
  expect(() => open({ read() {} })).toThrow('"replicas.db" must be a function');
});

test('a read of a list must return one', async () => {
  const nothing = async () => null as never;
  const session = { begin() {}, read: nothing, append: nothing, commit: nothing, rollBack: nothing, close() {} };
  const client = await clients.lists(() => session).client(CONTEXT);
  await expect(client.txn([['r', 1, null]])).rejects.toThrow('read must return a list, not null');
});

test.for([
  ['append', 'Refused'],
  ['commit', 'Error'],
] as const)('a deadlock of %s ends a transaction with %s', async ([step, name]) => {
  const nothing = async () => [];
  const deadlock = () => Promise.reject(Object.assign(new Error('Deadlock'), { errno: 1213, sqlState: '40001' }));
  const session = { begin() {}, read: nothing, append: nothing, commit: nothing, rollBack: nothing, close() {} };
  const client = await clients.lists(() => ({ ...session, [step]: deadlock })).client(CONTEXT);
  await expect(client.txn([['append', 1, 1]])).rejects.toMatchObject({ name });
});

test('a bigint in a result keeps its digits', () => {
  const contract = contractOf({ workload: workloads.uniqueIds(), client: () => ({}) });
  const recorded = (value: bigint) => contract.completionOf('generate', null, { status: 'fulfilled', value }, false);
  expect([recorded(2n ** 53n + 1n).value, recorded(7n).value]).toEqual(['9007199254740993', 7]);
});

test('a transaction that reads must return its steps', () => {
  const contract = contractOf({ workload: workloads.listAppend(), client: () => ({}) });
  const complete = (steps: unknown) =>
    contract.completionOf('txn', steps, { status: 'fulfilled', value: undefined }, false);
  const append = ['append', 1, 5];
  expect(() => complete([append, ['r', 1, null]])).toThrow('txn returned undefined; return its steps');
  expect(complete([append])).toEqual({ type: 'ok', value: [append] });
});

test("etcd's client says that it sends JSON", async () => {
  const types: unknown[] = [];
  const server = createServer(({ headers }, response) => {
    types.push(headers['content-type']);
    response.end('{}');
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const client = await clients.etcdRegisters('db', { port: (server.address() as AddressInfo).port }).client(CONTEXT);
  await client.read(['x', null]);
  expect(types).toEqual(['application/json']);
});
