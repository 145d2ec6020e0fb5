import { basename, dirname, join, resolve } from 'node:path';
import { existsSync, readdirSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { isExact } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { type CaseEntry, type FailureCase, isBug, isViolated, type Measured } from '../../report/html/report-view.ts';
import { linkCases } from '../../report/html/write-report.ts';
import { EXIT_USAGE, type Terminal } from '../../report/terminal.ts';
import { RESULTS_FILE } from '../../search/campaign/stored-results.ts';
import { hasRecording, readCaseFile, readJson, validateFile } from '../../search/cases/case-file.ts';
import { type OpenedCase, recordedFailure } from '../../search/cases/recorded-case.ts';
import { CASE_FILE, fileBeside } from '../../search/cases/saved-run.ts';
import { explanationBeside, explanationPath } from '../../search/explain/explanation.ts';
import { subjectKey } from '../../search/plans/setting.ts';
import { shrunkFile } from '../../search/shrink/shrink-case.ts';
import { UsageError } from '../../support/errors.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { diagnose } from '../cases/diagnose.ts';
import { RUNS_FOLDER } from '../folders.ts';
import { isAboutInput } from '../input-errors.ts';
import { isCaseOf, linkTo, locateCase, repeats } from '../overview/failures.ts';
import { addSearches } from '../overview/rows.ts';
import {
  NO_OVERVIEW,
  type Overview,
  readOverview,
  saveOverview,
  withOverview,
  writeOverview,
} from '../overview/stored-overview.ts';
import { addFailure } from '../overview/update-overview.ts';
import { compareReports } from './compare-reports.ts';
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

/** Rebuilds the report from stored results and cases. If a file is damaged, an existing report stays. Returns the exit code. */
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
  const { out = directory, compare } = options;
  const stored = readFolder(directory, options.systems) ?? NO_OVERVIEW;
  const systems = new Map(options.systems.map((system) => [system.name, system]));
  const failures: FailureCase[] = [];
  for (const path of caseFilesIn(directory, stored))
    await unlessDamaged(path, async () => {
      const entry = stored.cases.find((one) => isCaseOf(directory, one, path));
      if (entry === undefined && isSuperseded(path, stored.cases)) return;
      const hasPage = entry !== undefined && existsSync(join(directory, entry.page));
      const opened = await options.openCase(path).catch((error: unknown) => {
        // A folder may have the failures of several modules, and a command loads only one.
        if (!hasPage || systems.has(entry.result.system) || !isAboutInput(error)) throw error;
        terminal.err(`capcheck: the page of ${path} stays as it is, since ${entry.result.system} is not loaded.\n`);
      });
      if (opened === undefined) return;
      const explained = await unlessDamaged(explanationPath(path), () => explanationBeside(path));
      const loaded = await loadFailureCase(opened, explained ?? {});
      const failure = { ...loaded, ...(entry?.isStored && { isStored: entry.isStored }) };
      const { system, recorded } = opened;
      if (hasRecording(recorded) && failure.result.digest !== recorded.digest)
        terminal.err(
          `capcheck: ${path} no longer reproduces its recording; it was recorded by code version ${recorded.codeVersion}.\n`,
        );
      systems.set(system.name, system);
      // If other code no longer fails, the page that was written then is the only picture of the failure.
      if (entry?.signature === undefined || isViolated(failure.result)) failures.push(diagnose(system, failure));
    });
  const measured = await readMeasured(directory, unlessDamaged);
  const earlier = compare === undefined ? undefined : readOther(compare, options.systems);
  const isEmpty = stored.results.length + stored.cases.length + failures.length === 0;
  if (damaged.length > 0 && (isEmpty || existsSync(join(out, 'index.html')))) {
    terminal.err('capcheck: no page was written.\n');
    return EXIT_USAGE;
  }
  if (isEmpty)
    throw new UsageError(
      `${directory} has neither ${RESULTS_FILE} nor case files; expected the output of \`capcheck run --out\`.`,
    );

  const known = [...systems.values()];
  const links = linkCases(known, failures);
  // The page of a real-time run is drawn from its saved history, which says nothing about the loaded code.
  const addReplays = (cases: readonly CaseEntry[]): readonly CaseEntry[] =>
    links
      .filter(({ result }) => isViolated(result) && isExact(systems.get(result.system)!))
      .reduce((all, link) => addFailure(all, link, systems.get(link.result.system)!), cases);
  const entries = addReplays(stored.cases);
  const renewed = links.map((link) => {
    const entry = entries.find((one) => isCaseOf(directory, one, link.caseFile));
    return { ...entry, ...link, codeVersion: (entry ?? link).codeVersion };
  });
  const others = entries
    .filter((entry) => isBug(entry.result) || existsSync(locateCase(directory, entry)))
    .filter((entry) => !links.some(({ caseFile }) => isCaseOf(directory, entry, caseFile)))
    .map((entry) => ({ ...entry, page: linkTo(out, join(directory, entry.page)) }));
  const results = stored.results.length > 0 ? stored.results : failures.map(({ result }) => result);
  const incomplete = damaged.length === 0 ? undefined : `the report omits ${damaged.join(', ')}`;
  prepareDirectory(out);
  const overview = { rows: stored.rows, results, cases: [...others, ...renewed] };
  const other = earlier && { other: compareReports(out, known, overview, earlier) };
  terminal.out(`overview: ${await writeOverview(out, overview, known, { ...measured, ...other, incomplete })}\n`);
  if (incomplete !== undefined) {
    terminal.err(`capcheck: ${incomplete}.\n`);
    return EXIT_USAGE;
  }
  // Later commands read neither a campaign nor the cases, but must not forget the failures among them.
  if (out === directory && stored !== NO_OVERVIEW)
    await withOverview(directory, known, terminal, (own = NO_OVERVIEW) => {
      const cases = addReplays(own.cases);
      if (!isDeepStrictEqual(cases, own.cases)) saveOverview(directory, { ...own, cases });
    });
  return 0;
}

