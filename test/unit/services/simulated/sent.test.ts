import { realpathSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import type { Machine } from '../../../../src/services/definition/nodes/node-implementation.ts';
import { ServiceClient } from '../../../../src/services/simulated/service-client.ts';
import { counter } from '../../../../src/workloads/catalogue/objects.ts';
import type { Completion, PlannedOperation } from '../../../../src/workloads/planned-operation.ts';
import { runHosts } from '../../../helpers/service-run.ts';
import { serviceTest } from '../../../helpers/service-test.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const load = (name: string): string => `require(${JSON.stringify(createRequire(import.meta.url).resolve(name))})`;

/** The completion of a client function with this body. The host `api` answers HTTP on port 80, and refuses other ports. */
async function perform(
  body: string,
  singleRequests: boolean | undefined,
  phase: PlannedOperation['phase'] = 'chaos',
): Promise<Completion | undefined> {
  const cwd = realpathSync(temporaryFolder());
  const [file, entry] = [join(cwd, 'test.cjs'), join(cwd, 'server.cjs')];
  writeFileSync(
    file,
    `module.exports = { format: 'capcheck-test/1', definition: { nodes: { api: {} }, client: () => ({ async add() { ${body} } }) } };`,
  );
  writeFileSync(entry, "require('node:http').createServer((_, response) => response.end()).listen(80);");
  const definition = { nodes: { api: node(entry) }, workload: counter(), client: () => ({}) };
  const tested = serviceTest({ ...definition, ...(singleRequests !== undefined && { singleRequests }) }, file);
  let completion: Completion | undefined;
  function* performOnce(machine: Machine) {
    yield* machine.host.sleep(100_000);
    const operation = { id: 0, client: 'c1', phase, thinkMicros: 0, f: 'add', value: 7 };
    completion = yield* new ServiceClient(machine, tested, {}, () => undefined, {
      addClient: () => () => undefined,
    }).perform(operation);
  }
  await runHosts({
    api: { boot: (machine) => void machine.spawn({ cwd, entry }) },
    c1: { boot: (machine) => void machine.host.spawn('operation', performOnce(machine)) },
  });
  return completion;
}

const redis = (options: string): string =>
  `await new (${load('ioredis')})({ host: 'api', ${options} }).on('error', () => {}).incr('n');`;
const FETCH = "await fetch('http://api:81');";

describe.each([
  ['fetch', FETCH],
  ['fetch of an unknown host', "await fetch('http://nowhere');"],
  [
    'http',
    "await new Promise((_, reject) => require('node:http').request('http://api:81').on('error', reject).end('x'));",
  ],
  [
    'a socket',
    "await new Promise((_, reject) => require('node:net').connect(81, 'api').on('error', reject).write('x'));",
  ],
  ['pg', `await new (${load('pg')}).Pool({ host: 'api', user: 'me' }).query('select 1');`],
  ['ioredis', redis('maxRetriesPerRequest: 1')],
])('%s that cannot connect', (_, body) => {
  test.each([
    [true, 'fail'],
    [undefined, 'info'],
  ])('has sent nothing; with singleRequests: %s, the outcome is %s', async (singleRequests, type) => {
    expect(await perform(body, singleRequests)).toMatchObject({ type, extra: { sent: false } });
  });
});

test.each([
  ['an earlier request was sent', `await fetch('http://api'); ${FETCH}`, { sent: true }],
  ['the request is still in a queue', redis('commandTimeout: 100'), undefined],
  ['the error hides its cause', `try { ${FETCH} } catch { throw new Error('down'); }`, { sent: false }],
  ['the function is still running', redis('maxRetriesPerRequest: null'), undefined],
  ['only the text of the error suggests it', "throw new Error('fetch failed: connect ECONNREFUSED');", undefined],
])('the outcome is unknown even with singleRequests if %s', async (_, body, extra) => {
  const completion = await perform(body, true);
  expect([completion?.type, completion?.extra]).toEqual(['info', extra]);
});

test('a final operation that cannot connect is not a fail, which could pass for an answer', async () => {
  expect(await perform(FETCH, true, 'final')).toMatchObject({ type: 'info', extra: { sent: false } });
});
