import type { Command } from 'commander';
import { existsSync } from 'node:fs';
import { mergeResults } from '../../search/campaign/results-file.ts';
import { finishCampaign } from '../finish.ts';
import { addOptions, type OptionEntry, UsageError } from '../arguments.ts';
import { findResults, prepareDirectory, readResultsFile, resultsPath } from '../campaign-options.ts';
import { chooseReporters, REPORTER_OPTIONS, type ReporterOptions } from '../reporter-options.ts';
import type { Terminal } from '../terminal.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';

interface MergeOptions extends ReporterOptions {
  readonly out?: string;
}

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--out <dir>', help: 'directory for campaign.jsonl and the cases of failing runs' },
  ...REPORTER_OPTIONS,
];

export function addMerge(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('merge')
    .summary('merge the shards of a campaign')
    .description(
      'Merges the results of one campaign in run order and prints a summary. Duplicate runs count once. If runs ' +
        'are missing and no violation was found, exits with 2; `capcheck campaign --resume` performs the missing ' +
        'runs.',
    )
    .argument('<results...>', 'results files or campaign directories');
  addOptions(command, OPTIONS).action(async (parts: readonly string[], options: MergeOptions) => {
    exit(await merge(await load(), parts, options, terminal));
  });
}

async function merge(
  catalog: Catalog,
  given: readonly string[],
  options: MergeOptions,
  terminal: Terminal,
): Promise<number> {
  if (options.out === undefined) throw new UsageError('missing output directory, such as --out merged.');
  const reporters = chooseReporters(options);
  const path = resultsPath(options.out);
  if (existsSync(path)) throw new UsageError(`${path} already has results; use a different --out.`);
  const [first, ...others] = [...new Set(given.map(findResults))].map(readResultsFile);
  if (first === undefined) throw new UsageError('no results to merge were given.');
  prepareDirectory(options.out);
  mergeResults([first, ...others], path);
  for (const part of [first, ...others]) part.close();
  const file = readResultsFile(path);
  const planned = file.numbers.total;
  const ended = file.count === planned ? 'complete' : 'incomplete';
  try {
    return await finishCampaign(
      file,
      { systems: catalog.systems, ended, planned, directory: options.out, reporters },
      terminal,
    );
  } finally {
    file.close();
  }
}
