// Deviations from a serial order that are acceptable in any service. See docs/reference/atomicity.md.
import { isEffect } from '../../../history/effects.ts';
import { CallLog, includes, isDenied } from './call-log.ts';
import { claimEndOf, claimOf, itemEndsOf, skippedLockOf } from './claims.ts';
import { type Difference, rowOf } from './differences.ts';
import { faultOf, isJob, isPoll, kindOf } from './experiment.ts';
import { isFailedJob } from './flaws.ts';
import { isLost, isMissingEffect, lostCallOfJob } from './lost-calls.ts';
import { cellAfter, isReplyTable, type TrialOutcome } from './outcome.ts';
import {
  FINISHED_JOBS,
  type FinishedActor,
  isGet,
  JOBS,
  jobStateOf,
  repliesOf,
  type Reply,
  REMOVED,
  type RowChange,
  type Trial,
  type TrialCall,
} from './trial.ts';

const CONFLICTS: ReadonlySet<number | undefined> = new Set([409, 412, 423, 429]);

/** What the serial runs revealed about a service's tables. */
export interface ServiceFacts {
  readonly changedTables: ReadonlySet<string>;
  /** See `cachesIn`. */
  readonly caches: ReadonlySet<string>;
  /** See `Scope.tablesChangedWhileIdle`. */
  readonly tablesChangedWhileIdle: readonly string[];
}

interface Context {
  readonly trial: Trial;
  readonly outcome: TrialOutcome;
  /** The run with which the trial is being compared. */
  readonly serial: Trial;
  readonly service: ServiceFacts;
}

/** An exception allows extra serial orders or specific differences. The rest of the trial is compared as usual. */
interface Exception {
  /** The name under which results count this exception's uses. */
  readonly name: string;
  /** Whether the actor at a position may be missing from the order. */
  readonly allowsAbsence?: (trial: Trial, position: number) => boolean;
  /** Returns the calls after any one of which the actor may wait while others run. */
  readonly allowsWaitAfter?: (trial: Trial, position: number) => readonly TrialCall[];
  readonly allowsDifference?: (difference: Difference, context: Context) => boolean;
}

export const EXCEPTIONS: readonly Exception[] = [
  {
    name: 'a request was refused as a conflict',
    allowsDifference: (difference, context) =>
      difference.damage === 'refusal' && isConflict(replyOf(difference, context)!),
  },
  {
    name: 'a request lost a race and said so',
    allowsDifference: (difference, context) =>
      difference.damage === 'refusal' && hasLostRace(replyOf(difference, context)!, context.trial),
  },
  {
    name: 'a poll did nothing',
    allowsAbsence({ actors }, position) {
      const actor = actors[position]!;
      return isPoll(actor) && (!actor.hasWritten || (actor.isAborted === true && !actor.hasEffects));
    },
  },
  { name: 'a job waited after claiming its work', allowsWaitAfter: claimEndOf },
  { name: 'SKIP LOCKED passed over a row', allowsWaitAfter: skippedLockOf },
  { name: 'a timer waited between two items', allowsWaitAfter: itemEndsOf },
  {
    name: 'both deletions succeeded',
    allowsDifference: (difference, context) =>
      difference.damage === 'success' && isSecondDeletion(replyOf(difference, context)!, context.trial),
  },
  {
    name: 'a cache entry was missing',
    allowsDifference: ({ damage, table }, { service }) => damage === 'missing-row' && service.caches.has(table),
  },
  {
    name: 'an interrupted request failed',
    allowsDifference(difference, context) {
      const { experiment } = context.trial;
      const reply = replyOf(difference, context);
      const interrupted = experiment.actors[faultOf(experiment)?.actor ?? -1];
      return reply !== undefined && reply.outcome !== 'ok' && reply.caller === interrupted?.caller;
    },
  },
  {
    name: 'an interrupted actor left a key that expires',
    allowsDifference(difference, { trial, service }) {
      const { before, expires = false, table } = rowOf(difference).change;
      const isLeftover = difference.damage === 'extra-row' && before === null && !service.changedTables.has(table);
      return expires && isLeftover && faultOf(trial.experiment) !== undefined;
    },
  },
  {
    name: 'a key expired during a slow call',
    allowsDifference({ damage, expected }, { trial: { experiment } }) {
      const delayMillis = faultOf(experiment)?.delayMillis;
      if (damage !== 'missing-row' || !expected!.change.expires || delayMillis === undefined) return false;
      // A key counts as gone shortly before it expires.
      return cellAfter(expected!, '(expires)').measures.every(({ low }) => low <= 2 * delayMillis);
    },
  },
  {
    name: 'an interrupted job failed',
    allowsDifference: (difference, { trial, serial }) => isUndoneWork(difference, trial, serial),
  },
  {
    name: 'a queue recorded an interrupted job',
    allowsDifference: (difference, { trial, serial }) => isQueueRecord(difference, trial, serial),
  },
  {
    name: 'an interrupted job still owes an effect',
    allowsDifference: (difference, { trial, serial }) => isMissingEffect(difference) && isStillOwed(trial, serial),
  },
  {
    name: 'finished jobs were judged by their work',
    allowsDifference: ({ table }, { trial, serial, service }) =>
      table.startsWith(FINISHED_JOBS) &&
      (service.tablesChangedWhileIdle.includes(table) || [trial, serial].some(showsWorkOfJobs)),
  },
  {
    name: 'a poller changed its own table while time passed',
    allowsDifference: ({ table }, { trial: { actors }, service }) =>
      service.tablesChangedWhileIdle.includes(table) &&
      actors.some(({ ranOnTimer }) => ranOnTimer) &&
      actors.every(({ ranOnTimer, accesses }) => ranOnTimer ?? !accesses.some(({ writes }) => includes(writes, table))),
  },
  {
    name: 'a job was retried beside a poller that keeps changing data',
    allowsDifference: (difference, { trial, service }) =>
      trial.experiment.checksOnlyRepeats === true && !showsRepeat(difference, trial, service.tablesChangedWhileIdle),
  },
];

