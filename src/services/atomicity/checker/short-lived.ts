// Keys that expire within seconds, such as the counters of a rate limit. A lost update in them is still a bug.
import { compareRows, type Difference, placesOf } from './differences.ts';
import { faultOf } from './experiment.ts';
import { cellAfter, type MaskedRow, outcomeOf } from './outcome.ts';
import { repliesOf, type Trial } from './trial.ts';
import type { Variation } from './variation.ts';

/**
 * The values of short-lived keys in which a race differs from all runs of a serial order, although those agree. A failed
 * request may be missing from the order and yet have been counted, so all requests must have succeeded.
 */
export function wrongShortLivedValues(
  trial: Trial,
  runs: readonly Trial[],
  variation: Variation,
): readonly Difference[] {
  const { experiment, shortLived } = trial;
  if (shortLived === undefined || experiment.kind !== 'race' || faultOf(experiment) !== undefined) return [];
  if (repliesOf(trial).some(({ outcome }) => outcome !== 'ok')) return [];
  const [last, ...earlier] = runs.toReversed();
  if (last === undefined) return [];
  const varying = placesOf(earlier.flatMap((run) => wrongValues(run, last, variation)));
  return wrongValues(trial, last, variation).filter((one) => !varying.includes(placesOf([one])[0]!));
}

function wrongValues(trial: Trial, serial: Trial, variation: Variation): readonly Difference[] {
  const rowsOf = (run: Trial): readonly MaskedRow[] =>
    outcomeOf({ variation, trial: { ...run, changes: run.shortLived ?? [] } }).rows;
  const all = compareRows(rowsOf(trial), rowsOf(serial));
  // A key that only one of the runs has may belong to another time window, and have taken over part of a count.
  const uneven = all.filter(({ column }) => column === undefined).map(({ table }) => table);
  return all.filter(({ table, column, actual, expected }) => {
    if (uneven.includes(table) || column === '(expires)' || actual!.change.key.includes(column!)) return false;
    return outlasts(actual!, trial) && outlasts(expected!, serial);
  });
}

/** If a key has more time left than its trial took, it cannot have expired and started over in that trial. */
function outlasts(row: MaskedRow, { startMillis, endMillis }: Trial): boolean {
  return cellAfter(row, '(expires)').measures.every(({ low }) => low > endMillis - startMillis);
}
