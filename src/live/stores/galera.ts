import type * as Mysql from 'mysql2/promise';
import { command, defineTest, type NodeDefinition, Refused } from '../../service/index.ts';
import { outcomeOf } from '../client-errors.ts';
import type { Argv } from '../live-role.ts';
import { type Claim, defaults, requireNamespaces, type Setting } from './defaults.ts';
import { lists, type Step, transact } from './lists.ts';
import {
  connect,
  createTables,
  prepare,
  query,
  REQUIREMENTS,
  serverArgv,
  sessionOf,
  valueOf,
} from './mariadb-connection.ts';
import { registerFunctions, REGISTERS } from './registers.ts';
import { messageOf } from './requests.ts';

const PROVIDER = '/usr/lib/galera/libgalera_smm.so';
const ELECTION_MILLIS = 3_000;
const STATE =
  "select variable_value from information_schema.global_status where variable_name = 'wsrep_local_state_comment'";

/** A node that is silent for two seconds is removed, instead of five. */
const PROVIDER_OPTIONS = [
  ...['gcache.size=32M', 'evs.keepalive_period=PT0.5S', 'evs.join_retrans_period=PT0.5S'],
  ...['evs.suspect_timeout=PT2S', 'evs.inactive_timeout=PT4S', 'evs.install_timeout=PT3S'],
].join(';');

function servers(options: Argv): NodeDefinition {
  return command(
    ({ host, hosts, isFirstStart }) => [
      ...serverArgv(host),
      ...['--binlog-format=row', '--innodb-autoinc-lock-mode=2', '--wsrep-on=ON', `--wsrep-provider=${PROVIDER}`],
      ...[`--wsrep-node-name=${host.name}`, `--wsrep-node-address=${host.address}`],
      `--wsrep-provider-options=${PROVIDER_OPTIONS}`,
      `--wsrep-cluster-address=gcomm://${hosts.map(({ address }) => address).join()}`,
      // After a restart, this flag would found a second cluster.
      ...(isFirstStart && host.name === hosts[0]!.name ? ['--wsrep-new-cluster'] : []),
      ...options,
    ],
    {
      count: 3,
      cwd: 'data',
      refusesRoot: true,
      requires: [
        ...REQUIREMENTS,
        { program: PROVIDER, install: 'apt-get install galera-4' },
        { program: 'rsync', install: 'apt-get install rsync' },
      ],
      prepare(context) {
        requireNamespaces(context);
        return prepare(context);
      },
      ready: async ({ host }) => (await query(host.name, STATE)) === 'Synced',
      setUp: createTables,
    },
  );
}

/** Whether an update changed a row. After a conflict with another node, the connection remains usable. */
async function update(db: Mysql.Connection, sql: string, values: unknown[]): Promise<boolean> {
  try {
    return (await db.query<Mysql.ResultSetHeader>(sql, values))[0].affectedRows === 1;
  } catch (error) {
    throw outcomeOf(error) === 'fail' ? new Refused(messageOf(error)) : error;
  }
}

/** @param syncWait the statements that first wait for the node to catch up, as a bit mask */
function onRegisters(syncWait: number, claim: Claim): Setting {
  return defineTest({
    ...defaults(ELECTION_MILLIS),
    ...claim,
    ...REGISTERS,
    nodes: { n: servers([`--wsrep-sync-wait=${syncWait}`]) },
    async client({ home }) {
      const db = await connect(home('n'));
      const functions = registerFunctions({
        read: (key) => valueOf(db, 'select value from test.registers where id = ?', [key]) as Promise<number | null>,
        async write(key, value) {
          if (!(await update(db, 'update test.registers set value = ? where id = ?', [value, key])))
            throw new Error(`the row ${key} is missing`);
        },
        cas: (key, from, to) =>
          update(db, 'update test.registers set value = ? where id = ? and value = ?', [to, key, from]),
      });
      return { ...functions, close: () => db.destroy() };
    },
  });
}

export const syncWait: Setting = onRegisters(7, {
  description: 'with `wsrep_sync_wait`, a node applies all earlier writes before a statement',
  expect: 'holds',
});

export const localReads: Setting = onRegisters(0, {
  description: "each node serves reads from its local state, Galera's default",
  expect: 'violated',
});

export const repeatableRead: Setting = defineTest({
  ...defaults(ELECTION_MILLIS),
  description: 'repeatable read allows lost updates between transactions on the same node',
  expect: 'violated',
  ...lists('snapshot-isolation'),
  nodes: { n: servers(['--loose-innodb-snapshot-isolation=OFF']) },
  async client({ home }) {
    const db = await connect(home('n'));
    return { txn: (steps: readonly Step[]) => transact(sessionOf(db), steps), close: () => db.destroy() };
  },
});

export default syncWait;
