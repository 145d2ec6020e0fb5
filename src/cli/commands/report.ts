import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { Command } from 'commander';
import type { FailureCase, Measured, OtherRuns } from '../../report/report-view.ts';
import { writeReport } from '../../report/write-report.ts';
import { hasRecording, readCase, validateFile } from '../../search/case-file.ts';
import { explanationBeside, explanationPath } from '../../search/explain/explanation.ts';
import { compileSchema, COUNTS, fields, listOf } from '../../search/schemas.ts';
import { readResults, RESULTS_FILE, type StoredResults } from '../../search/stored-results.ts';
import { addOptions, type OptionEntry, UsageError } from '../arguments.ts';
import { prepareDirectory } from '../campaign-options.ts';
import { loadFailureCase } from '../failing-case.ts';
import { isAboutInput } from '../report-error.ts';
import { EXIT_USAGE, type Terminal } from '../terminal.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';
import { systemNamed } from '../../system/look-up.ts';

const CAMPAIGN_FILE = 'campaign.jsonl';
const CASES_FOLDER = 'cases';
const EXPLAINED = '.explain.json';

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--out <dir>', help: 'output directory (default: DIR)' },
  { flags: '--compare <dir>', help: 'compare with the results in another directory, on the index page' },
];

interface ReportOptions {
  readonly out?: string;
  readonly compare?: string;
}

export function addReport(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('report')
    .summary('regenerate a report from stored results')
    .description(
      `Reads ${RESULTS_FILE} or ${CAMPAIGN_FILE} and the cases under DIR, replays each case with tracing, and ` +
        'writes an index plus one page per system and per case. DIR may also contain only case files.',
    )
    .argument('<dir>', 'output directory of `capcheck run --out DIR`, or a directory of case files');
  addOptions(command, OPTIONS).action(async (directory: string, options: ReportOptions) => {
    exit(await report(await load(), directory, options, terminal));
  });
}

/** Reads an optional file of the report. A corrupt file is reported and yields undefined. */
type Tolerance = <T>(path: string, read: () => T) => T | undefined;

async function report(
  catalog: Catalog,
  directory: string,
  options: ReportOptions,
  terminal: Terminal,
): Promise<number> {
  const damaged: string[] = [];
  const unlessDamaged: Tolerance = (path, read) => {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof Error) || !isAboutInput(error)) throw error;
      damaged.push(path);
      terminal.err(`capcheck: ${error.message.includes(path) ? '' : `${path}: `}${error.message}\n`);
      return undefined;
    }
  };
  const failures = caseFilesIn(directory).flatMap(
    (path) => unlessDamaged(path, () => rerun(catalog, path, terminal, unlessDamaged)) ?? [],
  );
  const stored = storedResults(directory);
  const results = stored?.results ?? failures.map(({ result }) => result);
  if (results.length === 0 && failures.length === 0 && damaged.length > 0) return EXIT_USAGE;
  if (failures.length + results.length === 0)
    throw new UsageError(
      `${directory} has neither ${RESULTS_FILE} nor case files; expected the output of \`capcheck run --out\`.`,
    );
  const { out = directory, compare } = options;
  const measured = {
    ...readMeasured(directory, unlessDamaged),
    incomplete: stored?.incomplete,
    ...(compare === undefined ? {} : { other: readOther(compare) }),
  };
  prepareDirectory(out);
  const { index } = await writeReport(out, catalog.systems, results, failures, measured);
  terminal.out(`report: ${index}\n`);
  if (damaged.length === 0) return 0;
  terminal.err(`capcheck: the report omits ${damaged.join(', ')}.\n`);
  return EXIT_USAGE;
}

/** The stored results; undefined if there are none. */
function storedResults(directory: string): StoredResults | undefined {
  const stored = [RESULTS_FILE, CAMPAIGN_FILE].map((name) => join(directory, name)).filter((path) => existsSync(path));
  if (stored.length === 0) return undefined;
  const files = stored.map(readResults);
  const [incomplete] = files.flatMap((file) => file.incomplete ?? []);
  return { results: files.flatMap(({ results }) => results), incomplete };
}

/** Results for a comparison. They are named after their folder, since its path differs between machines. */
function readOther(directory: string): OtherRuns {
  const results = storedResults(directory)?.results;
  if (results === undefined)
    throw new UsageError(`--compare ${directory}: found neither ${RESULTS_FILE} nor ${CAMPAIGN_FILE}.`);
  return { name: basename(resolve(directory)), results };
}

/** Case files in the subfolder `cases` or, if it doesn't exist, in the folder itself. */
function caseFilesIn(directory: string): readonly string[] {
  const below = join(directory, CASES_FOLDER);
  const folder = existsSync(below) ? below : directory;
  if (!existsSync(folder)) throw new UsageError(`directory not found: ${directory}.`);
  return readdirSync(folder)
    .filter((name) => name.endsWith('.json') && !name.endsWith(EXPLAINED) && !MEASURED_FILES.includes(name))
    .sort()
    .map((name) => join(folder, name));
}

function rerun({ systems }: Catalog, path: string, terminal: Terminal, unlessDamaged: Tolerance): FailureCase {
  const recorded = readCase(systems, path);
  const explained = unlessDamaged(explanationPath(path), () => explanationBeside(path));
  const failure = loadFailureCase(systemNamed(systems, recorded.plan.system), path, recorded, explained ?? {});
  if (hasRecording(recorded) && failure.result.digest !== recorded.digest)
    terminal.err(
      `capcheck: ${path} no longer reproduces its recording; it was recorded by code version ${recorded.codeVersion}.\n`,
    );
  return failure;
}

/** Optional files in a report's folder, with the output of `capcheck recall --json` and `capcheck boundary --json`. */
const RECALL_FILE = 'recall.json';
const BOUNDARY_FILE = 'boundary.json';
const MEASURED_FILES: readonly string[] = [RECALL_FILE, BOUNDARY_FILE];

function readMeasured(directory: string, unlessDamaged: Tolerance): Pick<Measured, 'recall' | 'boundary'> {
  const read = <T>(name: string, expect: (path: string, found: unknown) => T): T | undefined => {
    const path = join(directory, name);
    return existsSync(path) ? unlessDamaged(path, () => expect(path, readJson(path))) : undefined;
  };
  const recall = read(RECALL_FILE, expectRecall);
  const boundary = read(BOUNDARY_FILE, expectBoundary);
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
