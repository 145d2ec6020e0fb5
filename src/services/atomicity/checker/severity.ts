// Rates the severity of a finding from its evidence alone, without guessing what a table's name means.
import { isEffect } from '../../../history/effects.ts';
import type { Classification } from './classify.ts';
import { type Difference, inData, isInTimestamp, rowOf } from './differences.ts';
import { isJob, isRequest, ordersAlone } from './experiment.ts';
import { isReplyTable, type MaskedRow } from './outcome.ts';
import type { Specification, TrialComparison } from './specification.ts';
import { FINISHED_JOBS, JOBS, jobStateOf, repliesOf, type Reply, type Trial } from './trial.ts';

/** The classes of findings, the worst first. */
export const SEVERITIES = ['lost or repeated', 'wrong data', 'error', 'leftover'] as const;

export type Severity = (typeof SEVERITIES)[number];

export function severityOf(
  comparison: TrialComparison,
  { kind }: Classification,
  specification: Specification,
): Severity {
  const { trial, differences } = comparison;
  if (kind === 'lost-write' && trial.changes.length === 0) return 'lost or repeated';
  if (differences.some(({ damage }) => damage === 'repeated-effect')) return 'lost or repeated';
  if (missingRefusalsOf(comparison, specification).length > 0) return 'lost or repeated';
  if (kind === 'failed-job') return 'error';
  const serious = differences.filter((one) => !isMinor(one, comparison, specification));
  if (kind === 'double-success' && writeDifferentData(trial, specification)) return 'lost or repeated';
  const hasFailedJob = trial.calls?.some(({ actor, reply }) => reply?.isError && isJob(trial.actors[actor]!));
  if (serious.length === 0) return hasFailedJob ? 'error' : 'leftover';
  if (serious.every(({ damage }) => damage === 'error' || damage === 'refusal')) return 'error';
  const isLost =
    ['lost-update', 'lost-write', 'lost-job', 'repeated-write'].includes(kind) && inData(serious).length > 0;
  const extra = differences.filter(({ damage }) => damage === 'extra-row');
  const isDoneTwice =
    extra.length > 0 && kind !== 'duplicate-insert' && serious.some(({ damage }) => damage === 'success');
  const isUndeleted =
    extra.some(({ actual }) => actual!.identity !== undefined) &&
    repliesOf(trial).every(({ outcome }) => outcome === 'ok');
  return isLost || isUndeleted || isDoneTwice || extra.some(({ table }) => isEffect(table))
    ? 'lost or repeated'
    : 'wrong data';
}

/**
 * If all requests of a race changed data, although one of them fails in every serial order, returns that failure for
 * each order. Otherwise, returns none.
 */
export function missingRefusalsOf({ trial }: TrialComparison, specification: Specification): readonly Reply[] {
  const requests = trial.actors.filter(isRequest);
  if (trial.experiment.kind !== 'race' || !requests.every(({ outcome, hasWritten }) => outcome === 'ok' && hasWritten))
    return [];
  const runs = specification.ordersOf(trial).flatMap((order) => specification.runsOf(order));
  const refusals = runs.flatMap((run) => repliesOf(run).find(({ outcome }) => outcome !== 'ok') ?? []);
  return refusals.length === runs.length ? refusals : [];
}

/** Whether the two requests, run alone, write different values. If only one change remains, the other is then lost. */
function writeDifferentData({ experiment }: Trial, specification: Specification): boolean {
  const [one, other] = ordersAlone(experiment).map((order) => specification.runsOf(order).at(-1));
  if (one === undefined || other === undefined || one.changes.length === 0 || other.changes.length === 0) return false;
  return specification.compareData(one, other).some(({ column }) => column !== undefined);
}

/**
 * Whether a difference is minor: a timestamp, a new row that no query reads and no reply mentions, or a new row that
 * the other request would have deleted along with its parent row.
 */
function isMinor(difference: Difference, { trial }: TrialComparison, specification: Specification): boolean {
  const { table, damage, actual } = difference;
  if (damage === 'broken-invariant') return false;
  if (isInTimestamp(difference)) return true;
  if (table.startsWith(JOBS) || table.startsWith(FINISHED_JOBS))
    return (jobStateOf(rowOf(difference).change) ?? 'waiting') !== 'waiting';
  if (isEffect(table) || isReplyTable(table) || rowOf(difference).identity !== undefined) return false;
  const isOrphan =
    damage === 'extra-row' &&
    trial.experiment.kind === 'race' &&
    trial.changes.some((change) => change.after === null && change.table !== table);
  const returned = [...specification.outcomeOf(trial).replies.values()].flatMap(generatedIn);
  const isReturned = actual !== undefined && generatedIn(actual).some((value) => returned.includes(value));
  return isOrphan || !(isReturned || specification.readTables.has(table.toLowerCase()));
}

function generatedIn({ cells }: MaskedRow): readonly string[] {
  return [...(cells?.values() ?? [])].flatMap(({ generated }) => generated.map(({ value }) => value));
}
