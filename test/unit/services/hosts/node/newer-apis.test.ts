import { describe, expect, it } from 'vitest';
import type { Simulation } from '../../../../../src/simulation/simulation.ts';
import { runSnippetsBothWays } from '../../../../helpers/both-ways.ts';
import { on, outputOf, runPrograms } from '../../../../helpers/service-run.ts';

const clockOf = (simulation: Simulation) => simulation.nodeNamed('app').clock;

const PRELUDE = `
  const { AsyncLocalStorage } = require('async_hooks');
  const fs = require('fs'), nodeCrypto = require('crypto'), vm = require('vm');
  const { promisify } = require('util');
  const sleep = require('timers/promises').setTimeout;
  const { locks } = navigator;
  const nameOf = (promise) => promise.then(() => 'ok', (error) => error.name);
  const ARGON = { message: 'password', nonce: 'sixteen bytes ok', parallelism: 1, tagLength: 16, memory: 8, passes: 1 };`;

const SNIPPETS = {
  'locks are granted in order': `const order = [];
    const hold = (mode, i) => locks.request('a', { mode }, async (lock) => { order.push([i, lock.name, lock.mode]); await sleep(5); order.push(i); return i; });
    const all = ['shared', 'shared', 'exclusive', 'shared'].map(hold);
    const { held, pending } = await locks.query();
    return [held.length, pending.map(({ mode }) => mode), await Promise.all(all), order];`,
  'a lock that is not available': `return locks.request('b', () => locks.request('b', { ifAvailable: true }, (lock) => [lock]));`,
  'a lock is released by an error': `return [await nameOf(locks.request('c', async () => { throw new RangeError(); })), await locks.request('c', () => 1)];`,
  'a stolen lock': `const first = nameOf(locks.request('d', () => sleep(20)));
    await sleep(1);
    return [await locks.request('d', { steal: true }, () => 2), await first];`,
  'an aborted request': `return locks.request('e', () => nameOf(locks.request('e', { signal: AbortSignal.timeout(5) }, () => 1)).finally(((timer) => () => clearTimeout(timer))(setTimeout(() => {}, 1000))));`,
  'the context of a callback that waited': `const storage = new AsyncLocalStorage();
    return Promise.all([1, 2].map((id) => storage.run(id, () => locks.request('g', async () => (await sleep(5), storage.getStore())))));`,
  'invalid requests': `return Promise.all([['-a', {}], ['a', { steal: true, ifAvailable: true }], ['a', { mode: 'other' }]].map((args) => nameOf(locks.request(...args, () => 1))));`,
  'one lock manager': `return require('worker_threads').locks.request('f', () => locks.request('f', { ifAvailable: true }, (lock) => [lock]));`,
  argon2: `return [nodeCrypto.argon2Sync('argon2id', ARGON), await promisify(nodeCrypto.argon2)('argon2id', ARGON)].map((tag) => tag.toString('hex'));`,
  primes: `return [nodeCrypto.checkPrimeSync(7n), await promisify(nodeCrypto.checkPrime)(8n)];`,
  'instants of a file': `fs.writeFileSync('a', ''); fs.utimesSync('a', 1.5, 2.25);
    return [false, true].map((bigint) => fs.statSync('a', { bigint })).map((stats) => [String(stats.atimeInstant), String(stats.mtimeInstant), stats.ctimeInstant instanceof Temporal.Instant]);`,
  'a file as a byte stream': `fs.writeFileSync('b', 'abc'); const file = await fs.promises.open('b');
    const reader = file.readableWebStream().getReader({ mode: 'byob' });
    const { value } = await reader.read(new Uint8Array(2));
    await reader.cancel(); await file.close();
    return [...value];`,
  'the digest of a string': `return crypto.subtle.digest('SHA-256', 'text');`,
  'a refreshed timer keeps its context': `const storage = new AsyncLocalStorage();
    return new Promise((resolve) => { const timer = storage.run('creator', () => setTimeout(() => resolve(storage.getStore()), 5)); storage.run('refresher', () => timer.refresh()); });`,
  'the error of a WebSocket': `return new Promise((resolve) => { const server = require('http').createServer((_, response) => response.end()).listen(0, '127.0.0.1', () => {
      new WebSocket('ws://127.0.0.1:' + server.address().port).onerror = (event) => (server.close(), resolve(event instanceof ErrorEvent)); }); });`,
  sessionStorage: `sessionStorage.setItem('a', 1); sessionStorage.b = 2; sessionStorage.removeItem('c');
    return [sessionStorage.a, sessionStorage.getItem('b'), sessionStorage.getItem('c'), sessionStorage.length, sessionStorage.key(5), Object.keys(sessionStorage).sort()];`,
  'a new context': `const sandbox = { a: 1 }; vm.runInNewContext('b = a + 1', sandbox);
    return [sandbox, vm.runInNewContext('Date', { Date: 3 }), new vm.Script('typeof process').runInNewContext(), await nameOf((async () => vm.runInNewContext('eval("1")', {}, { contextCodeGeneration: { strings: false } }))())];`,
};

