import { command, defineTest } from '../../service/index.ts';
import { type Claim, defaults, type Setting } from './defaults.ts';
import { registerFunctions, REGISTERS } from './registers.ts';
import { classified, findHost } from './requests.ts';

const CLIENT_PORT = 2379;
const PEER_PORT = 2380;
const encode = (value: unknown): string => Buffer.from(String(value)).toString('base64');
const decode = (text: string): number => Number(Buffer.from(text, 'base64').toString());

interface Reply {
  readonly kvs?: readonly { readonly value: string }[];
  readonly succeeded?: boolean;
  readonly leader?: string;
  readonly header: { readonly member_id: string };
}

/** Sends a request to etcd's JSON gateway, which needs no client library. */
async function post(host: string, path: string, body: object): Promise<Reply> {
  // Without redirects there is only one request, so the cause of an error shows whether it was sent.
  const request = { method: 'POST', body: JSON.stringify(body), redirect: 'manual' } as const;
  const sent = fetch(`http://${host}:${CLIENT_PORT}/v3/${path}`, request);
  const response = await classified(sent.catch((error: Error) => Promise.reject(error.cause ?? error)));
  if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
  return (await response.json()) as Reply;
}

const server = command(
  ({ host: { name, bind, address }, hosts }) => [
    ...['etcd', '--name', name, '--data-dir', 'data', '--logger', 'zap', '--log-level', 'warn'],
    ...['--listen-client-urls', `http://${bind}:${CLIENT_PORT}`],
    ...['--advertise-client-urls', `http://${address}:${CLIENT_PORT}`],
    ...['--listen-peer-urls', `http://${bind}:${PEER_PORT}`],
    ...['--initial-advertise-peer-urls', `http://${address}:${PEER_PORT}`],
    ...['--initial-cluster', hosts.map((peer) => `${peer.name}=http://${peer.address}:${PEER_PORT}`).join()],
  ],
  {
    count: 3,
    cwd: 'data',
    requires: [{ program: 'etcd', install: 'apt-get install etcd-server' }],
    ready: ({ host }) => post(host.name, 'kv/range', { key: encode('x') }),
    leader: ({ hosts }) =>
      findHost(hosts, async (host) => {
        const { leader, header } = await post(host, 'maintenance/status', {});
        return leader === header.member_id;
      }),
  },
);

function setting(isLocal: boolean, claim: Claim): Setting {
  return defineTest({
    ...defaults(2_000),
    ...claim,
    ...REGISTERS,
    nodes: { n: server },
    client({ home }) {
      const host = home('n');
      return registerFunctions({
        async read(key) {
          const { kvs } = await post(host, 'kv/range', { key: encode(key), serializable: isLocal });
          return kvs?.[0] === undefined ? null : decode(kvs[0].value);
        },
        write: (key, value) => post(host, 'kv/put', { key: encode(key), value: encode(value) }),
        async cas(key, from, to) {
          const compare = [{ key: encode(key), target: 'VALUE', value: encode(from) }];
          const success = [{ requestPut: { key: encode(key), value: encode(to) } }];
          return (await post(host, 'kv/txn', { compare, success })).succeeded === true;
        },
      });
    },
  });
}

export const linearizable: Setting = setting(false, {
  description: 'reads go through the leader and a quorum',
  expect: 'holds',
});

export const serializable: Setting = setting(true, {
  description: 'each node serves reads from its local state',
  expect: 'violated',
});

export default linearizable;
