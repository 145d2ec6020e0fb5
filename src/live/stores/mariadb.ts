import { command, defineTest } from '../../service/index.ts';
import type { Argv } from '../live-role.ts';
import { type Claim, defaults, type Setting } from './defaults.ts';
import { lists, type Step, transact } from './lists.ts';
import { connect, createTables, prepare, query, REQUIREMENTS, serverArgv, sessionOf } from './mariadb-connection.ts';

function setting(options: Argv, isolation: string, claim: Claim): Setting {
  const server = command(({ host }) => [...serverArgv(host), ...options], {
    cwd: 'data',
    refusesRoot: true,
    requires: REQUIREMENTS,
    prepare,
    ready: ({ host }) => query(host.name, 'select 1'),
    setUp: createTables,
  });
  return defineTest({
    ...defaults(1_500),
    ...claim,
    ...lists(isolation),
    nodes: { db: server },
    async client({ home }) {
      const db = await connect(home('db'));
      return { txn: (steps: readonly Step[]) => transact(sessionOf(db), steps), close: () => db.destroy() };
    },
  });
}

export const serializable: Setting = setting(['--transaction-isolation=serializable'], 'strict-serializable', {
  description: 'one server, serializable transactions',
  expect: 'holds',
});

export const snapshot: Setting = setting(['--innodb-snapshot-isolation=ON'], 'snapshot-isolation', {
  description: 'repeatable read with `innodb_snapshot_isolation` (MariaDB 10.6.18 or later)',
  expect: 'holds',
});

// With `loose`, servers that predate the option ignore it.
export const repeatableRead: Setting = setting(['--loose-innodb-snapshot-isolation=OFF'], 'snapshot-isolation', {
  description: 'repeatable read without `innodb_snapshot_isolation` allows lost updates',
  expect: 'violated',
});

export default serializable;
