import { rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { KeptData, LiveHost, LiveRole, ProcessCommand } from '../../definition/nodes/live-role.ts';
import { runProgram } from '../../support/processes.ts';
import { formatConfigFile, type ServerSettings, type StoreOptions } from '../command-store.ts';
import { waitUntil } from '../requests.ts';
import { PORT, REDIS_SERVER } from './connection.ts';
import { formatSentinelConfig, SENTINEL_HOOKS } from './sentinel.ts';

/**
 * A shell script that copies the data from the replica at `$0`, retrying until it is reachable, and then starts the
 * primary at `$1`. A replica without a primary refuses to send its data, so it is promoted temporarily.
 */
const FAILOVER = `
replica() { timeout 10 redis-cli -h "$0" "$@"; }
until replica replicaof no one && replica --rdb dump.rdb && replica replicaof "$1" 6379; do sleep 0.2; done
shift
exec "$@"`;

/** The admin socket, in the data folder. Faults connect through it because the network may be down. */
const SOCKET = 'redis.sock';

type LiveOptions = StoreOptions & { password?: string; persistence?: string; replica?: string };

export const SERVER_ARGV: readonly string[] = ['redis-server', 'redis.conf'];

const launch = (...argv: readonly string[]): ProcessCommand => ({ argv, env: {}, cwd: 'data' });

/** Writes redis.conf. By default, a server is open to all hosts, takes no snapshots, and replicates without delay. */
export function configure({ data, bind, address }: LiveHost, settings: ServerSettings): void {
  const network = { bind, 'protected-mode': 'no', 'replica-announce-ip': address };
  const config = { ...network, save: '""', 'repl-diskless-sync-delay': 0, ...settings };
  writeFileSync(join(data, 'redis.conf'), formatConfigFile(config, ' '));
}

/** The installed Redis as a command, with the options of `redis()`. */
export function liveRedis(options: LiveOptions): LiveRole {
  const { count = 1, password = '', persistence = 'none', replica } = options;
  const secret = JSON.stringify(password);
  const log = persistence !== 'none' && { appendonly: 'yes', appendfsync: persistence };
  const settings = { requirepass: secret, unixsocket: SOCKET, ...log, ...options.settings };
  const port = Number(options.settings?.['port'] ?? PORT);
  const administer = ({ data }: LiveHost, ...words: readonly string[]): Promise<string> => {
    const login = password === '' ? [] : ['--no-auth-warning', '-a', password];
    return runProgram(['redis-cli', '-e', '-s', resolve(data, settings.unixsocket), ...login, ...words]);
  };
  const keptData: KeptData = {
    entries: ['dump.rdb', 'appendonlydir', 'appendonly.aof'],
    fingerprint: () => JSON.stringify(options),
    beforeStop: (host) => administer(host, 'save'),
    async afterRestart(host) {
      await waitUntil(`${host.name} has loaded its data`, async () =>
        /^loading:0/m.test(await administer(host, 'info', 'persistence')),
      );
      // Delete the snapshot once it is loaded, so that a server without persistence still loses its data in a crash.
      rmSync(join(host.data, 'dump.rdb'));
    },
  };
  return {
    ...(count > 1 ? SENTINEL_HOOKS : { requires: [REDIS_SERVER] }),
    async terminateSessions(host, probability) {
      // Skip replication and Sentinel connections, which don't belong to the service under test.
      const clients = (await administer(host, 'client', 'list')).matchAll(
        /^id=(\d+) (?!.*(?:name=sentinel-|flags=\w*[SMU]))/gm,
      );
      for (const [, id] of clients)
        if (Math.random() < probability) await administer(host, 'client', 'kill', 'id', id!);
    },
    ...(count === 1 &&
      replica === undefined && {
        storePort: port,
        ...(options.settings === undefined && { keptData }),
        noSyncFlags: ['--appendfsync', 'no'],
        // Make the server a replica of an unreachable primary. It then rejects writes, but keeps its data.
        demote: (host, isDemoted) => administer(host, 'replicaof', ...(isDemoted ? [host.bind, '0'] : ['no', 'one'])),
      }),
    prepare({ hosts, hostsOf }) {
      const replicaof = `${hosts[0]!.address} ${PORT}`;
      for (const [i, host] of hosts.entries()) {
        configure(host, { ...(i > 0 && { replicaof }), ...settings, port: host.port(port) });
        if (count > 1) writeFileSync(join(host.data, 'sentinel.conf'), formatSentinelConfig(host, hosts));
      }
      if (replica !== undefined) configure(hostsOf(replica)[0]!, { replicaof, masterauth: secret });
    },
    processes({ host, hostsOf, isFirstStart }) {
      if (count > 1) return [launch(...SERVER_ARGV), launch('redis-server', 'sentinel.conf', '--sentinel')];
      if (replica === undefined || isFirstStart) return [launch(...SERVER_ARGV)];
      return [launch('sh', '-c', FAILOVER, hostsOf(replica)[0]!.address, host.address, ...SERVER_ARGV)];
    },
  };
}

/** A Redis replica. Its configuration is written by the `redis()` node whose `replica` option refers to it. */
export const LIVE_REPLICA: LiveRole = { requires: [REDIS_SERVER], processes: () => [launch(...SERVER_ARGV)] };
