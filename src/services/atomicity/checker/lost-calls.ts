// Common results of a lost call. They are findings, and their shape decides only which serial order shows them.
import { isEffect } from '../../../history/effects.ts';
import { includes } from './call-log.ts';
import { type Difference, inData } from './differences.ts';
import { faultOf, isJob } from './experiment.ts';
import { JOBS, repliesOf, type Trial, type TrialCall } from './trial.ts';

/** See `TrialComparison`. */
export interface Mismatch {
  readonly trial: Trial;
  readonly serial: Trial;
  readonly differences: readonly Difference[];
}

/** Whether a request failed or a job lost a call, and only an effect is missing, or a job along with its effect and its writes. */
export function isLostEffect({ trial, serial, differences }: Mismatch): boolean {
  if (!hasFailedAfterLostCall(trial) && lostCallOfJob(trial) === undefined) return false;
  const written = serial.actors.filter(isJob).flatMap(({ accesses }) => accesses.flatMap(({ writes }) => writes));
  const isOfJob = ({ table }: Difference): boolean => table.startsWith(JOBS) || includes(written, table);
  return differences.some(isMissingEffect) && differences.every((one) => isMissingEffect(one) || isOfJob(one));
}

/** Whether a job was interrupted, and the only difference is that effects happened too often. */
export function isExtraEffectOfJob({ trial, differences }: Mismatch): boolean {
  const isExtra = ({ table, damage }: Difference): boolean => isEffect(table) && damage === 'extra-row';
  return lostCallOfJob(trial) !== undefined && differences.every(isExtra);
}

/** Whether a request failed, and only values differ, both in an old row (the counter) and in a new one. */
export function mayBeSkippedNumber({ trial, differences }: Mismatch): boolean {
  if (!hasFailedAfterLostCall(trial) || differences.some(({ column }) => column === undefined)) return false;
  return new Set(inData(differences).map(({ actual }) => actual!.identity === undefined)).size === 2;
}

export function isMissingEffect({ table, damage }: Difference): boolean {
  return isEffect(table) && damage === 'missing-row';
}

/** Whether the serial order has neither the request that lost a call nor its retry. */
export function omitsInterruptedRequest({ trial, serial }: Mismatch): boolean {
  if (!hasFailedAfterLostCall(trial)) return false;
  const { caller } = trial.actors[faultOf(trial.experiment)!.actor]!;
  return repliesOf(serial).every((reply) => reply.caller !== caller);
}

export function lostCallOfJob({ calls, actors }: Trial): TrialCall | undefined {
  return calls?.find((call) => isLost(call) && isJob(actors[call.actor]!));
}

/** Whether the connection was reset before the call or in place of its reply. The sender cannot tell which. */
export function isLost({ fate }: Pick<TrialCall, 'fate'>): boolean {
  return fate === 'lost' || fate === 'reply-lost';
}

function hasFailedAfterLostCall(trial: Trial): boolean {
  return faultOf(trial.experiment)?.loses !== undefined && repliesOf(trial).some(({ outcome }) => outcome !== 'ok');
}
