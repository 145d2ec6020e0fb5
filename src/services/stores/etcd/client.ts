import type { ClientContext } from '../../definition/tests/test-definition.ts';
import { type ConnectionOptions, type HostChoice, hostChoice, readingLocally } from '../clients/database-client.ts';
import { type RegisterClient, registers, type RegisterSession } from '../clients/registers.ts';
import { post } from './gateway.ts';

/** @experimental */
export interface EtcdClientOptions extends ConnectionOptions {
  /** Whether a member serves reads from its local state. Default: false. */
  readonly serializable?: boolean;
}

const encode = (value: string | number): string => btoa(String(value));

/**
 * Checks that keys are linearizable and that the members agree, over the JSON gateway of etcd's API.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, defineTest, etcd } from 'capcheck';
 *
 * export default defineTest({ nodes: { db: etcd({ count: 5 }) }, ...clients.etcdRegisters('db') });
 * ```
 */
export function etcdRegisters(role: string, options: EtcdClientOptions = {}): RegisterClient<string> {
  const hostOf = hostChoice('etcdRegisters', role, options, ['serializable']);
  const replicas = readingLocally(
    role,
    'read',
    connecting(({ home }) => home(role), { ...options, serializable: true }),
  );
  return { ...connecting(hostOf, options), replicas };
}

function connecting(hostOf: HostChoice, options: EtcdClientOptions): RegisterClient<string> {
  const { port, serializable = false } = options;
  const connect = async (context: ClientContext): Promise<RegisterSession<string>> => {
    const host = await hostOf(context);
    return {
      async read(key) {
        const { kvs } = await post(host, 'kv/range', { key: encode(key), serializable }, port);
        return kvs?.[0] === undefined ? null : atob(kvs[0].value);
      },
      write: (key, value) => post(host, 'kv/put', { key: encode(key), value: encode(value) }, port),
      async cas(key, from, to) {
        const compare = [{ key: encode(key), target: 'VALUE', value: encode(from) }];
        const success = [{ requestPut: { key: encode(key), value: encode(to) } }];
        return (await post(host, 'kv/txn', { compare, success }, port)).succeeded === true;
      },
      // There is no connection to close. Defining `close` just makes the client choose its host again after an error.
      ...(options.host && { close: () => undefined }),
    };
  };
  return registers(connect, { padding: true });
}
