import { networkInterfaces } from 'node:os';
import { expect, test } from 'vitest';
import { runSnippetsBothWays } from '../../../../helpers/both-ways.ts';

const prelude = `
  const [net, http, dgram, { once }] = ['net', 'http', 'dgram', 'events'].map((name) => require(name));

  const LARGE = Buffer.alloc(16 << 20);
  const HOST = '127.0.0.1';
  const outcome = (emitter, event) => once(emitter, event).then(() => event, (error) => error.syscall + ' ' + error.code);
  const listen = async (server, host = HOST) => (await once(server.listen(0, host), 'listening'), server.address().port);
  const count = async (stream) => { let n = 0; for await (const chunk of stream) n += chunk.length; return n; };
  async function pair(options) {
    const server = net.createServer();
    const client = net.connect({ port: await listen(server), host: HOST, ...options });
    return [client, (await Promise.all([once(server, 'connection'), once(client, 'connect')]))[0][0], server];
  }`;

const hasIpv6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === '::1'));
const ADDRESSES = JSON.stringify(['0.0.0.0', '127.0.0.1', '127.0.0.2', ...(hasIpv6 ? ['::', '::1'] : [])]);

const SNIPPETS = {
  'a write waits for the reader': `
    const [client, accepted] = await pair();
    const seen = [];
    seen.push(client.on('drain', () => seen.push('drain')).write(LARGE, () => (seen.push('written'), client.end())));
    await once(client.setTimeout(20), 'timeout');
    seen.push(client.writableLength, accepted.readableLength < 1e6);
    return [seen, await count(accepted)];`,
  'destroy loses what is not in the send buffer': `
    const [client, accepted] = await pair();
    const written = new Promise((resolve) => client.write(LARGE, resolve));
    client.destroy();
    return [(await written)?.code, (await count(accepted)) < LARGE.length];`,
  'a close with unread data resets': `
    const server = net.createServer({ pauseOnConnect: true });
    const client = net.connect(await listen(server), HOST);
    const [[accepted]] = await Promise.all([once(server, 'connection'), new Promise((done) => client.write('x', done))]);
    await pair();
    accepted.destroy();
    return outcome(client, 'close');`,
  'a response waits for its client': `
    let outgoing;
    const port = await listen(http.createServer((_, response) => (outgoing = response.end(LARGE))));
    const [response] = await once(http.get({ port, host: HOST }), 'response');
    return [outgoing.writableFinished, await count(response)];`,
  'reading into a buffer': `
    let seen = '';
    const onread = { buffer: Buffer.alloc(2), callback: (length, buffer) => (seen += buffer.subarray(0, length)) };
    const [client, accepted] = await pair({ onread, localAddress: '127.0.0.3' });
    const { remoteAddress } = accepted.end('hello');
    await once(client, 'close');
    return [seen, remoteAddress];`,
  maxConnections: `
    const [client, , server] = await pair();
    server.maxConnections = 1;
    return Promise.all([outcome(server, 'drop'), outcome(net.connect(client.remotePort, HOST), 'end')]);`,
  'headersTimeout and requestTimeout': `
    const head = 'POST / HTTP/1.1\\r\\nHost: a\\r\\nContent-Length: 1\\r\\n';
    const answers = [];
    for (const [request, headersTimeout, requestTimeout] of [[head, 20, 0], [head + '\\r\\n', 0, 20]]) {
      const server = http.createServer({ headersTimeout, requestTimeout, connectionsCheckingInterval: 10 });
      const client = net.connect(await listen(server), HOST).on('error', () => undefined);
      client.write(request);
      answers.push((await once(server, 'clientError'))[0].code);
      server.close();
    }
    return answers;`,
  addresses: `
    const seen = [await outcome(net.createServer().listen(0, '192.0.2.77'), 'listening')];
    for (const first of ${ADDRESSES}) for (const second of ${ADDRESSES}) {
      const [one, other] = [net.createServer(), net.createServer()];
      const port = await listen(one, first);
      const accepted = once(one, 'connection');
      const result = await outcome(net.connect(port, second), 'connect');
      seen.push([first, second, result === 'connect' ? (await accepted)[0].remoteAddress : result, await outcome(other.listen(port, second), 'listening')].join());
    }
    return seen;`,
  datagrams: `
    const [server, client] = [dgram.createSocket('udp4'), new dgram.Socket({ type: 'udp4' })];
    await once(server.bind(0, HOST), 'listening');
    const { port } = server.address();
    const send = (...args) => new Promise((done) => client.send(...args, (error, count) => done(error?.code ?? count)));
    const [[data, sender], sent] = await Promise.all([once(server, 'message'), send(['a', 'b'], port, 'localhost')]);
    const seen = [String(data), sent, { ...sender, port: sender.port === client.address().port }];
    seen.push(await send(Buffer.alloc(65508), port), await outcome(dgram.createSocket('udp4').bind(port), 'listening'));
    server.close();
    await new Promise((done) => client.connect(port, done));
    client.send('x');
    return [...seen, client.address().address, await outcome(client, 'message')];`,
};

test('buffers, addresses, limits of servers and datagrams behave as in Node', async () => {
  const { real, simulated } = await runSnippetsBothWays(SNIPPETS, { prelude });
  expect(JSON.stringify(real)).not.toContain('thrown');
  expect(simulated).toEqual(real);
});
