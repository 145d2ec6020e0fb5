import type { IsolationLevel } from '../../checkers/isolation/level.ts';
import { type Claim, defineSetting, type Setting, withTables } from '../bundled/defaults.ts';
import { lists } from '../bundled/lists.ts';
import type { ServerSettings } from '../command-store.ts';
import { createTables, LIMITS, listClient } from './client.ts';
import { mariadb } from './mariadb.ts';

function setting(settings: ServerSettings, isolation: IsolationLevel, claim: Claim): Setting {
  return defineSetting('mariadb', 1_500, {
    ...claim,
    ...lists(isolation),
    nodes: { db: withTables(mariadb({ settings: { ...LIMITS, ...settings } }), createTables) },
    client: ({ home }) => listClient(home('db')),
  });
}

export const serializable: Setting = setting({ 'transaction-isolation': 'serializable' }, 'strict-serializable', {
  description: 'one server, serializable transactions',
  expect: 'holds',
});

export const snapshot: Setting = setting({ 'innodb-snapshot-isolation': 'ON' }, 'snapshot-isolation', {
  description: 'repeatable read with `innodb_snapshot_isolation` (MariaDB 10.6.18 or later)',
  expect: 'holds',
});

// With `loose`, servers that predate the option ignore it.
export const repeatableRead: Setting = setting({ 'loose-innodb-snapshot-isolation': 'OFF' }, 'snapshot-isolation', {
  description: 'repeatable read without `innodb_snapshot_isolation` allows lost updates',
  expect: 'violated',
});

export default serializable;
