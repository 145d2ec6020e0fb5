// The table of the overview, with a line for each system and a word or two in each cell.
import { CAP_COLUMNS, type CapCell, type CapColumn, type ClaimSummary } from '../../../checkers/core/claims/summary.ts';
import { formatTable, stackTitles } from './table.ts';
import { paintVerdict } from './words.ts';

interface CapRow {
  readonly system: string;
  readonly score: ClaimSummary;
}

/** The lines of the table, and the sentences that explain its words. */
export function formatCapTable(rows: readonly CapRow[]): Readonly<Record<'table' | 'legend', readonly string[]>> {
  const head = stackTitles(['system', 'CAP', ...CAP_COLUMNS.map(({ title }) => title)]);
  const body = rows.map(({ system, score }) => [
    system,
    score.halves.map(({ cap }) => cap).join('+') || 'none',
    ...CAP_COLUMNS.map((column) => cellText(score.cells[column.name]) + (scopeOf(score, column) ? '*' : '')),
  ]);
  const notes = rows.flatMap(({ system, score }) => {
    const scopes = CAP_COLUMNS.flatMap((column) => scopeOf(score, column) ?? []);
    return scopes.length === 0 ? [] : `${system} ${scopes.join(', and ')}`;
  });
  const others = rows.flatMap(({ system, score }) => {
    const { instead } = score.cells.linearizability;
    return instead?.standing === undefined ? [] : `${system}'s ${instead.scope} (${paintVerdict(instead.standing)})`;
  });
  const legend = [
    'holds: for the operations that claim it. given up: the runs paid this price. n/a: does not apply.',
    ...(notes.length === 0 ? [] : [`* Only in part: ${notes.join('; ')}.`]),
    ...(others.length === 0 ? [] : [`Checked instead of linearizability: ${others.join(', ')}.`]),
  ];
  return { table: formatTable([...head, ...body]), legend };
}

function cellText({ kept, givenUp, whyAbsent, isInapplicable }: CapCell): string {
  if (kept !== undefined) return kept.standing === undefined ? 'not run' : paintVerdict(kept.standing);
  if (givenUp !== undefined) return givenUp.observed > 0 ? 'given up' : 'not seen';
  return isInapplicable ? 'n/a' : whyAbsent;
}

/** What a verdict covers, if it leaves out other requests to which its column applies. */
function scopeOf({ cells, halves }: ClaimSummary, { name, title }: CapColumn): string | undefined {
  const { kept, givenUp } = cells[name];
  const isNarrow = name === 'choices' && halves.some((half) => half.cap === 'AP' && half.isNarrow);
  if (kept === undefined || (givenUp === undefined && !isNarrow)) return undefined;
  return name === 'choices' ? `answers ${kept.scope}` : `has ${title} for ${kept.scope}`;
}
