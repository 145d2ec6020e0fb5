// The overview of a folder outlives the command that wrote it. A command adds what it has found out.
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import { canRerun, costOf, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { type CaseEntry, type FailureCase, isBug, isViolated } from '../../report/html/report-view.ts';
import { linkCases } from '../../report/html/write-report.ts';
import type { Terminal } from '../../report/terminal.ts';
import { hasReport } from '../../search/campaign/stored-results.ts';
import { readCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { recheck } from '../../search/cases/recheck.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { subjectKey } from '../../search/plans/setting.ts';
import { hasPassed } from '../../support/deadline.ts';
import { isAboutInput } from '../input-errors.ts';
import { casesBeside, failsOn, isCaseOf, linkTo, locateCase, shows, failureStatus, withTrial } from './failures.ts';
import { addSearches, type Searches } from './rows.ts';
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
  /** The `Date.now()` value after which earlier failures are no longer tried again. */
  readonly deadline: number | undefined;
}

/** Adds runs and their failures, and finds out what became of the earlier failures. Returns the index's path. */
export function updateOverview(directory: string, update: Update, terminal: Terminal): Promise<string> {
  const { systems, failures, examples, unshown, incomplete } = update;
  return withOverview(directory, systems, terminal, async (earlier = NO_OVERVIEW) => {
    const { rows, results } = addSearches(earlier, update, systems);
    const searched = new Set(rows.filter((row) => !earlier.rows.includes(row)).map(subjectKey));
    const links = linkCases(systems, [...failures, ...examples]);
    const open = earlier.cases.filter((entry) => entry.trial?.verdict !== 'holds');
    const found = [...links, ...casesBeside(directory, { rows, results: unshown })].map((entry) => {
      const { result, caseFile } = entry;
      const marked = { ...entry, isLatest: !examples.some((one) => one.caseFile === caseFile) };
      const isKnown = open.some((one) => shows(result, one));
      return isKnown ? withTrial(marked, systemNamed(systems, result.system), 'violated') : marked;
    });
    const kept: CaseEntry[] = [];
    for (const stored of earlier.cases.filter((entry) => !found.some((one) => replaces(one, entry)))) {
      const entry = searched.size === 0 ? stored : { ...stored, isLatest: false };
      if (!searched.has(subjectKey(entry.result))) kept.push(entry);
      else if (entry.signature !== undefined) {
        const tried = await tryAgain(directory, entry, update, terminal);
        // The case of an injected bug is only an example, and is dropped when it stops being one.
        if (isBug(entry.result) || failureStatus(tried, rows, systems) === 'still failing') kept.push(tried);
      }
    }
    const overview = { rows, results, cases: [...kept, ...found] };
    saveOverview(directory, overview);
    const ran = systems.filter(({ name }) => update.rows.some(({ system }) => system === name));
    return writeOverview(directory, overview, ran, rows.length === 0 ? { incomplete } : {});
  });
}

/** Whether a newer case has overwritten the files of an older one, or stands for the same failure. */
function replaces(newer: CaseEntry, older: CaseEntry): boolean {
  if (subjectKey(newer.result) !== subjectKey(older.result)) return false;
  return newer.page === older.page || isDeepStrictEqual(newer.signature, older.signature);
}

/** A search may miss a bug that it found before, or one that has returned. Only the saved case can show that it is gone. */
async function tryAgain(directory: string, entry: CaseEntry, update: Update, terminal: Terminal): Promise<CaseEntry> {
  const system = systemNamed(update.systems, entry.result.system);
  const version = codeVersion(system);
  if (failsOn(entry, version) || update.results.some((result) => shows(result, entry)))
    return withTrial(entry, system, 'violated');
  const isAffordable = costOf(system) !== 'slow' && !hasPassed(update.deadline) && !terminal.signal.aborted;
  if (entry.trial?.codeVersion === version || !canRerun(system) || !isAffordable) return entry;
  const recorded = unlessInvalid(() => readCase([system], locateCase(directory, entry)), terminal);
  // Other flags make another test, which may be unable to show the failure.
  if (recorded === undefined || !isDeepStrictEqual(recorded.plan.options ?? {}, system.source?.options ?? {}))
    return entry;
  const tried = withTrial(entry, system, (await recheck(system, recorded, entry.signature!.guarantee)).verdict);
  terminal.err(`earlier failure ${entry.caseFile}: ${failureStatus(tried, [], [system])}\n`);
  return tried;
}

/** Records that a case fails on the loaded code. It becomes a new failure unless the overview has it already. */
export function addFailure(cases: readonly CaseEntry[], failing: CaseEntry, system: System): readonly CaseEntry[] {
  const isSame = (entry: CaseEntry): boolean => entry.caseFile === failing.caseFile || shows(failing.result, entry);
  if (!cases.some(isSame)) return isBug(failing.result) ? [...cases, failing] : cases;
  return cases.map((entry) =>
    isSame(entry) && !failsOn(entry, codeVersion(system)) ? withTrial(entry, system, 'violated') : entry,
  );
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
