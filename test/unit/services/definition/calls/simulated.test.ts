import { expect, test } from 'vitest';
import { httpProtocol } from '../../../../../src/services/definition/calls/http-protocol.ts';
import { RecordedCalls } from '../../../../helpers/recorded-calls.ts';
import { on, runPrograms } from '../../../../helpers/service-run.ts';

const ECHO = `require('http').createServer(async (q, r) => r.end(Buffer.concat(await q.toArray()))).listen(80);`;
const post = (bytes: number): string => `setTimeout(() => {
  require('http').request('http://db/orders/17', { method: 'POST' }, async (r) => console.log(Buffer.concat(await r.toArray()).length)).on('error', ({ code }) => console.log(code)).end('x'.repeat(${bytes}));
}, 100); setInterval(() => {}, 1e6);`;

test('messages may be larger than all buffers', async () => {
  const { layer, calls } = new RecordedCalls(httpProtocol);
  const { output } = await runPrograms({ 'db.cjs': ECHO, 'app.cjs': post(8e6) }, { calls: layer });
  expect(output['app']).toEqual(['8000000']);
  expect(calls).toMatchObject([{ name: 'POST /orders/*', reply: { text: expect.stringMatching(/^200 OK x+…$/) } }]);
});

test.each([true, false])('a trace changes no call if findsSources is %s', async (findsSources) => {
  for (const trace of [false, true]) {
    const { layer, calls } = new RecordedCalls(httpProtocol);
    layer.findsSources = findsSources;
    await runPrograms({ 'db.cjs': ECHO, 'app.cjs': post(1) }, { calls: layer, trace });
    expect(calls.map(({ source }) => source?.split('/').at(-1))).toEqual([findsSources ? 'app.cjs:2' : undefined]);
  }
});

test.each(['crash', 'losePower'] as const)('a call ends if its server meets a %s', async (fault) => {
  for (const releaseMillis of [500, 2000]) {
    const recorded = new RecordedCalls(httpProtocol, () => 'hold');
    const files = { 'db.cjs': `require('http').createServer(() => {}).listen(80);`, 'app.cjs': post(1) };
    await runPrograms(files, {
      calls: recorded.layer,
      at: { 1000: on('db', fault), [releaseMillis]: () => recorded.release() },
    });
    expect(recorded.lines).toEqual(['POST /orders/17 x → lost']);
  }
});
