import { type ConnectionOptions, hostChoice } from '../clients/database-client.ts';
import { listChecks, type ListClient, type ListOptions, type ListStep } from '../clients/lists.ts';
import { type RegisterClient, registers } from '../clients/registers.ts';
import { classified } from '../requests.ts';
import { connect } from './connection.ts';

const CAS = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('set', KEYS[1], ARGV[2]) return 1";

/**
 * Checks that keys are linearizable, with `GET`, `SET` and `EVAL`. Requires the package `ioredis`.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, command, defineTest } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { db: command(['valkey-server', 'valkey.conf']) },
 *   ...clients.redisRegisters('db'),
 * });
 * ```
 */
export function redisRegisters(role: string, options: ConnectionOptions = {}): RegisterClient {
  const hostOf = hostChoice('redisRegisters', role, options);
  return registers(async (context) => {
    const client = await connect(await hostOf(context), options.port);
    return {
      read: (key) => client.get(key).then((value) => (value === null ? null : Number(value))),
      write: (key, value) => classified(client.set(key, value)),
      cas: async (key, from, to) => (await client.eval(CAS, 1, key, from, to)) === 1,
      close: () => client.disconnect(),
    };
  });
}

/**
 * Checks the isolation of `MULTI`, with `RPUSH` and `LRANGE`. Requires the package `ioredis`.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, command, defineTest } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { db: command(['valkey-server', 'valkey.conf']) },
 *   ...clients.redisLists('db', { isolation: 'strict-serializable' }),
 * });
 * ```
 */
export function redisLists(role: string, options: ConnectionOptions & ListOptions = {}): ListClient {
  const hostOf = hostChoice('redisLists', role, options, ['isolation']);
  return {
    ...listChecks(options),
    async client(context) {
      const client = await connect(await hostOf(context), options.port);
      return {
        async txn(steps) {
          const transaction = client.multi();
          for (const [f, key, element] of steps)
            if (f === 'append') transaction.rpush(String(key), element);
            else transaction.lrange(String(key), 0, -1);
          const replies = await classified(transaction.exec());
          return steps.map((step, i): ListStep => {
            const [error, reply] = replies?.[i] ?? [new Error('no reply')];
            if (error !== null) throw error;
            return step[0] === 'append' ? step : ['r', step[1], (reply as readonly string[]).map(Number)];
          });
        },
        close: () => client.disconnect(),
      };
    },
  };
}
