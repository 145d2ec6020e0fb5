import type { Guarantee } from '../checkers/guarantee.ts';
import { createMonitor } from '../checkers/online/create-monitor.ts';
import { faultEventOf } from '../history/fault-event.ts';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { LivePlan, LiveRun } from '../live/live-run.ts';
import type { runLive } from '../live/run-live.ts';
import { violationSentence } from '../report/case/headline.ts';
import { faultText } from '../report/faults.ts';
import { countOf, instantText, shellWord } from '../text/plain-text.ts';
import { NANOS_PER_MILLI } from '../units.ts';
import { checkLiveRun, claimOf, type LiveVerdict } from './check-run.ts';
import { reserveFolder, saveEvidence } from './evidence.ts';
import type { LiveRunResult } from './live-result.ts';
import { liveCaseCommand, type OpenedTest } from './open-test.ts';

/** The settings that all runs of one command share. */
export interface LiveSession {
  readonly test: OpenedTest;
  /** Each run gets a new folder in it. */
  readonly directory: string;
  readonly run: typeof runLive;
  readonly proxies?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with lines of progress. Their times are those of the history. */
  readonly onProgress?: ((line: string) => void) | undefined;
}

/** A run that was checked and saved. */
export interface Attempt {
  readonly result: LiveRunResult;
  readonly history: History;
}

const PROGRESS_NANOS = 10_000 * NANOS_PER_MILLI;
const TIME_WIDTH = 11;

/**
 * Runs a plan once, checks the run and saves its evidence.
 *
 * @param monitored guarantees at whose first violation the run stops; those without an online check are ignored
 */
export async function attempt(session: LiveSession, plan: LivePlan, monitored: readonly Guarantee[]): Promise<Attempt> {
  const { test, proxies, signal, onProgress = () => undefined } = session;
  const report = (text: string, nanos?: number): void =>
    onProgress(`${(nanos === undefined ? '' : instantText(nanos)).padStart(TIME_WIDTH)}  ${text}`);
  const reserved = reserveFolder(session.directory, plan);
  const violation = new AbortController();
  const [findViolation, describe] = [watch(monitored), progressOf(plan)];
  let checked: { readonly run: LiveRun; readonly verdict: LiveVerdict } | undefined;
  const verdictOn = (run: LiveRun): LiveVerdict => {
    if (checked?.run.history !== run.history || checked.run.ending.type !== run.ending.type) {
      report(`checking ${countOf(run.history.invocations.length, 'operation')}`);
      checked = { run, verdict: checkLiveRun(test, plan, run) };
    }
    return checked.verdict;
  };
  const run = await session.run(test, plan, {
    directory: reserved.directory,
    ...(proxies !== undefined && { proxies }),
    signal: signal === undefined ? violation.signal : AbortSignal.any([signal, violation.signal]),
    onProgress: (message) => report(message),
    onOperation(entry) {
      const text = describe(entry);
      if (text !== undefined) report(text, entry.time);
      const violated = violation.signal.aborted ? undefined : findViolation(entry);
      if (violated === undefined) return;
      report(`${violated} is violated; stopping`, entry.time);
      violation.abort();
    },
    shouldKeepData: (ended) => verdictOn(ended).verdict === 'violated',
  });
  const verdict = verdictOn(run);
  const paths = await saveEvidence(reserved, { ...run, test, plan, verdict }, report);
  const reproduce =
    paths.caseFile === null
      ? `npx capcheck live ${shellWord(test.module ?? test.name)} --setting ${test.setting} --seed ${plan.seed}`
      : liveCaseCommand('replay', paths.caseFile, test);
  const [headline = null] = verdict.guarantees.flatMap(({ name, verdict: own }) =>
    own.verdict === 'violated'
      ? [violationSentence({ guarantee: name, verdict: own, anomaly: own.anomalies[0] }, claimOf(test, run.ending))]
      : [],
  );
  return {
    history: run.history,
    result: { seed: plan.seed, ...verdict, ending: run.ending, headline, ...paths, reproduce },
  };
}

/** Returns a function that takes each entry, and names a guarantee as soon as it is violated. */
function watch(guarantees: readonly Guarantee[]): (entry: Operation) => string | undefined {
  const monitors = new Map(guarantees.flatMap((one) => (one.online ? [[one.name, createMonitor(one)] as const] : [])));
  return (entry) => {
    for (const [name, monitor] of monitors)
      try {
        if (monitor.add(entry) !== undefined) return name;
      } catch {
        // The check after the run meets the same error, and reports it.
        monitors.delete(name);
      }
    return undefined;
  };
}

/** Returns a function that describes the start of each fault, and the number of operations every ten seconds. */
function progressOf({ topology }: LivePlan): (entry: Operation) => string | undefined {
  let operations = 0;
  let dueNanos = PROGRESS_NANOS;
  return (entry) => {
    const event = entry.process === 'nemesis' ? faultEventOf(entry) : undefined;
    if (event?.isStart === true) return faultText({ kind: event.kind, value: entry.value }, topology);
    if (entry.type === 'invoke') operations++;
    if (entry.time < dueNanos) return undefined;
    dueNanos = entry.time + PROGRESS_NANOS;
    return countOf(operations, 'operation');
  };
}
