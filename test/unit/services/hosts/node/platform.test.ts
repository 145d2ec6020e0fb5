import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import http from 'node:http';
import net from 'node:net';
import { describe, expect, it } from 'vitest';
import type { Simulation } from '../../../../../src/simulation/simulation.ts';
import { outputOf, runHosts, runPrograms } from '../../../../helpers/service-run.ts';

const clockOf = (simulation: Simulation) => simulation.nodeNamed('app').clock;

describe('time in a simulated process', () => {
  it('orders ticks, promise jobs, immediates and timers as Node does', async () => {
    const output = await outputOf(`setTimeout(() => {
      const { log } = console;
      setTimeout(log, 2, 'timer 2'); setTimeout(log, 0, 'timer 0'); setTimeout(log, 1, 'timer 1');
      clearTimeout(+setTimeout(log, 1, 'cleared')); setImmediate(log, 'immediate');
      Promise.resolve('promise').then(log); process.nextTick(log, 'tick');
    })`);
    expect(output).toEqual(['tick', 'promise', 'immediate', 'timer 0', 'timer 1', 'timer 2']);
  });

  it('shows a jump of the clock in Date alone', async () => {
    const program = `setTimeout(() => console.log(new Date().toISOString(), performance.now(), process.hrtime()), 1500)`;
    const output = await outputOf(program, { at: { 1000: (simulation) => clockOf(simulation).shift(-60_000_000) } });
    expect(output).toEqual(['2029-12-31T23:59:01.500Z 1500 [ 1, 500000000 ]']);
  });

  it('runs timers on a drifting clock', async () => {
    const program = `setTimeout(() => setInterval(() => console.log(performance.now()), 1000), 1000)`;
    const at = { 1000: (simulation: Simulation) => clockOf(simulation).changeDrift(1_000_000, 1_000_000) };
    expect(await outputOf(program, { at, untilMs: 2200 })).toEqual(['2000', '3000']);
  });

  it('has no other way to the real clock', async () => {
    const output = await outputOf(`
      class Stamp extends Date {}
      const year = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' });
      console.log(new Stamp().getUTCFullYear(), year.format(), new (new Date().constructor)().getUTCFullYear());
      const { setTimeout: sleep } = require('timers/promises');
      await sleep(9000, 0, { signal: AbortSignal.timeout(300) }).catch((error) => console.log(error.cause.name, performance.now()));`);
    expect(output).toEqual(['2030 2030 2030', 'TimeoutError 300']);
  });

  it('carries an AsyncLocalStorage across timers', async () => {
    const output = await outputOf(`const storage = new (require('async_hooks').AsyncLocalStorage)();
      for (const ms of [2, 1]) storage.run(ms, () => setTimeout(() => console.log(storage.getStore()), ms));`);
    expect(output).toEqual(['1', '2']);
  });
});

describe('randomness in a simulated process', () => {
  const DRAW = `console.log(Math.random(), crypto.randomUUID(), require('crypto').randomBytes(5).toString('hex'))`;

  it('depends on the seed and on the host alone', async () => {
    const draw = async (seed: number) => (await runPrograms({ 'a.cjs': DRAW, 'b.cjs': DRAW }, { seed })).output;
    const first = await draw(1);
    expect(first['a']![0]).toMatch(/^0\.\d+ \w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12} \w{10}$/);
    expect(await draw(1)).toEqual(first);
    expect(first['b']).not.toEqual(first['a']);
    expect((await draw(2))['a']).not.toEqual(first['a']);
  });

  it('does not change when an unrelated event is removed, so that shrinking keeps the rest of a run', async () => {
    const kept = `setTimeout(() => ${DRAW}, 20)`;
    expect(await outputOf(`setTimeout(Math.random, 10); ${kept}`)).toEqual(await outputOf(kept));
  });

  it('differs between two events with the same label', async () => {
    const ids: string[] = [];
    let kernel: Simulation['kernel'];
    const boot: Parameters<typeof runHosts>[0][string]['boot'] = (machine) => {
      const process = machine.spawn({ cwd: import.meta.dirname });
      const call = (): void => kernel.withLabel(7, () => process.call(() => ids.push(crypto.randomUUID())));
      for (const micros of [2000, 3000])
        machine.host.spawn(
          'caller',
          (function* () {
            yield* machine.host.sleep(micros);
            call();
          })(),
        );
    };
    await runHosts({ app: { boot } }, { at: { 1: (simulation) => ({ kernel } = simulation) } });
    expect(new Set(ids).size).toBe(2);
  });
});

describe('work of the thread pool in a simulated process', () => {
  it('compresses, derives keys and signs', async () => {
    const output = await outputOf(`
      const { promisify } = require('util'), zlib = require('zlib'), hex = (bytes) => Buffer.from(bytes).toString('hex');
      console.log((await promisify(zlib.gunzip)(await promisify(zlib.gzip)('x'.repeat(100000)))).length);
      console.log(hex(await promisify(require('crypto').pbkdf2)('secret', 'salt', 2, 8, 'sha256')));
      console.log(hex(await crypto.subtle.digest('SHA-256', Buffer.from('text'))));
      const key = await crypto.subtle.importKey('raw', Buffer.from('key'), { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
      console.log(hex(await crypto.subtle.sign('HMAC', key, Buffer.from('text'))));
      console.log(await new Blob(['blob']).text());`);
    expect(output).toEqual([
      '100000',
      pbkdf2Sync('secret', 'salt', 2, 8, 'sha256').toString('hex'),
      createHash('sha256').update('text').digest('hex'),
      createHmac('sha256', 'key').update('text').digest('hex'),
      'blob',
    ]);
  });
});

describe('the end of a run', () => {
  const shared = [
    globalThis,
    Math,
    Date,
    Date.prototype,
    Error,
    BigInt.prototype,
    net.Server.prototype,
    http.Agent.prototype,
  ];
  const state = () => [
    shared.map((owner) => Object.getOwnPropertyDescriptors(owner)),
    process.nextTick,
    process.emit,
    process.cwd,
  ];

  it('restores the defaults of built-in modules', async () => {
    const program = `const stream = require('stream'), net = require('net');
      console.log(stream.getDefaultHighWaterMark(false), net.getDefaultAutoSelectFamily());
      stream.setDefaultHighWaterMark(false, 1); net.setDefaultAutoSelectFamily(false);`;
    const first = await outputOf(program);
    expect(await outputOf(program)).toEqual(first);
  });

  it('disables the asynchronous hooks of its processes', async () => {
    const calls: string[] = [];
    const program = `const calls = require('calls');
      require('async_hooks').createHook({ init: (_, type) => calls.push(type) }).enable(); await Promise.resolve();`;
    await outputOf(program, { process: { sharedModules: { calls } } });
    expect(calls.splice(0)).toContain('PROMISE');
    await Promise.resolve();
    expect(calls.length).toBe(0);
  });

  it.each([
    ['passes', ''],
    ['fails', 'require("http2").createServer()'],
  ])('restores all shared objects if the run %s', async (_, end) => {
    const program = `leaked = 1; globalThis.own = 2; BigInt.prototype.toJSON = String; Error.stackTraceLimit = 0; ${end}`;
    // The first run loads parts of Node, some of which define globals.
    await outputOf('');
    const before = state();
    await outputOf(program).catch(() => undefined);
    expect(state()).toEqual(before);
    expect('leaked' in globalThis || 'own' in globalThis).toBe(false);
  });
});
