import type * as Ioredis from 'ioredis';
import { REDIS_SERVER, redisFlags } from '../../service/stores/redis/live.ts';
import type { Argv, LiveHost, Requirement } from '../live-role.ts';
import { importPackage } from '../machine.ts';

export const PORT = 6379;

export const REQUIREMENTS: readonly Requirement[] = [
  REDIS_SERVER,
  { package: 'ioredis', install: 'npm install ioredis' },
];

/** A server that can be a master or a replica. */
export function serverArgv(host: LiveHost): Argv {
  return ['redis-server', ...redisFlags(host), '--replica-announce-ip', host.address, '--appendonly', 'yes'];
}

/** Connects without retries, since a retried command could take effect twice. */
export async function connect(host: string, port: number = PORT): Promise<Ioredis.Redis> {
  const { Redis } = await importPackage<typeof Ioredis>('ioredis');
  const client = new Redis(port, host, {
    lazyConnect: true,
    connectTimeout: 1_000,
    maxRetriesPerRequest: 0,
    autoResendUnfulfilledCommands: false,
    retryStrategy: () => null,
  });
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

/** Sends one command on a connection of its own. */
export async function call<Reply = string>(host: string, port: number, name: string, ...args: Argv): Promise<Reply> {
  const client = await connect(host, port);
  try {
    return (await client.call(name, ...args)) as Reply;
  } finally {
    client.disconnect();
  }
}

/** Whether a server is a master, or a replica that has its master's data. */
export async function isInSync(host: string): Promise<boolean> {
  return /role:master|master_link_status:up/.test(await call(host, PORT, 'INFO', 'replication'));
}
