import { NO_LOST_COMMIT } from '../../../checkers/commits/no-lost-commit.ts';
import { checkOptionNames } from '../../../support/unknown-name-error.ts';
import { casRegister, type CasRegisterCalls, PRECONDITION_FAILED } from '../../../workloads/catalogue/registers.ts';
import type { PaddingOptions, StoredValue } from '../../../workloads/padding.ts';
import { Refused } from '../../definition/clients/client-errors.ts';
import type { ClientContext } from '../../definition/tests/test-definition.ts';
import type { DatabaseClient } from './database-client.ts';

type Opened<Session> = Session | Promise<Session>;

/** @experimental */
export type RegisterClient<Value = number> = DatabaseClient<CasRegisterCalls<true, Value>>;

/**
 * A connection to a store of keys and values. It must not retry a write.
 *
 * @experimental
 */
export interface RegisterSession<Value = number> {
  /** Returns the key's value, or null if it has none. */
  read(key: string): Promise<Value | null>;
  write(key: string, value: Value): Promise<unknown>;
  /** Writes `to` if the key has the value `from`, and returns whether it did. */
  cas(key: string, from: Value, to: Value): Promise<boolean>;
  /** If defined, the connection is closed and replaced after an error or a timeout. */
  close?(): unknown;
}

/**
 * Checks that the keys `x`, `y` and `z` in any store are linearizable and lose no writes. Half the clients only read.
 * With `padding`, the values are texts, as in `workloads.casRegister`.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, command, defineTest, http } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { db: command(['my-store'], { count: 3 }) },
 *   ...clients.registers(({ home }) => ({
 *     read: (key) => http.get<number | null>(`http://${home('db')}:8000/${key}`),
 *     write: (key, value) => http.put(`http://${home('db')}:8000/${key}`, { value }),
 *     cas: (key, from, to) => http.patch<boolean>(`http://${home('db')}:8000/${key}`, { from, to }),
 *   })),
 * });
 * ```
 */
export function registers<Padded extends boolean | number = false>(
  connect: (context: ClientContext) => Opened<RegisterSession<StoredValue<NoInfer<Padded>>>>,
  options: PaddingOptions<Padded> = {},
): RegisterClient<StoredValue<Padded>> {
  checkOptionNames('clients.registers()', options, ['padding']);
  return {
    workload: casRegister({ independent: true, readers: true, ...options }),
    guarantees: [NO_LOST_COMMIT],
    async client(context) {
      const session = await connect(context);
      return {
        read: async ([key]) => [key, await session.read(String(key))],
        write: async ([key, value]) => void (await session.write(String(key), value)),
        async cas([key, [from, to]]) {
          if (!(await session.cas(String(key), from, to))) throw new Refused(PRECONDITION_FAILED);
        },
        ...(session.close && { close: () => session.close!() }),
      };
    },
  };
}
