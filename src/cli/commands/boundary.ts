import { selectSystems } from '../../definition/catalogue.ts';
import { DEFAULT_OPERATIONS } from '../../definition/plan.ts';
import { formatLines, formatMarkdown } from '../../report/reporters/text/boundary-text.ts';
import { replayCommand } from '../../report/reporters/text/reproduce.ts';
import { isAsClaimed, measureBoundary } from '../../search/campaign/boundary.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import type { CommandDefinition } from '../command.ts';

export const BOUNDARY: CommandDefinition<'seeds' | 'ops'> = {
  description:
    'Runs each system within its fault model, and then with each fault that it is known not to tolerate, and counts the runs ' +
    'that violate each guarantee. Exits with 0 if every guarantee holds within the fault model and the listed guarantees ' +
    'break outside it, otherwise with 1.',
  argument: ['[system...]', 'system names (default: all)'],
  options: ['seeds', 'ops', 'markdown', 'json', 'module'],
  defaults: { seeds: '1..20', ops: String(DEFAULT_OPERATIONS) },
  examples: ['capcheck boundary SYSTEM --seeds 1..5'],
  async run({ args, flags, load, terminal }) {
    const catalogue = await load();
    const rows = await measureBoundary(selectSystems(catalogue, args), flags.seeds, flags.ops, (request) =>
      replayCommand(catalogue, request),
    );
    if (flags.markdown !== undefined) writeAtomically(flags.markdown, formatMarkdown(rows));
    terminal.out(flags.json === true ? `${JSON.stringify(rows, undefined, 2)}\n` : formatLines(rows));
    return rows.every(isAsClaimed) ? 0 : 1;
  },
};
