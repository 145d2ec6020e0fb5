import { defineSetting, type SettingClaim, type StoreSetting } from '../bundled/defaults.ts';
import { readingLocally } from '../clients/database-client.ts';
import type { ServerSettings } from '../command-store.ts';
import { mysqlLists, mysqlRegisters, SERVER_LIMITS } from '../mariadb/client.ts';
import { galera } from './galera.ts';

const ELECTION_MILLIS = 3_000;

const cluster = (settings: ServerSettings) => galera({ settings: { ...SERVER_LIMITS, ...settings } });

/** @param syncWait the statements that first wait for the node to catch up, as a bit mask */
function onRegisters(syncWait: number, claim: SettingClaim): StoreSetting {
  return defineSetting('galera', ELECTION_MILLIS, {
    ...claim,
    ...mysqlRegisters('n'),
    replicas: readingLocally('n', 'read', mysqlRegisters('n', { onConnect: ['set wsrep_sync_wait = 0'] })),
    nodes: { n: cluster({ 'wsrep-sync-wait': syncWait }) },
  });
}

export const syncWait: StoreSetting = onRegisters(7, {
  description: 'with `wsrep_sync_wait`, a node applies all earlier writes before a statement',
  expect: 'holds',
});

export const localReads: StoreSetting = onRegisters(0, {
  description: "each node serves reads from its local state, Galera's default",
  expect: 'violated',
});

export const repeatableRead: StoreSetting = defineSetting('galera', ELECTION_MILLIS, {
  description: 'repeatable read allows lost updates between transactions on the same node',
  expect: 'violated',
  ...mysqlLists('n', { level: 'repeatable read', isolation: 'snapshot-isolation' }),
  replicas: readingLocally('n', 'txn', mysqlLists('n')),
  nodes: { n: cluster({ 'loose-innodb-snapshot-isolation': 'OFF' }) },
});

export default syncWait;
