// Decides which differences a baseline accepts.
import { appliesTo, type Baseline, covers, type KnownDifference } from './accept.ts';
import { type Difference, rowOf } from './differences.ts';
import { type Experiment, faultOf } from './experiment.ts';
import { isReplyTable } from './outcome.ts';

/**
 * The known differences of a trial, each with the entry that explains it. A column or reply field that was added after the
 * baseline is explained too, but only beside known damage: in the same row or, for a reply, in the same trial. A column that
 * was intact when the baseline was written must stay intact.
 */
export function knownAmong(
  differences: readonly Difference[],
  experiment: Experiment,
  baseline: Baseline | undefined,
): ReadonlyMap<Difference, KnownDifference> {
  if (baseline === undefined || differences.length === 0) return new Map();
  // Damage that has needed one kind of fault is new if it appears without that kind.
  const entries = baseline.entries.filter(
    (entry) => appliesTo(entry, experiment) && (!entry.needsFault || entry.needsFault === faultKindOf(experiment)),
  );
  const listed = differences.flatMap((one) => {
    const entry = entries.find((candidate) => covers(candidate, one));
    return entry === undefined ? [] : [[one, entry] as const];
  });
  const added = differences.flatMap((one) => {
    const [, entry] = listed.find(([known]) => isAddedBeside(one, known, baseline)) ?? [];
    return entry === undefined ? [] : [[one, entry] as const];
  });
  return new Map([...added, ...listed]);
}

export function faultKindOf(experiment: Experiment): KnownDifference['needsFault'] {
  const fault = faultOf(experiment);
  return fault && (fault.delayMillis === undefined ? 'lost' : 'slow');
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
