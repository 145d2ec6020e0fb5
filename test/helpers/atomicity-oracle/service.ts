// Describes a small service as data. test/fixtures/services/generated runs it, and interpreter.ts predicts its outcomes.

/**
 * Each table has one row with one value: a number, a JSON set whose members are `{}`, one whose members are null, a fixed
 * date, or a time relative to the clock.
 */
export const TABLES = ['counts', 'members', 'flags', 'dates', 'leases'] as const;

export type Table = (typeof TABLES)[number];

/**
 * The Redis lists hold a job's payload, or the id of a key with the payload. Their jobs, like the jobs of NOTIFY, all run
 * concurrently. The SQL table has one poller, which runs the oldest job in each round.
 */
export const QUEUES = ['list of payloads', 'list of ids', 'notify', 'table'] as const;

/** One atomic access to a table. A write adds an amount or a member that is unique to its routine and caller. */
export interface Step {
  /**
   * `check` reads, and skips the remaining steps if the value is no longer the initial one. `add` adds to the current value,
   * `set` to the initial value, and `store` to the value that the previous step has read.
   */
  readonly verb: 'read' | 'check' | 'add' | 'set' | 'store';
  readonly table: Table;
}

export interface Routine {
  readonly steps: readonly Step[];
  /** Whether the steps run in one transaction that locks out all other writers. */
  readonly isLocked: boolean;
}

export interface Job extends Routine {
  readonly queue: (typeof QUEUES)[number];
  /** Whether the first operation queues it before or after its own steps. */
  readonly queued: 'before' | 'after';
}

export interface Service {
  /** An operation that neither writes nor queues a job is a reader. It is sent as GET, and returns what it has read. */
  readonly operations: readonly [Routine, Routine];
  readonly writes: 'UPDATE' | 'DELETE and INSERT';
  readonly job?: Job;
  /** A poller that raises an alarm if one table has changed and another has not. It is often idle in all serial schedules. */
  readonly watcher?: { readonly changed: Table; readonly unchanged: Table };
}

export function hasWrite({ steps }: Routine): boolean {
  return steps.some(({ verb }) => verb !== 'read' && verb !== 'check');
}

export function isReader({ operations, job }: Service, operation: number): boolean {
  return !hasWrite(operations[operation]!) && (operation > 0 || job === undefined);
}
