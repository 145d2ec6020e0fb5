import { realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import type { Machine } from '../../../../src/services/definition/nodes/node-implementation.ts';
import { BackOff, ServiceClient } from '../../../../src/services/simulated/service-client.ts';
import { queue } from '../../../../src/workloads/catalogue/messaging.ts';
import { counter, uniqueIds } from '../../../../src/workloads/catalogue/objects.ts';
import type { Completion } from '../../../../src/workloads/planned-operation.ts';
import { runHosts } from '../../../helpers/service-run.ts';
import { serviceTest } from '../../../helpers/service-test.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const WORKLOAD = {
  ...counter(),
  operations: { ...counter().operations, ...uniqueIds().operations, ...queue().operations },
};

/** The completions of operations, each with the argument 7, under a test whose `client` has this body. */
async function perform(body: string, ...operations: readonly string[]): Promise<readonly Completion[]> {
  const file = join(realpathSync(temporaryFolder()), 'test.cjs');
  writeFileSync(
    file,
    `let calls = 0; module.exports = { format: 'capcheck-test/1', definition: { nodes: { api: {} }, async client({ pick }) { ${body} } } };`,
  );
  const definition = { nodes: { api: node('none.js', { count: 2 }) }, workload: WORKLOAD, client: () => ({}) };
  const completions: Completion[] = [];
  function* performAll(machine: Machine) {
    const client = new ServiceClient(machine, serviceTest(definition, file), {}, () => undefined, {
      addClient: () => () => undefined,
    });
    for (const [id, f] of operations.entries())
      completions.push(yield* client.perform({ id, client: 'c1', phase: 'chaos', thinkMicros: 0, f, value: 7 }));
  }
  await runHosts({ c1: { boot: (machine) => void machine.host.spawn('operations', performAll(machine)) } });
  return completions;
}

test.each<[string, Completion]>([
  ['', { type: 'ok', value: 7 }],
  ['return { at: new Date(0) }', { type: 'ok', value: { at: '1970-01-01T00:00:00.000Z' } }],
  ["throw Object.assign(new Error('full'), { name: 'Refused' })", { type: 'fail', value: 7, error: 'full' }],
  ["throw new Error('failed', { cause: new Error('reset') })", { type: 'info', value: 7, error: 'failed: reset' }],
  ['await new Promise((resolve) => setTimeout(resolve, 1999))', { type: 'ok', value: 7 }],
  ['await new Promise((resolve) => setTimeout(resolve, 2001))', { type: 'info', value: 7, error: 'timeout' }],
])('a function with the body "%s" completes as %o', async (body, completion) => {
  expect(await perform(`return { async add() { ${body} } };`, 'add')).toEqual([completion]);
});

test.each([
  ['return { add() {}, reed() {} };', 'add', 'unknown client function "reed". Did you mean "read"?'],
  ['return { add() {} };', 'read', 'the object returned by "client" has no function read'],
  ["return { add() { try { pick('apo'); } catch {} } };", 'add', 'unknown role "apo". Did you mean "api"?'],
  ['return { read() {} };', 'read', 'read returned undefined'],
  ['return { generate() {} };', 'generate', 'generate returned undefined'],
  ['return { dequeue() {} };', 'dequeue', 'dequeue returned undefined'],
  ['return { drain() {} };', 'drain', 'drain returned undefined'],
  ['return { read: () => Number(undefined) };', 'read', 'must return JSON data: found NaN'],
  ['return { read: () => [{}].map((row) => row.id) };', 'read', 'must return JSON data: found undefined in a list'],
  ['return { read: () => [new Set([1])] };', 'read', 'must return JSON data: found a Set'],
  ["return { add() { Promise.reject(new Error('boom')); } };", 'add', 'a client process had an uncaught error'],
])('"%s" ends the test', async (body, f, message) => {
  await expect(perform(body, f)).rejects.toThrow(message);
});

test('a failed setup is repeated, and a successful one is not', async () => {
  const body = "if (++calls === 1) throw new Error('no connection'); return { read: () => calls };";
  expect(await perform(body, 'read', 'read', 'read')).toEqual([
    { type: 'fail', value: 7, error: 'client setup: no connection', extra: { sent: false } },
    { type: 'ok', value: 2 },
    { type: 'ok', value: 2 },
  ]);
});

test('pick chooses among all hosts of a role', async () => {
  const picked = await perform("return { read: () => pick('api') };", ...Array<string>(20).fill('read'));
  expect(new Set(picked.map(({ value }) => value))).toEqual(new Set(['api1', 'api2']));
});

test('a client avoids a host that has failed it for a second, and pauses longer after each error in a row', () => {
  const backOff = new BackOff();
  const hosts = ['api1', 'api2'];
  backOff.failed(['api1'], 0);
  const firstPause = backOff.pauseMicros;
  expect([999_999, 1_000_000].map((now) => backOff.preferred(hosts, now))).toEqual([['api2'], hosts]);
  backOff.failed(['api2'], 0);
  expect(backOff.preferred(hosts, 0)).toEqual(hosts);
  expect(firstPause).toBeGreaterThan(0);
  expect(backOff.pauseMicros).toBe(2 * firstPause);
  backOff.answered();
  expect(backOff.pauseMicros).toBe(0);
});