/** The exception that allows a difference, if any. */
export function exceptionFor(difference: Difference, context: Context): Exception | undefined {
  return EXCEPTIONS.find(({ allowsDifference }) => allowsDifference?.(difference, context));
}

/** Whether a difference shows repeated work, rather than a later state of the tables that pollers keep changing. */
function showsRepeat({ table, damage, actual }: Difference, trial: Trial, changing: readonly string[]): boolean {
  if (changing.includes(table)) return false;
  if (damage !== 'wrong-value') return damage === 'extra-row';
  const log = new CallLog(trial.calls ?? []);
  const statements = trial.actors.flatMap((_, position) => log.writesOf(position, table)).map(({ text }) => text);
  if (new Set(statements).size < statements.length) return true;
  // Otherwise, the retry may just have stored a newer value from one of those tables.
  const { accesses } = trial.actors[faultOf(trial.experiment)!.actor]!;
  const isRead = (one: string): boolean =>
    accesses.some(({ reads, writes }) => includes(reads, one) && !includes(writes, one));
  return actual!.identity !== undefined && !changing.some(isRead);
}

/** Conflicts may be left out of the order, like aborted transactions. A thrown `Refused` (no status) counts too. */
export function isConflict({ outcome, status }: Reply): boolean {
  return outcome === 'refused' && (status === undefined || CONFLICTS.has(status));
}

/** Services use 400 and 422 for any refusal. Other statuses make a claim, such as that a row does not exist. */
export function isVagueRefusal(reply: Reply): boolean {
  return (reply.status === 400 || reply.status === 422) && !isGet(reply);
}

/** Whether a request gave up after it was denied a lock or a conditional write, on data that another actor had taken. */
function hasLostRace(reply: Reply, { experiment, actors, calls = [] }: Trial): boolean {
  const own = calls.filter(({ actor }) => actors[actor] === reply);
  const granted = calls.filter(
    (call) => !own.includes(call) && (call.locks ?? call.kind === 'write') && !isDenied(call),
  );
  const isTaken = ({ name, reads, writes }: TrialCall): boolean =>
    granted.some((one) => one.name === name || [...reads, ...writes].some((table) => includes(one.writes, table)));
  return experiment.kind === 'race' && isVagueRefusal(reply) && own.filter(isDenied).some(isTaken);
}

/** The tables in which a GET request created expiring keys. GET should not change data, so these are caches. */
export function cachesIn(run: Trial): readonly string[] {
  if (!repliesOf(run).every(isGet)) return [];
  return run.changes.flatMap(({ table, before, expires }) => (expires && before === null ? [table] : []));
}

/** Whether jobs left a trace outside their queue. If not (say, they only send mail), we can only count them. */
function showsWorkOfJobs({ actors, changes }: Trial): boolean {
  const writes = actors.flatMap((actor) => (isJob(actor) ? actor.accesses.map((access) => access.writes) : []));
  return (
    changes.some(({ table }) => isEffect(table)) ||
    writes.some((tables) => tables.length > 0 && !tables.some((table) => table.startsWith(JOBS)))
  );
}

function replyOf({ actual }: Difference, { outcome }: Context): Reply | undefined {
  return [...outcome.replies].find(([, { change }]) => change === actual?.change)?.[0];
}

