import { defineSetting, type SettingClaim, type StoreSetting } from '../bundled/defaults.ts';
import type { SqlListOptions } from '../clients/sql.ts';
import type { ServerSettings } from '../command-store.ts';
import { mysqlLists, SERVER_LIMITS } from './client.ts';
import { mariadb } from './mariadb.ts';

const REPEATABLE_READ: SqlListOptions = { level: 'repeatable read', isolation: 'snapshot-isolation' };
/** Without a synced binary log, InnoDB shows a commit to readers before it is durable, and a crash can then undo it. */
const BINARY_LOG = { 'log-bin': 'binlog', 'sync-binlog': 1 };

function setting(settings: ServerSettings, options: SqlListOptions, claim: SettingClaim): StoreSetting {
  return defineSetting('mariadb', 1_500, {
    ...claim,
    // MariaDB syncs a new binary log file but not its folder, so it needs a file system with stronger guarantees than
    // `posix`.
    fileSystem: 'safe-append',
    nodes: { db: mariadb({ settings: { ...SERVER_LIMITS, ...BINARY_LOG, ...settings } }) },
    ...mysqlLists('db', options),
  });
}

export const serializable: StoreSetting = setting(
  {},
  { isolation: 'strict-serializable' },
  {
    description: 'one server, serializable transactions',
    expect: 'holds',
  },
);

export const snapshot: StoreSetting = setting({ 'innodb-snapshot-isolation': 'ON' }, REPEATABLE_READ, {
  description: 'repeatable read with `innodb_snapshot_isolation` (MariaDB 10.6.18 or later)',
  expect: 'holds',
});

// With `loose`, servers that predate the option ignore it.
export const repeatableRead: StoreSetting = setting({ 'loose-innodb-snapshot-isolation': 'OFF' }, REPEATABLE_READ, {
  description: 'repeatable read without `innodb_snapshot_isolation` allows lost updates',
  expect: 'violated',
});

export default serializable;
