import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { VerdictKind } from '../../checkers/verdict.ts';
import { writeHistory } from '../../history/write.ts';
import { systemNamed } from '../../models/registry.ts';
import { failureHeadline } from '../../report/case/headline.ts';
import { countOfFaults } from '../../report/faults.ts';
import { caseViewOf } from '../../report/case/case-view.ts';
import { witnessText } from '../../report/case/plain-witness.ts';
import { scenarioText } from '../../report/case/scenario-text.ts';
import { writeCasePage } from '../../report/write-report.ts';
import { caseCommand } from '../../text/plain-text.ts';
import { count } from '../../reporters/text/words.ts';
import { caseOf, writeCase } from '../../search/case-file.ts';
import { codeVersion } from '../../search/code-version.ts';
import type { Plan } from '../../search/plan.ts';
import { type JudgedRun, runPlan } from '../../search/run-plan.ts';
import { Journal } from '../../search/shrink/journal.ts';
import { startProber } from '../../search/shrink/prober.ts';
import { shrinkPlan, type ShrinkProgress, type Shrunk } from '../../search/shrink/shrink-plan.ts';
import { type PlanSize, type ShrunkFrom, shrunkFrom, sizeOf } from '../../search/shrink/shrunk-from.ts';
import type { Signature } from '../../search/shrink/signature.ts';
import { writeWhole } from '../../write-whole.ts';
import { addOptions, type OptionEntry, parseCount, UsageError } from '../arguments.ts';
import { type FailingCaseOptions, openFailingCase, loadFailureCase } from '../failing-case.ts';
import { EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../terminal.ts';

interface ShrinkOptions extends FailingCaseOptions {
  readonly budget: string;
  readonly workers: string;
  readonly out?: string;
  readonly json?: true;
}

const DEFAULT_BUDGET = '2000';
const MOST_RUNS = 1_000_000;
const MOST_WORKERS = 256;

const OPTIONS: readonly OptionEntry[] = [
  {
    flags: '--guarantee <name>',
    help: 'keep the failure of this guarantee (default: the one that the variant breaks)',
  },
  { flags: '--budget <runs>', help: 'most runs to try', byDefault: DEFAULT_BUDGET },
  { flags: '--out <file>', help: 'the shrunk case (default: beside CASE, with .shrunk in its name)' },
  {
    flags: '--workers <n>',
    help: 'threads; the result does not depend on them',
    byDefault: String(availableParallelism()),
  },
  { flags: '--json', help: 'print one JSON document' },
];

/** Adds `capcheck shrink`. */
export function addShrink(program: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = program
    .command('shrink')
    .summary('make a failing case as small as it gets')
    .description(
      'Drops faults, operations, clients and servers from a failing case, and simplifies what is left, as long as it still ' +
        'fails in the same way: the same guarantee, the same kind of anomaly. The smallest case so far is always on disk; ' +
        'after Ctrl-C the same command goes on where it was.',
    )
    .argument('<case>', 'path of a case file');
  addOptions(command, OPTIONS).action(async (path: string, options: ShrinkOptions) => {
    exit(await shrink(path, options, terminal));
  });
}

async function shrink(path: string, options: ShrinkOptions, terminal: Terminal): Promise<number> {
  const budget = parseCount('--budget', options.budget, MOST_RUNS);
  const workers = parseCount('--workers', options.workers, MOST_WORKERS);
  const { recorded, signature } = openFailingCase(path, options);
  const { plan } = recorded;
  const files = new ShrinkFiles(options.out ?? shrunkPathOf(path), plan, signature);
  const shrunk = await search(plan, signature, files, { budget, workers, terminal });
  if (shrunk === undefined)
    throw new UsageError(
      `${path} shows a ${signature.kind} without the mistake of ${String(plan.variant)} too: what breaks ${signature.guarantee} there is not that mistake.`,
    );
  const { judged, how } = files.keepCase(shrunk);
  const { caseFile, scenarioFile, historyFile } = files;
  const system = systemNamed(plan.system);
  const told = loadFailureCase(caseFile, { ...caseOf(judged), shrunk: how });
  const scenario = await files.keepStory(judged, witnessText(caseViewOf(told, system)));
  const { verdict } = judged.result.judgement;
  const reproduce = caseCommand('replay', caseFile);
  const headline = failureHeadline(told, system);
  const page = writeCasePage(caseFile, told);
  const written = { caseFile, scenarioFile, historyFile, headline, scenario, page, reproduce };
  const document: ShrinkDocument = { verdict, codeVersion: codeVersion(), ...how, ...written };
  terminal.out(options.json === true ? `${JSON.stringify(document, undefined, 2)}\n` : formatShrunk(document));
  if (shrunk.end !== 'interrupted') return exitCodeOf(verdict);
  terminal.err(`capcheck: interrupted after ${shrunk.runs} runs; the same command goes on there.\n`);
  return EXIT_INTERRUPTED;
}

interface ShrinkBudget {
  readonly budget: number;
  readonly workers: number;
  readonly terminal: Terminal;
}

/** Resumes the search from its journal, and saves the smallest case so far. */
async function search(
  plan: Plan,
  signature: Signature,
  files: ShrinkFiles,
  { budget, workers, terminal }: ShrinkBudget,
): Promise<Shrunk | undefined> {
  const journal = new Journal(files.journalFile, plan, signature);
  const prober = startProber(workers);
  const reporter = reportShrinking(terminal);
  try {
    const shrunk = await shrinkPlan(plan, {
      signature,
      budget,
      prober,
      failures: journal.failures,
      signal: terminal.signal,
      onFailure: (key) => {
        journal.add(key);
      },
      onDecision: (progress, isSmaller) => {
        reporter.tell(progress);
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
}

const ENDS: Readonly<Record<ShrunkFrom['end'], string>> = {
  minimal: 'nothing smaller was found',
  budget: 'the budget is spent',
  interrupted: 'interrupted',
};

function formatShrunk(document: ShrinkDocument): string {
  const { before, after, runs, end, dropped, scenario } = document;
  const kinds = Object.entries(dropped).map(([kind, times]) => countOfFaults(times, kind));
  return [
    `from ${describeSize(before)}`,
    `to ${describeSize(after)}, in ${count(runs, 'run')}: ${ENDS[end]}`,
    ...(kinds.length === 0 ? [] : [`not needed: ${kinds.join(', ')}`]),
    '',
    document.headline,
    ...scenario.map((sentence) => `  ${sentence}`),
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
  readonly #original: Plan;
  readonly #signature: Signature;

  constructor(caseFile: string, original: Plan, signature: Signature) {
    const base = caseFile.replace(/\.json$/, '');
    this.caseFile = caseFile;
    this.scenarioFile = `${base}.txt`;
    this.historyFile = `${base}.history.jsonl`;
    this.journalFile = `${base}.journal`;
    this.#original = original;
    this.#signature = signature;
  }

  /** Writes the case atomically. */
  keepCase(shrunk: Shrunk): { readonly judged: JudgedRun; readonly how: ShrunkFrom } {
    const judged = runPlan(shrunk.plan);
    const how = shrunkFrom(this.#original, shrunk, this.#signature);
    writeCase(this.caseFile, { ...caseOf(judged), shrunk: how });
    return { judged, how };
  }

  /** Writes the events as text and the history. Returns the text. */
  async keepStory({ run }: JudgedRun, witness: string): Promise<readonly string[]> {
    const { guarantee, kind } = this.#signature;
    const story = [...scenarioText(run.history), `So ${guarantee} is violated (${kind}): ${witness}`];
    writeWhole(this.scenarioFile, `${story.join('\n')}\n`);
    await writeHistory(this.historyFile, run.history);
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
  tell(progress: ShrinkProgress): void;
  stop(): void;
}

/** On a terminal, updates one line. In a log, writes a line for each successful pass. */
function reportShrinking(terminal: Terminal): ShrinkReporter {
  let toldSize = '';
  let toldPass = '';
  return {
    tell: ({ plan, runs, pass }) => {
      const size = describeSize(sizeOf(plan));
      const line = `${count(runs, 'run')}: ${size}; trying fewer or simpler ${pass}`;
      if (terminal.isWatched) {
        terminal.err(`${CLEAR_LINE}${line}`);
        return;
      }
      if ((pass === toldPass || size === toldSize) && runs % RUNS_PER_LINE !== 0) return;
      terminal.err(`${line}\n`);
      [toldPass, toldSize] = [pass, size];
    },
    stop: () => {
      if (terminal.isWatched) terminal.err(CLEAR_LINE);
    },
  };
}