/**
 * Whether a reply is a harmless duplicate deletion. Only DELETE counts, since a POST that deletes a row may be
 * redeeming a one-time code. The reply must not hand out a value from the row, unless both requests sent that value.
 */
function isSecondDeletion(reply: Reply, { experiment, actors, changes, exchanges }: Trial): boolean {
  const deletions = repliesOf({ actors }).filter(({ methods }) => methods.includes('DELETE'));
  if (experiment.kind !== 'race' || deletions.length < 2 || !deletions.includes(reply)) return false;
  const sent = deletions.map((one) =>
    wordsIn(exchanges?.[actors.findIndex((actor) => actor === one)]?.map(({ url, body }) => [url, body])),
  );
  const stored = wordsIn(changes.map(({ before }) => before));
  return wordsIn(
    withoutCounts(
      reply.body,
      changes.flatMap(({ before }) => Object.keys(before ?? {})),
    ),
  ).every((word) => !stored.includes(word) || sent.every((own) => own.includes(word)));
}

/** Removes counts such as `deleted: 1`, which match a value in the row only by coincidence. */
function withoutCounts(body: unknown, columns: readonly string[]): unknown {
  if (typeof body !== 'object' || body === null) return body;
  return Object.entries(body).map(([name, value]) =>
    (value === 0 || value === 1) && !columns.includes(name) && !/id$/i.test(name)
      ? null
      : withoutCounts(value, columns),
  );
}

function wordsIn(value: unknown): readonly string[] {
  if (typeof value === 'string' || typeof value === 'number') return String(value).match(/[\p{L}\d]+/gu) ?? [];
  return Object.values(value ?? {}).flatMap(wordsIn);
}

/**
 * Whether a difference is just work that an interrupted job abandoned. The job must have applied none of its work,
 * unless the queue lists it as failed. If the request stored nothing, not even the job, this is a lost write instead.
 *
 * Retrying a job and recording its failure are up to the queue, but the job's work must still be atomic.
 */
function isUndoneWork({ table, column, actual }: Difference, trial: Trial, serial: Trial): boolean {
  const lost = lostCallOfJob(trial);
  if (lost === undefined || isRedone(lost, trial, serial) || isReplyTable(table) || isEffect(table)) return false;
  const isStored = trial.actors.some((actor) => !isJob(actor) && actor.hasWritten);
  if (!isStored && !repliesOf(trial).every(isGet)) return false;
  const claim = claimOf(trial, lost.actor);
  const planned = jobCallsOf(serial);
  const isWork = (call: TrialCall): boolean =>
    !claim.includes(call) &&
    planned.some(({ name }) => name === call.name) &&
    serial.changes.some((change) => includes(call.writes, change.table) && !isQueue(change.table, claim));
  if (isClaimFinal(trial, lost, planned) || hidesFailure(trial, lost, serial)) return false;
  const isListed = trial.changes.some((change) => mayBeInterruptedJob(change, serial));
  if (!isListed && new CallLog(trial.calls!).writesOf(lost.actor).some(isWork)) return false;
  // An error handler may record the failure, but not compensate for work that was never done.
  const sets = (call: TrialCall): boolean => includes(call.writes, table) && includes(call.assigns ?? [], column ?? '');
  const isAmount = column !== undefined && /^-?[\d.]+$/.test(String(actual!.change.after?.[column]));
  if (isAmount && planned.some(sets) && trial.calls!.some((call) => call.turn > lost.turn && sets(call))) return false;
  const written = serial.actors.flatMap((actor) =>
    isJob(actor) ? actor.accesses.flatMap(({ writes }) => writes) : [],
  );
  return includes(written, table) || written.includes('*');
}

/**
 * Whether a job told its queue that it succeeded, and recorded its failure nowhere else. A job with an effect is judged
 * by the loss of that effect instead, which may be declared.
 */
function hidesFailure({ actors, changes, calls }: Trial, lost: TrialCall, serial: Trial): boolean {
  const job = actors[lost.actor]!;
  if (!job.isTracked || serial.actors.some((one) => kindOf(one) === kindOf(job) && one.hasEffects)) return false;
  const isQueued = changes.some(({ table, after }) => table.startsWith(JOBS) && after !== null);
  return !isQueued && new CallLog(calls!).writesOf(lost.actor).every(({ turn }) => turn <= lost.turn);
}

/** Whether a job committed a claim that also marks its work as done, so that nothing shows the work to be missing. */
function isClaimFinal(trial: Trial, lost: TrialCall, planned: readonly TrialCall[]): boolean {
  const claim = claimOf(trial, lost.actor);
  const marks = new CallLog(trial.calls!).writesOf(lost.actor).filter((call) => claim.includes(call));
  const later = planned.filter((call) => !claim.some(({ name }) => name === call.name));
  // A script may write to any table of its store.
  const mayComplete = ({ to, kind, writes }: TrialCall): boolean =>
    kind === 'write' && to === marks[0]?.to && (writes.length === 0 || writes.some((table) => isQueue(table, marks)));
  return marks.length > 0 && !later.some(mayComplete) && !trial.changes.some(({ table }) => table.startsWith(JOBS));
}