it('the newer APIs of Node behave as the real ones', async () => {
  const { real, simulated } = await runSnippetsBothWays(SNIPPETS, { prelude: PRELUDE });
  expect(Object.keys(real)).toEqual(Object.keys(SNIPPETS));
  expect(simulated).toEqual(real);
});

describe('the clock of a process', () => {
  it('shows in Temporal, UUIDs, files and new contexts, with its jumps', async () => {
    const program = `setTimeout(() => console.log(
      Date.now(), Temporal.Now.instant().epochMilliseconds, new File([], 'a').lastModified,
      parseInt(require('crypto').randomUUIDv7().replace('-', '').slice(0, 12), 16),
      ...require('vm').runInNewContext('[Date.now(), +new Date(), Temporal.Now.instant().epochMilliseconds]')), 1500)`;
    const output = await outputOf(program, { at: { 1000: (simulation) => clockOf(simulation).shift(-60_000_000) } });
    expect(output[0]!.split(' ').map(Number)).toEqual(Array(7).fill(Date.parse('2029-12-31T23:59:01.500Z')));
  });

  it('has the time zone and the locale of its environment in Temporal', async () => {
    const program = `const { Now } = Temporal;
      console.log(Now.timeZoneId(), String(Now.plainDateISO()), Now.plainTimeISO().hour, Now.plainDateTimeISO('Asia/Tokyo').hour);
      console.log(Now.instant().toLocaleString(), navigator.language);`;
    expect(await outputOf(program, { process: { env: { TZ: 'America/New_York', LANG: 'de_DE.UTF-8' } } })).toEqual([
      'America/New_York 2029-12-31 19 9',
      '31.12.2029, 19:00:00 de-DE',
    ]);
  });
});

it('draws UUIDs of version 7, and the random numbers of a new context, from the seed', async () => {
  const draw = (seed: number) =>
    outputOf(`console.log(require('crypto').randomUUIDv7(), require('vm').runInNewContext('Math.random()'))`, { seed });
  const first = await draw(1);
  expect(first[0]).toMatch(/^\w{8}-\w{4}-7\w{3}-[89ab]\w{3}-\w{12} 0\.\d+$/);
  expect(await draw(1)).toEqual(first);
  expect(await draw(2)).not.toEqual(first);
});

it('shares neither locks nor session storage with other hosts, or with the next process', async () => {
  const program = `navigator.locks.request('a', { ifAvailable: true }, (lock) => {
    console.log(lock?.name, sessionStorage.getItem('a'), navigator.hardwareConcurrency, process.threadCpuUsage().user);
    sessionStorage.a = 1;
    return new Promise(() => {});
  })`;
  const at = { 100: on('a', 'crash'), 200: on('a', 'restart') };
  const { output } = await runPrograms({ 'a.cjs': program, 'b.cjs': program }, { at });
  expect(output).toEqual({ a: ['a null 1 0', 'a null 1 0'], b: ['a null 1 0'] });
});

// Node keeps a thousand idle parsers, and closes each further one in an immediate of its own.
it('survives more HTTP connections than Node keeps parsers for', async () => {
  const output = await outputOf(`const http = require('http');
    const waiting = [];
    const server = http.createServer((_, response) => waiting.push(response) === 510 && waiting.forEach((one) => one.end()));
    await new Promise((resolve) => server.listen(3000, resolve));
    const get = () => new Promise((resolve) => http.get('http://localhost:3000', { agent: false }, (response) => response.resume().on('end', resolve)));
    await Promise.all(Array.from({ length: 510 }, get));
    server.close(() => console.log('closed'));`);
  expect(output).toEqual(['closed']);
});
