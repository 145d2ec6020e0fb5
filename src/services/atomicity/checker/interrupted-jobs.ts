// Retrying a job and recording its failure are up to the queue, but the job's work must still be atomic.
import { isEffect } from '../../../history/effects.ts';
import { CallLog, includes } from './call-log.ts';
import { claimOf } from './claims.ts';
import { type Difference, rowOf } from './differences.ts';
import { faultOf, isJob, isPoll, kindOf } from './experiment.ts';
import { isReplyTable } from './outcome.ts';
import {
  type FinishedActor,
  isGet,
  JOBS,
  jobStateOf,
  repliesOf,
  type RowChange,
  type Trial,
  type TrialCall,
} from './trial.ts';

function lostCallOfJob({ calls, actors }: Trial): TrialCall | undefined {
  return calls?.find(({ fate, actor }) => fate === 'lost' && isJob(actors[actor]!));
}

/**
 * Whether a difference is just work that an interrupted job abandoned. The job must have applied none of its work,
 * unless the queue lists it as failed. If the request stored nothing, not even the job, this is a lost write instead.
 */
export function isUndoneWork({ table, column, actual }: Difference, trial: Trial, serial: Trial): boolean {
  const lost = lostCallOfJob(trial);
  if (lost === undefined || isRedone(lost, trial, serial) || isReplyTable(table)) return false;
  const isStored = trial.actors.some((actor) => !isJob(actor) && actor.hasWritten);
  if (!isStored && !repliesOf(trial).every(isGet)) return false;
  const claim = claimOf(trial, lost.actor);
  const planned = jobCallsOf(serial);
  const isWork = (call: TrialCall): boolean =>
    !claim.includes(call) &&
    planned.some(({ name }) => name === call.name) &&
    serial.changes.some((change) => includes(call.writes, change.table) && !isQueue(change.table, claim));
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
 * Whether a difference is only in an interrupted job's records: the table that it claimed work from, or a new row
 * written only by its error handler. If a retry completed the job, the columns that record completion must still match.
 */
export function isQueueRecord(difference: Difference, trial: Trial, serial: Trial): boolean {
  const { table, column } = difference;
  const position = faultOf(trial.experiment)?.actor;
  const faulty = trial.calls?.find(({ fate }) => fate === 'lost' || fate === 'slow');
  if (position === undefined || faulty === undefined || !isJob(trial.actors[position]!)) return false;
  const claim = claimOf(trial, position);
  const work = jobCallsOf(serial).filter((call) => !claim.some(({ name }) => name === call.name));
  if (isQueue(table, claim)) {
    const isResult = column === undefined || work.some(({ assigns = [] }) => includes(assigns, column.split('.')[0]!));
    return !isResult || (faulty.fate === 'lost' && !isRedone(faulty, trial, serial));
  }
  const writers = trial.calls!.filter(({ writes }) => includes(writes, table));
  const isErrorLog =
    faulty.fate === 'lost' &&
    rowOf(difference).change.before === null &&
    writers.some(({ turn }) => turn > faulty.turn) &&
    !serial.calls?.some(({ writes }) => includes(writes, table));
  return mayBeInterruptedJob(rowOf(difference).change, serial) || isErrorLog;
}

/**
 * An effect cannot be committed atomically with its record, so an interrupted job may repeat or skip its usual effects.
 * Other effects, such as an alert, are allowed only if the job gives up.
 */
export function isUncertainEffect({ table, column }: Difference, trial: Trial, serial: Trial): boolean {
  const lost = lostCallOfJob(trial);
  if (lost === undefined || !isEffect(table) || column !== undefined) return false;
  return serial.changes.some((change) => change.table === table) || !isRedone(lost, trial, serial);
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
