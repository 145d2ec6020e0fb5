// The ways in which a store supports atomicity tests, besides restoring its data. Each is independent of the others.
import type { Call, CallReply } from '../../history/call.ts';

export interface Capabilities {
  /** The store knows its own schema. Without this, a call is assumed to touch only the tables that it mentions. */
  readonly catalogue: {
    /** Adds the tables that a call reaches indirectly, as through views and foreign keys. */
    footprintOf(call: Call): Footprint;
  };
  /** The store generates numeric ids that are never reset and never overlap, so equal new ids mean the same row. */
  readonly sequences: {
    /** The ranges of values that were handed out between the last `restore` and the one before. */
    issuedRanges(): readonly (readonly [first: number, last: number])[];
  };
  /** One call can block another. Without this, the scheduler waits for the reply to each call. */
  readonly locks: {
    /** Whether some session waits for another session's lock. A stall does not count. */
    hasWaiter(): Promise<boolean>;
  };
  /** Two statements can be advanced together, one write at a time. */
  readonly lockstep: {
    /** Makes all statements wait at each of their writes. */
    stall(): Promise<Stall>;
  };
  /** One statement can be held halfway while others run. */
  readonly preemption: {
    /**
     * Makes statements wait at each stall point, such as after a changed row or before a commit. A store may instead hold
     * only this call at this point, which counts from 1, and return undefined if the call has no such point.
     */
    stall(call: Call, stallPoint: number): Promise<StatementStall | undefined>;
  };
  /** The store can report calls that it cannot race, or changes that it cannot undo. */
  readonly limits: {
    /**
     * Called after the last trial, with the calls that the operations send to this store. Returns one sentence with a remedy
     * for each gap. Any gap prevents a pass.
     */
    gapsIn(calls: readonly (Call & Footprint)[]): Promise<readonly string[]>;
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

/** Whether a call may write in several steps, or after a read, so that another actor can come in between. */
export function hasSteps(call: Call & Footprint & { readonly reply?: CallReply }): boolean {
  const { kind, isCompound, commitsEachRow, runsCode, reply } = call;
  if (commitsEachRow) return (reply?.rows ?? Infinity) > 1;
  return runsCode || (kind === 'write' && isCompound === true);
}
