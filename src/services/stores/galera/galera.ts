import { defineNode, implementationOf, type NodeDefinition } from '../../definition/nodes/node-definition.ts';
import { NotSimulatedError } from '../../definition/tests/service-error.ts';
import { commandStore, formatFlags, requireNamespaces, type StoreOptions } from '../command-store.ts';
import { query } from '../mariadb/connection.ts';
import { createData, REQUIRED_PROGRAMS, serverArgv } from '../mariadb/mariadb.ts';
import { mysqlProtocol } from '../mariadb/protocol.ts';

const PROVIDER = '/usr/lib/galera/libgalera_smm.so';
const STATE =
  "select variable_value from information_schema.global_status where variable_name = 'wsrep_local_state_comment'";

/** Evict a silent node after two seconds instead of the default five. */
const PROVIDER_OPTIONS = [
  'gcache.size=32M',
  'evs.keepalive_period=PT0.5S',
  'evs.join_retrans_period=PT0.5S',
  'evs.suspect_timeout=PT2S',
  'evs.inactive_timeout=PT4S',
  'evs.install_timeout=PT3S',
].join(';');

function refuseSimulation(): never {
  throw new NotSimulatedError('cannot simulate galera(): its state transfer needs "ps" and "ss".');
}

/**
 * A Galera cluster, for live runs with network namespaces. Each of its hosts, three by default, is like a
 * `mariadb()` on port 3306 and accepts writes.
 *
 * @experimental
 * @example
 * ```ts
 * import { galera } from 'capcheck';
 *
 * const nodes = { db: galera({ settings: { 'wsrep-sync-wait': 7 } }) };
 * ```
 */
export function galera(options: StoreOptions = {}): NodeDefinition {
  const store = commandStore('galera', options, {
    argv: ({ host, hosts, isFirstStart }) => [
      ...serverArgv(host),
      '--binlog-format=row',
      '--innodb-autoinc-lock-mode=2',
      '--wsrep-on=ON',
      `--wsrep-provider=${PROVIDER}`,
      `--wsrep-node-name=${host.name}`,
      `--wsrep-node-address=${host.address}`,
      `--wsrep-provider-options=${PROVIDER_OPTIONS}`,
      `--wsrep-cluster-address=gcomm://${hosts.map(({ address }) => address).join()}`,
      // Pass this flag only on the first start. After a restart, it would bootstrap a second cluster.
      ...(isFirstStart && host.name === hosts[0]!.name ? ['--wsrep-new-cluster'] : []),
      ...formatFlags(options.settings),
    ],
    refusesRoot: true,
    protocol: mysqlProtocol,
    // Without a primary component, the cluster must be bootstrapped by hand.
    assumesSingleFaults: true,
    requires: [
      ...REQUIRED_PROGRAMS,
      { program: PROVIDER, install: 'apt-get install galera-4' },
      { program: 'rsync', install: 'apt-get install rsync' },
    ],
    prepare(context) {
      requireNamespaces(context);
      return createData(context);
    },
    ready: async ({ host }) => (await query(host.name, STATE)) === 'Synced',
  });
  return defineNode({ ...implementationOf(store), supervised: { processes: refuseSimulation } });
}
