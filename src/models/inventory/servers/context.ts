import { boundedClock, type LogOwner, type NotLeading, ReplicatedLog } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import type { Catalogue } from './catalogue.ts';
import { CLOCK_ERROR_MICROS } from './config.ts';
import type { InventoryMessage } from './messages.ts';

/** Duration of the leader leases for the stock and the locks. */
const LEADER_LEASE_MICROS = 800_000;
/** A third of the lease, so that the lease survives a lost heartbeat. */
const HEARTBEAT_MICROS = 270_000;
const ELECTION_MICROS = 450_000;

export interface ExpiryConfig {
  /** The clock error that the store allows for when it decides whether a reservation has expired. */
  readonly clockErrorMicros: number;
}

/** A server's host and configuration. */
export interface Context extends ExpiryConfig {
  readonly host: Host<InventoryMessage>;
  readonly stores: readonly string[];
  readonly shops: readonly string[];
  /** Extra shops that run only when the load is high. */
  readonly spares: readonly string[];
  readonly catalogue: Catalogue;
  readonly lockLeaseMicros: number;
}

export interface StoreContext extends Context {
  /**
   * Returns when the stock log and the lock log next need a leader, which is shortly before the next reservation
   * expires.
   */
  nextWorkAt(): number;
}

/** Creates this server's replica of the stock log or the lock log. */
export function openLog({ host, stores, nextWorkAt }: StoreContext, group: string, owner: LogOwner): ReplicatedLog {
  const timing = {
    leaseMicros: LEADER_LEASE_MICROS,
    heartbeatMicros: HEARTBEAT_MICROS,
    electionMicros: ELECTION_MICROS,
  };
  const options = { group, members: stores, ...timing, nextWorkAt };
  return new ReplicatedLog(host, boundedClock(host, CLOCK_ERROR_MICROS), options, owner);
}

export function notLeading({ host, leaderHint = host.name }: ReplicatedLog): NotLeading {
  return { status: 'not-leading', leader: leaderHint === host.name ? null : leaderHint };
}
