import type { Detours, IntervalClock, ReplicatedLog } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import type { LockOwner, LockTable } from './lock-table.ts';
import type { GroupRequest, LockedRead, SpannerMessage } from './messages.ts';
import type { Command, Offspring, Tablet, Write } from './tablet.ts';

/** The services that a server provides to its replicas. */
export interface ReplicaEnvironment {
  readonly host: Host<SpannerMessage>;
  readonly clock: IntervalClock;
  readonly members: readonly string[];
  /** The routes to the leaders of other groups. */
  readonly detours: Detours<GroupRequest>;
  /** Reports whether a request that was routed by `groupOf` or `heirOf` was accepted. */
  noteRouting(isAccepted: boolean): void;
  /**
   * A tablet is split automatically when it holds more than this many versions. If unset, only an administrator splits
   * and merges tablets.
   */
  readonly maxVersions?: number | undefined;
  /** The group that owns a key, as far as this server knows. */
  groupOf(key: string): string | undefined;
  /**
   * Returns the group that has taken over, or should take over, the keys of `group` in a merge. `low` is the start of
   * the key range being merged.
   */
  heirOf(group: string, low: string): string | undefined;
  /** Starts the replica of a group that was created by a split. */
  createGroup(offspring: Offspring): void;
}

/** The part of a `TabletReplica` that its leader uses. */
export interface LeadingReplica {
  readonly group: string;
  readonly tablet: Tablet;
  readonly log: ReplicatedLog;
  readonly environment: ReplicaEnvironment;
  readonly voters: readonly string[];
  readonly timestampFloor: number;
  /** The transaction manager, or undefined if this replica is not the leader. */
  readonly manager: Leader | undefined;
  /** The transaction manager, or undefined unless this replica is the leader and its lease is valid. */
  readonly serving: Leader | undefined;
  propose(command: Command): Task<boolean>;
  commitWait(timestamp: number): Task<void>;
  announcePlacement(): void;
}

/** The subset of `TransactionManager` that `Coordinator` and `Resharder` need. */
export interface Leader {
  readonly replica: LeadingReplica;
  readonly host: Host<SpannerMessage>;
  readonly locks: LockTable;
  readonly isServing: boolean;
  nextTimestamp(prepared?: readonly number[]): number;
  lockAll(transaction: LockOwner, reads: readonly LockedRead[], writes: readonly Write[]): Task<string | undefined>;
}
