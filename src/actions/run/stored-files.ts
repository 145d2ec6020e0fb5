// Reads the files of earlier commands, from which a report is generated again.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isViolated, type Measured, type OtherRuns } from '../../report/html/report-view.ts';
import { readResults, RESULTS_FILE, type StoredResults } from '../../search/campaign/stored-results.ts';
import { validateFile } from '../../search/cases/case-file.ts';
import { CASE_FILE, fileBeside } from '../../search/cases/saved-run.ts';
import { compileSchema, COUNTS, fields, listOf } from '../../support/schemas.ts';
import { UsageError } from '../../support/usage-error.ts';
import { RUNS_FOLDER } from '../folders.ts';

export const CAMPAIGN_FILE = 'campaign.jsonl';
const CASES_FOLDER = 'cases';
/** JSON files that belong to a case. */
const BESIDE_CASES = /(^|\.)(explain|run|cause-\d+)\.json$/;

/** Reads an optional file of the report. A corrupt file is reported and yields undefined. */
export type Tolerance = <T>(path: string, read: () => T | Promise<T>) => Promise<T | undefined>;

/** The stored results; undefined if there are none. */
export function storedResults(directory: string): StoredResults | undefined {
  const stored = [RESULTS_FILE, CAMPAIGN_FILE].map((name) => join(directory, name)).filter((path) => existsSync(path));
  if (stored.length === 0) return undefined;
  const files = stored.map(readResults);
  const [incomplete] = files.flatMap((file) => file.incomplete ?? []);
  return { results: files.flatMap(({ results }) => results), incomplete };
}

/** Results for a comparison. They are named after their folder, since its path differs between machines. */
export function readOther(directory: string): OtherRuns {
  const results = storedResults(directory)?.results;
  if (results === undefined)
    throw new UsageError(`--compare ${directory}: found neither ${RESULTS_FILE} nor ${CAMPAIGN_FILE}.`);
  return { name: basename(resolve(directory)), results };
}

/**
 * The case files in the `cases` subfolder (or the folder itself, if there is none), plus the cases of failing runs that
 * were saved because they can't be repeated.
 */
export function caseFilesIn(directory: string, stored: StoredResults | undefined): readonly string[] {
  const below = join(directory, CASES_FOLDER);
  const folder = existsSync(below) ? below : directory;
  if (!existsSync(folder)) throw new UsageError(`directory not found: ${directory}.`);
  const named = readdirSync(folder)
    .filter((name) => name.endsWith('.json') && !BESIDE_CASES.test(name) && !MEASURED_FILES.includes(name))
    .sort()
    .map((name) => join(folder, name));
  // The directory may have been moved, so only the end of a recorded path counts.
  const saved = (stored?.results ?? [])
    .filter(isViolated)
    .flatMap(({ directory: path }) =>
      path === undefined ? [] : [join(directory, RUNS_FOLDER, basename(dirname(path)), basename(path), CASE_FILE)],
    );
  return [...named, ...saved.filter((path) => existsSync(fileBeside(path, 'run.json')))];
}

/** Optional files in a report's folder, with the output of `capcheck recall --json` and `capcheck boundary --json`. */
const RECALL_FILE = 'recall.json';
const BOUNDARY_FILE = 'boundary.json';
const MEASURED_FILES: readonly string[] = [RECALL_FILE, BOUNDARY_FILE];

export async function readMeasured(
  directory: string,
  unlessDamaged: Tolerance,
): Promise<Pick<Measured, 'recall' | 'boundary'>> {
  const read = <T>(name: string, expect: (path: string, found: unknown) => T): Promise<T | undefined> | undefined => {
    const path = join(directory, name);
    return existsSync(path) ? unlessDamaged(path, () => expect(path, readJson(path))) : undefined;
  };
  const recall = await read(RECALL_FILE, expectRecall);
  const boundary = await read(BOUNDARY_FILE, expectBoundary);
  return { ...(recall === undefined ? {} : { recall }), ...(boundary === undefined ? {} : { boundary }) };
}

function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as unknown;
  } catch {
    throw new UsageError(`${path} is not valid JSON; regenerate or remove it.`);
  }
}

function expectRecall(path: string, found: unknown): NonNullable<Measured['recall']> {
  const schema = fields({
    format: { const: 'capcheck-recall/1' },
    codeVersion: 'string',
    effort: fields({ ranges: 'integer', seeds: 'integer' }),
    variants: listOf(
      fields({
        system: 'string',
        variant: 'string',
        preset: 'string',
        guarantee: 'string',
        found: 'integer',
        medianSeeds: 'number|null',
        medianShrunkFaults: 'number|null',
        medianShrunkOperations: 'number|null',
      }),
    ),
    correct: listOf(fields({ system: 'string', runs: 'integer', violatedSeeds: listOf('integer') })),
  });
  return validateFile(path, found, compileSchema(schema), 'the output of `capcheck recall --json`');
}

function expectBoundary(path: string, found: unknown): NonNullable<Measured['boundary']> {
  const row = fields({
    system: 'string',
    fault: 'string|null',
    description: 'string',
    expected: 'string|null',
    runs: 'integer',
    violated: COUNTS,
  });
  return validateFile(path, found, compileSchema(listOf(row)), 'the output of `capcheck boundary --json`');
}
