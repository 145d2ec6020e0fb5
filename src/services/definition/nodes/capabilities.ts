// Optional features that a store can offer to atomicity tests, beyond restoring its data. A store may implement any
// subset.
import type { CallReply, ServiceCall } from '../calls/call.ts';

export interface StoreCapabilities {
  /**
   * For stores that can inspect their schema. In other stores, a call is assumed to touch only the tables it mentions.
   */
  readonly catalogue: {
    /** Returns the tables that a call touches, including those reached through views or foreign keys. */
    footprintOf(call: ServiceCall): Footprint;
    /** The columns of each unique index of a table, including its primary key. */
    uniqueKeysOf(table: string): readonly (readonly string[])[];
  };
  /** For stores that delete keys by themselves. */
  readonly expiry: {
    /** For each table with saved keys that expire, the longest time that one of them has left after a restore. */
    readonly lifetimes: ReadonlyMap<string, number>;
  };
  /**
   * For stores that generate numeric ids. Ids are never reused or shared between sequences, so a new id identifies one
   * row.
   */
  readonly sequences: {
    /** The ranges of ids generated between the last two calls to `restore`. */
    issuedRanges(): readonly (readonly [first: number, last: number])[];
  };
  /**
   * For stores in which a call can block on another call's lock. With other stores, the scheduler simply waits for
   * every call's reply.
   */
  readonly locks: {
    /** Whether any session is waiting for another session's lock. Sessions that capcheck has paused don't count. */
    hasWaiter(): Promise<boolean>;
  };
  /** For stores that can run two statements side by side, one write at a time. */
  readonly lockstep: {
    /** Makes all statements wait at each of their writes. */
    stall(): Promise<Stall>;
  };
  /** For stores that can pause a statement partway through while other statements run. */
  readonly preemption: {
    /**
     * Pauses statements at every stall point, such as after changing a row or before committing. Alternatively, a store
     * may pause only `call`, at its `stallPoint` (counted from 1), and return undefined if the call doesn't have that
     * many stall points.
     */
    stall(call: ServiceCall, stallPoint: number): Promise<StatementStall | undefined>;
  };
  /**
   * For stores that can report what went untested, such as calls that can't be raced or changes that can't be undone.
   */
  readonly limits: {
    /**
     * Called after the last trial, with the calls that were sent to this store. Returns one message per coverage gap,
     * saying how to fix it. A test with gaps can't pass.
     */
    gapsIn(calls: readonly (ServiceCall & Footprint)[]): Promise<readonly string[]>;
  };
}

/** The tables that a call may touch, in lower case. Partitions are listed under their root table. */
export interface Footprint {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** Whether the call may run application code in the server, such as a trigger, which could touch any table. */
  readonly runsCode: boolean;
}

/** Controls writes that are paused inside a store. */
export interface Stall {
  /** Lets each waiting statement continue until its next stall point. */
  step(): Promise<unknown>;
  end(): Promise<unknown>;
}

/** A stall that can be limited to one statement. */
export interface StatementStall extends Stall {
  hasWaiter(): Promise<boolean>;
  /** Keeps the currently waiting statement paused until `end`, and lets all others through. */
  admitOthers(): Promise<unknown>;
}

/**
 * Whether a call may run in several steps (several writes, or a read and then a write) that another actor could
 * interleave with.
 */
export function hasSteps(call: ServiceCall & Footprint & { readonly reply?: CallReply }): boolean {
  const { kind, isCompound, commitsEachRow, runsCode, reply } = call;
  if (commitsEachRow) return (reply?.rows ?? Infinity) > 1;
  return runsCode || (kind === 'write' && isCompound === true);
}
