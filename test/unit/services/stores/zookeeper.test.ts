import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { ZooKeeperSession } from '../../../../src/services/stores/zookeeper/client.ts';

/** A session with a server that answers every request with this error code. */
async function sessionWith(error: number): Promise<ZooKeeperSession> {
  // The length, the request id, the last transaction id and the error.
  const reply = Buffer.alloc(20);
  reply.writeInt32BE(16, 0);
  reply.writeInt32BE(error, 16);
  const server = createServer((socket) => socket.on('data', () => socket.write(reply)).on('error', () => undefined));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const session = await ZooKeeperSession.open('127.0.0.1', (server.address() as AddressInfo).port);
  onTestFinished(() => {
    session.close();
    server.close();
  });
  return session;
}

test('a node that an earlier attempt created is no error, unlike a missing permission', async () => {
  await expect((await sessionWith(-110)).create('/x', '')).resolves.toBeUndefined();
  await expect((await sessionWith(-102)).create('/x', '')).rejects.toThrow('error -102');
});
