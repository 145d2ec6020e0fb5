import { join } from 'node:path';
import { shownKind } from '../../checkers/core/invariants.ts';
import type { VerdictKind } from '../../checkers/core/verdict.ts';
import { isExact, usesSupervisor } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { caseCommand } from '../../history/text/plain-text.ts';
import { type CaseView, caseViewOf, witnessText } from '../../report/html/case/case-view.ts';
import { failureHeadline } from '../../report/html/case/headline.ts';
import { scenarioText } from '../../report/html/case/scenario-text.ts';
import { countOfFaults } from '../../report/html/faults.ts';
import { writeCasePage } from '../../report/html/write-report.ts';
import { noteLines } from '../../report/reporters/text/scorecard.ts';
import { count } from '../../report/reporters/text/words.ts';
import { readCaseFile, writeCase } from '../../search/cases/case-file.ts';
import { codeVersion } from '../../search/cases/code-version.ts';
import { fileBeside, saveRun } from '../../search/cases/saved-run.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { runPlan } from '../../search/plans/run-plan.ts';
import { Journal } from '../../search/shrink/journal.ts';
import { repeatingProber } from '../../search/shrink/prober.ts';
import { DEFAULT_BUDGET, shrinkPlan, type ShrinkProgress } from '../../search/shrink/shrink-plan.ts';
import { type PlanSize, type Shrunk, type ShrunkFrom, shrunkFrom, sizeOf } from '../../search/shrink/shrunk-from.ts';
import { findAnomaly, type Signature, signatureOf } from '../../search/shrink/signature.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import { canExplain, chooseFailure, loadFailureCase, openCase, type OpenedCase } from '../cases/failing-case.ts';
import {
  ATTEMPTS_FOLDER,
  type CommandDefinition,
  type CommandInput,
  DEFAULT_DIRECTORY,
  forSystems,
} from '../command.ts';
import { UsageError } from '../options/arguments.ts';
import { chooseProber } from '../options/engine-options.ts';
import { refuseFlags } from '../options/table.ts';
import { narrateRuns, runsPerLine } from '../output/progress.ts';
import { EXIT_INCOMPLETE, EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../output/terminal.ts';

/** The default of `--max-time` for runs that take real time. */
const REAL_TIME_MILLIS = 600_000;

type Defaulted = 'maxRuns' | 'attempts' | 'out';

export const SHRINK: CommandDefinition<Defaulted> = {
  description:
    'Removes faults, operations, clients and servers from a failing case and simplifies the rest, as long as it still ' +
    'violates the same guarantee with the same kind of anomaly. The smallest case so far is always on disk, next to ' +
    'CASE with .shrunk in its name; after Ctrl-C, run the same command to resume. If runs take real time, it only ' +
    'removes faults and operations, gives each plan several attempts, saves them in --out, and stops after 10 minutes.',
  argument: ['<case>', 'path of a case file'],
  options: ['guarantee', 'case', 'maxRuns', 'maxTime', 'attempts', 'workers', 'out', 'json', 'module', 'bin'],
  defaults: { maxRuns: String(DEFAULT_BUDGET), attempts: '3', out: DEFAULT_DIRECTORY },
  supervisedDefaults: { maxRuns: '100' },
  examples: ['capcheck shrink reports/cases/CASE.json', 'capcheck shrink reports/cases/CASE.json --bin ./my-node'],
  run: shrink,
};

async function shrink(input: CommandInput<Defaulted>): Promise<number> {
  const {
    args: [path = ''],
    flags,
    given,
    terminal,
  } = input;
  const opened = await openCase(input, path);
  const { system, recorded } = opened;
  if (isExact(system)) refuseFlags(given, ['attempts', 'out'], 'applies only to runs in real time');
  else if (flags.workers !== 1) refuseFlags(given, ['workers'], 'must be 1, since runs in real time never overlap');
  const signature = await chooseFailure(opened, flags);
  const caseFile = flags.case ?? `${path.replace(/(\.case)?\.json$/, '')}.shrunk.json`;
  const how = await search(forSystems(input, [system]), opened, signature, caseFile);
  if (how === undefined) {
    if (terminal.signal.aborted) return EXIT_INTERRUPTED;
    if (isExact(system) && !usesSupervisor(system))
      throw new UsageError(
        `${path} also shows a ${signature.kind} without the bug of ${String(recorded.plan.variant)}, so that bug is not what breaks ${signature.guarantee}.`,
      );
    const advice = isExact(system)
      ? 'runs of one plan differ, and `capcheck determinism` shows where'
      : 'raise --attempts or --max-time, unless the bug is fixed';
    terminal.err(`capcheck: ${path} did not violate ${signature.guarantee} again; ${advice}.\n`);
    return EXIT_INCOMPLETE;
  }
  const reported = await loadFailureCase({ system, path: caseFile, recorded: readCaseFile(caseFile) });
  if (reported.run.unreplayable !== undefined) await saveRun(system, caseFile, reported, how);
  const { verdict, caveats } = reported.result.claimResult;
  const scenarioFile = `${caseFile.replace(/\.json$/, '')}.txt`;
  const scenario = describeEvents(caseViewOf(reported, system), how.signature);
  writeAtomically(scenarioFile, `${scenario.join('\n')}\n`);
  const document: ShrinkDocument = {
    verdict,
    codeVersion: codeVersion(),
    ...how,
    caseFile,
    scenarioFile,
    historyFile: fileBeside(caseFile, 'history.jsonl'),
    headline: failureHeadline(reported, system),
    scenario,
    page: writeCasePage(caseFile, reported, system),
    reproduce: caseCommand('replay', caseFile),
    ...(caveats && { caveats }),
  };
  const next = canExplain(system, reported.run) ? `explain: ${caseCommand('explain', caseFile)}\n` : '';
  terminal.out(flags.json === true ? `${JSON.stringify(document, undefined, 2)}\n` : formatShrunk(document) + next);
  if (how.end !== 'interrupted') return exitCodeOf(verdict);
  terminal.err(
    `capcheck: interrupted after ${how.runs} runs; ${isExact(system) ? 'run the same command to resume' : `shrink ${caseFile} to continue`}.\n`,
  );
  return EXIT_INTERRUPTED;
}

/**
 * Searches for a smaller plan, and keeps the smallest case so far in `caseFile`. With exact runs, it resumes from a
 * journal. Undefined if the original plan, or the smallest one, does not fail again.
 */
async function search(
  { flags, terminal }: CommandInput<Defaulted>,
  { system, catalog, recorded: { plan } }: OpenedCase,
  signature: Signature,
  caseFile: string,
): Promise<ShrunkFrom | undefined> {
  const { maxTime = isExact(system) ? undefined : REAL_TIME_MILLIS, maxRuns: budget, attempts } = flags;
  // `AbortSignal.any` does not keep a timeout from being collected, so it must stay referenced until the end.
  const timeout = maxTime === undefined ? undefined : AbortSignal.timeout(maxTime);
  const signal = AbortSignal.any([terminal.signal, ...(timeout ? [timeout] : [])]);
  /** For runs that cannot be repeated: that of the smallest plan so far. */
  let failing: CheckedRun | undefined;
  const save = async (shrunk: Shrunk): Promise<ShrunkFrom | undefined> => {
    const checked = failing ?? (await runPlan(system, shrunk.plan));
    const found = failing && signatureOf(failing.result.claimResult, system, null, signature.guarantee);
    if (findAnomaly(checked.result.claimResult, found ?? signature) === undefined) return undefined;
    const how = shrunkFrom(plan, shrunk, found ?? signature);
    await saveRun(system, caseFile, checked, how);
    return how;
  };
  const journal = isExact(system)
    ? new Journal(`${caseFile.replace(/\.json$/, '')}.journal`, plan, signature)
    : undefined;
  const prober = isExact(system)
    ? chooseProber(catalog, system, flags)
    : repeatingProber(system, {
        attempts,
        signal,
        directory: join(flags.out, ATTEMPTS_FOLDER),
        onStart: narrateRuns(terminal).onStart,
        onAttempt(checked, attempt, isFailing) {
          terminal.err(`attempt ${attempt} of ${attempts}: ${checked.result.claimResult.verdict}\n`);
          if (isFailing) failing = checked;
        },
      });
  const reporter = reportShrinking(journal ? terminal : { ...terminal, isInteractive: false }, system);
  try {
    const shrunk = await shrinkPlan(system, plan, {
      ...{ signature, budget, prober, signal },
      ...(journal && { failures: journal.failures, onFailure: (key) => journal.add(key) }),
      async onDecision(progress, isSmaller) {
        reporter.report(progress);
        if (!isSmaller) return;
        // A recording would take another slow run.
        if (journal && usesSupervisor(system))
          writeCase(caseFile, { format: 'capcheck-case/1', plan: progress.plan, expected: signature });
        else await save({ ...progress, end: 'interrupted' });
      },
    });
    if (shrunk === undefined || shrunk.end === 'minimal') journal?.remove();
    const isOutOfTime = shrunk?.end === 'interrupted' && timeout?.aborted === true && !terminal.signal.aborted;
    return shrunk && (await save(isOutOfTime ? { ...shrunk, end: 'budget' } : shrunk));
  } finally {
    reporter.stop();
    await prober.close();
  }
}

/** The events of a shrunk case, one sentence each, and its violation. */
function describeEvents(view: CaseView, { guarantee, kind }: Signature): readonly string[] {
  return [...scenarioText(view), `So ${guarantee} is violated (${shownKind(guarantee, kind)}): ${witnessText(view)}`];
}

/** The output of `capcheck shrink --json`. */
export interface ShrinkDocument extends ShrunkFrom {
  readonly verdict: VerdictKind;
  readonly codeVersion: string;
  readonly caseFile: string;
  readonly scenarioFile: string;
  readonly historyFile: string;
  /** The violation and the faults that led to it: the first sentence of the page. */
  readonly headline: string;
  readonly page: string;
  /** The events of the shrunk case, one sentence each. The last one describes the violation. */
  readonly scenario: readonly string[];
  readonly reproduce: string;
  /** Limits of the verdict, such as a substitute for a store. */
  readonly caveats?: readonly string[];
}

const ENDS: Readonly<Record<ShrunkFrom['end'], string>> = {
  minimal: 'nothing smaller was found',
  budget: 'the budget is exhausted',
  interrupted: 'interrupted',
};

function formatShrunk(document: ShrinkDocument): string {
  const { before, after, runs, end, dropped, scenario } = document;
  const kinds = Object.entries(dropped).map(([kind, times]) => countOfFaults(times, kind));
  return [
    `from ${describeSize(before)}`,
    `to ${describeSize(after)}, in ${count(runs, 'run')}: ${ENDS[end]}`,
    ...(kinds.length === 0
      ? []
      : [`removed: ${kinds.join(', ')}; the original run may depend on faults that the shrunk one does not need`]),
    '',
    document.headline,
    ...scenario.map((sentence) => `  ${sentence}`),
    ...noteLines(document.caveats),
    '',
    `page: ${document.page}`,
    `case: ${document.caseFile}`,
    `history: ${document.historyFile}`,
    `reproduce: ${document.reproduce}`,
    '',
  ].join('\n');
}

/** Such as `2 faults, 1 operation, 1 client, 3 servers`. The plan of a live run has no operations. */
function describeSize({ faults, operations, clients, servers }: PlanSize): string {
  return [
    count(faults, 'fault'),
    ...(operations === 0 ? [] : [count(operations, 'operation')]),
    count(clients, 'client'),
    count(servers, 'server'),
  ].join(', ');
}

const CLEAR_LINE = '\r\u001B[K';

/** Reports the progress of a search on standard error. */
interface ShrinkReporter {
  report(progress: ShrinkProgress): void;
  stop(): void;
}

/** On a terminal, updates one line. In a log, writes a line for each successful pass. */
function reportShrinking(terminal: Terminal, system: System): ShrinkReporter {
  let reportedSize = '';
  let reportedPass = '';
  return {
    report: ({ plan, runs, pass }) => {
      const size = describeSize(sizeOf(plan));
      const line = `${count(runs, 'run')}: ${size}; simplifying ${pass}`;
      if (terminal.isInteractive) {
        terminal.err(`${CLEAR_LINE}${line}`);
        return;
      }
      if ((pass === reportedPass || size === reportedSize) && runs % runsPerLine(system) !== 0) return;
      terminal.err(`${line}\n`);
      [reportedPass, reportedSize] = [pass, size];
    },
    stop: () => {
      if (terminal.isInteractive) terminal.err(CLEAR_LINE);
    },
  };
}
