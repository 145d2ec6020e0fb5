import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { isAbandoned } from '../../src/services/definition/clients/client-errors.ts';
import { countingSockets } from '../../src/services/live/driver/socket-counts.ts';

const post = (url: string): Promise<unknown> =>
  new Promise((resolve, reject) => request(url, { method: 'POST' }, resolve).on('error', reject).end('body'));

test.each([
  ['fetch', (url: string): Promise<unknown> => fetch(url)],
  ['http', post],
])('%s: of two concurrent clients, only the one that reached its server has written', async (_, send) => {
  const servers = [0, 1].map(() => createServer((_request, response) => response.end()).listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await once(servers[1]!.close(), 'close');
  const counts = urls.map(() => ({ connects: 0, writes: 0, peers: new Map() }));
  const [, refused] = await Promise.allSettled(urls.map((url, i) => countingSockets(counts[i]!, () => send(url))));
  servers[0]!.close().closeAllConnections();
  expect(counts.map(({ connects, writes }) => [connects, writes > 0])).toEqual([
    [1, true],
    [1, false],
  ]);
  expect(refused?.status === 'rejected' && isAbandoned(refused.reason)).toBe(true);
});
