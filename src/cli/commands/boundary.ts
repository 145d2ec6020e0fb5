import { DEFAULT_OPERATIONS } from '../../definition/plan.ts';
import { replayCommand } from '../../report/reporters/text/reproduce.ts';
import { selectSystems } from '../../runners/catalog.ts';
import { type BoundaryRow, isAsClaimed, measureBoundary } from '../../search/campaign/boundary.ts';
import { groupBy } from '../../support/group-by.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import type { CommandDefinition } from '../command.ts';

export const BOUNDARY: CommandDefinition<'seeds' | 'ops'> = {
  description:
    'Runs each system within its fault model, then outside it with each fault that its claim lists, and counts the runs ' +
    'that violate each guarantee. Exits with 0 if every guarantee holds within the fault model and the listed guarantees ' +
    'break outside it, otherwise with 1.',
  argument: ['[system...]', 'system names (default: all)'],
  options: ['seeds', 'ops', 'markdown', 'json', 'module'],
  defaults: { seeds: '1..20', ops: String(DEFAULT_OPERATIONS) },
  examples: ['capcheck boundary SYSTEM --seeds 1..5'],
  async run({ args, flags, load, terminal }) {
    const catalog = await load();
    const rows = await measureBoundary(selectSystems(catalog, args), flags.seeds, flags.ops, (request) =>
      replayCommand(catalog, request),
    );
    if (flags.markdown !== undefined) writeAtomically(flags.markdown, formatMarkdown(rows));
    terminal.out(flags.json === true ? `${JSON.stringify(rows, undefined, 2)}\n` : formatLines(rows));
    return rows.every(isAsClaimed) ? 0 : 1;
  },
};

function formatLines(rows: readonly BoundaryRow[]): string {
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
function formatMarkdown(rows: readonly BoundaryRow[]): string {
  return [...groupBy(rows, ({ system }) => system)]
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
