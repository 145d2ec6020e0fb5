// The overview of a folder outlives the command that wrote it. A command adds what it has found out.
import { dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import { canRerun, costOf, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { caseCommand } from '../../report/command-line.ts';
import { type CaseEntry, type FailureCase, isBug, isPrice, isViolated } from '../../report/html/report-view.ts';
import { linkCases } from '../../report/html/write-report.ts';
import type { Terminal } from '../../report/terminal.ts';
import { hasReport } from '../../search/campaign/stored-results.ts';
import type { StillFailing } from '../../search/campaign/summary.ts';
import { readCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { recheck } from '../../search/cases/recheck.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { subjectKey } from '../../search/plans/setting.ts';
import { hasPassed } from '../../support/deadline.ts';
import { ifStopped } from '../../support/stop.ts';
import { isAboutInput } from '../input-errors.ts';
import { casesBeside, failsOn, isCaseOf, linkTo, locateCase, repeats, failureStatus, withTrial } from './failures.ts';
import { addSearches, type Searches } from './rows.ts';
import { type EarlierCases, setAside } from './set-aside.ts';
import { NO_OVERVIEW, saveOverview, unlessInvalid, withOverview, writeOverview } from './stored-overview.ts';

/** What a command has run. */
interface Update extends Searches {
  readonly systems: readonly System[];
  readonly failures: readonly FailureCase[];
  /** Failures that only serve as examples, so the index doesn't announce them. */
  readonly examples: readonly FailureCase[];
  /** Failing runs that got a case, but no page, since the time was up. */
  readonly unshown: readonly RunResult[];
  readonly incomplete: string | undefined;
  /** The cases that this command has overwritten. */
  readonly overwritten: EarlierCases;
  /** The guarantees that the user has asked for. Default: all. */
  readonly guarantees: readonly string[] | undefined;
  /** The `Date.now()` value after which earlier failures are no longer tried again. */
  readonly deadline: number | undefined;
}

/** The path of the index, and the earlier failures that the update has reproduced. */
interface Updated {
  readonly index: string;
  readonly stillFailing: readonly StillFailing[];
}

/** Adds runs and their failures, and finds out what became of the earlier failures. */
export function updateOverview(directory: string, update: Update, terminal: Terminal): Promise<Updated> {
  const { failures, examples, unshown, incomplete } = update;
  const priced = examples.flatMap(({ result }) => (isPrice(result) ? systemNamed(update.systems, result.system) : []));
  const systems = [...update.systems, ...priced];
  return withOverview(directory, systems, terminal, async (earlier = NO_OVERVIEW) => {
    const { rows, results } = addSearches(earlier, update, systems);
    const searched = new Set(rows.filter((row) => !earlier.rows.includes(row)).map(subjectKey));
    const links = [
      ...linkCases(systems, [...failures, ...examples]),
      ...casesBeside(directory, { rows, results: unshown }),
    ];
    const remaining = new Map(earlier.cases.map((entry) => [entry, outlast(directory, entry, links, update)]));
    const replaced = earlier.cases.filter((entry) => isOpen(entry) && remaining.get(entry) === undefined);
    const found = links.map((entry) => {
      const { result, caseFile } = entry;
      const marked = { ...entry, isLatest: !examples.some((one) => one.caseFile === caseFile) };
      const isKnown = replaced.some((one) => repeats(result, one));
      return isKnown ? withTrial(marked, systemNamed(systems, result.system), 'violated') : marked;
    });

    const kept: CaseEntry[] = [];
    const stillFailing: StillFailing[] = [];
    for (const stored of [...remaining.values()].filter((entry) => entry !== undefined)) {
      const entry = searched.size === 0 ? stored : { ...stored, isLatest: false };
      if (!searched.has(subjectKey(entry.result))) kept.push(entry);
      else if (entry.signature !== undefined) {
        const tried = await tryAgain(directory, entry, update, terminal, stillFailing);
        // The case of an injected bug is only an example, and is dropped when it stops being one.
        if (isBug(entry.result) || failureStatus(tried, rows, systems) === 'still failing') kept.push(tried);
      }
    }
    const overview = { rows, results, cases: [...kept, ...found] };
    saveOverview(directory, overview);
    const ran = [...systems.filter(({ name }) => update.rows.some(({ system }) => system === name)), ...priced];
    const index = await writeOverview(directory, overview, ran, rows.length === 0 ? { incomplete } : {});
    return { index, stillFailing };
  });
}

function isOpen({ signature, trial }: CaseEntry): boolean {
  return signature !== undefined && trial?.verdict !== 'holds';
}

/**
 * What remains of an earlier case beside the new ones; undefined if one of them takes its place. Two failures of the same
 * kind may have different causes, so an open failure gives way only to its own case.
 */
function outlast(
  directory: string,
  older: CaseEntry,
  found: readonly CaseEntry[],
  update: Update,
): CaseEntry | undefined {
  const ofSubject = found.filter(({ result }) => subjectKey(result) === subjectKey(older.result));
  const overwriting = ofSubject.find(
    ({ page, caseFile }) => page === older.page || isCaseOf(directory, older, caseFile),
  );
  if (isBug(older.result) && isOpen(older))
    return overwriting === undefined ? older : setAside(directory, older, overwriting, update.overwritten);
  const hasSuccessor = ofSubject.some(({ signature }) => isDeepStrictEqual(signature, older.signature));
  return overwriting !== undefined || hasSuccessor ? undefined : older;
}

/**
 * A search may miss a bug that it found before, or one that has returned. Only the saved case can show that it is gone.
 *
 * @param stillFailing gets the case if it fails on this code
 */
async function tryAgain(
  directory: string,
  entry: CaseEntry,
  update: Update,
  terminal: Terminal,
  stillFailing: StillFailing[],
): Promise<CaseEntry> {
  const { result, trial } = entry;
  const { guarantee } = entry.signature!;
  const system = systemNamed(update.systems, result.system);
  const version = codeVersion(system);
  const caseFile = locateCase(directory, entry);
  const isAsked = update.guarantees?.includes(guarantee) !== false;
  const reportFailing = (): void => {
    if (system.expectedVerdict === 'violated' || !isBug(result)) return;
    const { variant, outsideFaultModel } = result;
    const reproduce = caseCommand(system, 'replay', caseFile);
    stillFailing.push({ system: system.name, variant, outsideFaultModel, guarantee, caseFile, reproduce });
  };
  const isUnchanged = entry.codeVersion === version && failsOn(entry, version);
  const leave = (why: string): CaseEntry => {
    if (isBug(result) && isOpen(entry)) terminal.err(`earlier failure ${entry.caseFile}: open, since ${why}\n`);
    return isUnchanged ? withTrial(entry, system, 'violated') : entry;
  };
  if (isUnchanged && (!isBug(result) || !canRerun(system))) return leave('the code has not changed');
  if (trial?.codeVersion === version && trial.verdict !== 'violated')
    return leave('its case had no verdict on this code');
  if (!isAsked) return leave(`this search left out ${guarantee}`);
  const hasTime = !hasPassed(update.deadline) && !terminal.signal.aborted;
  // A case that fails is run each time, since the version misses what a test reads besides its sources, such as a
  // variable. On unchanged code, that takes one run.
  const isAffordable = hasTime && (isUnchanged || costOf(system) !== 'slow');
  const recorded =
    canRerun(system) && isAffordable ? unlessInvalid(() => readCase([system], caseFile), terminal) : undefined;
  // Other flags make another test, which may be unable to show the failure.
  if (recorded !== undefined && !isDeepStrictEqual(recorded.plan.options ?? {}, system.source?.options ?? {}))
    return leave('it was found with other flags');
  if (recorded !== undefined && isBug(result)) terminal.err(`trying the case ${entry.caseFile} again\n`);
  const rechecked = recorded && (await recheck(system, recorded, guarantee).catch(ifStopped));
  const verdict = rechecked?.verdict ?? (isUnchanged ? 'violated' : undefined);
  if (verdict === undefined) return leave('its case was not replayed');
  const tried = withTrial(entry, system, verdict);
  if (verdict !== 'violated')
    terminal.err(`earlier failure ${entry.caseFile}: ${failureStatus(tried, [], [system])}\n`);
  else reportFailing();
  return tried;
}

/** Records that a case fails on the loaded code. It becomes a new failure unless the overview has it already. */
export function addFailure(cases: readonly CaseEntry[], failing: CaseEntry, system: System): readonly CaseEntry[] {
  const known =
    cases.find(({ caseFile }) => resolve(caseFile) === resolve(failing.caseFile)) ??
    cases.findLast((entry) => repeats(failing.result, entry));
  if (known === undefined) return isBug(failing.result) ? [...cases, failing] : cases;
  if (failsOn(known, codeVersion(system))) return cases;
  return cases.map((entry) => (entry === known ? withTrial(entry, system, 'violated') : entry));
}

/** The outcome of `replay`. */
interface Replay {
  readonly system: System;
  readonly shown: FailureCase;
  /** The case that was replayed, and the verdict on its failure, if the replay can decide it. */
  readonly tried: { readonly path: string; readonly verdict: VerdictKind } | undefined;
}

/** A page of a saved run is this far below the overview: `runs/SYSTEM/SEED/case.html`. */
const MAX_DEPTH = 4;

/** Adds a new page to the overview of a folder above it, if there is one. A failure to do so is only printed. */
export async function addToOverview(
  page: string,
  systems: readonly System[],
  terminal: Terminal,
  replay?: Replay,
): Promise<void> {
  const folders = Array.from({ length: MAX_DEPTH }, (_, up) => join(dirname(page), '../'.repeat(up)));
  const directory = folders.find(hasReport);
  if (directory === undefined) return;
  await withOverview(directory, systems, terminal, async (earlier) => {
    if (earlier === undefined) return;
    const overview = replay ? { ...earlier, cases: addReplay(directory, earlier.cases, replay, page) } : earlier;
    if (!isDeepStrictEqual(overview, earlier)) saveOverview(directory, overview);
    await writeOverview(directory, overview, systems);
  }).catch((error: unknown) => {
    if (!isAboutInput(error)) throw error;
    terminal.err(`capcheck: the overview was not updated: ${(error as Error).message}\n`);
  });
}

function addReplay(directory: string, cases: readonly CaseEntry[], replay: Replay, page: string): readonly CaseEntry[] {
  const { system, shown, tried } = replay;
  const updated = cases.map((entry) =>
    tried && isCaseOf(directory, entry, tried.path) ? withTrial(entry, system, tried.verdict) : entry,
  );
  if (!isViolated(shown.result)) return updated;
  const { failure: _, ...entry } = linkCases([system], [shown])[0]!;
  return addFailure(updated, { ...entry, page: linkTo(directory, page) }, system);
}
