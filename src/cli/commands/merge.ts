import { existsSync } from 'node:fs';
import { finish } from '../../actions/run/finish.ts';
import { findResults, readResultsFile, resultsPath } from '../../search/campaign/earlier-results.ts';
import { mergeResults } from '../../search/campaign/results-file.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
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
  const path = resultsPath(flags.out);
  if (existsSync(path)) throw new UsageError(`${path} already has results; use a different --out.`);
  const [first, ...others] = [...new Set(args.map(findResults))].map((part) => readResultsFile(catalog, part));
  if (first === undefined) throw new UsageError('no results to merge were given.');
  prepareDirectory(flags.out);
  mergeResults([first, ...others], path);
  for (const part of [first, ...others]) part.close();
  const file = readResultsFile(catalog, path);
  const ended = file.count === file.numbers.total ? 'complete' : 'incomplete';
  try {
    const finished = { systems: catalog.systems, results: file, directory: flags.out, shrink: flags.shrink !== false };
    return (await finish({ ...finished, ended }, reporters, terminal)).code;
  } finally {
    file.close();
  }
}
