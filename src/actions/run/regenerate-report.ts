import { basename, dirname, join, resolve } from 'node:path';
import { existsSync, readdirSync } from 'node:fs';
import { capabilitiesOf } from '../../definition/runners/runner-of.ts';
import type { System } from '../../definition/systems/system.ts';
import {
  type CaseEntry,
  type FailureCase,
  isViolated,
  type Measured,
  type OtherRuns,
  type OverviewRow,
} from '../../report/html/report-view.ts';
import { linkCases, writePages } from '../../report/html/write-report.ts';
import { EXIT_USAGE, type Terminal } from '../../report/terminal.ts';
import { readResults, RESULTS_FILE, type StoredResults } from '../../search/campaign/stored-results.ts';
import { hasRecording, validateFile } from '../../search/cases/case-file.ts';
import type { OpenedCase } from '../../search/cases/recorded-case.ts';
import { CASE_FILE, fileBeside } from '../../search/cases/saved-run.ts';
import { explanationBeside, explanationPath } from '../../search/explain/explanation.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { shrunkFile } from '../../search/shrink/shrink-case.ts';
import { UsageError } from '../../support/errors.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { readText } from '../../support/read-text.ts';
import { compileSchema, COUNTS, fields, listSchema } from '../../support/schemas.ts';
import { diagnose } from '../cases/diagnose.ts';
import { RUNS_FOLDER } from '../folders.ts';
import { isAboutInput } from '../input-errors.ts';
import { markOtherCode, type Overview, overviewIn, rowKey } from '../overview/rows.ts';
import { loadFailureCase } from './load-failure.ts';

export const CAMPAIGN_FILE = 'campaign.jsonl';
const CASES_FOLDER = 'cases';
/** JSON files that belong to a case. */
const BESIDE_CASES = /(^|\.)(explain|run|cause-\d+)\.json$/;

/** Reads an optional file of the report. A corrupt file is reported and yields undefined. */
type Tolerance = <T>(path: string, read: () => T | Promise<T>) => Promise<T | undefined>;

interface RegenerateOptions {
  readonly systems: readonly System[];
  /** Reads a case file and loads the system under test, using the options saved in the file. */
  readonly openCase: (path: string) => Promise<OpenedCase>;
  /** The report's folder. Default: the results folder. */
  readonly out?: string;
  /** A directory of results to compare against. */
  readonly compare?: string;
}

