// The profile of a system as a table, for the console, its page and the manual.
import { SITUATIONS, type RequestSituation } from '../checkers/core/claims/profile.ts';
import type { ClaimSummary, OperationSummary } from '../checkers/core/claims/summary.ts';
import type { ProfileMeasure } from '../definition/systems/experiments.ts';
import { type MeasuredValue, readMeasure } from './measures.ts';

export interface ProfileColumn {
  readonly situation: RequestSituation;
  readonly measure: ProfileMeasure;
}

export interface ProfileRow extends Pick<OperationSummary, 'name'>, Partial<Omit<OperationSummary, 'name'>> {
  /** For each column; undefined without data. */
  readonly cells: readonly (MeasuredValue | undefined)[];
}

export interface ProfileTable {
  /** Only those with data, grouped by situation. */
  readonly columns: readonly ProfileColumn[];
  readonly rows: readonly ProfileRow[];
}

/** A request under a fault often ends in a timeout, so the tail says little there. */
const MEASURES_IN_FAULTS: readonly ProfileMeasure[] = ['answered', 'fallbacks', 'p50', 'stale'];
const MEASURES_WHEN_HEALTHY: readonly ProfileMeasure[] = ['answered', 'fallbacks', 'p50', 'p99', 'stale'];

/** What a guarantee shows without a count: that no answer was stale. */
export const NEVER_STALE: MeasuredValue = { value: 0, unit: 'percent', text: 'none', isSparse: false };

/** The operations that the runs performed, in the order of the claim. */
export function profiledOperations({ operations, profile }: ClaimSummary): readonly Omit<ProfileRow, 'cells'>[] {
  const names = new Set([...operations.map(({ name }) => name), ...profile.map(({ f }) => f)]);
  return [...names]
    .filter((name) => profile.some(({ f }) => f === name))
    .map((name) => operations.find((one) => one.name === name) ?? { name });
}

/** Other faults mix whatever the search has drawn, so they are shown only for want of a partition or of other data. */
export function profileTableOf(summary: ClaimSummary): ProfileTable {
  const operations = profiledOperations(summary);
  const hasPartition = summary.profile.some(({ situation }) => situation === 'majority' || situation === 'cut-off');
  const hasOtherData = operations.every(({ name }) =>
    summary.profile.some((one) => one.f === name && one.situation !== 'faulty'),
  );
  const candidates = SITUATIONS.filter((situation) => situation !== 'faulty' || !hasPartition || !hasOtherData).flatMap(
    (situation) =>
      (situation === 'healthy' ? MEASURES_WHEN_HEALTHY : MEASURES_IN_FAULTS).map((measure) => ({ situation, measure })),
  );
  const columns = candidates.filter((column) => {
    const cells = operations.flatMap((operation) => cellOf(summary, operation, column) ?? []);
    if (column.measure === 'fallbacks') return cells.some(({ value }) => value > 0);
    const goesWithoutSaying = column.situation === 'healthy' && column.measure === 'answered';
    return cells.some(({ value }) => !goesWithoutSaying || value < 100);
  });
  const rows = operations.map((one) => ({ ...one, cells: columns.map((column) => cellOf(summary, one, column)) }));
  return { columns, rows };
}

function cellOf(
  summary: ClaimSummary,
  { name: operation, access, isFresh }: Omit<ProfileRow, 'cells'>,
  { situation, measure }: ProfileColumn,
): MeasuredValue | undefined {
  const reading = readMeasure(summary, { operation, situation, measure });
  if (measure === 'p99' && reading?.isSparse === true) return undefined;
  if (measure !== 'stale' || access !== 'read' || isFresh !== true || reading?.value) return reading;
  return readMeasure(summary, { operation, situation, measure: 'answered' })?.value ? NEVER_STALE : undefined;
}

/** What an operation keeps, or else the verdict that says why not. */
export function keptText({ standing, keeps }: ProfileRow): string {
  if (standing === undefined) return '–';
  return standing === 'holds' ? (keeps ?? standing) : standing;
}
