import cliProgress from 'cli-progress';
import { capabilitiesOf } from '../definition/systems/look-up.ts';
import type { System } from '../definition/systems/system.ts';
import { faultEventOf } from '../history/fault-intervals.ts';
import { countOf, durationText, instantText, roughDuration } from '../history/text/plain-text.ts';
import type { SaveOptions } from '../search/cases/saved-run.ts';
import type { ShrinkProgress } from '../search/shrink/shrink-plan.ts';
import { type PlanSize, sizeOf } from '../search/shrink/shrunk-from.ts';
import type { Topology } from '../simulation/topology.ts';
import { NANOS_PER_MILLI } from '../support/units.ts';
import { faultText } from './html/faults.ts';
import { count } from './reporters/text/words.ts';
import type { Terminal } from './terminal.ts';

/** Reports the progress of a campaign on standard error. */
export interface CampaignProgress {
  /** Takes the totals so far. */
  update(counts: RunCounts): void;
  /** Prints a line that stays. */
  print(line: string): void;
  stop(): void;
}

/** The runs that have finished since the progress began, and how many of them failed or tested nothing. */
export interface RunCounts {
  readonly finished: number;
  readonly failed: number;
  readonly vacuous: number;
}

const outcomesText = ({ failed, vacuous }: RunCounts): string =>
  `${failed} failed${vacuous === 0 ? '' : `, ${vacuous} vacuous`}`;

/** Maximum number of runs between two lines of progress in a search of unknown length. */
export function runsPerLine(system: System): number {
  return capabilitiesOf(system).isSlow ? 5 : 100;
}

const MILLIS_BETWEEN_LINES = 10_000;

/**
 * Starts a progress bar on a terminal. In a log, it writes a line after the first runs and then every ten seconds.
 * `before` of the `total` runs are finished already, and `now` returns milliseconds.
 */
export function startProgress(
  terminal: Pick<Terminal, 'err' | 'isInteractive'>,
  total: number,
  before: number,
  now: () => number = () => performance.now(),
): CampaignProgress {
  const describe = describer(total - before, now);
  const print = (line: string): void => terminal.err(`${line}\n`);
  if (terminal.isInteractive) return startBar(total, before, describe, print);
  let reportedAt = -Infinity;
  const update = (counts: RunCounts): void => {
    const finished = before + counts.finished;
    const details = describe(counts);
    if (finished === total || now() - reportedAt < MILLIS_BETWEEN_LINES) return;
    reportedAt = now();
    print(`${finished} of ${total} runs, ${details}`);
  };
  return { update, print, stop: () => undefined };
}

function startBar(total: number, before: number, describe: Describer, print: (line: string) => void): CampaignProgress {
  const format = ' {bar} {value}/{total} runs, {details}';
  const bar = new cliProgress.SingleBar({ format, hideCursor: true, clearOnComplete: true, stream: process.stderr });
  let value = before;
  let details = outcomesText({ finished: 0, failed: 0, vacuous: 0 });
  bar.start(total, value, { details });
  return {
    update(counts) {
      value = before + counts.finished;
      details = describe(counts);
      bar.update(value, { details });
    },
    print(line) {
      bar.stop();
      print(line);
      bar.start(total, value, { details });
    },
    stop: () => bar.stop(),
  };
}

/** The first runs are slower, since threads start and code is compiled. The rate is measured after them. */
const MAX_EARLY_RUNS = 20;
const EARLY_SHARE = 0.05;

/** Takes the totals so far. Returns a text such as `1 failed, 12.3 runs/s, 4 min left`. */
type Describer = (counts: RunCounts) => string;

/** Measures the rate of runs, and shows it with the remaining time once it is reliable. */
function describer(total: number, now: () => number): Describer {
  let from: { readonly finished: number; readonly millis: number } | undefined;
  return (counts) => {
    const { finished } = counts;
    if (finished < Math.min(MAX_EARLY_RUNS, total * EARLY_SHARE)) return outcomesText(counts);
    from ??= { finished, millis: now() };
    const seconds = (now() - from.millis) / 1000;
    const rate = (finished - from.finished) / seconds;
    if (seconds < 1 || rate === 0) return outcomesText(counts);
    const left = finished < total ? `, ${roughDuration((1_000 * (total - finished)) / rate)} left` : '';
    return `${outcomesText(counts)}, ${rate.toFixed(rate < 0.1 ? 2 : 1)} runs/s${left}`;
  };
}

const PROGRESS_NANOS = 10_000 * NANOS_PER_MILLI;
const TIME_WIDTH = 11;

/** Prints the phases and faults of real-time runs as they happen, using the history's clock. */
export function narrateRuns(terminal: Terminal): Required<Pick<SaveOptions, 'onStart' | 'onProgress' | 'onOperation'>> {
  const print = (text: string, nanos?: number): void =>
    terminal.err(`${(nanos === undefined ? '' : instantText(nanos)).padStart(TIME_WIDTH)}  ${text}\n`);
  let topology: Topology | undefined;
  let operations = 0;
  let dueNanos = 0;
  return {
    onStart(plan) {
      [topology, operations, dueNanos] = [plan.topology, 0, PROGRESS_NANOS];
      const duration = plan.durationMicros === undefined ? '' : ` in ${durationText(plan.durationMicros)}`;
      const faults =
        plan.faults.length === 0 && duration === '' ? '' : `: ${countOf(plan.faults.length, 'fault')}${duration}`;
      terminal.err(`${plan.system}, seed ${plan.seed}${faults}\n`);
    },
    onProgress: print,
    onOperation(entry) {
      const event = entry.process === 'nemesis' ? faultEventOf(entry) : undefined;
      if (event?.isStart === true) print(faultText({ kind: event.kind, value: entry.value }, topology), entry.time);
      if (entry.process === 'nemesis' && entry.f === 'wipe') print(`Disk wiped on ${String(entry.value)}.`, entry.time);
      if (entry.type === 'invoke') operations++;
      if (entry.time < dueNanos) return;
      dueNanos = entry.time + PROGRESS_NANOS;
      print(countOf(operations, 'operation'), entry.time);
    },
  };
}

/** Such as `2 faults, 1 operation, 1 client, 3 servers`. The plan of a live run has no operations. */
export function describeSize({ faults, operations, clients, servers }: PlanSize): string {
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

/** On a terminal, updates one line. In a log, writes a line after the first run and then every ten seconds. */
export function reportShrinking(terminal: Terminal): ShrinkReporter {
  let reportedAt = -Infinity;
  return {
    report: ({ plan, runs, pass }) => {
      const line = `${count(runs, 'run')}: ${describeSize(sizeOf(plan))}; simplifying ${pass}`;
      if (terminal.isInteractive) return terminal.err(`${CLEAR_LINE}${line}`);
      if (performance.now() - reportedAt < MILLIS_BETWEEN_LINES) return;
      reportedAt = performance.now();
      terminal.err(`${line}\n`);
    },
    stop: () => {
      if (terminal.isInteractive) terminal.err(CLEAR_LINE);
    },
  };
}
