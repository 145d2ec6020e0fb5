import cliProgress from 'cli-progress';
import { CampaignTally } from '../search/campaign/campaign-tally.ts';
import { type Campaign, RunNumbers } from '../search/campaign/campaign.ts';
import { runCampaign } from '../search/campaign/run-campaign.ts';
import type { StopReason } from '../search/campaign/summary.ts';
import type { Engine } from '../search/engine/engine.ts';
import { type PlanRequest, requestOf } from '../search/plan.ts';
import type { RunOutcome } from '../search/run-batch.ts';
import type { RunResult } from '../search/run-result.ts';
import { narrowOutcome } from './choose-guarantees.ts';
import { localEngine } from './engine-options.ts';
import type { Terminal } from './terminal.ts';
import type { Catalog } from '../search/catalog.ts';

/** Requests to run, and handlers for their outcomes. */
export interface CampaignWork {
  readonly requests: Iterable<PlanRequest>;
  /** Number of runs in the campaign or shard, and how many of them are finished already. */
  readonly total: number;
  readonly before: number;
  readonly engine: Engine;
  /** Stores an outcome. Returns false if this run has one already. */
  readonly record: (outcome: RunOutcome) => boolean;
  /** Whether a failure of this run counts towards the progress bar and `bail`. */
  readonly counts: (outcome: RunOutcome) => boolean;
  readonly timeLimitMillis: number | undefined;
  /** Maximum number of failing runs. */
  readonly bail: number | undefined;
  /** Whether a run without a verdict ends the campaign. A program that hangs would take its time limit in every run. */
  readonly stopsIfBroken?: boolean;
}

/**
 * Runs all requests, with progress on standard error, until they are finished or an end condition is met. Closes the
 * engine.
 */
export async function runWithProgress(work: CampaignWork, terminal: Terminal): Promise<StopReason> {
  const { requests, total, before, engine, timeLimitMillis, bail = Infinity } = work;
  const bailing = new AbortController();
  const signals = [
    terminal.signal,
    bailing.signal,
    ...(timeLimitMillis === undefined ? [] : [AbortSignal.timeout(timeLimitMillis)]),
  ];
  const progress = startProgress(terminal, total, before);
  let done = before;
  let failures = 0;
  const onOutcome = (outcome: RunOutcome): void => {
    if (!work.record(outcome)) return;
    const isFailure = work.counts(outcome) && hasFailed(outcome);
    done++;
    if (isFailure) failures++;
    progress.advance(1, isFailure ? 1 : 0);
    if (failures >= bail || (work.stopsIfBroken === true && 'broken' in outcome)) bailing.abort();
  };
  try {
    await runCampaign(requests, { engine, signal: AbortSignal.any(signals), onOutcome });
  } finally {
    progress.stop();
    await engine.close();
  }
  if (done === total) return 'complete';
  if (terminal.signal.aborted) return 'interrupted';
  if (bailing.signal.aborted) return 'bail';
  return signals.some(({ aborted }) => aborted) ? 'time-limit' : 'incomplete';
}

/** Results of a campaign in memory, in the order of its runs. */
export interface FinishedRuns extends Pick<Catalog, 'systems'> {
  readonly tally: CampaignTally;
  readonly results: readonly RunResult[];
  readonly ended: StopReason;
  readonly planned: number;
}

/** Runs a campaign on threads. If `guarantees` is given, only these are checked. */
export async function runInMemory(
  catalog: Catalog,
  campaign: Campaign,
  { workers, guarantees }: { readonly workers: number; readonly guarantees?: readonly string[] | undefined },
  terminal: Terminal,
): Promise<FinishedRuns> {
  const numbers = new RunNumbers(campaign);
  const { total } = numbers;
  const outcomes = new Map<number, RunOutcome>();
  const ended = await runWithProgress(
    {
      requests: Array.from({ length: total }, (_, number) => numbers.requestOf(number)),
      total,
      before: 0,
      engine: localEngine(catalog, workers, total),
      record: (outcome) => {
        const request = 'result' in outcome ? requestOf(outcome.result) : outcome.broken.request;
        outcomes.set(numbers.numberOf(request) ?? total, narrowOutcome(outcome, guarantees));
        return true;
      },
      counts: () => true,
      timeLimitMillis: undefined,
      bail: undefined,
      stopsIfBroken: catalog.systems.some(({ program }) => program !== undefined),
    },
    terminal,
  );
  const inOrder = [...outcomes].sort(([a], [b]) => a - b).map(([, outcome]) => outcome);
  const tally = new CampaignTally(catalog.systems, campaign);
  for (const outcome of inOrder) tally.add(outcome);
  const results = inOrder.flatMap((outcome) => ('result' in outcome ? [outcome.result] : []));
  return { systems: catalog.systems, tally, results, ended, planned: total };
}

