import { type Dirent, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClaimSummary } from '../../checkers/core/claims/summary.ts';
import { withoutPrice } from '../../definition/systems/designs.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { attempt } from '../../support/attempt.ts';
import { isOwnFile, refuseForeignFile, writeOwnFile } from '../../support/own-files.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import { caseViewOf, witnessText } from './case/case-view.ts';
import { failureHeadline } from './case/headline.ts';
import { indexPage } from './overview/index-page.tsx';
import { systemPage, systemPageStamp } from './overview/system-page.tsx';
import { casePage, historyPage } from './page-html.ts';
import { casePageName, historyPageName, isComparisonPage, systemPageName } from './page-names.ts';
import {
  type CaseLink,
  type CheckedHistory,
  correctRow,
  type FailureCase,
  groupRuns,
  isPrice,
  type Measured,
  type ReportView,
  summarizeSystem,
  type SystemFacts,
} from './report-view.ts';

/**
 * Writes a report into a directory, which is created if necessary: `index.html`, a page for each system, and a page for
 * each failing case. Each file is self-contained and written atomically; the index comes last.
 *
 * @returns the path of the index
 * @throws the error of the file system when the directory cannot be written to
 */
export async function writeReport(
  directory: string,
  systems: readonly SystemFacts[],
  results: readonly RunResult[],
  failures: readonly FailureCase[],
  measured: Measured = {},
): Promise<{ readonly index: string }> {
  return { index: await writePages(directory, systems, results, linkCases(systems, failures), measured) };
}

/**
 * Like `writeReport`, for a folder that has the pages of earlier commands. The page of a system that is not among
 * `systems` stays as it is, as long as its verdicts do. Returns the path of the index.
 */
export async function writePages(
  directory: string,
  systems: readonly SystemFacts[],
  results: readonly RunResult[],
  cases: readonly CaseLink[],
  measured: Measured,
): Promise<string> {
  await mkdir(directory, { recursive: true });
  const names = new Set(
    [...results, ...cases.map(({ result }) => result), ...(measured.rows ?? [])].map(({ system }) => system),
  );
  const linked = new Set([INDEX, ...cases.map(({ page }) => page), ...[...names].map(systemPageName)]);
  const unlinked = pagesBelow(directory, MAX_DEPTH).filter((path) => !linked.has(path));
  const read = (file: string): string | undefined => attempt(() => readFileSync(join(directory, file), 'utf8'));
  const comparisons = unlinked.filter(isComparisonPage).map((page) => ({ page, title: titleOf(read(page)) ?? page }));
  const otherPages = unlinked.filter((path) => !isComparisonPage(path));
  const isLost = ({ result, failure, page }: CaseLink): boolean =>
    isPrice(result) && failure === undefined && !existsSync(join(directory, page));
  const links = cases.filter((link) => !isLost(link));
  // A system with an open failure has no price, whatever an earlier command took for one.
  const { prices } = viewOf(systems, results, links, measured);
  for (const { page } of links.filter((link) => isPrice(link.result) && !prices.includes(link)))
    if (isOwnFile(join(directory, page), 'page')) rmSync(join(directory, page));
  const pages = renderPages(systems, results, links, { ...measured, otherPages, comparisons }, read);
  for (const { file } of pages) refuseForeignFile(join(directory, file), 'page');
  for (const { file, html } of pages) writeAtomically(join(directory, file), html);
  return join(directory, INDEX);
}

const INDEX = 'index.html';
/** The depth of the folder of a saved run: `runs/SYSTEM/SEED`. */
const MAX_DEPTH = 3;

/** The title of one of our pages, without the renderer's escapes. */
function titleOf(html = ''): string | undefined {
  const title = /<title>([^<]*)/.exec(html)?.[1];
  return title?.replaceAll('&lt;', '<').replaceAll('&quot;', '"').replaceAll('&amp;', '&');
}

/** Lists our pages. Another report in a subfolder is represented by its index. */
function pagesBelow(folder: string, depth: number): readonly string[] {
  const paths = entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) return entry.name.endsWith('.html') && isOwnFile(path, 'page') ? [entry.name] : [];
    if (depth === 0 || /^(\.|node_modules$)/.test(entry.name)) return [];
    const below = isOwnFile(join(path, INDEX), 'page') ? [INDEX] : pagesBelow(path, depth - 1);
    return below.map((page) => `${entry.name}/${page}`);
  });
  return paths.sort();
}

/** The user's own folders need not be readable. */
function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

/**
 * Writes a standalone failure report next to one of a case's files (`NAME.json`, `NAME.case.json` or
 * `NAME.explain.json`). It has no link to an index.
 *
 * @returns the report's path
 * @throws the file system's error if the report cannot be written
 */
export function writeCasePage(besideFile: string, failure: FailureCase, system: SystemFacts): string {
  const file = `${besideFile.replace(/(\.(?:case|explain))?\.json$/, '')}.html`;
  writeOwnFile(file, 'page', casePage(failure, system, { isAlone: true }));
  return file;
}

/**
 * Writes a single run report, under the name that it would have in a full report.
 *
 * @returns the report's path
 * @throws the file system's error if the report cannot be written
 */
export function writeReportPage(directory: string, failure: FailureCase, system: SystemFacts, suffix = ''): string {
  const file = join(directory, casePageName(failure.result, suffix));
  writeOwnFile(file, 'page', casePage(failure, system, { isAlone: true }));
  return file;
}

