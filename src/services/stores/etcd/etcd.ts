import type { NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { commandStore, formatFlags, type StoreOptions } from '../command-store.ts';
import { etcdFaults, JOINING } from './faults.ts';
import { CLIENT_PORT, findLeader, PEER_PORT, peerUrlOf, post } from './gateway.ts';

/**
 * An etcd cluster on port 2379, with three hosts by default. `settings` are passed to `etcd` as flags.
 *
 * @experimental
 * @example
 * ```ts
 * import { etcd } from 'capcheck';
 *
 * const nodes = { db: etcd({ count: 5, settings: { 'snapshot-count': 100 } }) };
 * ```
 */
export function etcd(options: StoreOptions = {}): NodeDefinition {
  return commandStore('etcd', options, {
    argv: ({ host: { name, bind, address }, hosts, mode }) => [
      ...['etcd', '--name', name, '--data-dir', 'data', '--logger', 'zap', '--log-level', 'warn'],
      ...['--listen-client-urls', `http://${bind}:${CLIENT_PORT}`],
      ...['--advertise-client-urls', `http://${address}:${CLIENT_PORT}`],
      ...['--listen-peer-urls', `http://${bind}:${PEER_PORT}`],
      ...['--initial-advertise-peer-urls', `http://${address}:${PEER_PORT}`],
      ...['--initial-cluster', hosts.map((peer) => `${peer.name}=${peerUrlOf(peer)}`).join()],
      ...formatFlags(options.settings),
      ...(mode === JOINING ? ['--initial-cluster-state', 'existing'] : []),
    ],
    requires: [{ program: 'etcd', install: 'apt-get install etcd-server' }],
    ready: ({ host }) => post(host.name, 'kv/range', { key: btoa('x') }),
    leader: findLeader,
    faults: etcdFaults(options.count ?? 3),
  });
}
