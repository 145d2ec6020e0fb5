import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { tuneV8 } from '../../search/engine/engine.ts';
import { type Score, scoreRuns } from '../../claims/scorecard.ts';
import { defaultSystems, systemNamed, variantNamed } from '../../models/registry.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import { failureHeadline } from '../../report/case/headline.ts';
import type { FailureCase } from '../../report/report-view.ts';
import { writeCasePage } from '../../report/write-report.ts';
import { caseName } from '../../reporters/text/reproduce.ts';
import { formatTable, wrapLine } from '../../reporters/text/table.ts';
import { count, paintVerdict } from '../../reporters/text/words.ts';
import { runCampaign } from '../../search/campaign/run-campaign.ts';
import type { CampaignSummary } from '../../search/campaign/summary.ts';
import { caseOf, writeCase } from '../../search/case-file.ts';
import { codeVersion } from '../../search/code-version.ts';
import type { PlanRequest } from '../../search/plan.ts';
import type { SeedResult } from '../../search/run-batch.ts';
import type { Detection, DetectTask } from '../../search/recall/recall-task.ts';
import { recall } from '../../search/recall/recall.ts';
import { runPlan } from '../../search/run-plan.ts';
import { runInMemory } from '../run-with-progress.ts';
import { localEngine, parseWorkers } from '../engine-options.ts';
import { EXIT_INTERRUPTED, type Terminal } from '../terminal.ts';
import { summarize, reportProblems } from '../finish.ts';
import { addOptions, type OptionEntry, parseSeeds } from '../arguments.ts';
import { prepareDirectory } from '../campaign-options.ts';
import { chooseSettings } from '../plan-options.ts';
import { makeFolderFor } from '../../write-whole.ts';

interface TourOptions {
  readonly out: string;
  readonly seeds: string;
  readonly workers: string;
}

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--out <dir>', help: 'write the report there', byDefault: 'reports' },
  { flags: '--seeds <a..b>', help: 'seeds of each system under each kind of chaos', byDefault: '1..3' },
  { flags: '--workers <n>', help: 'threads', byDefault: String(availableParallelism()) },
];

/** Adds `capcheck tour`, which `npm start` runs. */
export function addTour(program: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = program
    .command('tour')
    .summary('what a CAP choice buys and costs, shown in about a minute')
    .description(
      'Cuts the same server off from a store that refuses and from one that answers, and counts what clients got. Then finds ' +
        'a planted mistake in each system, with a page for each, and runs all systems under every chaos that they promise to survive.',
    );
  addOptions(command, OPTIONS).action(async (options: TourOptions) => {
    exit(await tour(options, wrapping(terminal)));
  });
}

async function tour(options: TourOptions, terminal: Terminal): Promise<number> {
  const workers = parseWorkers(options.workers);
  const seeds = parseSeeds('--seeds', options.seeds);
  const directory = options.out;
  prepareDirectory(directory);
  tuneV8({ hasFewRuns: true });
  await comparePrices(workers, terminal);
  const planted = terminal.signal.aborted ? [] : await findPlantedMistakes(directory, workers, terminal);
  const settings = chooseSettings([], {});
  if (terminal.signal.aborted) {
    terminal.err('capcheck: interrupted.\n');
    return EXIT_INTERRUPTED;
  }
  terminal.out('\nThe systems as they are, under every chaos that they promise to survive:\n\n');
  const finishedRuns = await runInMemory({ settings, seeds, canary: null }, { workers }, terminal);
  const told = { ...finishedRuns, codeVersion: codeVersion(), directory, isReportWanted: true, planted };
  const summary = await summarize(told, terminal.signal);
  terminal.out(describeSystems(summary));
  return reportProblems(summary, terminal);
}

/** The same terminal, with lines that are broken between words. */
function wrapping(terminal: Terminal): Terminal {
  const { columns = Infinity } = terminal;
  const wrap = (line: string): readonly string[] => wrapLine(line, columns, line.search(/\S|$/) + 2);
  return {
    ...terminal,
    out: (text) => {
      terminal.out(text.split('\n').flatMap(wrap).join('\n'));
    },
  };
}

const SPLIT_SEEDS = 10;
const OPERATIONS = 200;

const SPLIT: Scenario = {
  format: 'capcheck-scenario/1',
  name: 'one-server-cut-off',
  description: 'One server and its clients are cut off from the others for four seconds.',
  steps: [{ at: '2s', for: '4s', fault: 'partition', target: { servers: ['n1'] } }],
};

/**
 * Compares a store that refuses requests during a partition with one that answers them, and prints their clients'
 * results.
 */
async function comparePrices(workers: number, terminal: Terminal): Promise<void> {
  terminal.out(
    'When the network splits, a store must choose: refuse, or answer and perhaps be wrong. What does the choice cost?\n' +
      `One server and its clients are cut off for four seconds, in ${SPLIT_SEEDS} runs of each store:\n\n`,
  );
  const [refusing, answering, undisturbed] = await scoreAll(
    [{ system: 'spanner', scenario: SPLIT }, { system: 'dynamo', scenario: SPLIT }, { system: 'dynamo' }],
    workers,
    terminal.signal,
  );
  if (refusing === undefined || answering === undefined || undisturbed === undefined) return;
  terminal.out(
    `  spanner (CP) answered ${askedThere(refusing)}: only a majority may decide. Nothing had to be repaired afterwards.\n` +
      `  dynamo (AP) answered ${askedThere(answering)}. The price: ${priceOfAnswers(answering, undisturbed)}.\n`,
  );
}

