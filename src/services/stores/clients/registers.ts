import { NO_LOST_COMMIT } from '../../../checkers/commits/no-lost-commit.ts';
import { show } from '../../../history/history-error.ts';
import { checkOptionNames } from '../../../support/unknown-name-error.ts';
import {
  casRegister,
  type CasRegisterCalls,
  type Keyed,
  PRECONDITION_FAILED,
} from '../../../workloads/catalogue/registers.ts';
import type { PaddingOptions, StoredValue } from '../../../workloads/padding.ts';
import { Refused } from '../../definition/clients/client-errors.ts';
import { InvalidResultError } from '../../definition/tests/service-error.ts';
import type { ClientContext, OpenReplica, ReplicaContext } from '../../definition/tests/test-definition.ts';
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
  /**
   * Writes `to` if the key has the value `from`, and returns whether it did. `false` claims that the key had another
   * value, which is checked. If the store declines for another reason, such as contention, throw `Refused`.
   */
  cas(key: string, from: Value, to: Value): Promise<boolean>;
  /** If defined, the connection is closed and replaced after an error or a timeout. */
  close?(): unknown;
}

/**
 * Reads one host's local state, without asking the others.
 *
 * @experimental
 */
export interface RegisterReplica<Value = number> extends Pick<RegisterSession<Value>, 'read' | 'close'> {
  /** Returns any JSON data that must be the same on all replicas, such as a checksum. */
  state?(): unknown;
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
 *   ...clients.registers(
 *     ({ home }) => ({
 *       read: (key) => http.get<number | null>(`http://${home('db')}:8000/${key}`),
 *       write: (key, value) => http.put(`http://${home('db')}:8000/${key}`, { value }),
 *       cas: (key, from, to) => http.patch<boolean>(`http://${home('db')}:8000/${key}`, { from, to }),
 *     }),
 *     { replicas: { db: ({ host }) => ({ read: (key) => http.get(`http://${host}:8000/${key}?local`) }) } },
 *   ),
 * });
 * ```
 */
export function registers<Padded extends boolean | number = false>(
  connect: (context: ClientContext) => Opened<RegisterSession<StoredValue<NoInfer<Padded>>>>,
  options: PaddingOptions<Padded> & {
    /** By role: opens a replica, or returns null for a host without data. At the end of a run, all must agree. */
    readonly replicas?: Readonly<
      Record<string, (context: ReplicaContext) => Opened<RegisterReplica<StoredValue<NoInfer<Padded>>> | null>>
    >;
  } = {},
): RegisterClient<StoredValue<Padded>> {
  checkOptionNames('clients.registers()', options, ['padding', 'replicas']);
  const { replicas, ...padding } = options;
  const rejections = { [PRECONDITION_FAILED]: 'mismatch' };
  return {
    workload: casRegister({ independent: true, readers: true, rejections, ...padding }),
    guarantees: [NO_LOST_COMMIT],
    async client(context) {
      const session = await connect(context);
      return {
        ...reading(session),
        write: async ([key, value]) => void (await session.write(String(key), value)),
        async cas([key, [from, to]]) {
          const isSwapped: unknown = await session.cas(String(key), from, to);
          if (isSwapped === false) throw new Refused(PRECONDITION_FAILED);
          if (isSwapped !== true)
            throw new InvalidResultError(`clients.registers(): cas must return true or false, not ${show(isSwapped)}.`);
        },
      };
    },
    ...(replicas && {
      replicas: Object.fromEntries(Object.entries(replicas).map(([role, open]) => [role, asReplica(role, open)])),
    }),
  };
}

function asReplica<Value>(
  role: string,
  open: (context: ReplicaContext) => Opened<RegisterReplica<Value> | null>,
): OpenReplica<CasRegisterCalls<true, Value>> {
  if (typeof open !== 'function')
    throw new TypeError(
      `clients.registers(): "replicas.${role}" must be a function, such as ({ host }) => ({ read }).`,
    );
  return async (context) => {
    const replica = await open(context);
    // Without `read`, there is nothing to adapt. The runner checks the result, and reports a misspelt name.
    if (typeof replica?.read !== 'function') return replica as never;
    return { ...reading(replica), ...(replica.state && { state: () => replica.state!() }) };
  };
}

function reading<Value>(session: RegisterReplica<Value>) {
  return {
    read: async ([key]: Keyed<true, null>) => [key, await session.read(String(key))] as const,
    ...(session.close && { close: () => session.close!() }),
  };
}
