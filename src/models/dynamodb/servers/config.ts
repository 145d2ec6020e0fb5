import type { LogOptions } from 'capcheck/unstable/parts';

/** The storage nodes of a table, by region. */
export type Regions = Readonly<Record<string, readonly string[]>>;

/** Parameters that all partitions of a server share. */
export interface StorageOptions {
  readonly regions: Regions;
  /** Write capacity of a region, in writes per second. */
  readonly writesPerSecond: number;
  /** The write limit of one partition, below the capacity of its region. */
  readonly partitionWritesPerSecond: number;
  /** Number of requests in an interval after which a partition is split. */
  readonly splitAfter: number;
  /** Duration of a leader's lease. */
  readonly leaseMicros: number;
  /** Resolution of the stamps of puts. A coarse one produces ties between regions. */
  readonly stampTickMicros: number;
}

/**
 * Writes per second of a region and of one partition, of which each run draws a pair. The workload reaches both
 * limits, only that of a partition, or none.
 */
export const CAPACITIES = [
  { writesPerSecond: 10, partitionWritesPerSecond: 8 },
  { writesPerSecond: 4, partitionWritesPerSecond: 4 },
  { writesPerSecond: 1_000, partitionWritesPerSecond: 2 },
  { writesPerSecond: 1_000, partitionWritesPerSecond: 500 },
] as const;

/** Bound on the error of a storage node's clock, for the leases of leaders. */
export const CLOCK_ERROR_MICROS = 25_000;

/**
 * Durations of a leader's lease, of which each run draws one. The real one lasts a couple of seconds (Elhemali et al.,
 * section 6.2); a short one brings more failovers into a run.
 */
export const LEADER_LEASES_MICROS: readonly number[] = [720_000, 1_560_000, 1_560_000, 1_560_000];
/** Number of commands after which a snapshot replaces a partition's log. */
export const SNAPSHOT_EVERY = 24;

/** A request router's timeout for a request to the storage nodes, and for a read or merge on a single node. */
export const STORAGE_TRY_MICROS = 600_000;
export const STORAGE_READ_MICROS = 200_000;
/**
 * A router's timeout for the metadata service and for global admission control, and its interval for refreshing the
 * partition map.
 */
export const LOCATE_MICROS = 50_000;
/** Time in which a node of the metadata service answers one request. */
export const LOOK_UP_MICROS = 25_000;
export const MAP_REFRESH_MICROS = 2_000_000;
/** A router's delay before it retries a search for a partition or its leader. */
export const ROUTER_PAUSE_MICROS = 15_000;
/** Age after which a coordinator finishes another coordinator's transaction. */
export const TAKE_OVER_MICROS = 1_000_000;
/** Interval in which a leader counts requests before it decides whether to split its partition. */
export const HEAT_MICROS = 2_000_000;
/** Time that a new partition needs to write its copy. In reality, this takes minutes. */
export const COPY_MICROS = 400_000;
/**
 * Interval in which a leader looks for expired items, and its delay before it deletes them. In reality, this takes up to
 * a few days.
 */
export const EXPIRY_SCAN_MICROS = 1_000_000;
export const DELETION_MICROS = 500_000;
/** Idle time after which the SDK tests a connection before it uses it. */
export const CONNECTION_IDLE_MICROS = 500_000;
/** Timeout, number and delays of the SDK's attempts for one request. */
export const ATTEMPT_MICROS = 800_000;
export const MAX_ATTEMPTS = 4;
export const FIRST_BACK_OFF_MICROS = 25_000;
export const MAX_BACK_OFF_MICROS = 20_000_000;
/**
 * Timeout for a transaction attempt, which needs several round trips to storage nodes, and for the only attempt of a
 * non-retryable write, whose key may have moved to a new partition.
 */
export const LONG_ATTEMPT_MICROS = 1_600_000;
/** Retry quotas, of which each run draws one: the SDK's default, and one that a run is long enough to use up. */
export const RETRY_QUOTAS: readonly number[] = [500, 500, 500, 40];
/** Time for which a client caches the addresses of an endpoint. */
export const DNS_CACHE_MICROS = 2_000_000;
/** Timeout for DNS. */
export const RESOLVE_MICROS = 200_000;

/** Interval in which the control plane makes a new plan of addresses. */
export const PLAN_MICROS = 1_500_000;
/** Time in which a zone's machine applies a plan, and after which it deletes older ones. */
export const APPLY_PLAN_MICROS = 1_000_000;
export const CLEAN_UP_MICROS = 1_200_000;
/** Lifetime of a host's lease, interval of its renewal, and timeout for it. */
export const HOST_LEASE_MICROS = 3_000_000;
export const LEASE_RENEWAL_MICROS = 1_500_000;
export const LEASE_TRY_MICROS = 400_000;
/** Time in which the control plane checks a host without a valid lease, and renews a valid one. */
export const HOST_CHECK_MICROS = 200_000;
export const HOST_RENEWAL_MICROS = 2_000;
/** Time to propagate the network state of a host with a new lease, and time without it after which health checks fail. */
export const PROPAGATION_MICROS = 900_000;
export const HEALTH_GRACE_MICROS = 2_700_000;

/** Total timeout of an application for an eventually consistent read. */
export const READ_TIMEOUT_MICROS = 6_000_000;

/** Recovery objective: from two seconds after an incident, 90% of requests are answered within two seconds. */
export const OBJECTIVE = { percent: 90, withinMicros: 2_000_000, recoveryMicros: 2_000_000 } as const;

/** Replication between regions: timeout and batch size. */
export const STREAM_TRY_MICROS = 800_000;
export const STREAM_BATCH = 64;

/** Options of a partition's log. */
export function logOptions(group: string, members: readonly string[], { leaseMicros }: StorageOptions): LogOptions {
  return {
    group,
    members,
    leaseMicros,
    // The lease survives one lost heartbeat.
    heartbeatMicros: Math.ceil(0.35 * leaseMicros),
    electionMicros: Math.ceil(0.5 * leaseMicros),
    resignMicros: 1.5 * leaseMicros,
    snapshotEvery: SNAPSHOT_EVERY,
  };
}