/**
 * Writes the page of a checked history into a directory, which is created if necessary. For a violation, the page has a
 * summary, a timeline with the faults, a proof that no order explains the history, and the operations around it.
 * Otherwise it shows how often each guarantee was exercised. Faults are the entries of the process `nemesis`, as in
 * Jepsen.
 *
 * @returns the path of the page
 * @throws the error of the file system when the directory cannot be written to
 */
export async function writeHistoryPage(directory: string, checked: CheckedHistory): Promise<string> {
  await mkdir(directory, { recursive: true });
  const file = join(directory, historyPageName(checked.name));
  writeOwnFile(file, 'page', historyPage(checked));
  return file;
}

/** A file of a report. */
export interface Page {
  readonly file: string;
  readonly html: string;
}

/**
 * All pages of a report, the index last. Deterministic: equal input gives equal bytes, in whatever order the runs
 * ended.
 *
 * @param read the page that an earlier command has written, if any
 */
export function renderPages(
  systems: readonly SystemFacts[],
  results: readonly RunResult[],
  links: readonly CaseLink[],
  measured: Measured,
  read: (file: string) => string | undefined,
): readonly Page[] {
  const view = viewOf(systems, results, links, measured);
  const loaded = (name: string): SystemFacts | undefined => systems.find((system) => system.name === name);
  const isCurrent = (name: string): boolean =>
    read(systemPageName(name))?.includes(`"${systemPageStamp(view, name)}"`) === true;
  const renewed = view.names.filter((name) => loaded(name) !== undefined || !isCurrent(name));
  return [
    ...[...view.cases, ...view.prices].flatMap(({ failure, page, result }) => {
      if (failure === undefined) return [];
      const summary = isPrice(result) ? view.summaryOf(withoutPrice(result.system)) : undefined;
      return { file: page, html: casePage({ ...failure, summary }, loaded(failure.result.system)) };
    }),
    ...renewed.map((name) => ({
      file: systemPageName(name),
      html: systemPage(view, name, loaded(name) !== undefined),
    })),
    { file: INDEX, html: indexPage(view) },
  ];
}

function viewOf(
  systems: readonly SystemFacts[],
  results: readonly RunResult[],
  links: readonly CaseLink[],
  measured: Measured,
): ReportView {
  const known = [...(measured.rows ?? []).map(({ system }) => system), ...systems.map(({ name }) => name)];
  const sorted = sortResults(
    results.filter((result) => !isPrice(result)),
    (result) => result,
    known,
  );
  const prices = links.filter(({ result }) => isPrice(result));
  const cases = sortResults(
    links.filter((link) => !prices.includes(link)),
    ({ result }) => result,
    known,
  );
  const everyResult = [...sorted, ...cases.map(({ result }) => result)];
  const withErrors = (measured.rows ?? []).filter(({ errors }) => errors !== undefined);
  const summaries = new Map<string, ClaimSummary>();
  const view: ReportView = {
    results: sorted,
    groups: groupRuns(sorted),
    cases,
    prices,
    measured,
    names: [...new Set([...everyResult, ...withErrors].map(({ system }) => system))],
    factsOf: (name) =>
      systems.find((system) => system.name === name) ??
      (correctRow(view, name) ?? measured.rows?.find(({ system }) => system === name))?.facts,
    summaryOf: (name) => summaries.get(name) ?? summaries.set(name, summarizeSystem(view, name)).get(name)!,
  };
  return {
    ...view,
    prices: prices.filter(({ result }) => !view.summaryOf(withoutPrice(result.system)).hasOpenFailure),
  };
}

/** Assigns a page to each case. If names collide, as with a shrunk case, later cases get a number. */
export function linkCases(systems: readonly SystemFacts[], failures: readonly FailureCase[]): readonly CaseLink[] {
  const uses = new Map<string, number>();
  const sorted = failures.toSorted((a, b) => compareTexts([a.caseFile], [b.caseFile]));
  return sorted.map((failure) => {
    const { caseFile, codeVersion, result, isStored } = failure;
    const facts = systems.find(({ name }) => name === result.system);
    const view = caseViewOf(failure, facts);
    const name = casePageName(result);
    const use = (uses.get(name) ?? 0) + 1;
    uses.set(name, use);
    return {
      failure,
      caseFile,
      codeVersion,
      result,
      ...(isStored && { isStored }),
      page: use === 1 ? name : name.replace(/\.html$/, `_${use}.html`),
      headline: failureHeadline(failure, facts),
      witness: witnessText(view),
      signature: view.witness && { guarantee: view.witness.guarantee, kind: view.witness.anomaly.kind },
    };
  });
}

/** Sorts results by system, then by name and seed, so that the order doesn't depend on which run ended first. */
function sortResults<T>(
  items: readonly T[],
  resultOf: (item: T) => RunResult,
  systems: readonly string[],
): readonly T[] {
  const place = (name: string): number => (systems.includes(name) ? systems.indexOf(name) : systems.length);
  const texts = (result: RunResult): readonly string[] => [
    result.system,
    result.variant ?? '',
    result.outsideFaultModel ?? '',
    result.preset,
  ];
  return items.toSorted((one, other) => {
    const a = resultOf(one);
    const b = resultOf(other);
    return place(a.system) - place(b.system) || compareTexts(texts(a), texts(b)) || a.seed - b.seed;
  });
}

function compareTexts(a: readonly string[], b: readonly string[]): number {
  const differing = a.findIndex((text, i) => text !== b[i]);
  if (differing < 0) return 0;
  return (a[differing] ?? '') < (b[differing] ?? '') ? -1 : 1;
}
