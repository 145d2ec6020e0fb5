import { defineStore, type LiveNode, type Store } from '../store.ts';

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
async function post({ address }: LiveNode, path: string, body: object): Promise<Reply> {
  const url = `http://${address}:${CLIENT_PORT}/v3/${path}`;
  // Without redirects there is only one request, so the cause of an error shows whether it was sent.
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), redirect: 'manual' }).catch(
    (error: Error) => Promise.reject(new Error(error.message, { cause: error.cause })),
  );
  if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
  return (await response.json()) as Reply;
}

export const ETCD: Store = defineStore({
  name: 'etcd',
  electionMillis: 2_000,
  requires: [{ program: 'etcd', install: 'apt-get install etcd-server' }],
  settings: {
    linearizable: { description: 'reads go through the leader and a quorum (the default)', expect: 'holds' },
    serializable: { description: 'each node serves reads from its local state', expect: 'violated' },
  },
  command: ({ name, bind, address }, nodes) => ({
    run: 'etcd',
    args: [
      ...['--name', name, '--data-dir', 'data', '--log-level', 'warn'],
      ...['--listen-client-urls', `http://${bind}:${CLIENT_PORT}`],
      ...['--advertise-client-urls', `http://${address}:${CLIENT_PORT}`],
      ...['--listen-peer-urls', `http://${bind}:${PEER_PORT}`],
      ...['--initial-advertise-peer-urls', `http://${address}:${PEER_PORT}`],
      ...['--initial-cluster', nodes.map((node) => `${node.name}=http://${node.address}:${PEER_PORT}`).join()],
    ],
  }),
  async leader(nodes) {
    for (const node of nodes) {
      const status = await post(node, 'maintenance/status', {}).catch(() => undefined);
      if (status?.leader !== undefined && status.leader === status.header.member_id) return node.name;
    }
    return undefined;
  },
  async connect(node, _nodes, setting) {
    await post(node, 'kv/range', { key: encode('x') });
    return {
      async read(key) {
        const { kvs } = await post(node, 'kv/range', { key: encode(key), serializable: setting === 'serializable' });
        return kvs?.[0] === undefined ? null : decode(kvs[0].value);
      },
      write: (key, value) => post(node, 'kv/put', { key: encode(key), value: encode(value) }),
      async cas(key, from, to) {
        const compare = [{ key: encode(key), target: 'VALUE', value: encode(from) }];
        const success = [{ requestPut: { key: encode(key), value: encode(to) } }];
        return (await post(node, 'kv/txn', { compare, success })).succeeded === true;
      },
    };
  },
});
