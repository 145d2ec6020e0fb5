// The differences from a serial order that are correct in every service. See docs/reference/atomicity.md.
import { type Difference, rowOf } from './differences.ts';
import { repliesOf, type Reply, type Trial, type TrialCall } from './trial.ts';

const CONFLICTS: ReadonlySet<number | undefined> = new Set([409, 412, 423, 429]);

/** Such a request may be missing from the order, like an aborted transaction. A refusal without a status is `Refused`. */
export function isConflict({ outcome, status }: Reply): boolean {
  return outcome === 'refused' && (status === undefined || CONFLICTS.has(status));
}

/**
 * Whether both requests of a race are deletions, so that both may succeed. Only the method can say so: a POST that deletes
 * a row may be using up a one-time code.
 */
export function areDeletions(trial: Trial): boolean {
  const replies = repliesOf(trial);
  return replies.length === 2 && replies.every(({ methods }) => methods.includes('DELETE'));
}

/** The tables in which a run of a GET request has created keys that expire. Since GET asks for no change, they are caches. */
export function cachesIn(run: Trial): readonly string[] {
  const isRead = ({ methods }: Reply): boolean => methods.length > 0 && methods.every((method) => method === 'GET');
  if (!repliesOf(run).every(isRead)) return [];
  return run.changes.flatMap(({ table, before, expires }) => (expires && before === null ? [table] : []));
}

/** Whether an interrupted request has left a key behind that its store will delete, such as a lock. */
export function isExpiringLeftover(difference: Difference, { experiment }: Trial): boolean {
  const { before, expires = false } = rowOf(difference).change;
  return experiment.kind === 'interruption' && difference.damage === 'extra-row' && before === null && expires;
}

/** Whether SKIP LOCKED has passed over a row of the other actor, and so returned rows that no serial run shows. */
export function hasSkippedLocked({ calls = [] }: Trial, runs: readonly Trial[]): boolean {
  const isLockedAt = (at: number, { actor, reads }: TrialCall): boolean =>
    calls.slice(0, at).some((other) => {
      const tables = other.locks ? other.reads : other.writes;
      if (other.actor === actor || other.transaction === undefined) return false;
      const isOpen = calls.findLastIndex(({ transaction }) => transaction === other.transaction) > at;
      return isOpen && tables.some((table) => reads.includes(table));
    });
  const known = new Set(runs.flatMap(({ unlockedRows }) => unlockedRows));
  return calls.some((call, at) => call.skipsLocked && !known.has(call.reply?.checksum ?? 0) && isLockedAt(at, call));
}
