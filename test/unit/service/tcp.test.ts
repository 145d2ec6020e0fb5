import { describe, expect, it } from 'vitest';
import type { Disturbance } from '../../../src/simulation/disturbance.ts';
import type { Simulation } from '../../../src/simulation/simulation.ts';
import { on, runPrograms, type RunOptions } from '../../helpers/service-run.ts';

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
    const program = `setTimeout(() => require('net').connect(7, 'echo', function () { console.log('connect'); this.write('late'); this.destroy(); }), 1000)`;
    const at = { 500: on('echo', 'beginPause'), 3000: on('echo', 'endPause') };
    const run = (untilMs: number) => runPrograms({ 'echo.cjs': ECHO, 'app.cjs': program }, { at, untilMs });
    expect((await run(2999)).output).toEqual({ app: ['connect'], echo: [] });
    expect((await run(3001)).output['echo']![0]).toBe('got late');
  });

  it('breaks both ends at a reset', async () => {
    const output = await echo('', { 1000: ({ kernel }) => kernel.network.reset(() => true) });
    expect(output).toEqual({ app: ['connect at 0', 'ECONNRESET at 1'], echo: ['ECONNRESET'] });
  });

  it('loses a reply after the work was done', async () => {
    const output = await echo(`writeAt(1000, 'work')`, {
      500: disturb({ hitsRepliesOnly: true, lossPerMillion: 1_000_000 }),
    });
    expect(output).toEqual({ app: ['connect at 0', 'ECONNRESET at 1'], echo: ['got work', 'ECONNRESET'] });
  });

  it('reports a writer that waits for back-pressure as an endless loop, before memory runs out', async () => {
    const run = echo(`socket.on('connect', () => { while (socket.write(Buffer.alloc(60000))); })`);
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
    expect(output['app']).toEqual(['EADDRINUSE', '127.0.0.1', '10.0.0.1', 'ENOTFOUND', 'ENOTFOUND']);
  });
});
