// Decides which differences a baseline accepts.
import { compareCanonically } from '../../../history/canonical.ts';
import { appliesTo, type Baseline, covers, type KnownDifference } from './accept.ts';
import { type Difference, rowOf } from './differences.ts';
import { faultOf, waitMillisOf } from './experiment.ts';
import { areAlike, type Cell } from './masks.ts';
import { isReplyTable } from './outcome.ts';
import { repliesOf, type Trial } from './trial.ts';

/** Splits a difference in a list by field, so that one known field does not hide the others. Lists of different lengths stay whole. */
export function splitByField(difference: Difference): readonly Difference[] {
  const { column, actual, expected } = difference;
  if (column === undefined) return [difference];
  const [ones, others] = [actual!.fieldsIn(column), expected!.fieldsIn(column)];
  if (ones.size !== others.size || [...ones].some(([field, cells]) => cells.length !== others.get(field)?.length))
    return [difference];
  // The order of a list may vary from run to run.
  const sorted = (cells: readonly Cell[]): readonly Cell[] =>
    cells.toSorted((a, b) => compareCanonically(a.shape, b.shape));
  const fields = [...ones].filter(([field, cells]) => {
    const twins = sorted(others.get(field)!);
    return sorted(cells).some((cell, i) => !areAlike(cell, twins[i]!));
  });
  return fields.length === 0 ? [difference] : fields.map(([field]) => ({ ...difference, column: field }));
}

/** The circumstances that make a trial's damage more tolerable. The same damage without them is a new finding. */
export function circumstancesOf(trial: Trial): Pick<KnownDifference, 'needsFault' | 'needsFailure'> {
  const fault = faultOf(trial.experiment);
  return {
    ...(fault && { needsFault: fault.delayMillis === undefined ? 'lost' : 'slow' }),
    ...(trial.experiment.isCold && { needsFault: 'restart' }),
    ...(waitMillisOf(trial.experiment) > 0 && { needsFault: 'expiry' }),
    ...(repliesOf(trial).some(({ outcome }) => outcome !== 'ok') && { needsFailure: true }),
  };
}

/**
 * Maps a trial's known differences to the baseline entries that explain them. A column or reply field added since the
 * baseline also counts as known, but only next to known damage: in the same row or, for a reply, the same trial. A
 * column that was intact when the baseline was written must stay intact.
 *
 * @param differences already split by `splitByField`
 */
export function knownAmong(
  differences: readonly Difference[],
  trial: Trial,
  baseline: Baseline | undefined,
): ReadonlyMap<Difference, KnownDifference> {
  if (baseline === undefined || differences.length === 0) return new Map();
  const { needsFault, needsFailure } = circumstancesOf(trial);
  const entries = baseline.entries.filter(
    (entry) =>
      appliesTo(entry, trial.experiment) &&
      (entry.needsFault ?? needsFault) === needsFault &&
      (!entry.needsFailure || needsFailure),
  );
  const listed = differences.flatMap((one) => {
    const entry = entries.find((candidate) => covers(candidate, one));
    return entry === undefined ? [] : [[one, entry] as const];
  });
  const added = differences.flatMap((one) => {
    const [, entry] = listed.find(([known, { partial }]) => !partial && isAddedBeside(one, known, baseline)) ?? [];
    return entry === undefined ? [] : [[one, entry] as const];
  });
  return new Map([...added, ...listed]);
}

/** The name under which a baseline records a column. The keys of a JSON column are data, so a new key is not a new column. */
export function recordedName(table: string, column: string): string {
  return isReplyTable(table) ? column : column.split('.')[0]!;
}

function isAddedBeside(difference: Difference, known: Difference, { columns = {} }: Baseline): boolean {
  const { table, column } = difference;
  if (column === undefined) return false;
  const isSameRow = rowOf(difference).change === rowOf(known).change;
  if (Object.hasOwn(columns, table))
    return (isSameRow || isReplyTable(table)) && !columns[table]!.includes(recordedName(table, column));
  // Format 1 records no columns. If a reply is known to have the wrong set of fields, one more field is nothing new.
  return isReplyTable(table) && isSameRow && [difference, known].every(isOneSided);
}

function isOneSided({ column, actual, expected }: Difference): boolean {
  return column !== undefined && actual!.columns.includes(column) !== expected!.columns.includes(column);
}
