import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** A Redis server private to one test. */
export interface RedisServer {
  /** With its password. */
  readonly url: string;
  readonly stop: () => void;
}

/** Must never appear in any output. */
export const REDIS_PASSWORD = 'open-sesame-7c1';

/** Why Redis is unavailable here; undefined if it is available. */
export const NO_REDIS: string | undefined =
  spawnSync('redis-server', ['--version']).status === 0 ? undefined : 'redis-server is not installed';

/** Starts a Redis on a free port, which keeps nothing on disk, and waits until it answers. */
export async function startRedis(directory: string): Promise<RedisServer> {
  const port = await freePort();
  const options = [
    '--port',
    String(port),
    '--bind',
    '127.0.0.1',
    '--dir',
    directory,
    '--save',
    '',
    '--appendonly',
    'no',
  ];
  const server = spawn('redis-server', [...options, '--requirepass', REDIS_PASSWORD]);
  let log = '';
  await new Promise<void>((resolve, reject) => {
    server.stdout.on('data', (chunk: Buffer) => {
      log += chunk.toString();
      if (log.includes('Ready to accept connections')) resolve();
    });
    server.on('error', reject);
    server.on('close', () => {
      reject(new Error(`redis-server ended: ${log}`));
    });
  });
  return { url: `redis://:${REDIS_PASSWORD}@127.0.0.1:${port}`, stop: () => server.kill('SIGKILL') };
}

/** A proxy for a Redis server, whose connections can be cut. */
interface Relay extends RedisServer {
  /** Lets this many packets and half of the next one pass, then cuts all connections. */
  readonly cutAfter: (packets: number) => Promise<void>;
}

export async function startRelay(address: string): Promise<Relay> {
  const url = new URL(address);
  const port = Number(url.port);
  const sockets = new Set<Socket>();
  let planned: { packets: number; readonly done: () => void } | undefined;
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
    sockets.clear();
    planned?.done();
    planned = undefined;
  };
  const forward = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.on('error', () => undefined);
    from.on('close', () => to.destroy());
    from.on('data', (packet: Buffer) => {
      const isLast = planned !== undefined && planned.packets-- === 0;
      to.write(isLast ? packet.subarray(0, packet.length >> 1) : packet);
      if (isLast) cut();
    });
  };
  const server = createServer((client) => {
    const redis = connect(port, url.hostname);
    forward(client, redis);
    forward(redis, client);
  });
  await once(server.listen(0, url.hostname), 'listening');
  url.port = String((server.address() as AddressInfo).port);
  return {
    url: url.href,
    cutAfter: (packets) =>
      new Promise((done) => {
        planned = { packets, done };
      }),
    stop: () => {
      server.close();
      cut();
    },
  };
}

export function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const probe = createServer().listen(0, '127.0.0.1', () => {
      const address = probe.address();
      probe.close(() => {
        resolve(typeof address === 'object' && address !== null ? address.port : 0);
      });
    });
  });
}