/**
 * Whether a difference is only in an interrupted job's records: the table that it claimed work from, or a new row
 * written only by its error handler. If a retry completed the job, the columns that record completion must still match.
 */
function isQueueRecord(difference: Difference, trial: Trial, serial: Trial): boolean {
  const { table, column } = difference;
  const position = faultOf(trial.experiment)?.actor;
  const faulty = trial.calls?.find((call) => isLost(call) || call.fate === 'slow');
  if (position === undefined || faulty === undefined || !isJob(trial.actors[position]!)) return false;
  const claim = claimOf(trial, position);
  const work = jobCallsOf(serial).filter((call) => !claim.some(({ name }) => name === call.name));
  if (isQueue(table, claim)) {
    const isResult = column === undefined || work.some(({ assigns = [] }) => includes(assigns, column.split('.')[0]!));
    return !isResult || (isLost(faulty) && !isRedone(faulty, trial, serial));
  }
  const writers = trial.calls!.filter(({ writes }) => includes(writes, table));
  const isErrorLog =
    isLost(faulty) &&
    rowOf(difference).change.before === null &&
    writers.some(({ turn }) => turn > faulty.turn) &&
    !serial.calls?.some(({ writes }) => includes(writes, table));
  return mayBeInterruptedJob(rowOf(difference).change, serial) || isErrorLog;
}

/**
 * Whether the store still holds the work of an interrupted job: its queue has kept it, or it is a poll that committed
 * nothing, so that the next poll finds the same rows. A row that nothing polls, or that was marked in any way, proves
 * nothing. Such work counts as lost unless a repair completes it.
 */
function isStillOwed(trial: Trial, serial: Trial): boolean {
  const lost = lostCallOfJob(trial);
  if (lost === undefined) return false;
  const job = trial.actors[lost.actor]!;
  const keptJobsOf = ({ changes }: Trial): readonly RowChange[] =>
    changes.filter(({ table, after }) => table.startsWith(JOBS) && after !== null && !(REMOVED in after));
  // Some queues retry a job by scheduling it again.
  const isQueued = keptJobsOf(trial).some(isFailedJob) || keptJobsOf(trial).length > keptJobsOf(serial).length;
  return isQueued || (isPoll(job) && job.isAborted === true && !isRedone(lost, trial, serial));
}

/** Whether an interrupted job has caused an effect, and its retry, which may repeat that effect, is still to come. */
export function awaitsRetry(trial: Trial, serial: Trial): boolean {
  const lost = lostCallOfJob(trial);
  if (lost === undefined || !trial.actors[lost.actor]!.hasEffects || isRedone(lost, trial, serial)) return false;
  return trial.changes.some((change) => change.after !== null && jobStateOf(change) === 'retrying');
}

/** If the serial run also leaves jobs waiting, they are part of the result and must not be lost or duplicated. */
function mayBeInterruptedJob(change: RowChange, serial: Trial): boolean {
  const isWaiting = (one: RowChange): boolean => one.table === change.table && jobStateOf(one) === 'waiting';
  return change.table.startsWith(JOBS) && !(isWaiting(change) && serial.changes.some(isWaiting));
}

function isQueue(table: string, claim: readonly TrialCall[]): boolean {
  return claim.some(({ reads, writes }) => includes([...reads, ...writes], table));
}

/** Whether a retry made the lost call successfully. */
function isRedone(lost: TrialCall, { calls, actors }: Trial, serial: Trial): boolean {
  // If no more jobs of a kind ran than without the fault, they are all first attempts, however alike their calls are.
  const isSibling = (job: FinishedActor): boolean => {
    const count = (all: readonly FinishedActor[]): number =>
      all.filter((one) => one.turns && kindOf(one) === kindOf(job)).length;
    return isJob(job) && !isPoll(job) && count(actors) <= count(serial.actors);
  };
  const isRetry = ({ actor, turn, text }: TrialCall): boolean => {
    const isSame = turn > lost.turn && text === lost.text;
    return actor === lost.actor ? isSame : !isSibling(actors[actor]!) && (actors[actor]!.ranOnTimer ?? isSame);
  };
  return calls!.some((call) => call.name === lost.name && call.reply && !call.reply.isError && isRetry(call));
}

function jobCallsOf({ calls = [], actors }: Trial): readonly TrialCall[] {
  return calls.filter(({ actor }) => isJob(actors[actor]!));
}
