import type { ClientContext } from '../../definition/tests/test-definition.ts';
import { defineSetting, type SettingClaim, type StoreSetting, withPackage } from '../bundled/defaults.ts';
import { readingLocally } from '../clients/database-client.ts';
import type { SqlListOptions } from '../clients/sql.ts';
import type { StoreOptions } from '../command-store.ts';
import { findHost } from '../requests.ts';
import { postgresLists } from './client.ts';
import { isPostgresPrimary } from './live.ts';
import { postgres } from './postgres.ts';

const SETTINGS = {
  shared_buffers: '16MB',
  deadlock_timeout: '20ms',
  lock_timeout: '1s',
  // Without this timeout, a partitioned client would keep its locks.
  idle_in_transaction_session_timeout: '3s',
};
const SYNCHRONOUS = { synchronous_standby_names: 'ANY 1 (*)' };
/** A standby refuses serializable transactions. */
const ON_STANDBY: SqlListOptions = { level: 'repeatable read', isolation: 'snapshot-isolation' };

async function findPrimary({ hosts }: ClientContext): Promise<string> {
  const primary = await findHost(hosts('db'), isPostgresPrimary);
  if (primary === undefined) throw new Error('no node accepts writes');
  return primary;
}

function setting(
  { count = 1, settings }: StoreOptions,
  level: Required<SqlListOptions>['level'],
  claim: SettingClaim,
): StoreSetting {
  const isReplicated = count > 1;
  const db = postgres({ count, settings: { ...SETTINGS, ...settings } });
  return defineSetting('postgres', 1_500, {
    ...claim,
    nodes: { db: withPackage(db, 'pg') },
    ...(isReplicated
      ? {
          ...postgresLists('db', { level, isolation: 'strict-serializable', host: findPrimary }),
          replicas: readingLocally('db', 'txn', postgresLists('db', ON_STANDBY)),
          faults: ['fail-over'],
        }
      : postgresLists('db', { level, isolation: 'serializable' })),
  });
}

export const serializable: StoreSetting = setting({}, 'serializable', {
  description: 'one server, serializable transactions',
  expect: 'holds',
});

export const repeatableRead: StoreSetting = setting({}, 'repeatable read', {
  description: 'repeatable read is snapshot isolation, which allows write skew',
  expect: 'violated',
});

export const readCommitted: StoreSetting = setting({}, 'read committed', {
  description: "read committed, PostgreSQL's default, allows lost updates",
  expect: 'violated',
});

export const synchronousStandby: StoreSetting = setting({ count: 3, settings: SYNCHRONOUS }, 'serializable', {
  description: 'a commit waits for one of two standbys, and the primary is lost',
  expect: 'holds',
});

export const asynchronousStandby: StoreSetting = setting({ count: 3 }, 'serializable', {
  description: 'commits do not wait for a standby, and the primary is lost',
  expect: 'violated',
});

export default serializable;
