import type { Invocation } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { overlaps, type ShownWindow } from '../timeline/layout.ts';
import type { CaseView } from './case-view.ts';

/** A row of an operation table: a client operation, or an entry of the nemesis or a server. */
export interface OperationRow {
  readonly first: Operation;
  readonly invocation: Invocation | undefined;
}

/** All rows, in the order of the history. */
export function allRows({ history }: CaseView): readonly OperationRow[] {
  const rows: OperationRow[] = [];
  // Invocations are sorted by their first entry.
  let next = 0;
  history.operations.forEach((first, position) => {
    if (first.type !== 'invoke' && (history.pairs[position] ?? -1) >= 0) return;
    const invocation = history.invocations[next]?.invoke === first ? history.invocations[next++] : undefined;
    rows.push({ first, invocation });
  });
  return rows;
}

/**
 * Returns up to `max` rows around the violation: the cited rows, plus the client operations and fault events within
 * `windows`. Rows concurrent with a cited operation take priority.
 */
export function rowsNear(view: CaseView, windows: readonly ShownWindow[], max: number): readonly OperationRow[] {
  const ranked = allRows(view)
    .map((row) => ({ row, rank: rankOf(view, windows, row) }))
    .filter(({ rank }) => rank < Infinity);
  const kept = new Set(ranked.toSorted((a, b) => a.rank - b.rank).slice(0, max));
  return ranked.filter((one) => kept.has(one)).map(({ row }) => row);
}

function rankOf({ citations }: CaseView, windows: readonly ShownWindow[], { first, invocation }: OperationRow): number {
  if (citations.of(first) !== undefined) return 0;
  if (invocation === undefined && first.process !== 'nemesis') return Infinity;
  if (first.f === 'topology') return Infinity;
  const span = { fromNanos: first.time, toNanos: invocation?.completion?.time ?? first.time };
  if (citations.cited.some((cited) => overlaps(cited, span))) return 1;
  return windows.some((window) => overlaps(window, span)) ? 2 : Infinity;
}
