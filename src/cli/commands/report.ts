import { CAMPAIGN_FILE, regenerateReport } from '../../actions/run/regenerate-report.ts';
import { RESULTS_FILE } from '../../search/campaign/stored-results.ts';
import type { CommandDefinition } from '../command.ts';
import { openCase } from '../options/open-case.ts';
import { FOR_PROGRAMS } from '../options/unlisted.ts';

/** A case records its own flags, so only those that choose a system are needed. */
const SYSTEM_NAMES = ['live', ...FOR_PROGRAMS.options] as const;

export const REPORT: CommandDefinition = {
  description:
    `Reads ${RESULTS_FILE} or ${CAMPAIGN_FILE} and the cases under DIR, replays each exact case with tracing, and ` +
    'writes an HTML overview, plus a report for each system and each case, to --out or DIR. A DIR that contains only case files also works.',
  argument: ['<dir>', 'output directory of `capcheck run --out DIR`, or a directory of case files'],
  options: ['out', 'compare', 'module', ...SYSTEM_NAMES],
  unlisted: [{ options: SYSTEM_NAMES, note: 'If the runs had --live, or --bin with its options, repeat them.' }],
  examples: ['capcheck report reports --compare last-week'],
  async run(input) {
    const { args, flags, load, terminal } = input;
    const { systems } = await load();
    return regenerateReport(args[0]!, { ...flags, systems, openCase: (path) => openCase(input, path) }, terminal);
  },
};
