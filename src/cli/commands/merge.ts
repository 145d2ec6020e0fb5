import { mergeCampaign } from '../../actions/run/merge-campaign.ts';
import { UsageError } from '../../support/usage-error.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { optionNames } from '../options/option.ts';
import { chooseReporters } from '../options/reporter-options.ts';
import { OUTPUT_OPTIONS } from '../options/run-options.ts';
import { TEST_NAMES } from '../options/table.ts';

export const MERGE: CommandDefinition = {
  description:
    'Merges the results of one campaign in run order into --out, and prints a summary. Duplicate runs count once. If ' +
    'runs are missing and no violation was found, exits with 2; `capcheck campaign --resume` performs the missing runs.',
  argument: ['<results...>', 'results files or campaign directories'],
  options: [...optionNames(OUTPUT_OPTIONS), 'shrink', ...TEST_NAMES],
  examples: ['capcheck merge part-1 part-2 --out merged'],
  run: merge,
};

async function merge({ args, flags, load, terminal }: CommandInput): Promise<number> {
  const reporters = chooseReporters(flags);
  const catalog = await load();
  if (flags.out === undefined) throw new UsageError('missing output directory, such as --out merged.');
  return mergeCampaign(catalog, args, { out: flags.out, shrink: flags.shrink !== false, reporters }, terminal);
}
