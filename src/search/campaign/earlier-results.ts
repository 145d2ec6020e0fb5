// Results written by an earlier command. They are used only if the code is unchanged and produces the same runs.
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Catalogue } from '../../definition/catalogue.ts';
import { requestOf } from '../../definition/plan.ts';
import type { Run } from '../../definition/run.ts';
import { capabilitiesOf, isExact, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { UsageError } from '../../support/errors.ts';
import { codeVersion, isOfEarlierRelease, withoutTestIdentity } from '../cases/code-version.ts';
import { describeChanges, loadedCodeOf, withSameLoadedFiles } from '../cases/environment.ts';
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
 * Opens a results file for reading. Unlike a campaign that is resumed, it may be of an earlier release.
 *
 * @throws UsageError for other results of another code version; ResultsFileError for an invalid file
 */
export function readResultsFile(catalogue: Catalogue, path: string): ResultsFile {
  const file = ResultsFile.read(path);
  return isOfEarlierRelease(file.head.codeVersion) ? file : ofThisCode(catalogue, file);
}

/**
 * Checks that a results file was written by the current code version, and returns it.
 * @throws UsageError if the version differs. The file is closed first.
 */
export function ofThisCode(catalogue: Catalogue, file: ResultsFile): ResultsFile {
  const version = codeVersion(catalogue);
  if (file.head.codeVersion === version) return file;
  file.close();
  if (withoutTestIdentity(file.head.codeVersion) === withoutTestIdentity(version))
    throw new UsageError(
      `${file.path} has results from a different program or test. Pass the same test flags as in the original campaign, such as --bin, --time-limit, or a --supervise that capcheck added. If the program has changed, start again with a different --out.`,
    );
  throw new UsageError(
    `${file.path} has results from code version ${file.head.codeVersion}, but this is ${version}, so runs may differ. Start again with a different --out.`,
  );
}

/**
 * Checks that stored results are still valid. The code version is not enough, because runs also depend on the environment
 * and on the files that programs load. So this compares the files of all stored runs, and repeats one run of each
 * deterministic system, except for models.
 * @throws UsageError if a file or a run differs, or if the files are unknown
 */
export async function confirmResults({ systems }: Catalogue, file: ResultsFile): Promise<void> {
  const outdated = (reason: string): Error =>
    new UsageError(`${file.path} ${reason} Start again with a different --out.`);
  const repeated = new Map<System, Run>();
  const compared = new Set<string>();
  for (const outcome of file.outcomes()) {
    if (!('result' in outcome)) continue;
    const { result } = outcome;
    const system = systemNamed(systems, result.system);
    if (capabilitiesOf(system).hidesCode)
      throw outdated(`has live runs of ${system.name}, whose programs may have changed since then.`);
    if (!isExact(system) || capabilitiesOf(system).isWhiteBox) continue;
    if (!repeated.has(system)) {
      const repeat = (): Promise<Run> => execute(system, drawPlan(system, requestOf(result)));
      const run = await repeat();
      // If this failing run differs on every repeat, the mismatch doesn't mean that the code changed. Try another stored
      // run.
      if (run.digest !== result.digest && result.original !== undefined && run.digest !== (await repeat()).digest)
        continue;
      if (run.digest !== result.digest)
        throw outdated(`is out of date: seed ${result.seed} of ${system.name} now produces a different run.`);
      repeated.set(system, run);
    }
    const { loaded } = result;
    const key = JSON.stringify([system.name, loaded]);
    if (loaded === undefined || compared.has(key)) continue;
    compared.add(key);
    const [change] = describeChanges(loaded, withSameLoadedFiles(system, loaded, loadedCodeOf(repeated.get(system)!)));
    if (change !== undefined) throw outdated(`is out of date: ${change}`);
  }
}
