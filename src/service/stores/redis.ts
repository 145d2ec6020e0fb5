import { checkOptions } from '../../unknown-name-error.ts';
import type { Machine, NodeDefinition } from '../node-definition.ts';
import { ENGINES, standInCaveat, usesServer } from './choose-engine.ts';
import { AppendOnlyFile } from './redis/append-only-file.ts';
import { decodeRedis } from './redis/decoder.ts';
import { embeddedRedis } from './redis/embedded.ts';
import type { RedisEngine } from './redis/engine.ts';
import { LIVE_REPLICA, liveRedis } from './redis/live.ts';
import { bootReplica, decodeReplication, ReplicaLink } from './redis/replication.ts';
import { hasRealRedis, realRedis } from './redis/server.ts';
import { handlerFor } from './session.ts';

const PORT = 6379;

export interface RedisOptions {
  /**
   * `server` is the installed Redis, version 7 or later, on Linux. `embedded` is the package js-redis-server, which lacks
   * some commands. Default: the variable `CAPCHECK_REDIS`, or `server` if it is available.
   */
  readonly engine?: 'server' | 'embedded';
  /** The setting `requirepass`. By default, clients need no password. */
  readonly password?: string;
  /**
   * With `none` (the default), a crash loses all data. Otherwise writes go to an append-only file on the simulated
   * disk, and this is the setting `appendfsync`: with `everysec`, a power loss can lose the last second.
   */
  readonly persistence?: 'none' | 'everysec' | 'always';
  /**
   * Name of a `redisReplica()` node, which receives writes asynchronously. After a crash, this node's address serves
   * the replica's data, as after a failover of a managed Redis.
   */
  readonly replica?: string;
}

/**
 * A Redis server on port 6379. See docs/reference/service-stores.md.
 *
 * @throws Error for an unknown option or value, and for `replica` together with `persistence`
 */
export function redis(options: RedisOptions = {}): NodeDefinition {
  checkOptions('redis', options, {
    engine: ENGINES,
    password: undefined,
    persistence: ['none', 'everysec', 'always'],
    replica: undefined,
  });
  if (options.replica !== undefined && (options.persistence ?? 'none') !== 'none')
    throw new Error('redis() takes `replica` or `persistence`, not both: a failover discards the data of the primary');
  return {
    count: 1,
    isStore: true,
    live: liveRedis(options),
    async prepare({ directory }) {
      const isReal = usesServer(options.engine, 'CAPCHECK_REDIS', hasRealRedis);
      const engine = isReal ? realRedis() : await embeddedRedis(directory);
      return {
        engine: engine.name,
        caveats: isReal ? [] : [standInCaveat(engine.name, 'redis')],
        decoder: decodeRedis,
        boot: (machine) => boot(machine, engine, options),
        close: () => engine.close?.(),
      };
    },
  };
}

/** The replica of the `redis({ replica })` node that names it. It serves no clients under its own name. */
export function redisReplica(): NodeDefinition {
  return {
    count: 1,
    isStore: true,
    live: LIVE_REPLICA,
    prepare: () => Promise.resolve({ boot: bootReplica, decoder: decodeReplication }),
  };
}

function boot(machine: Machine, engine: RedisEngine, { password, persistence = 'none', replica }: RedisOptions): void {
  const file = persistence === 'none' ? undefined : new AppendOnlyFile(machine, persistence);
  const isFailover = replica !== undefined && machine.host.restarts > 0;
  const log = replica === undefined ? file : new ReplicaLink(machine, replica, isFailover ? serve : undefined);
  if (!isFailover) serve(file?.records ?? []);

  function serve(records: readonly string[]): void {
    const open = engine.start(machine, { password, records, onRecord: log && ((record) => log.append(record)) });
    machine.listen(PORT, (connection) => {
      const peer = file?.guard(connection) ?? connection;
      return handlerFor(peer, open(peer));
    });
  }
}
