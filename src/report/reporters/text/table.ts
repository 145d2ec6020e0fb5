import stringWidth from 'fast-string-width';
import { wrapAnsi } from 'fast-wrap-ansi';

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
    for (const [column, cell] of row.entries()) widths[column] = Math.max(widths[column] ?? 0, stringWidth(cell));
  const lastColumn = widths.slice(0, -1).reduce((sum, width) => sum + width + 2, indent.length);
  return rows.flatMap((row) => {
    const cells = row.map((cell, column) => cell + ' '.repeat(widths[column]! - stringWidth(cell)));
    const line = (indent + cells.join('  ')).trimEnd();
    return wrapLine(line, max, lastColumn);
  });
}

const TITLE_WIDTH = 7;

/** The head of a table, with its titles broken into short lines, so that they don't widen the columns. */
export function stackTitles(titles: readonly string[]): readonly (readonly string[])[] {
  const stacks = titles.map((title) => wrapAnsi(title, TITLE_WIDTH).split('\n'));
  const height = Math.max(...stacks.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) => stacks.map((stack) => stack.at(line - height) ?? ''));
}

/** Breaks a long line between words. The later parts are indented by `hanging` columns. */
export function wrapLine(line: string, max: number, hanging: number): readonly string[] {
  if (stringWidth(line) <= max || hanging >= max) return [line];
  const [first = '', ...others] = wrapAnsi(line, max, { trim: false }).split('\n');
  const rest = others.length === 0 ? [] : wrapAnsi(others.join(''), max - hanging).split('\n');
  return [first.trimEnd(), ...rest.map((part) => ' '.repeat(hanging) + part)];
}