function hasFailed(outcome: RunOutcome): boolean {
  return !('result' in outcome) || outcome.result.claimResult.verdict === 'violated';
}

/** Reports the progress of a campaign on standard error. */
export interface Progress {
  /** Adds numbers of finished and of failed runs. */
  advance(runs: number, failed: number): void;
  stop(): void;
}

const MILLIS_BETWEEN_LINES = 10_000;

/**
 * Starts a progress bar on a terminal. In a log, it writes a line after the first runs and then every ten seconds.
 * `before` of the `total` runs are finished already.
 */
function startProgress(terminal: Terminal, total: number, before = 0): Progress {
  return terminal.isInteractive ? new Bar(total, before) : new Lines(terminal, total, before);
}

class Bar implements Progress {
  readonly #bar: cliProgress.SingleBar;
  readonly #pace: Pace;
  #failed = 0;

  constructor(total: number, before: number) {
    const format = ' {bar} {value}/{total} runs, {failed} failed{pace}';
    this.#bar = new cliProgress.SingleBar({ format, hideCursor: true, clearOnComplete: true, stream: process.stderr });
    this.#pace = new Pace(total - before);
    this.#bar.start(total, before, { failed: 0, pace: '' });
  }

  advance(runs: number, failed: number): void {
    this.#failed += failed;
    this.#pace.advance(runs);
    this.#bar.increment(runs, { failed: this.#failed, pace: this.#pace.text() });
  }

  stop(): void {
    this.#bar.stop();
  }
}

/** Progress as lines, for logs. `now` returns milliseconds. */
export class Lines implements Progress {
  readonly #terminal: Pick<Terminal, 'err'>;
  readonly #total: number;
  readonly #now: () => number;
  readonly #pace: Pace;
  #reportedAt = -Infinity;
  #finished: number;
  #failed = 0;

  constructor(
    terminal: Pick<Terminal, 'err'>,
    total: number,
    before: number,
    now: () => number = () => performance.now(),
  ) {
    this.#terminal = terminal;
    this.#total = total;
    this.#finished = before;
    this.#now = now;
    this.#pace = new Pace(total - before, now);
  }

  advance(runs: number, failed: number): void {
    this.#finished += runs;
    this.#failed += failed;
    this.#pace.advance(runs);
    if (this.#finished === this.#total || this.#now() - this.#reportedAt < MILLIS_BETWEEN_LINES) return;
    this.#reportedAt = this.#now();
    this.#terminal.err(`${this.#finished} of ${this.#total} runs, ${this.#failed} failed${this.#pace.text()}\n`);
  }

  stop(): void {}
}

/** The first runs are slower, since threads start and code is compiled. The rate is measured after them. */
const MAX_EARLY_RUNS = 20;
const EARLY_SHARE = 0.05;

/** Measures the rate of runs and estimates the remaining time. */
class Pace {
  readonly #total: number;
  readonly #now: () => number;
  #done = 0;
  #from: { readonly done: number; readonly millis: number } | undefined;

  constructor(total: number, now: () => number = () => performance.now()) {
    this.#total = total;
    this.#now = now;
  }

  advance(runs: number): void {
    this.#done += runs;
    if (this.#done >= Math.min(MAX_EARLY_RUNS, this.#total * EARLY_SHARE))
      this.#from ??= { done: this.#done, millis: this.#now() };
  }

  /** Such as `, 12.3 runs/s, 4 min left`; empty until there is a reliable rate. */
  text(): string {
    if (this.#from === undefined) return '';
    const seconds = (this.#now() - this.#from.millis) / 1000;
    const rate = (this.#done - this.#from.done) / seconds;
    if (seconds < 1 || rate === 0) return '';
    const rest = this.#total - this.#done;
    return `, ${rate.toFixed(1)} runs/s${rest > 0 ? `, ${describeSeconds(rest / rate)} left` : ''}`;
  }
}

function describeSeconds(seconds: number): string {
  if (seconds < 90) return `${Math.ceil(seconds)} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 90 ? `${minutes} min` : `${(minutes / 60).toFixed(1)} h`;
}
