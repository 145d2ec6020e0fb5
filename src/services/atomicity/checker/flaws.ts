// Outcomes that are wrong even if a serial order has them too.
import { canonicalText } from '../../../history/canonical.ts';
import { isEffect, isPayment } from '../../../history/effects.ts';
import type { Difference } from './differences.ts';
import { isJob, isRequest } from './experiment.ts';
import type { MaskedRow, TrialOutcome } from './outcome.ts';
import { JOBS, jobStateOf, repliesOf, type RowChange, type Trial } from './trial.ts';

export function brokenInvariantsIn({ invariants }: TrialOutcome): readonly Difference[] {
  return invariants.map((row) => flawIn(row, 'broken-invariant'));
}

/** The jobs that their queue lists as failed. In a serial run, only a delay by the scheduler excuses that. */
export function failedJobsIn({ actors }: Trial, { rows }: TrialOutcome): readonly Difference[] {
  if (actors.some((actor) => isJob(actor) && actor.wasDelayed)) return [];
  return rows.filter(({ change }) => isFailedJob(change)).map((row) => flawIn(row, 'failed-job'));
}

export function isFailedJob(change: RowChange): boolean {
  const state = jobStateOf(change);
  return change.table.startsWith(JOBS) && change.after !== null && (state === 'failed' || state === 'retrying');
}

/**
 * The effects that a client's retry repeated. A failed request and its retry may count as two requests, each with its
 * own rows, and a job may announce each of those rows. But the failed request must not itself have acted on the outside
 * world, and nobody may be charged twice or get the same message twice.
 *
 * @param singles the serial runs in which the request is sent once
 */
export function repeatedEffectsIn(
  trial: Trial,
  { rows }: TrialOutcome,
  singles: readonly Trial[],
): readonly Difference[] {
  if (trial.experiment.kind !== 'interruption' || repliesOf(trial).length < 2 || singles.length === 0) return [];
  const hasActed = trial.actors.some((actor) => isRequest(actor) && actor.outcome !== 'ok' && actor.hasEffects);
  const effects = rows.filter(({ change }) => isEffect(change.table));
  return [...Map.groupBy(effects, ({ change }) => change.table)].flatMap(([table, own]) => {
    const usual = Math.max(...singles.map(({ changes }) => changes.filter((one) => one.table === table).length));
    const hasCopies = new Set(own.map(({ change }) => canonicalText(change.after))).size < own.length;
    const isRepeated = usual > 0 && (hasActed || hasCopies || isPayment(table));
    return isRepeated ? own.slice(usual).map((row) => flawIn(row, 'repeated-effect')) : [];
  });
}

function flawIn(actual: MaskedRow, damage: Difference['damage']): Difference {
  return { table: actual.change.table, damage, actual, expected: undefined };
}
