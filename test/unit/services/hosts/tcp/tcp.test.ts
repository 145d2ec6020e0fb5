import { describe, expect, it } from 'vitest';
import { httpProtocol } from '../../../../../src/services/definition/calls/http-protocol.ts';
import { describeLimit } from '../../../../../src/services/definition/limits.ts';
import { describeTraffic } from '../../../../../src/services/simulated/describe-traffic.ts';
import type { Disturbance } from '../../../../../src/simulation/disturbance.ts';
import type { Simulation } from '../../../../../src/simulation/simulation.ts';
import { during, on, runPrograms, type RunOptions } from '../../../../helpers/service-run.ts';

const ECHO = `require('net').createServer((socket) => {
  socket.on('data', (data) => console.log('got ' + data)).on('error', (error) => console.log(error.code)).pipe(socket);
}).listen(7);`;

const COUNTER = `require('net').createServer((socket) => socket.resume().on('end', () => console.log(socket.bytesRead))).listen(7)`;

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
    const shown = describeTraffic(simulation.kernel.trace!.messages, () => httpProtocol, '/');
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
    const shown = describeTraffic(simulation.kernel.trace!.messages, () => httpProtocol, '/');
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

  it.for<[string, NonNullable<RunOptions['at']>]>([
    ['paused', { 500: on('sink', 'beginPause'), 4000: on('sink', 'endPause') }],
    [
      'cut off when it has room again',
      {
        500: on('sink', 'beginPause'),
        1500: ({ kernel }) => kernel.network.beginCut('sink', 'app'),
        2000: on('sink', 'endPause'),
        3900: ({ kernel }) => kernel.network.endCut('sink', 'app'),
      },
    ],
  ])('makes a writer wait for a reader that is %s', async ([, at]) => {
    const app = `const socket = require('net').connect(7, 'sink');
      setTimeout(() => socket.end(Buffer.alloc(1e6), () => console.log(Math.floor(performance.now() / 1000))), 1000);`;
    const { output } = await runPrograms({ 'sink.cjs': COUNTER, 'app.cjs': app }, { at });
    expect(output).toEqual({ app: ['4'], sink: ['1000000'] });
  });

  it('delivers only the send buffer of a process that exits', async () => {
    const app = `setTimeout(() => require('net').connect(7, 'sink', function () { this.write(Buffer.alloc(1e7)); process.exit(); }), 6000)`;
    const [count] = (await runPrograms({ 'sink.cjs': COUNTER, 'app.cjs': app })).output['sink']!;
    expect(Number(count)).toBeLessThan(1e7);
  });

  it('reaches a listener only at its address, and explains the refusal', async () => {
    const { wrongPorts } = await runPrograms({
      'echo.cjs': `const net = require('net');
        net.createServer().listen(7, 'localhost');
        net.createServer().listen({ port: 8, host: '::', ipv6Only: true });
        net.createServer().listen(9, 'echo', () => net.connect(9).on('error', () => {}));`,
      'app.cjs': `for (const port of [7, 8, 9]) require('net').connect(port, 'echo').on('error', () => {})`,
    });
    expect(wrongPorts.toSorted()).toEqual([
      'Connections to echo:7 are refused: it listens on 127.0.0.1. Make it listen on 0.0.0.0.',
      'Connections to echo:8 are refused: it listens on IPv6 only. Make it listen on 0.0.0.0.',
      'echo connects to port 9 of 127.0.0.1, but listens on 10.0.0.1.',
    ]);
  });

  it('breaks both ends at a reset', async () => {
    const output = await echo('', { 1000: ({ kernel }) => kernel.network.reset(() => true) });
    expect(output).toEqual({ app: ['connect at 0', 'ECONNRESET at 1'], echo: ['ECONNRESET'] });
  });

  it('counts a reset as a hit only if a connection was open', async () => {
    const hits: boolean[] = [];
    await echo('', {
      1000: ({ kernel }) => void hits.push(kernel.network.reset(() => true)),
      2000: ({ kernel }) => void hits.push(kernel.network.reset(() => true)),
    });
    expect(hits).toEqual([true, false]);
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

describe('simulated UDP', () => {
  const SENT = Array.from({ length: 40 }, (_, i) => String(10 + i));
  const PROGRAMS = {
    'echo.cjs': `require('dgram').createSocket('udp6', (data) => console.log(String(data))).bind(7)`,
    'app.cjs': `const socket = require('dgram').createSocket('udp4');
      for (let i = 10; i < 50; i++) setTimeout(() => socket.send(String(i), 7, 'echo'), 20 * i);`,
  };
  const receivedUnder = async (fault: (simulation: Simulation) => void) =>
    (await runPrograms(PROGRAMS, { at: { 0: fault } })).output['echo']!;

  it('shows each datagram in the trace', async () => {
    const { simulation } = await runPrograms(PROGRAMS, { trace: true });
    const shown = describeTraffic(simulation.kernel.trace!.messages, () => httpProtocol, '/');
    expect(shown.map(({ text }) => text)).toEqual(SENT.map((text) => `UDP to port 7: ${text}`));
  });

  it('hides no fault of the network', async () => {
    expect(await receivedUnder(({ kernel }) => kernel.network.beginCut('app', 'echo'))).toEqual([]);
    expect((await receivedUnder(disturb({ lossPerMillion: 500_000 }))).length).toBeLessThan(SENT.length);
    expect((await receivedUnder(disturb({ duplicatePerMillion: 500_000 }))).length).toBeGreaterThan(SENT.length);
    const reordered = await receivedUnder(disturb({ reorderPerMillion: 500_000, reorderMicros: 200_000 }));
    expect(reordered).not.toEqual(SENT);
    expect(reordered.toSorted()).toEqual(SENT);
  });
});

it.for(
  Object.entries({
    'send-buffer': `net.connect(7, 'echo').write(Buffer.alloc(1e6))`,
    backlog: `net.createServer().listen({ port: 7, backlog: 1 })`,
    ipv6: `net.connect(7, '2001:db8::1').on('error', () => {})`,
    multicast: `require('dgram').createSocket('udp4').send('x', 7, '239.0.0.1')`,
    tls: `require('tls').connect(7, 'echo')`,
    'several-addresses': `const found = ['10.0.0.1', '10.0.0.2'].map((address) => ({ address, family: 4 }));
      net.connect({ port: 7, lookup: (name, options, done) => done(null, found) })`,
    'name-servers': `require('dns').setServers(['10.0.0.1'])`,
  }),
)('notes the limit %s of the network', async ([name, code]) => {
  const visitor = `setTimeout(() => [1, 2, 3].map(() => require('net').connect(7, 'app').on('error', () => {})), 2000)`;
  const programs = {
    'echo.cjs': `${COUNTER}; ${visitor}`,
    'app.cjs': `const net = require('net'); setTimeout(() => {}, 1e6); ${code}`,
  };
  const { limits } = await runPrograms(programs, { at: { 1000: on('app', 'beginPause') } });
  expect(limits).toEqual([describeLimit(name, ['app'])]);
});
