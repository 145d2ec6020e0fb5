// Finds the calls that an actor uses to claim work. Waiting right after a claim is like being later in the queue.
import { includes } from './call-log.ts';
import { isJob } from './experiment.ts';
import { dataCallsOf, type Trial, type TrialCall } from './trial.ts';

/**
 * Returns a polling job's first calls if they lock or mark a row in the polled table, and otherwise an empty list. A
 * job that is started by a wake-up has already claimed its work before its first call.
 */
export function claimOf(trial: Trial, position: number): readonly TrialCall[] {
  const actor = trial.actors[position]!;
  const calls = dataCallsOf(trial, position);
  const [first] = calls;
  if (first === undefined || !isJob(actor) || !(actor.isPoller ?? first.skipsLocked)) return [];
  const isPolled = (table: string): boolean => includes([...first.reads, ...first.writes], table);
  // Marking a row hides it from other workers, so a mark must change a column in the poll's WHERE clause.
  const condition =
    first.name
      .split(/\bwhere\b/i)
      .slice(1)
      .join()
      .match(/\w+/g) ?? [];
  const hidesRow = (call: TrialCall): boolean =>
    call === first ||
    first.skipsLocked === true ||
    (call.assigns?.some((column) => includes(condition, column)) ?? true);
  const mark = calls
    .slice(0, 2)
    .findIndex((call) => call.kind === 'write' && call.writes.every(isPolled) && hidesRow(call));
  if (mark < 0 || (mark > 0 && calls[mark]!.to !== first.to)) return first.locks ? [first] : [];
  return calls.slice(0, calls[mark + 1]?.kind === 'commit' ? mark + 2 : mark + 1);
}

/**
 * Returns the call that locked a row which another actor's SKIP LOCKED may have skipped. Returns undefined if the actor
 * had already read other data that the other actor changes, since allowing a wait would then hide a stale read.
 */
export function skippedLockOf(trial: Trial, position: number): TrialCall | undefined {
  const own = dataCallsOf(trial, position);
  const others = trial.calls?.filter(({ actor }) => actor !== position) ?? [];
  const lock = own.find(({ transaction, locks, reads, writes, turn }) => {
    const end = own.findLast((call) => transaction !== undefined && call.transaction === transaction)?.turn ?? turn;
    const skipping = others.filter((call) => call.skipsLocked && turn < call.turn && call.turn < end);
    return skipping.some((call) => (locks ? reads : writes).some((table) => includes(call.reads, table)));
  });
  if (lock === undefined) return undefined;
  const read = own.slice(0, own.indexOf(lock)).flatMap(({ reads }) => reads);
  const isStale = (table: string): boolean => includes(read, table) && !includes(lock.reads, table);
  return others.some(({ writes }) => writes.some(isStale)) ? undefined : lock;
}