/** Rebuilds the report from stored results and cases, skipping damaged files with a warning. Returns the exit code. */
export async function regenerateReport(
  directory: string,
  options: RegenerateOptions,
  terminal: Terminal,
): Promise<number> {
  const damaged: string[] = [];
  const unlessDamaged: Tolerance = async (path, read) => {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof Error) || !isAboutInput(error)) throw error;
      damaged.push(path);
      terminal.err(`capcheck: ${error.message.includes(path) ? '' : `${path}: `}${error.message}\n`);
      return undefined;
    }
  };
  const stored = storedResults(directory, options.systems);
  const systems = new Map(options.systems.map((system) => [system.name, system]));
  const { out = directory, compare } = options;
  const failures: FailureCase[] = [];
  const kept = new Set<CaseEntry>();
  for (const path of caseFilesIn(directory, stored))
    await unlessDamaged(path, async () => {
      const opened = await options.openCase(path);
      // Skip duplicates: with --save, a run of supervised processes is saved twice.
      if (
        capabilitiesOf(opened.system).mayDiverge &&
        basename(path) === CASE_FILE &&
        failures.some(({ result }) => result.digest === opened.recorded.digest)
      )
        return;
      const failure = await loadFailureCase(
        opened,
        (await unlessDamaged(explanationPath(path), () => explanationBeside(path))) ?? {},
      );
      const { system, recorded } = opened;
      if (hasRecording(recorded) && failure.result.digest !== recorded.digest)
        terminal.err(
          `capcheck: ${path} no longer reproduces its recording; it was recorded by code version ${recorded.codeVersion}.\n`,
        );
      systems.set(system.name, system);
      // If other code no longer fails, the page that was written then is the only picture of the failure.
      const entry = stored?.cases.find(({ caseFile }) => shrunkFile(basename(caseFile)) === shrunkFile(basename(path)));
      if (entry !== undefined && !isViolated(failure.result) && existsSync(join(out, entry.page))) kept.add(entry);
      else failures.push(diagnose(system, failure));
    });
  const results = stored?.results ?? failures.map(({ result }) => result);
  if (results.length === 0 && failures.length === 0 && damaged.length > 0) return EXIT_USAGE;
  if (failures.length + results.length === 0)
    throw new UsageError(
      `${directory} has neither ${RESULTS_FILE} nor case files; expected the output of \`capcheck run --out\`.`,
    );
  const known = [...systems.values()];
  const measured = {
    ...(await readMeasured(directory, unlessDamaged)),
    incomplete: stored?.incomplete,
    rows: markOtherCode(known, stored?.rows ?? []),
    ...(compare === undefined ? {} : { other: readOther(compare) }),
  };
  prepareDirectory(out);
  const statusOf = (path: string): CaseEntry['status'] =>
    stored?.cases.find(({ caseFile }) => basename(caseFile) === basename(path))?.status;
  const cases = linkCases(known, failures).map((link) => ({ ...link, status: statusOf(link.caseFile) }));
  const earlier = [...kept].filter(({ page }) => !cases.some((link) => link.page === page));
  const index = await writePages(out, known, results, [...cases, ...earlier], measured);
  terminal.out(`overview: ${index}\n`);
  if (damaged.length === 0) return 0;
  terminal.err(`capcheck: the report omits ${damaged.join(', ')}.\n`);
  return EXIT_USAGE;
}

interface Stored extends Overview, Pick<StoredResults, 'results' | 'incomplete'> {}

/** The stored results; undefined if there are none. A campaign replaces the rows of other runs. */
function storedResults(directory: string, systems: readonly System[] = []): Stored | undefined {
  const [runs, campaign] = [RESULTS_FILE, CAMPAIGN_FILE].map((name) => {
    const path = join(directory, name);
    const file = existsSync(path) ? readResults(path) : undefined;
    return file && { ...file, ...overviewIn(path, file, systems) };
  });
  if (runs === undefined || campaign === undefined) return runs ?? campaign;
  const replaced = new Set(campaign.results.map(rowKey));
  const isKept = (one: OverviewRow | RunResult): boolean => !replaced.has(rowKey(one));
  return {
    results: [...runs.results.filter(isKept), ...campaign.results],
    rows: [...runs.rows.filter(isKept), ...campaign.rows],
    cases: runs.cases,
    incomplete: runs.incomplete ?? campaign.incomplete,
  };
}

/** Results for a comparison. They are named after their folder, since its path differs between machines. */
function readOther(directory: string): OtherRuns {
  const results = storedResults(directory)?.results;
  if (results === undefined)
    throw new UsageError(`--compare ${directory}: found neither ${RESULTS_FILE} nor ${CAMPAIGN_FILE}.`);
  return { name: basename(resolve(directory)), results };
}

/**
 * The case files in the `cases` subfolder (or the folder itself, if there is none), plus the cases of failing runs that
 * were saved because they can't be repeated.
 */
function caseFilesIn(directory: string, stored: Stored | undefined): readonly string[] {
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

async function readMeasured(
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
    return JSON.parse(readText(path)) as unknown;
  } catch {
    throw new UsageError(`${path} is not valid JSON; regenerate or remove it.`);
  }
}

function expectRecall(path: string, found: unknown): NonNullable<Measured['recall']> {
  const schema = fields({
    format: { const: 'capcheck-recall/1' },
    codeVersion: 'string',
    effort: fields({ ranges: 'integer', seeds: 'integer' }),
    variants: listSchema(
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
    correct: listSchema(fields({ system: 'string', runs: 'integer', violatedSeeds: listSchema('integer') })),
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
  return validateFile(path, found, compileSchema(listSchema(row)), 'the output of `capcheck boundary --json`');
}
