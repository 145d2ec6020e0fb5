// Results written by an earlier command. They are used only if the code is unchanged and produces the same runs.
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Catalog } from '../../definition/catalog.ts';
import { requestOf } from '../../definition/plan.ts';
import { systemNamed } from '../../definition/systems/look-up.ts';
import { UsageError } from '../../support/errors.ts';
import { codeVersion, withoutTestIdentity } from '../cases/code-version.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { execute } from '../plans/run-plan.ts';
import { ResultsFile } from './results-file.ts';

export function resultsPath(directory: string): string {
  return join(directory, 'campaign.jsonl');
}

/** The results file at a path, which may also be the path of its folder. */
export function findResults(given: string): string {
  return existsSync(given) && statSync(given).isDirectory() ? resultsPath(given) : given;
}

/**
 * Opens a results file for reading.
 *
 * @throws UsageError for results of another code version; ResultsFileError for an invalid file
 */
export function readResultsFile(catalog: Catalog, path: string): ResultsFile {
  return ofThisCode(catalog, ResultsFile.read(path));
}

/**
 * Checks that a results file was written by the current code version, and returns it.
 * @throws UsageError if the version differs. The file is closed first.
 */
export function ofThisCode(catalog: Catalog, file: ResultsFile): ResultsFile {
  const version = codeVersion(catalog);
  if (file.head.codeVersion === version) return file;
  file.close();
  if (withoutTestIdentity(file.head.codeVersion) === withoutTestIdentity(version))
    throw new UsageError(
      `${file.path} has results from a different program or test. Pass the same test flags as in the original campaign, such as --bin or --time-limit. If the program has changed, start again with a different --out.`,
    );
  throw new UsageError(
    `${file.path} has results from code version ${file.head.codeVersion}, but this is ${version}, so runs may differ. Start again with a different --out.`,
  );
}

/**
 * Checks that stored results are still valid by repeating one run of each deterministic system, except for models.
 * Comparing code versions is not enough, because runs also depend on things like the environment or the modules that a
 * Python program imports.
 * @throws UsageError if a run differs
 */
export async function confirmResults({ systems }: Catalog, file: ResultsFile): Promise<void> {
  const names = new Set(file.head.settings.map(({ system }) => system));
  const unconfirmed = new Set(systems.filter((one) => names.has(one.name) && one.runner?.replay === 'exact'));
  for (const outcome of file.outcomes()) {
    if (unconfirmed.size === 0) return;
    if (!('result' in outcome)) continue;
    const { result } = outcome;
    const system = systemNamed(systems, result.system);
    if (!unconfirmed.delete(system)) continue;
    const repeat = async (): Promise<string> => (await execute(system, drawPlan(system, requestOf(result)))).digest;
    const digest = await repeat();
    // If this failing run differs on every repeat, the mismatch doesn't mean that the code changed. Try another stored
    // run.
    if (digest !== result.digest && result.original !== undefined && digest !== (await repeat()))
      unconfirmed.add(system);
    else if (digest !== result.digest)
      throw new UsageError(
        `${file.path} is out of date: seed ${result.seed} of ${system.name} now produces a different run. Start again with a different --out.`,
      );
  }
}
