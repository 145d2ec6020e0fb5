import { describe, expect, it } from 'vitest';
import { decodeHttp } from '../../../../src/runners/service/decode-http.ts';
import { describeTraffic } from '../../../../src/runners/service/describe-traffic.ts';
import type { Disturbance } from '../../../../src/simulation/disturbance.ts';
import type { Simulation } from '../../../../src/simulation/simulation.ts';
import { during, on, runPrograms, type RunOptions } from '../../../helpers/service-run.ts';

const ECHO = `require('net').createServer((socket) => {
  socket.on('data', (data) => console.log('got ' + data)).on('error', (error) => console.log(error.code)).pipe(socket);
}).listen(7);`;

/** A client of the echo server that logs its events with their time in whole seconds. */
const client = (rest: string): string => `
const socket = require('net').connect(7, 'echo');
const log = (text) => console.log(text + ' at ' + Math.floor(performance.now() / 1000));
socket.on('connect', () => log('connect')).on('data', log).on('end', () => log('end')).on('error', (error) => log(error.code));
const writeAt = (ms, text) => setTimeout(() => socket.write(text), ms);
${rest}`;

async function echo(rest: string, at: RunOptions['at'] = {}, untilMs = 20_000) {
  return (await runPrograms({ 'echo.cjs': ECHO, 'app.cjs': client(rest) }, { at, untilMs })).output;
}

function disturb(disturbance: Partial<Disturbance>): (simulation: Simulation) => void {
  const all = new Set(['echo', 'app']);
  return ({ kernel }) => kernel.network.beginDisturbance({ key: 1, from: all, to: all, ...disturbance });
}