/** Whether another case stands for this one: its shrunk form, a second copy of its run, or a later case of its failure. */
function isSuperseded(path: string, cases: readonly CaseEntry[]): boolean {
  const recorded = readCaseFile(path);
  const { guarantee, kind } = recordedFailure(recorded) ?? {};
  return cases.some(({ caseFile, result, signature }) => {
    if (basename(path) === CASE_FILE) return result.digest === recorded.digest;
    if (shrunkFile(basename(caseFile)) === shrunkFile(basename(path))) return true;
    return (
      subjectKey(result) === subjectKey(recorded.plan) && kind && isDeepStrictEqual(signature, { guarantee, kind })
    );
  });
}

/** What the runs and the campaign of a folder have stored; undefined if there are none. */
function readFolder(directory: string, systems: readonly System[] = []): Overview | undefined {
  const [runs, campaign] = [RESULTS_FILE, CAMPAIGN_FILE]
    .map((name) => join(directory, name))
    .map((path) => (existsSync(path) ? readOverview(path, systems) : undefined));
  if (runs === undefined || campaign === undefined) return runs ?? campaign;
  const further = campaign.cases.filter(({ result }) => !runs.cases.some((entry) => repeats(result, entry)));
  return { ...addSearches(runs, campaign, systems), cases: [...runs.cases, ...further] };
}

/** Results for a comparison. They are named after their folder, since its path differs between machines. */
function readOther(directory: string, systems: readonly System[]): Overview & { readonly name: string } {
  const stored = readFolder(directory, systems);
  if (stored === undefined)
    throw new UsageError(`--compare ${directory}: found neither ${RESULTS_FILE} nor ${CAMPAIGN_FILE}.`);
  return { ...stored, name: basename(resolve(directory)) };
}

/**
 * The case files in the `cases` subfolder (or the folder itself, if there is none), plus the cases of failing runs that
 * were saved because they can't be repeated.
 */
function caseFilesIn(directory: string, stored: Overview): readonly string[] {
  const below = join(directory, CASES_FOLDER);
  const folder = existsSync(below) ? below : directory;
  if (!existsSync(folder)) throw new UsageError(`directory not found: ${directory}.`);
  const named = readdirSync(folder)
    .filter((name) => name.endsWith('.json') && !BESIDE_CASES.test(name) && !MEASURED_FILES.includes(name))
    .sort()
    .map((name) => join(folder, name));
  // The directory may have been moved, so only the end of a recorded path counts.
  const saved = stored.results
    .filter(isViolated)
    .flatMap(({ directory: path }) =>
      path === undefined ? [] : [join(directory, RUNS_FOLDER, basename(dirname(path)), basename(path), CASE_FILE)],
    );
  return [...named, ...saved.filter((path) => existsSync(fileBeside(path, 'run.json')))];
}

/** Optional files in a report's folder, with the output of `capcheck recall --json` and `capcheck boundary --json`. */
const MEASURED_FILES: readonly string[] = ['recall.json', 'boundary.json'];

async function readMeasured(
  directory: string,
  unlessDamaged: Tolerance,
): Promise<Pick<Measured, 'recall' | 'boundary'>> {
  const read = async <Kind extends 'recall' | 'boundary'>(kind: Kind): Promise<Measured[Kind] | undefined> => {
    const path = join(directory, `${kind}.json`);
    if (!existsSync(path)) return undefined;
    const expected = `the output of \`capcheck ${kind} --json\``;
    return unlessDamaged(path, () => validateFile<Measured[Kind]>(path, readJson(path, expected), kind, expected));
  };
  const recall = await read('recall');
  const boundary = await read('boundary');
  return { ...(recall === undefined ? {} : { recall }), ...(boundary === undefined ? {} : { boundary }) };
}
