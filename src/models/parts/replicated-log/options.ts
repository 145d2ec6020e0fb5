/** The state machine above the log. */
export interface LogOwner {
  /** Applies a chosen command: once for each slot, in order, on every replica. Null is a no-op that fills a gap. */
  apply(slot: number, command: unknown): void;
  /** Called when this replica leads and has applied every command that was chosen before. */
  elected(): void;
  /** Called when it no longer leads. */
  deposed(): void;
  /** The state after the last applied command, as plain data. */
  takeSnapshot?(): unknown;
  /** Replaces the state by a snapshot of this or another replica. */
  installSnapshot?(state: unknown): void;
  /** Closes a timestamp: the leader proposes nothing more at or below it. For owners whose followers serve reads. */
  closeTimestamp?(): number;
  /** Called when the leader has closed this timestamp and everything proposed before is applied here. */
  timestampClosed?(timestamp: number): void;
}

/** Members and timing of a replicated log. Times in microseconds. */
export interface LogOptions {
  readonly group: string;
  /** All replicas, including this one, in the same order everywhere. */
  readonly members: readonly string[];
  /** For a group whose replicas move: the members that vote at first. The others are sent no commands. Needs snapshots. */
  readonly firstVoters?: readonly string[] | undefined;
  readonly leaseMicros: number;
  readonly heartbeatMicros: number;
  readonly electionMicros: number;
  /**
   * Time without answers from a majority after which a leader resigns (check quorum: Raft, KIP-595). Otherwise, a
   * leader that can send but not receive would prevent the election of another one.
   */
  readonly resignMicros?: number;
  /** Number of commands after which a snapshot replaces them. Default: the log is never truncated. */
  readonly snapshotEvery?: number;
  /**
   * Lets the group quiesce while it is idle. Returns the time from which the applied commands cause work even without a
   * request, or Infinity. The owner must call `quiescence.wake()` for each request, on any replica.
   */
  readonly nextWorkAt?: () => number;
}
