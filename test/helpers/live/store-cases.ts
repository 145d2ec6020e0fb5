import type { LiveKind } from '../../../src/services/live/doctor.ts';

/** A fault of the leader, or of the named host, that lasts for some seconds. */
export type ShortFault = readonly [fault: LiveKind, seconds: number, host?: string];

/** A short run that shows the documented behaviour of one variant of a store. */
export interface StoreCase {
  readonly store: string;
  readonly variant: string;
  /** They occur one after another. A safe variant has at least those that break its unsafe counterpart. */
  readonly faults: readonly ShortFault[];
  /** The guarantee that must be violated, and the kinds of anomalies of which it must show one. None for a safe variant. */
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

/** A safe and an unsafe variant of a cluster and of a single server, which each change must pass. */
export const MAIN_STORE_CASES: readonly StoreCase[] = [
  { store: 'etcd', variant: 'serializable', faults: [partition(4)], violates: STALE_READ, asNobody: true },
  { store: 'postgres', variant: 'serializable', faults: [['crash', 2, 'db']] },
];

/** The slowest come first, so that concurrent runs end at about the same time. */
export const OTHER_STORE_CASES: readonly StoreCase[] = [
  { store: 'kafka', variant: 'acks-all', faults: [partition(7)] },
  { store: 'galera', variant: 'sync-wait', faults: [['partition', 4, 'n1']] },
  { store: 'mongodb', variant: 'majority', faults: [partition(5)] },
  { store: 'kafka', variant: 'acks-1', faults: [partition(7)], violates: ['no-lost-record', /lost-write|unseen/] },
  { store: 'galera', variant: 'local-reads', faults: [['partition', 4, 'n1']], violates: STALE_READ },
  { store: 'mongodb', variant: 'w1', faults: [partition(5)], violates: LOST_ELEMENT },
  { store: 'zookeeper', variant: 'write-before-read', faults: [partition(4)] },
  { store: 'galera', variant: 'repeatable-read', faults: [], violates: ['snapshot-isolation', LOST_UPDATE] },
  { store: 'mongodb', variant: 'local-reads', faults: [partition(5)], violates: ['linearizable-cas-register', /./] },
  { store: 'zookeeper', variant: 'default', faults: [partition(4)], violates: STALE_READ },
  { store: 'mongodb', variant: 'snapshot', faults: [partition(5)] },
  { store: 'nats', variant: 'sync-always', faults: [['power-loss', 1, 'n']] },
  { store: 'nats', variant: 'default', faults: [['power-loss', 1, 'n']], violates: LOST_ELEMENT },
  { store: 'redis-cluster', variant: 'wait', faults: [partition(5)] },
  { store: 'redis-cluster', variant: 'default', faults: [partition(5)], violates: LOST_ELEMENT },
  { store: 'redis', variant: 'default', faults: [partition(5)], violates: LOST_COMMIT },
  { store: 'redis', variant: 'min-replicas', faults: [partition(5)], violates: LOST_COMMIT, asNobody: true },
  { store: 'postgres', variant: 'synchronous-standby', faults: [['fail-over', 2]], asNobody: true },
  { store: 'postgres', variant: 'asynchronous-standby', faults: [['fail-over', 2]], violates: LOST_COMMIT },
  { store: 'etcd', variant: 'linearizable', faults: [partition(4), crash] },
  { store: 'postgres', variant: 'read-committed', faults: [], violates: ['serializable', LOST_UPDATE] },
  { store: 'mariadb', variant: 'serializable', faults: [['crash', 2, 'db']] },
  { store: 'mariadb', variant: 'snapshot', faults: [['crash', 2, 'db']], asNobody: true },
  { store: 'mariadb', variant: 'repeatable-read', faults: [], violates: ['snapshot-isolation', LOST_UPDATE] },
  { store: 'postgres', variant: 'repeatable-read', faults: [], violates: ['serializable', /G2-item/] },
];
