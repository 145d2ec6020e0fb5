import { type BoundaryRow, isAsClaimed } from '../../../search/campaign/boundary.ts';

/** One line for each system and fault. */
export function formatLines(rows: readonly BoundaryRow[]): string {
  return rows
    .map((row) => {
      const broken = Object.entries(row.violated).filter(([, count]) => count > 0);
      const text = broken.map(([name, count]) => `${name} ${count}`).join(', ') || 'no violations';
      const verdict = isAsClaimed(row) ? '' : '  UNEXPECTED';
      const reproduce = row.reproduce === undefined ? '' : `  reproduce: ${row.reproduce}\n`;
      return `${row.system}  ${row.fault ?? 'within the fault model'}  of ${row.runs} runs: ${text}${verdict}\n${reproduce}`;
    })
    .join('');
}

/** One table for each system, with a row for each fault and a column for each guarantee that broke. */
export function formatMarkdown(rows: readonly BoundaryRow[]): string {
  return [...Map.groupBy(rows, ({ system }) => system)]
    .map(([system, own]) => {
      const names = Object.keys(own[0]?.violated ?? {});
      const shown = names.filter((name) => own.some(({ violated }) => (violated[name] ?? 0) > 0));
      const held = names.filter((name) => !shown.includes(name));
      const head = ['fault', 'runs', ...shown];
      const lines = own.map(({ fault, description, runs, violated, expected }) => [
        fault === null ? 'within the fault model' : `\`${fault}\`: ${description.replace(/\.$/, '')}`,
        String(runs),
        ...shown.map((name) => {
          const count = violated[name] ?? 0;
          return name === expected ? `**${count}**` : count === 0 ? '–' : String(count);
        }),
      ]);
      const table = [head, head.map(() => '---'), ...lines].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
      const rest = held.length === 0 ? '' : `\nNever violated: ${held.join(', ')}.\n`;
      return `## ${system}\n\n${table}${rest}`;
    })
    .join('\n');
}
