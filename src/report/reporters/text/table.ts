const ESCAPES = /\u001B\[[0-9;]*m/g;

/**
 * Lines of a table with aligned columns. Escape codes of colours have no width.
 *
 * @param max maximum line length; the last column is wrapped to fit
 */
export function formatTable(
  rows: readonly (readonly string[])[],
  indent = '',
  max: number = Infinity,
): readonly string[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, widthOf(cell));
  const lastColumn = widths.slice(0, -1).reduce((sum, width) => sum + width + 2, indent.length);
  return rows.flatMap((row) => {
    const line = `${indent}${row.map((cell, column) => pad(cell, widths[column] ?? 0)).join('  ')}`.trimEnd();
    return wrapLine(line, max, lastColumn);
  });
}

/** Breaks a long line between words. The later parts are indented by `hanging` columns. */
export function wrapLine(line: string, max: number, hanging: number): readonly string[] {
  const parts: string[] = [];
  let rest = line;
  while (widthOf(rest) > max) {
    const end = rest.lastIndexOf(' ', max);
    if (end <= hanging) break;
    parts.push(rest.slice(0, end));
    rest = ' '.repeat(hanging) + rest.slice(end + 1);
  }
  return [...parts, rest];
}

function pad(cell: string, width: number): string {
  return cell + ' '.repeat(Math.max(0, width - widthOf(cell)));
}

function widthOf(cell: string): number {
  return cell.replace(ESCAPES, '').length;
}
