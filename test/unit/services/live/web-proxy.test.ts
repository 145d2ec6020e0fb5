import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { listenAnywhere, LOOPBACK } from '../../../../src/services/live/proxies/ports.ts';
import { openWebProxy } from '../../../../src/services/live/proxies/web-proxy.ts';

test('bytes that arrive together with CONNECT reach the server', async () => {
  const server = createServer();
  onTestFinished(() => void server.close());
  const port = listenAnywhere(server);
  const proxy = new URL(openWebProxy(() => port)['https_proxy']!);
  connect(Number(proxy.port), LOOPBACK)
    .on('error', () => undefined)
    .end('CONNECT fake:443 HTTP/1.1\r\n\r\nhello')
    .resume();
  const [socket] = (await once(server, 'connection')) as [Socket];
  expect(await text(socket)).toBe('hello');
});
