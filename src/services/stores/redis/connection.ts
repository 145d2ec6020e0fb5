import type * as Ioredis from 'ioredis';
import type { Argv, LiveHost, Requirement } from '../../definition/nodes/live-role.ts';
import { importPackage } from '../../support/machine.ts';

export const PORT = 6379;
/** A snapshot identifies itself to the gateway with this password, and then sees only the test's database. */
export const SNAPSHOT_PASSWORD = 'capcheck-snapshot';

export const REDIS_SERVER = { program: 'redis-server', install: 'apt-get install redis-server' } as const;
export const IOREDIS: Requirement = { package: 'ioredis', install: 'npm install ioredis' };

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
  return client.call(name, ...args).finally(() => client.disconnect()) as Promise<Reply>;
}

/** Whether a server is a master, or a replica that has its master's data. */
export async function isInSync(host: string): Promise<boolean> {
  return /role:master|master_link_status:up/.test(await call(host, PORT, 'INFO', 'replication'));
}

/** The name of the master, according to the first host that answers. `findAddress` asks one host. */
export async function findMaster(
  hosts: readonly LiveHost[],
  findAddress: (host: string) => Promise<string>,
): Promise<string | undefined> {
  const master = await Promise.any(hosts.map(({ name }) => findAddress(name)));
  return hosts.find(({ address }) => address === master)?.name;
}
