import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { VerdictKind } from '../../checkers/verdict.ts';
import { writeHistory } from '../../history/write.ts';
import { failureHeadline } from '../../report/case/headline.ts';
import { countOfFaults } from '../../report/faults.ts';
import { type CaseView, caseViewOf, witnessText } from '../../report/case/case-view.ts';
import { scenarioText } from '../../report/case/scenario-text.ts';
import { writeCasePage } from '../../report/write-report.ts';
import { caseCommand } from '../../text/plain-text.ts';
import { noteLines } from '../../reporters/text/scorecard.ts';
import { count } from '../../reporters/text/words.ts';
import { caseOf, readLiveCase, writeCase } from '../../search/case-file.ts';
import { codeVersion } from '../../search/code-version.ts';
import type { Plan } from '../../search/plan.ts';
import { type CheckedRun, runPlan } from '../../search/run-plan.ts';
import { Journal } from '../../search/shrink/journal.ts';
import { inPlaceProber, threadProber } from '../../search/shrink/prober.ts';
import { DEFAULT_BUDGET, shrinkPlan, type ShrinkProgress, type Shrunk } from '../../search/shrink/shrink-plan.ts';
import { type PlanSize, type ShrunkFrom, shrunkFrom, sizeOf } from '../../search/shrink/shrunk-from.ts';
import type { Signature } from '../../search/shrink/signature.ts';
import { writeAtomically } from '../../write-atomically.ts';
import { addOptions, type OptionEntry, parseCount, UsageError } from '../arguments.ts';
import { type FailingCaseOptions, openFailingCase, loadFailureCase, requireFlagsFor } from '../failing-case.ts';
import { EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../terminal.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';
import type { System } from '../../system/system.ts';
import { shownKind } from '../../checkers/invariants.ts';

interface ShrinkOptions extends FailingCaseOptions {
  readonly budget: string;
  readonly workers: string;
  readonly out?: string;
  readonly attempts?: string;
  readonly timeLimit?: string;
  readonly json?: true;
}

const MAX_RUNS = 1_000_000;
const MAX_WORKERS = 256;

const OPTIONS: readonly OptionEntry[] = [
  {
    flags: '--guarantee <name>',
    help: 'preserve the violation of this guarantee (default: the one that the variant breaks)',
  },
  { flags: '--budget <runs>', help: 'maximum number of runs', byDefault: String(DEFAULT_BUDGET) },
  { flags: '--out <file>', help: 'output file for the shrunk case (default: next to CASE, with .shrunk in its name)' },
  {
    flags: '--workers <n>',
    help: 'number of threads; does not affect the result',
    byDefault: String(availableParallelism()),
  },
  {
    flags: '--attempts <n>',
    help: 'for the case of a live run: runs of each plan before it counts as passing (default: 3)',
  },
  { flags: '--time-limit <length>', help: 'for the case of a live run: maximum duration of the search (default: 10m)' },
  { flags: '--json', help: 'print the result as JSON' },
];

export function addShrink(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('shrink')
    .summary('minimize a failing case')
    .description(
      'Removes faults, operations, clients and servers from a failing case and simplifies the rest, as long as ' +
        'it still violates the same guarantee with the same kind of anomaly. The smallest case so far is always on ' +
        'disk; after Ctrl-C, run the same command to resume. From the case of a live run, it removes only faults.',
    )
    .argument('<case>', 'path of a case file');
  addOptions(command, OPTIONS).action(async (path: string, options: ShrinkOptions) => {
    const live = readLiveCase(path);
    requireFlagsFor(live, command, ['attempts', 'timeLimit'], ['guarantee', 'out']);
    if (live !== undefined) {
      const { shrinkLiveCase } = await import('../live-case.ts');
      exit(await shrinkLiveCase(path, live, options.out ?? shrunkPathOf(path), options, terminal));
    } else exit(await shrink(await load(), path, options, terminal));
  });
}

async function shrink(catalog: Catalog, path: string, options: ShrinkOptions, terminal: Terminal): Promise<number> {
  const budget = parseCount('--budget', options.budget, MAX_RUNS);
  const workers = parseCount('--workers', options.workers, MAX_WORKERS);
  const { system, recorded, signature } = openFailingCase(catalog.systems, path, options);
  const { plan } = recorded;
  const files = new ShrinkFiles(system, options.out ?? shrunkPathOf(path), plan, signature);
  const shrunk = await search(system, plan, signature, files, { budget, workers, modules: catalog.modules, terminal });
  if (shrunk === undefined)
    throw new UsageError(
      `${path} also shows a ${signature.kind} without the bug of ${String(plan.variant)}, so that bug is not what breaks ${signature.guarantee}.`,
    );
  const { checked, how } = files.keepCase(shrunk);
  const { caseFile, scenarioFile, historyFile } = files;
  const reported = loadFailureCase(system, caseFile, { ...caseOf(checked), shrunk: how });
  const scenario = await files.keepStory(caseViewOf(reported, system));
  const { verdict, caveats } = checked.result.claimResult;
  const reproduce = caseCommand('replay', caseFile);
  const headline = failureHeadline(reported, system);
  const page = writeCasePage(caseFile, reported, system);
  const written = { caseFile, scenarioFile, historyFile, headline, scenario, page, reproduce };
  const document: ShrinkDocument = {
    verdict,
    codeVersion: codeVersion(),
    ...how,
    ...written,
    ...(caveats && { caveats }),
  };
  terminal.out(options.json === true ? `${JSON.stringify(document, undefined, 2)}\n` : formatShrunk(document));
  if (shrunk.end !== 'interrupted') return exitCodeOf(verdict);
  terminal.err(`capcheck: interrupted after ${shrunk.runs} runs; run the same command to resume.\n`);
  return EXIT_INTERRUPTED;
}

interface ShrinkBudget extends Pick<Catalog, 'modules'> {
  readonly budget: number;
  readonly workers: number;
  readonly terminal: Terminal;
}

/** Resumes the search from its journal, and saves the smallest case so far. */
async function search(
  system: System,
  plan: Plan,
  signature: Signature,
  files: ShrinkFiles,
  { budget, workers, modules, terminal }: ShrinkBudget,
): Promise<Shrunk | undefined> {
  const journal = new Journal(files.journalFile, plan, signature);
  const prober = workers > 1 ? threadProber(modules, workers) : inPlaceProber(system);
  const reporter = reportShrinking(terminal);
  try {
    const shrunk = await shrinkPlan(system, plan, {
      signature,
      budget,
      prober,
      failures: journal.failures,
      signal: terminal.signal,
      onFailure: (key) => {
        journal.add(key);
      },
      onDecision: (progress, isSmaller) => {
        reporter.report(progress);
        if (isSmaller) files.keepCase({ ...progress, end: 'interrupted' });
      },
    });
    if (shrunk === undefined || shrunk.end === 'minimal') journal.remove();
    return shrunk;
  } finally {
    reporter.stop();
    await prober.close();
  }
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
    `explain: ${caseCommand('explain', document.caseFile)}`,
    '',
  ].join('\n');
}

