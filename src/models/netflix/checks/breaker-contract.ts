import {
  cite,
  Findings,
  type Guarantee,
  type History,
  plannedSetting,
  type Sentence,
  sentence,
  type Verdict,
} from 'capcheck/unstable/checkers';
import { type CallEvent, readDependencyCalls } from './dependency-calls.ts';

export type OutageThreshold = {
  readonly windowMicros: number;
  readonly failurePercent: number;
};

/**
 * Guarantees that circuit breakers open and close correctly. Fallbacks hide a breaker's behaviour from clients, so the
 * generic checkers miss the `stampede` variant. The limits `minCalls`, `sleepMicros` and `callsAtOnce` come from the
 * plan.
 */
export function breakerContract(threshold: OutageThreshold): Guarantee {
  return {
    name: 'breaker-contract',
    promise:
      'A failing service gets only single probes, with pauses between them, until one succeeds. A healthy service gets every call, up to a concurrency limit.',
    evidence: 'white-box',
    parameters: threshold,
    anomalies: {
      'admitted-while-open': 'A failing service was called without the required pause before a probe.',
      'second-probe': 'A failing service got another call during a probe.',
      'refused-while-closed': 'A call was not sent, although too few calls had failed.',
      'stuck-open': 'A call was not sent, although a probe was due.',
      'bulkhead-exceeded': 'A caller exceeded its limit on concurrent calls to a service.',
    },
    check: (history) => check(history, threshold),
  };
}

type Limits = OutageThreshold & Readonly<Record<'minCalls' | 'sleepMicros' | 'callsAtOnce', number>>;
type Report = (kind: keyof typeof REASONS, event: CallEvent, failure?: CallEvent) => void;

const REASONS = {
  'admitted-while-open': sentence`the breaker should have been open`,
  'second-probe': sentence`the probe was still pending`,
  'refused-while-closed': sentence`too few calls had failed to open the breaker`,
  'stuck-open': sentence`the breaker should have admitted it as a probe`,
  'bulkhead-exceeded': sentence`the concurrency limit was reached`,
} satisfies Record<string, Sentence>;

/**
 * Splits the calls to each service into healthy periods and outages, based on their results, and checks what the caller
 * sent in each period. Uses the caller's clock, since that is what the breaker sees. O(calls).
 */
function check(history: History, threshold: OutageThreshold): Verdict {
  const exercised = { calls: 0, outages: 0, rejected: 0 };
  const findings = new Findings();
  for (const { caller, dependency, events } of history.view(readDependencyCalls)) {
    const limits: Limits = {
      ...threshold,
      minCalls: plannedSetting(history, 'minCalls'),
      sleepMicros: plannedSetting(history, 'sleepMicros'),
      callsAtOnce: plannedSetting(history, 'callsAtOnce'),
    };
    const report: Report = (kind, { call, what, line }, failure) =>
      findings.add(kind, () => {
        const since = failure ? sentence` after call ${failure.call} failed${cite.entries(failure.line)}` : sentence``;
        return sentence`Call ${call} from ${cite.node(caller)} to ${dependency} was ${what}${cite.entries(line)}, although ${REASONS[kind]}${since}.`;
      });
    for (const event of events) {
      if (event.what === 'rejected') exercised.rejected++;
      if (event.what === 'sent') exercised.calls++;
      if (event.what === 'sent' && event.pending >= limits.callsAtOnce) report('bulkhead-exceeded', event);
    }
    for (let next = 0; next < events.length;) {
      const last = checkHealthy(events, next, limits, report);
      if (last < events.length) exercised.outages++;
      next = checkOutage(events, last, limits, report) + 1;
    }
  }
  const reason = exercised.outages === 0 ? 'too few calls failed to open a breaker' : undefined;
  return findings.verdict(exercised, reason);
}

/**
 * Checks a healthy period, in which a call may be rejected only if the concurrency limit (bulkhead) is reached. Such a
 * rejection counts as a failure.
 * Returns the index of the event that should trip the breaker, or `events.length` if there is none.
 */
function checkHealthy(events: readonly CallEvent[], from: number, limits: Limits, report: Report): number {
  const results: CallEvent[] = [];
  let oldest = 0;
  let failures = 0;
  for (let i = from; i < events.length; i++) {
    const event = events[i]!;
    const isRefused = event.what === 'rejected' && event.pending < limits.callsAtOnce;
    if (isRefused) report('refused-while-closed', event);
    if (isRefused || event.what === 'sent' || event.what === 'retried') continue;
    results.push(event);
    if (event.what !== 'answered') failures++;
    while (event.at - results[oldest]!.at >= limits.windowMicros)
      if (results[oldest++]!.what !== 'answered') failures--;
    const recent = results.length - oldest;
    if (recent >= limits.minCalls && failures * 100 >= recent * limits.failurePercent) return i;
  }
  return events.length;
}

/**
 * Checks an outage, in which the caller may send only one probe after each pause. Returns the index at which a probe
 * succeeds, or `events.length` if none does.
 */
function checkOutage(events: readonly CallEvent[], start: number, limits: Limits, report: Report): number {
  let failure = events[start]!;
  let probe: number | undefined;
  for (let i = start + 1; i < events.length; i++) {
    const event = events[i]!;
    const { call, what, at, pending } = event;
    const isDue = probe === undefined && at - failure.at >= limits.sleepMicros;
    if (what === 'sent' && isDue) probe = call;
    else if (what === 'sent') report(probe === undefined ? 'admitted-while-open' : 'second-probe', event, failure);
    else if (what === 'rejected' && isDue && pending < limits.callsAtOnce) report('stuck-open', event, failure);
    else if (what === 'answered' && call === probe) return i;
    else if ((what === 'unanswered' && call === probe) || (what === 'rejected' && isDue))
      [failure, probe] = [event, undefined];
  }
  return events.length;
}