describe('simulated TCP', () => {
  it('delivers each byte once and in order, whatever happens to the segments', async () => {
    const chaos = {
      lossPerMillion: 200_000,
      duplicatePerMillion: 300_000,
      reorderPerMillion: 300_000,
      reorderMicros: 50_000,
    };
    const program = `const socket = require('net').connect(7, 'echo');
      require('stream/consumers').buffer(socket).then((bytes) => console.log(bytes.join()));
      for (let i = 0; i < 50; i++) setTimeout(() => socket.write(Buffer.of(5 * i)), 100 * i);
      setTimeout(() => socket.end(), 5000);`;
    for (let seed = 1; seed <= 10; seed++) {
      const options = { seed, untilMs: 600_000, at: { 0: disturb(chaos) } };
      const { output } = await runPrograms({ 'echo.cjs': ECHO, 'app.cjs': program }, options);
      expect(output['app']).toEqual([Array.from({ length: 50 }, (_, i) => 5 * i).join()]);
    }
  });

  it('splits some writes at any byte, and the trace shows them whole', async () => {
    const program = `const socket = require('net').connect(7, 'sink');
      for (let i = 1; i <= 200; i++) setTimeout(() => socket.write('abcd'), 20 * i);`;
    const sink = `require('net').createServer((socket) => socket.on('data', (data) => console.log(String(data)))).listen(7)`;
    const { output, simulation } = await runPrograms({ 'sink.cjs': sink, 'app.cjs': program }, { trace: true });
    expect(output['sink']!.join('')).toBe('abcd'.repeat(200));
    expect(new Set(output['sink'])).toEqual(new Set(['abcd', 'a', 'bcd', 'ab', 'cd', 'abc', 'd']));
    expect(output['sink']!.length).toBeLessThan(250);
    const shown = describeTraffic(simulation.kernel.trace!.messages, () => decodeHttp, '/');
    expect(shown.flatMap(({ text }) => text ?? [])).toEqual(Array(200).fill('abcd'));
  });

  it('breaks a connection inside a reply: a prefix arrives, then a reset or the end', async () => {
    const server = `require('net').createServer((socket) => socket.on('error', (error) => console.log(error.code)).write('abcd')).listen(7)`;
    const program = `for (let i = 0; i < 60; i++) {
      let text = '';
      require('net').connect(7, 'echo').on('data', (data) => (text += data))
        .on('end', () => console.log(text + ' end')).on('error', (error) => console.log(text + ' ' + error.code));
    }`;
    const faults = [
      { kind: 'broken-reply', ...during(0, 900), targets: ['echo'], perMillion: 1e6, micros: 0 },
    ] as const;
    const { output, simulation } = await runPrograms(
      { 'echo.cjs': server, 'app.cjs': program },
      { faults, trace: true },
    );
    expect(new Set(output['app'])).toEqual(
      new Set(['a', 'ab', 'abc'].flatMap((text) => [`${text} end`, `${text} ECONNRESET`])),
    );
    expect(output['echo']).toEqual(Array(60).fill('ECONNRESET'));
    const shown = describeTraffic(simulation.kernel.trace!.messages, () => decodeHttp, '/');
    expect(shown.map(({ text }) => text)).toContain('ab (broken off after 2 of 4 bytes)');
    expect(shown.map(({ kind }) => kind)).not.toContain('retransmission');
  });

  it('closes the connections of a crashed process', async () => {
    expect((await echo('', { 1000: on('echo', 'crash') }))['app']).toEqual(['connect at 0', 'end at 1']);
  });

  it('leaves a connection half-open after a power loss, until a write or a keep-alive probe finds out', async () => {
    const reboot = { 1000: on('echo', 'losePower'), 2000: on('echo', 'restart') };
    expect((await echo('', reboot))['app']).toEqual(['connect at 0']);
    expect((await echo(`writeAt(5000, 'x')`, reboot))['app']).toEqual(['connect at 0', 'ECONNRESET at 5']);
    const keepAlive = 'socket.setKeepAlive(true, 3000)';
    expect((await echo(keepAlive, reboot))['app']).toEqual(['connect at 0', 'ECONNRESET at 3']);
    expect((await echo(keepAlive, { 1000: on('echo', 'losePower') }))['app']).toEqual([
      'connect at 0',
      'ETIMEDOUT at 13',
    ]);
  });

  it('retransmits with backoff across a partition, and gives up on a host that never answers', async () => {
    const cut = ({ kernel }: Simulation): void => kernel.network.beginCut('app', 'echo');
    const heal = ({ kernel }: Simulation): void => kernel.network.endCut('app', 'echo');
    // Attempts at 1, 1.2, 1.6, 2.4, 4 and 7.2 seconds.
    expect((await echo(`writeAt(1000, 'x')`, { 500: cut, 5000: heal }))['app']).toEqual(['connect at 0', 'x at 7']);
    expect((await echo('', { 0: cut }, 200_000))['app']).toEqual(['ETIMEDOUT at 127']);
  });

  it('accepts a request for a paused process, which handles it after the client has given up', async () => {
    const program = `setTimeout(() => require('net').connect(7, 'echo', function () { console.log('connect'); this.write('x'); this.destroy(); }), 1000)`;
    const at = { 500: on('echo', 'beginPause'), 3000: on('echo', 'endPause') };
    const run = (untilMs: number) => runPrograms({ 'echo.cjs': ECHO, 'app.cjs': program }, { at, untilMs });
    expect((await run(2999)).output).toEqual({ app: ['connect'], echo: [] });
    expect((await run(3001)).output['echo']![0]).toBe('got x');
  });

  it('breaks both ends at a reset', async () => {
    const output = await echo('', { 1000: ({ kernel }) => kernel.network.reset(() => true) });
    expect(output).toEqual({ app: ['connect at 0', 'ECONNRESET at 1'], echo: ['ECONNRESET'] });
  });

  it('loses a reply after the work was done', async () => {
    const output = await echo(`writeAt(1000, 'x')`, {
      500: disturb({ hitsRepliesOnly: true, lossPerMillion: 1_000_000 }),
    });
    expect(output).toEqual({ app: ['connect at 0', 'ECONNRESET at 1'], echo: ['got x', 'ECONNRESET'] });
  });

  it('reports a writer that ignores back-pressure as an endless loop, before memory runs out', async () => {
    const run = echo(`socket.on('connect', () => { for (;;) socket.write(Buffer.alloc(60000)); })`);
    await expect(run).rejects.toThrow(/^app: endless loop.*\n +at .*app\.cjs:/);
  });

  it('knows localhost and the hosts of the test, and no other name or address', async () => {
    const { output } = await runPrograms({
      'echo.cjs': ECHO,
      'app.mjs': `import net from 'node:net'; import { lookup } from 'node:dns/promises'; import { once } from 'node:events';
        net.createServer().listen(7);
        net.createServer().listen(7).on('error', (error) => console.log(error.code));
        for (const host of ['localhost', (await lookup('echo')).address, 'example.com', '192.0.2.1']) {
          const socket = net.connect(7, host);
          console.log(await once(socket, 'connect').then(() => socket.remoteAddress, (error) => error.code));
        }`,
    });
    expect(output['app']).toEqual(['EADDRINUSE', '127.0.0.1', '10.0.0.1', 'ENOTFOUND', 'ENETUNREACH']);
  });

  it('answers the queries of a Resolver, with IPv4 addresses only', async () => {
    const { output } = await runPrograms({
      'app.mjs': `import dns from 'node:dns';
        console.log(...(await new dns.promises.Resolver().resolve4('app')));
        new dns.Resolver({ timeout: 1 }).resolve6('app', (error) => console.log(error.code));`,
    });
    expect(output['app']).toEqual(['10.0.0.1', 'ENODATA']);
  });
});
