import { existsSync } from 'node:fs';
import { DEFAULT_DIRECTORY } from '../../actions/folders.ts';
import type { Catalogue } from '../../definition/catalogue.ts';
import { ofThisCode, resultsPath } from '../../search/campaign/earlier-results.ts';
import { MemoryResults, type Results } from '../../search/campaign/memory-results.ts';
import { ResultsFile } from '../../search/campaign/results-file.ts';
import type { ResultsHead } from '../../search/campaign/results-line.ts';
import type { SeedRange } from '../../search/plans/setting.ts';
import { UsageError } from '../../support/errors.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import type { CommandInput } from '../command.ts';
import { optionNames } from './option.ts';
import { PLAN_OPTIONS, SEED_OPTIONS } from './run-options.ts';
import { type OptionName, refuseFlags } from './table.ts';

/** The flags that define what a campaign runs, as opposed to how it is executed. */
const CAMPAIGN_NAMES: readonly OptionName[] = [
  ...optionNames(PLAN_OPTIONS),
  ...optionNames(SEED_OPTIONS),
  'canary',
  'shard',
];

/**
 * Opens the results of a command: in memory, in a new file or, with `--resume`, in the existing one.
 *
 * @param compose returns the campaign that the command line describes
 * @throws UsageError for existing results without `--resume`, or results of another campaign or code version
 */
export function openResults(
  { args, flags, given }: CommandInput,
  catalogue: Catalogue,
  compose: () => ResultsHead,
): Results {
  if (!(flags.resumable ?? flags.resume ?? flags.shard)) return new MemoryResults(compose());
  const { out = DEFAULT_DIRECTORY } = flags;
  prepareDirectory(out);
  const path = resultsPath(out);
  if (!existsSync(path)) return ResultsFile.create(path, compose());
  if (flags.resume !== true)
    throw new UsageError(`${path} already has results; continue with --resume, or use a different --out.`);
  const requested = args.length > 0 || CAMPAIGN_NAMES.some((name) => name in given) ? compose() : undefined;
  const file = ofThisCode(catalogue, ResultsFile.open(path));
  const different = requested && firstDifference(file.head, requested);
  if (different === undefined) return file;
  file.close();
  throw new UsageError(
    `${path} belongs to a campaign with different ${different}. Omit the campaign options, or use a different --out.`,
  );
}

function firstDifference(recorded: ResultsHead, requested: ResultsHead): string | undefined {
  const fields = ['settings', 'seeds', 'shares', 'canary', 'shard'] as const;
  return fields.find((field) => JSON.stringify(recorded[field]) !== JSON.stringify(requested[field]));
}

/** The seeds of `--seed`, `--seeds` and `--test-count`. @throws UsageError if they contradict each other */
export function chooseSeeds({ flags, given }: Pick<CommandInput<'seeds'>, 'flags' | 'given'>): SeedRange {
  const { seed, testCount, seeds } = flags;
  if (seed === undefined && testCount === undefined) return seeds;
  if (given.seeds !== undefined) refuseFlags(given, ['seed', 'testCount'], 'and --seeds are mutually exclusive');
  return { first: seed ?? 1, last: (seed ?? 1) + (testCount ?? 1) - 1 };
}
