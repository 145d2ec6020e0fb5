import type { Command } from 'commander';
import { groupBy } from '../../group-by.ts';
import { type BoundaryRow, isAsClaimed, measureBoundary } from '../../search/boundary.ts';
import { addOptions, type OptionEntry, parseCount, parseSeeds } from '../arguments.ts';
import { MAX_OPERATIONS } from '../../search/setting.ts';
import type { Terminal } from '../terminal.ts';
import { type LoadCatalog, selectSystems } from '../../search/catalog.ts';

interface BoundaryOptions {
  readonly seeds: string;
  readonly ops: string;
  readonly markdown?: true;
  readonly json?: true;
}

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--seeds <a..b>', help: 'inclusive range of seeds', byDefault: '1..20' },
  {
    flags: '--ops <count>',
    help: 'number of operations planned during faults; blocked clients perform fewer',
    byDefault: '200',
  },
  { flags: '--markdown', help: 'print the tables of docs/systems/boundary.md' },
  { flags: '--json', help: 'print the result as JSON' },
];

export function addBoundary(
  program: Command,
  terminal: Terminal,
  exit: (code: number) => void,
  load: LoadCatalog,
): void {
  const command = program
    .command('boundary')
    .summary('find the faults that break each guarantee')
    .description(
      'Runs each system within its fault model, then outside it with each fault that its claim lists, and counts ' +
        'the runs that violate each guarantee. Exits with 0 if every guarantee holds within the fault model and ' +
        'the listed guarantees break outside it, otherwise with 1.',
    )
    .argument('[system...]', 'system names (default: all)');
  addOptions(command, OPTIONS).action(async (names: readonly string[], options: BoundaryOptions) => {
    const systems = selectSystems(await load(), names);
    const operations = parseCount('--ops', options.ops, MAX_OPERATIONS);
    const rows = measureBoundary(systems, parseSeeds('--seeds', options.seeds), operations);
    if (options.json === true) terminal.out(`${JSON.stringify(rows, undefined, 2)}\n`);
    else terminal.out(options.markdown === true ? formatMarkdown(rows) : formatLines(rows));
    exit(rows.every(isAsClaimed) ? 0 : 1);
  });
}

function formatLines(rows: readonly BoundaryRow[]): string {
  return rows
    .map((row) => {
      const broken = Object.entries(row.violated).filter(([, count]) => count > 0);
      const text = broken.map(([name, count]) => `${name} ${count}`).join(', ') || 'no violations';
      const verdict = isAsClaimed(row) ? '' : '  UNEXPECTED';
      return `${row.system}  ${row.fault ?? 'within the fault model'}  of ${row.runs} runs: ${text}${verdict}\n`;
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
