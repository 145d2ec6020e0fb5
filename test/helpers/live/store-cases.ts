import type { LiveKind } from '../../../src/live/fault-kinds.ts';

/** A fault of the leader, or of the named host, that lasts for some seconds. */
export type ShortFault = readonly [fault: LiveKind, seconds: number, host?: string];

/** A short run that shows the documented behaviour of one setting of a store. */
export interface StoreCase {
  readonly store: string;
  readonly setting: string;
  /** They occur one after another. A safe setting has at least those that break its unsafe counterpart. */
  readonly faults: readonly ShortFault[];
  /** The guarantee that must be violated, and the kinds of anomalies of which it must show one. None for a safe setting. */
  readonly violates?: readonly [guarantee: string, anomaly: RegExp];
  /** Runs the command without privileges. */
  readonly asNobody?: true;
}

const STALE_READ = ['linearizable-cas-register', /stale-read/] as const;
const LOST_COMMIT = ['no-lost-commit', /lost-commit/] as const;
const LOST_ELEMENT = ['set-full', /lost/] as const;
const LOST_UPDATE = /lost-update|G-single/;

const partition = (seconds: number): ShortFault => ['partition', seconds];
const crash: ShortFault = ['crash', 1];

/** The slowest come first, so that concurrent runs end at about the same time. */
export const STORE_CASES: readonly StoreCase[] = [
  { store: 'kafka', setting: 'acks-all', faults: [partition(7)] },
  { store: 'galera', setting: 'sync-wait', faults: [['partition', 4, 'n1']] },
  { store: 'mongodb', setting: 'majority', faults: [partition(5)] },
  { store: 'kafka', setting: 'acks-1', faults: [partition(7)], violates: ['no-lost-record', /lost-write|unseen/] },
  { store: 'galera', setting: 'local-reads', faults: [['partition', 4, 'n1']], violates: STALE_READ },
  { store: 'mongodb', setting: 'w1', faults: [partition(5)], violates: LOST_ELEMENT },
  { store: 'zookeeper', setting: 'write-before-read', faults: [partition(4)] },
  { store: 'galera', setting: 'repeatable-read', faults: [], violates: ['snapshot-isolation', LOST_UPDATE] },
  { store: 'mongodb', setting: 'local-reads', faults: [partition(5)], violates: ['linearizable-cas-register', /./] },
  { store: 'zookeeper', setting: 'default', faults: [partition(4)], violates: STALE_READ },
  { store: 'mongodb', setting: 'snapshot', faults: [partition(5)] },
  { store: 'nats', setting: 'sync-always', faults: [['power-loss', 1, 'n']] },
  { store: 'nats', setting: 'default', faults: [['power-loss', 1, 'n']], violates: LOST_ELEMENT },
  { store: 'redis-cluster', setting: 'wait', faults: [partition(5)] },
  { store: 'redis-cluster', setting: 'default', faults: [partition(5)], violates: LOST_ELEMENT },
  { store: 'redis', setting: 'default', faults: [partition(5)], violates: LOST_COMMIT },
  { store: 'redis', setting: 'min-replicas', faults: [partition(5)], violates: LOST_COMMIT, asNobody: true },
  { store: 'etcd', setting: 'linearizable', faults: [partition(4), crash] },
  { store: 'etcd', setting: 'serializable', faults: [partition(4)], violates: STALE_READ, asNobody: true },
  { store: 'postgres', setting: 'synchronous-standby', faults: [['fail-over', 2]], asNobody: true },
  { store: 'postgres', setting: 'asynchronous-standby', faults: [['fail-over', 2]], violates: LOST_COMMIT },
  { store: 'postgres', setting: 'serializable', faults: [['crash', 2, 'db']] },
  { store: 'mariadb', setting: 'serializable', faults: [['crash', 2, 'db']] },
  { store: 'mariadb', setting: 'snapshot', faults: [['crash', 2, 'db']], asNobody: true },
  { store: 'mariadb', setting: 'repeatable-read', faults: [], violates: ['snapshot-isolation', LOST_UPDATE] },
  { store: 'postgres', setting: 'repeatable-read', faults: [], violates: ['serializable', /G2-item/] },
  { store: 'postgres', setting: 'read-committed', faults: [], violates: ['serializable', LOST_UPDATE] },
];