/** The scores of several settings over the same seeds; empty after an interruption. */
async function scoreAll(
  settings: readonly Pick<PlanRequest, 'system' | 'scenario'>[],
  workers: number,
  signal: AbortSignal,
): Promise<readonly (Score | undefined)[]> {
  const requests = settings.flatMap((setting) =>
    Array.from({ length: SPLIT_SEEDS }, (_, nth): PlanRequest => {
      return { ...setting, seed: nth + 1, variant: null, preset: 'none', pastContract: null, operations: OPERATIONS };
    }),
  );
  const engine = localEngine(workers, requests.length);
  const results: SeedResult[] = [];
  try {
    await runCampaign(requests, {
      engine,
      signal,
      onOutcome: (outcome) => {
        if (!('result' in outcome)) throw new Error(outcome.broken.message);
        results.push(outcome.result);
      },
    });
  } finally {
    await engine.close();
  }
  if (results.length < requests.length) return [];
  return settings.map(({ system, scenario }) =>
    scoreRuns(results.filter((result) => result.system === system && result.scenario?.name === scenario?.name)),
  );
}

function askedThere({ price: { minorityAnswered, minorityOperations } }: Score): string {
  return minorityAnswered === minorityOperations
    ? `all ${minorityOperations} requests there`
    : `${minorityAnswered} of ${minorityOperations} requests there`;
}

/** Anomalies that clients of the available store saw during the partition, compared with runs without one. */
function priceOfAnswers(split: Score, undisturbed: Score): string {
  const seen = ({ tradeoffs }: Score, name: string): number =>
    tradeoffs.find((tradeoff) => tradeoff.name === name)?.observed ?? 0;
  const stale = seen(split, 'stale-own-reads');
  const back = seen(split, 'resurrected-items');
  return (
    `a client missed its own update ${count(stale, 'time')} (${seen(undisturbed, 'stale-own-reads')} without the split), ` +
    `and ${count(back, 'removed item')} came back into a cart (${seen(undisturbed, 'resurrected-items')} without it)`
  );
}

const SEARCHED_SEEDS = 300;
/** Enough to shrink each case completely: only then is its cause known. */
const SHRINK_BUDGET = 1000;

/** Finds the bug of each system's first variant, and writes a page for each at once. */
async function findPlantedMistakes(
  directory: string,
  workers: number,
  terminal: Terminal,
): Promise<readonly FailureCase[]> {
  terminal.out('\nWould anybody notice a mistake? One is planted in each system:\n\n');
  const found: FailureCase[] = [];
  await recall(
    defaultSystems().map((system) => ({ ...system, variants: system.variants.slice(0, 1) })),
    {
      ranges: 1,
      seeds: SEARCHED_SEEDS,
      operations: OPERATIONS,
      cleanSeeds: 0,
      shrinkBudget: SHRINK_BUDGET,
      workers,
      signal: terminal.signal,
      onDone: (task, outcome) => {
        if (!('detect' in task && 'detection' in outcome)) return;
        const failure = keepFound(directory, outcome.detection);
        if (failure === undefined) {
          terminal.out(`  ${task.detect.system}: ${task.detect.variant} was not found in ${SEARCHED_SEEDS} seeds.\n`);
          return;
        }
        found.push(failure);
        terminal.out(describeFound(task.detect, failure, writeCasePage(failure.caseFile, failure)));
      },
    },
  );
  return found;
}

/** Runs the shrunk plan again with a trace, and writes its case. */
function keepFound(directory: string, detection: Detection): FailureCase | undefined {
  if (detection.shrunk === null) return undefined;
  const { plan, cpuMicros: _, ...shrunk } = detection.shrunk;
  const judged = runPlan(plan, { trace: true });
  const caseFile = join(directory, 'cases', caseName(plan));
  makeFolderFor(caseFile);
  writeCase(caseFile, { ...caseOf(judged), shrunk });
  return { caseFile, codeVersion: codeVersion(), result: judged.result, run: judged.run, shrunk };
}

function describeFound({ system: name, variant }: DetectTask, failure: FailureCase, page: string): string {
  const system = systemNamed(name);
  const { mistake } = variantNamed(system, variant);
  return `  ${name}: ${mistake}\n    Found with seed ${failure.result.seed}: ${failureHeadline(failure, system)}\n    ${page}\n`;
}

/** One line for each system, and the next commands to try. */
function describeSystems({ systems, failures, finished, report }: CampaignSummary): string {
  const rows = systems.map(({ system, score }) => {
    const { operations, answered } = score.price;
    return [
      system,
      systemNamed(system).claim.cap,
      paintVerdict(score.verdict),
      count(score.guarantees.length, 'guarantee'),
      `${((100 * answered) / operations).toFixed(1)} % of ${operations} requests answered`,
    ];
  });
  const broken = failures.map(({ signature, reproduce }) => `${signature.guarantee} was violated: ${reproduce}`);
  const closing =
    broken.length > 0
      ? broken
      : [
          `Every guarantee held in ${count(finished, 'run')}. All numbers and pages: ${report ?? 'no report was written'}`,
        ];
  const next = [
    'Next: npx capcheck list                                  what there is to run',
    '      npx capcheck run dynamo --faults split-brain --seeds 1..300',
    '      npx capcheck check history.jsonl --spec register   a history of your own system',
  ];
  return [...formatTable(rows, '  '), '', ...closing, '', ...next, ''].join('\n');
}
