import { describe, expect, it } from 'vitest';
import { on, runPrograms } from '../../../../helpers/service-run.ts';

const COUNTER = `
let count = 0;
require('node:http').createServer((request, response) => {
  request.resume().on('end', () => response.end(request.method + ' ' + ++count));
}).listen(80);`;

describe('HTTP between simulated processes', () => {
  it('serves fetch and http.get, with the Date header of the simulated clock', async () => {
    const { output } = await runPrograms({
      'api.cjs': COUNTER,
      'app.mjs': `
        import { get } from 'node:http';
        import { text } from 'node:stream/consumers';
        const response = await fetch('http://api/', { method: 'POST', body: 'x' });
        console.log(await response.text(), response.headers.get('date'));
        get('http://api/', async (reply) => console.log(await text(reply)));`,
    });
    expect(output['app']).toEqual(['POST 1 Tue, 01 Jan 2030 00:00:00 GMT', 'GET 2']);
  });

  it('refuses connections while the server is down, and restarts it with new state', async () => {
    const { output } = await runPrograms(
      {
        'api.cjs': COUNTER,
        'app.cjs': `setInterval(() => fetch('http://api/').then((r) => r.text(), (e) => e.cause.code).then(console.log), 1000)`,
      },
      { untilMs: 4500, at: { 2500: on('api', 'crash'), 3500: on('api', 'restart') } },
    );
    expect(output['app']).toEqual(['GET 1', 'GET 2', 'ECONNREFUSED', 'GET 1']);
  });

  it('serves https without TLS, and inflates a compressed body', async () => {
    const { output } = await runPrograms({
      'api.cjs': `require('https').createServer({ key: 'unused' }, (request, response) => {
        response.setHeader('content-encoding', 'gzip').end(require('zlib').gzipSync('secure: ' + request.socket.encrypted));
      }).listen(443);`,
      'app.mjs': `import { get } from 'node:https';
        console.log(await (await fetch('https://api/')).text());
        get('https://api/', (response) => console.log(response.statusCode));`,
    });
    expect(output['app']).toEqual(['secure: true', '200']);
  });

  it('has the same web classes as the real Node', async () => {
    const names = ['WebSocket', 'EventSource', 'Request'];
    const { output } = await runPrograms({
      'app.cjs': `console.log(${JSON.stringify(names)}.filter((name) => name in globalThis).join())`,
    });
    expect(output['app']).toEqual([names.filter((name) => name in globalThis).join()]);
  });

  it('opens a WebSocket', async () => {
    const { output } = await runPrograms({
      'api.cjs': `require('http').createServer().listen(80).on('upgrade', ({ headers }, socket) => {
        const accept = require('crypto').hash('sha1', headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11', 'base64');
        socket.write(['HTTP/1.1 101 OK', 'Upgrade: websocket', 'Connection: Upgrade', 'Sec-WebSocket-Accept: ' + accept, '', ''].join('\\r\\n'));
        socket.write(Buffer.from('\\x81\\x02hi', 'latin1'));
      });`,
      'app.cjs': `new WebSocket('ws://api/').onmessage = ({ data }) => console.log(data)`,
    });
    expect(output['app']).toEqual(['hi']);
  });

  it('ends the connection of a request whose handler throws', async () => {
    const { output } = await runPrograms({
      'api.cjs': `require('http').createServer(() => { throw new Error('boom'); }).listen(80)`,
      'app.cjs': `require('http').get('http://api/').on('error', (error) => console.log(error.message))`,
    });
    expect(output['api']![0]).toBe('Error: boom');
    expect(output['app']).toEqual(['socket hang up']);
  });

  it('fails the run at a refused call within a handler', async () => {
    const run = runPrograms({
      'api.cjs': `require('http').createServer(() => require('child_process').exec('true')).listen(80)`,
      'app.cjs': `require('http').get('http://api/')`,
    });
    await expect(run).rejects.toThrow('api: child_process.exec cannot be simulated');
  });

  it('clones, streams and parses bodies without real work', async () => {
    const { output } = await runPrograms({
      'api.cjs': `require('http').createServer((request, response) => {
        request.pipe(response.setHeader('content-type', request.headers['content-type']));
      }).listen(80)`,
      'app.mjs': `const body = new FormData();
        body.set('file', new Blob(['content']), 'name');
        const response = await fetch('http://api/', { method: 'POST', body, signal: AbortSignal.any([AbortSignal.timeout(99)]) });
        const file = (await response.clone().formData()).get('file');
        const zipped = file.stream().pipeThrough(new CompressionStream('gzip'));
        console.log(structuredClone(file.name), await new Response(zipped.pipeThrough(new DecompressionStream('gzip'))).text());`,
    });
    expect(output['app']).toEqual(['name content']);
  });

  it('traces the bytes of each segment, the line that wrote them, and the output, without changing the run', async () => {
    const files = {
      'api.cjs': COUNTER,
      'app.mjs': `\nconst response = await fetch('http://api/a');\nconsole.log(await response.text());`,
    };
    const { simulation, digest } = await runPrograms(files, { trace: true });
    const { messages, annotations } = simulation.kernel.trace!;
    expect(
      messages.filter(({ kind }) => kind === 'data').map(({ segment }) => [segment!.data, segment!.source]),
    ).toEqual([
      [expect.stringMatching(/^GET \/a HTTP\/1\.1\r\n/), expect.stringMatching(/app\.mjs:2:\d+$/)],
      [expect.stringMatching(/^HTTP\/1\.1 200 OK\r\n[^]*GET 1$/), expect.stringMatching(/api\.cjs:4:\d+$/)],
    ]);
    expect(annotations).toMatchObject([{ node: 'app', name: 'log', value: '{"stream":"stdout","text":"GET 1\\n"}' }]);
    expect((await runPrograms(files)).digest).toBe(digest);
  });
});
