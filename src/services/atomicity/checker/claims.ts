// Finds the calls that an actor uses to claim work. Waiting right after a claim is like being later in the queue.
import { includes, isDenied } from './call-log.ts';
import { isJob, isPoll } from './experiment.ts';
import { skipsIn } from './skipped-rows.ts';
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
 * Returns the last call of a raced job's claim. If the job marks the rows of an unlocked list one by one, the first mark
 * does not protect the others. A race before that mark shows whether the job acts on an outdated list, so it gets no wait.
 */
export function claimEndOf(trial: Trial, position: number): readonly TrialCall[] {
  const claim = trial.experiment.subjects.includes(position) ? claimOf(trial, position) : [];
  const [poll, mark] = claim;
  const isBeforeMark = mark !== undefined && !poll!.locks && mark.turn > (trial.actors[position]!.heldTurn ?? Infinity);
  const isLoop = dataCallsOf(trial, position).filter(({ name }) => name === mark?.name).length > 1;
  return isBeforeMark && isLoop ? [] : claim.slice(-1);
}

/**
 * Returns the call that locked a row which another actor's SKIP LOCKED may have skipped. Returns none if the actor
 * had already read other data that the other actor changes, since allowing a wait would then hide a stale read.
 * The specification allows the wait only if the skip is not among `riskySkipsIn`.
 */
export function skippedLockOf(trial: Trial, position: number): readonly TrialCall[] {
  const own = dataCallsOf(trial, position);
  const others = trial.calls?.filter(({ actor }) => actor !== position) ?? [];
  const lock = skipsIn(trial).find((skip) => skip.lock.actor === position)?.lock;
  if (lock === undefined) return [];
  const read = own.slice(0, own.indexOf(lock)).flatMap(({ reads }) => reads);
  const isStale = (table: string): boolean => includes(read, table) && !includes(lock.reads, table);
  return others.some(({ writes }) => writes.some(isStale)) ? [] : [lock];
}

/**
 * A timer that loops over a list is atomic for each item, not as a whole. Returns the last calls of the item in which it
 * was preempted, and of the item before. Returns none if it was preempted before its first item. That race shows
 * whether the timer acts on an outdated list, so it needs no wait and gets none.
 */
export function itemEndsOf(trial: Trial, position: number): readonly TrialCall[] {
  const actor = trial.actors[position]!;
  const calls = dataCallsOf(trial, position);
  const first = calls.findIndex(({ name }, i) => calls.slice(i + 1).some((later) => later.name === name));
  if (!isPoll(actor) || actor.heldTurn === undefined || first < 0) return [];
  const starts = calls.flatMap(({ name }, i) => (name === calls[first]!.name ? [i] : []));
  // Either each item begins with its own poll, or an earlier reply lists the items. Otherwise, the repeated calls may be
  // the parts of one item, such as the two sides of a transfer.
  const list = calls.slice(0, first).findLast((call) => countItems(call) >= starts.length);
  if (first > 0 && list === undefined) return [];
  if (
    shareData(
      trial,
      position,
      calls.slice(0, first).filter((call) => call !== list),
      calls.slice(first),
    )
  )
    return [];
  const begun = starts.filter((start) => calls[start]!.turn <= actor.heldTurn!).length;
  const isEnd = (start: number): boolean =>
    calls.slice(first, start).some(({ kind }) => kind === 'write') &&
    (calls[start]!.transaction === undefined || calls[start]!.transaction !== calls[start - 1]!.transaction);
  return starts
    .slice(Math.max(1, begun - 1), begun + 1)
    .filter(isEnd)
    .map((start) => calls[start - 1]!);
}

/**
 * Whether the items of a loop depend on each other through data that another actor writes, such as a balance: either it
 * was read once before the loop, or one statement of the loop writes the same row for several items.
 */
function shareData(
  { calls, changes }: Trial,
  position: number,
  before: readonly TrialCall[],
  loop: readonly TrialCall[],
): boolean {
  const isWrittenAgain = (table: string): boolean => {
    const writes = loop.filter((call) => includes(call.writes, table) && call.kind === 'write' && !isDenied(call));
    const rows = changes.filter((change) => includes([table], change.table)).length;
    return [...Map.groupBy(writes, ({ name }) => name).values()].some(({ length }) => length > Math.max(1, rows));
  };
  return calls!
    .flatMap((call) => (call.actor === position || isDenied(call) ? [] : call.writes))
    .some((table) => before.some(({ reads }) => includes(reads, table)) || isWrittenAgain(table));
}

/** Redis reports no number of rows, but lists them. */
function countItems({ reply }: TrialCall): number {
  return reply?.rows ?? (reply?.text.startsWith('[') ? reply.text.split(', ').length : 0);
}
