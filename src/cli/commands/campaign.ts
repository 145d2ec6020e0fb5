import type { Command } from 'commander';
import type { ResultsFile } from '../../search/campaign/results-file.ts';
import { bullmqEngine } from '../../search/engine/bullmq/bullmq-engine.ts';
import type { Engine } from '../../search/engine/engine.ts';
import { type PlanRequest, requestOf } from '../../search/plan.ts';
import type { RunOutcome } from '../../search/run-batch.ts';
import { settingKey, settingOf } from '../../search/setting.ts';
import {
  CAMPAIGN_OPTIONS,
  type CampaignOptions,
  openCampaign,
  prepareDirectory,
  resultsPath,
} from '../campaign-options.ts';
import { runWithProgress } from '../run-with-progress.ts';
import { ENGINE_OPTION, localEngine, parseEngine, parseWorkers, WORKERS_OPTION } from '../engine-options.ts';
import { finishCampaign } from '../finish.ts';
import { addOptions, type OptionEntry, parseCount, parseDuration } from '../arguments.ts';
import { chooseReporters, REPORTER_OPTIONS, type ReporterOptions } from '../reporter-options.ts';
import type { Terminal } from '../terminal.ts';
import type { Catalog, LoadCatalog } from '../../search/catalog.ts';

interface Options extends CampaignOptions, ReporterOptions {
  readonly out: string;
  readonly timeLimit?: string;
  /** `true` if no number is given: stop after the first failure. */
  readonly bail?: string | true;
  readonly engine?: string;
  readonly workers: string;
}

const MAX_FAILURES = 1_000_000;

const OPTIONS: readonly OptionEntry[] = [
  ...CAMPAIGN_OPTIONS,
  { flags: '--out <dir>', help: 'directory for campaign.jsonl and the cases of failing runs', byDefault: 'reports' },
  { flags: '--time-limit <time>', help: 'stop after this long, such as 90s, 10m or 2h; finished runs are kept' },
  { flags: '--bail [n]', help: 'stop after this many failing runs (1 if no number is given)' },
  ENGINE_OPTION,
  WORKERS_OPTION,
  ...REPORTER_OPTIONS,
];

export function addCampaign(
  program: Command,
  terminal: Terminal,
  exit: (code: number) => void,
  load: LoadCatalog,
): void {
  const command = program
    .command('campaign')
    .summary('run many seeds as a resumable campaign')
    .description(
      'Runs systems with many seeds and writes each result to disk immediately. An interrupted campaign loses ' +
        'only the runs in progress; continue it with --resume. Failures are grouped by kind, and the fastest run ' +
        'of each kind is saved as a case.',
    )
    .argument('[system...]', 'system names (see `capcheck list`)');
  addOptions(command, OPTIONS).action(async (systems: readonly string[], options: Options) => {
    exit(await campaign(await load(), systems, options, terminal));
  });
}

async function campaign(
  catalog: Catalog,
  systems: readonly string[],
  options: Options,
  terminal: Terminal,
): Promise<number> {
  const reporters = chooseReporters(options);
  const workers = parseWorkers(options.workers);
  const timeLimitMillis =
    options.timeLimit === undefined ? undefined : parseDuration('--time-limit', options.timeLimit);
  const bail = parseBail(options.bail);
  const url = parseEngine(options.engine);
  const note = (text: string): void => {
    terminal.err(`capcheck: ${text}\n`);
  };
  prepareDirectory(options.out);
  const remote = url === undefined ? undefined : await bullmqEngine(url, note);
  const file = await openOrClose(() => openCampaign(catalog, resultsPath(options.out), systems, options), remote);
  try {
    if (file.wasTorn) note(`the last line of ${file.path} was truncated; its run will be repeated.`);
    const planned = file.numbers.countInShard(file.head.shard);
    const ended = await runWithProgress(
      {
        requests: missingRequests(file),
        total: planned,
        before: file.count,
        engine: remote ?? localEngine(catalog, workers, planned - file.count),
        record: (outcome) => file.append(outcome),
        counts: (outcome) => !isCanary(file, outcome),
        timeLimitMillis,
        bail,
      },
      terminal,
    );
    return await finishCampaign(
      file,
      { systems: catalog.systems, ended, planned, directory: options.out, reporters },
      terminal,
    );
  } finally {
    file.close();
  }
}

/** Closes the remote engine if opening fails, since its connection would keep the process alive. */
async function openOrClose(open: () => ResultsFile, remote: Engine | undefined): Promise<ResultsFile> {
  try {
    return open();
  } catch (error) {
    await remote?.close();
    throw error;
  }
}

function parseBail(given: string | true | undefined): number | undefined {
  if (given === undefined) return undefined;
  return given === true ? 1 : parseCount('--bail', given, MAX_FAILURES);
}

function* missingRequests(file: ResultsFile): Generator<PlanRequest> {
  const { numbers, head } = file;
  for (let number = 0; number < numbers.total; number++)
    if (numbers.isInShard(number, head.shard) && !file.has(number)) yield numbers.requestOf(number);
}

function isCanary({ head }: ResultsFile, outcome: RunOutcome): boolean {
  const request = 'result' in outcome ? requestOf(outcome.result) : outcome.broken.request;
  return head.canary !== null && settingKey(settingOf(request)) === settingKey(head.canary);
}
