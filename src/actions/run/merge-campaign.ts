import { existsSync } from 'node:fs';
import type { Catalogue } from '../../definition/catalogue.ts';
import type { Terminal } from '../../report/terminal.ts';
import { findResults, readResultsFile, resultsPath } from '../../search/campaign/earlier-results.ts';
import { mergeResults } from '../../search/campaign/results-file.ts';
import { isOfEarlierRelease } from '../../search/cases/code-version.ts';
import { UsageError } from '../../support/errors.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { finish } from './finish.ts';

interface MergeOptions {
  /** The directory of the merged results. */
  readonly out: string;
  readonly shrink: boolean;
  readonly reporters: Parameters<typeof finish>[1];
}

/** Merges the results files of a campaign's shards, and reports the whole. Returns the exit code. */
export async function mergeCampaign(
  catalogue: Catalogue,
  parts: readonly string[],
  { out, shrink, reporters }: MergeOptions,
  terminal: Terminal,
): Promise<number> {
  const path = resultsPath(out);
  if (existsSync(path)) throw new UsageError(`${path} already has results; use a different --out.`);
  const [first, ...others] = [...new Set(parts.map(findResults))].map((part) => readResultsFile(catalogue, part));
  if (first === undefined) throw new UsageError('no results to merge were given.');
  prepareDirectory(out);
  mergeResults([first, ...others], path);
  for (const part of [first, ...others]) part.close();
  const file = readResultsFile(catalogue, path);
  const ended = file.count === file.numbers.total ? 'complete' : 'incomplete';
  const { codeVersion } = file.head;
  const isEarlier = isOfEarlierRelease(codeVersion);
  if (isEarlier)
    terminal.err(
      `capcheck: these results are from code version ${codeVersion}. Their seeds may now give other runs, so none is repeated.\n`,
    );
  try {
    // After the deadline, failures are reported as they were stored.
    const finished = {
      systems: catalogue.systems,
      results: file,
      directory: out,
      shrink,
      ...(isEarlier && { deadline: 0 }),
    };
    return (await finish({ ...finished, ended }, reporters, terminal)).code;
  } finally {
    file.close();
  }
}
