import { finish } from '../../actions/run/finish.ts';
import { mergeCampaign } from '../../actions/run/merge-campaign.ts';
import { mergeShards, readShards } from '../../services/atomicity/actions/shards.ts';
import { updateBaseline } from '../../services/atomicity/actions/update-baseline.ts';
import { UsageError } from '../../support/errors.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { optionNames } from '../options/option.ts';
import { chooseReporters } from '../options/reporter-options.ts';
import { OUTPUT_OPTIONS } from '../options/run-options.ts';
import { refuseFlags, TEST_NAMES } from '../options/table.ts';
import { AS_IN_THE_CAMPAIGN } from '../options/unlisted.ts';

export const MERGE: CommandDefinition = {
  description:
    "Merges a campaign's results into --out, in run order, and prints a summary. Duplicate runs count once. If " +
    'runs are missing and no violation was found, exits with 2; `capcheck campaign --resume` performs the missing runs. ' +
    'The shards of an atomicity test are merged into one run, with one list of findings and one report.',
  argument: ['<results...>', 'results files, or the --out directories of the shards'],
  options: [...optionNames(OUTPUT_OPTIONS), 'shrink', 'updateBaseline', ...TEST_NAMES],
  unlisted: [AS_IN_THE_CAMPAIGN],
  examples: ['capcheck merge part-1 part-2 --out merged', 'capcheck merge shards --module ./shop.ts --out merged'],
  run: merge,
};

async function merge({ args, flags, given, load, terminal }: CommandInput): Promise<number> {
  const reporters = chooseReporters(flags);
  if (flags.out === undefined) throw new UsageError('missing output directory, such as --out merged.');
  const shards = readShards(args);
  if (shards.length > 0) {
    const { path, run } = shards[0]!;
    const differing = TEST_NAMES.filter((name) => name !== 'module' && given[name] !== run.plan.options?.[name]);
    refuseFlags(given, differing, 'differs from the flags that the shards were run with; leave it out');
    const finished = await mergeShards(await load({ path, plan: run.plan }), shards, flags.out, terminal);
    return (await (flags.updateBaseline ? updateBaseline : finish)(finished, reporters, terminal)).code;
  }
  refuseFlags(given, ['updateBaseline'], 'applies only when merging the shards of an atomicity test');
  return mergeCampaign(await load(), args, { out: flags.out, shrink: flags.shrink !== false, reporters }, terminal);
}