/** Such as `2 faults, 1 operation, 1 client, 3 servers`. */
function describeSize({ faults, operations, clients, servers }: PlanSize): string {
  return [
    count(faults, 'fault'),
    count(operations, 'operation'),
    count(clients, 'client'),
    count(servers, 'server'),
  ].join(', ');
}

/** The output files of a search: the smallest case so far, its description, its history, and the journal. */
class ShrinkFiles {
  readonly caseFile: string;
  readonly scenarioFile: string;
  readonly historyFile: string;
  readonly journalFile: string;
  readonly #system: System;
  readonly #original: Plan;
  readonly #signature: Signature;

  constructor(system: System, caseFile: string, original: Plan, signature: Signature) {
    const base = caseFile.replace(/\.json$/, '');
    this.caseFile = caseFile;
    this.scenarioFile = `${base}.txt`;
    this.historyFile = `${base}.history.jsonl`;
    this.journalFile = `${base}.journal`;
    this.#system = system;
    this.#original = original;
    this.#signature = signature;
  }

  /** Writes the case atomically. */
  keepCase(shrunk: Shrunk): { readonly checked: CheckedRun; readonly how: ShrunkFrom } {
    const checked = runPlan(this.#system, shrunk.plan);
    const how = shrunkFrom(this.#original, shrunk, this.#signature);
    writeCase(this.caseFile, { ...caseOf(checked), shrunk: how });
    return { checked, how };
  }

  /** Writes the events as text and the history. Returns the text. */
  async keepStory(view: CaseView): Promise<readonly string[]> {
    const { guarantee, kind } = this.#signature;
    const story = [
      ...scenarioText(view),
      `So ${guarantee} is violated (${shownKind(guarantee, kind)}): ${witnessText(view)}`,
    ];
    writeAtomically(this.scenarioFile, `${story.join('\n')}\n`);
    await writeHistory(this.historyFile, view.history);
    return story;
  }
}

/** Default path of the shrunk case: beside the original, with `.shrunk` in its name. */
function shrunkPathOf(path: string): string {
  return `${path.replace(/(\.case)?\.json$/, '')}.shrunk.json`;
}

/** Maximum number of runs between two lines of progress in a log. */
const RUNS_PER_LINE = 100;
const CLEAR_LINE = '\r\u001B[K';

/** Reports the progress of a search on standard error. */
export interface ShrinkReporter {
  report(progress: ShrinkProgress): void;
  stop(): void;
}

/** On a terminal, updates one line. In a log, writes a line for each successful pass. */
function reportShrinking(terminal: Terminal): ShrinkReporter {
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
      if ((pass === reportedPass || size === reportedSize) && runs % RUNS_PER_LINE !== 0) return;
      terminal.err(`${line}\n`);
      [reportedPass, reportedSize] = [pass, size];
    },
    stop: () => {
      if (terminal.isInteractive) terminal.err(CLEAR_LINE);
    },
  };
}
