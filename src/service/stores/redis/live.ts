import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Argv, LiveHost, LiveRole, ProcessCommand, Requirement } from '../../../live/live-role.ts';

export const REDIS_SERVER: Requirement = { program: 'redis-server', install: 'apt-get install redis-server' };

/**
 * Takes the data of the replica `$0` as soon as that is reachable, and then runs the server at address `$1`. A replica
 * without a primary refuses to send its data, so it is promoted meanwhile.
 */
const FAILOVER = `
replica() { timeout 10 redis-cli -h "$0" "$@"; }
until replica replicaof no one && replica --rdb dump.rdb && replica replicaof "$1" 6379; do sleep 0.2; done
shift
exec "$@"`;

/** The flags of every Redis server in a live run: open to all hosts, without snapshots, and quick to replicate. */
export function redisFlags({ bind }: LiveHost): Argv {
  return ['--bind', bind, '--protected-mode', 'no', '--save', '', '--repl-diskless-sync-delay', 0];
}

function server(host: LiveHost, prefix: readonly string[] = []): readonly ProcessCommand[] {
  return [{ argv: [...prefix, 'redis-server', 'redis.conf', ...redisFlags(host)], env: {}, cwd: 'data' }];
}

function configure({ data }: LiveHost, settings: Readonly<Record<string, string | undefined>>): void {
  const lines = Object.entries(settings).map(([name, value]) => (value === undefined ? '' : `${name} ${value}\n`));
  writeFileSync(join(data, 'redis.conf'), lines.join(''));
}

/** The installed Redis in a live run, with the options of `redis()`. */
export function liveRedis(options: { password?: string; persistence?: string; replica?: string }): LiveRole {
  const { password, persistence = 'none', replica } = options;
  const quoted = password === undefined ? undefined : JSON.stringify(password);
  return {
    requires: [REDIS_SERVER],
    prepare({ hosts: [host], hostsOf }) {
      configure(host!, {
        requirepass: quoted,
        ...(persistence !== 'none' && { appendonly: 'yes', appendfsync: persistence }),
      });
      if (replica !== undefined)
        configure(hostsOf(replica)[0]!, { replicaof: `${host!.address} 6379`, masterauth: quoted });
    },
    processes: ({ host, hostsOf, isFirstStart }) =>
      server(
        host,
        replica === undefined || isFirstStart ? [] : ['sh', '-c', FAILOVER, hostsOf(replica)[0]!.address, host.address],
      ),
  };
}

/** Its configuration comes from the `redis()` that names it. */
export const LIVE_REPLICA: LiveRole = { requires: [REDIS_SERVER], processes: ({ host }) => server(host) };
