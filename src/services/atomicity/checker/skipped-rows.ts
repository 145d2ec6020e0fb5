// Calls that pass over a locked row. An actor that does so may drop its work, which no serial order would excuse.
import { type AcceptedDifference, appliesTo, covers } from './accept.ts';
import { includes } from './call-log.ts';
import { isJob, isPoll } from './experiment.ts';
import { dataCallsOf, type FinishedActor, type Trial, type TrialCall } from './trial.ts';

export interface Skip {
  /** The call that locked a row of the table. */
  readonly lock: TrialCall;
  /** Another actor's call that did not wait for that lock. */
  readonly call: TrialCall;
  readonly table: string;
}

/** The calls with SKIP LOCKED, or with a NOWAIT that failed, that ran while another actor had a lock in their table. */
export function skipsIn(trial: Trial): readonly Skip[] {
  const { calls = [] } = trial;
  const skipping = calls.filter(
    ({ skipsLocked, name, reply }) => skipsLocked ?? (reply?.isError && /\bnowait\b/i.test(name)),
  );
  return calls.flatMap((lock) => {
    const { actor, transaction, locks, reads, writes, turn } = lock;
    if (transaction === undefined || skipping.length === 0) return [];
    const end = dataCallsOf(trial, actor).findLast((call) => call.transaction === transaction)?.turn ?? turn;
    return skipping.flatMap((call) => {
      const table = (locks ? reads : writes).find((one) => includes(call.reads, one));
      const isMeanwhile = call.actor !== actor && turn < call.turn && call.turn < end;
      return table !== undefined && isMeanwhile ? [{ lock, call, table }] : [];
    });
  });
}

/** The skips that may lose work, unless one of the entries accepts them. */
export function riskySkipsIn(trial: Trial, accept: readonly AcceptedDifference[] = []): readonly Skip[] {
  const entries = accept.filter((entry) => entry.damage === 'skipped-row' && appliesTo(entry, trial.experiment));
  // A poll that did nothing will be repeated.
  const isIdle = (actor: FinishedActor): boolean => isPoll(actor) && !actor.hasWritten;
  return skipsIn(trial).filter(
    (skip) =>
      !isIdle(trial.actors[skip.call.actor]!) &&
      !isSharingOfWork(skip, trial) &&
      !entries.some((entry) => covers(entry, { table: skip.table, damage: 'skipped-row' })),
  );
}

/**
 * Whether two workers began with the same claim on a queue, and each got a row: one works on the row that the other
 * skipped. A table counts as a queue if they poll it, or if the trial inserted into it and changed no older row.
 */
function isSharingOfWork({ lock, call, table }: Skip, trial: Trial): boolean {
  const isFilled =
    trial.calls!.some(({ inserts, writes }) => inserts && includes(writes, table)) &&
    !trial.changes.some((change) => change.before !== null && includes([table], change.table));
  return [lock.actor, call.actor].every((position) => {
    const actor = trial.actors[position]!;
    const own = dataCallsOf(trial, position);
    const hasRow = own.some(({ name, reply }) => name === call.name && (reply?.rows ?? 0) > 0);
    return isJob(actor) && (isPoll(actor) || isFilled) && own[0]!.name === call.name && hasRow;
  });
}
