import type { History, Invocation } from '../../history/history.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import { isAnswered, isServedWell } from '../availability/answers.ts';
import { readCore } from '../core/cluster/core.ts';
import { finalPhaseStart } from '../core/cluster/phases.ts';
import { clientOf, readTopology } from '../core/cluster/topology.ts';
import type { Guarantee, Tradeoff } from '../core/guarantee.ts';
import { endOf } from '../core/operations/precedence.ts';
import { type Verdict, verdictOf } from '../core/verdict.ts';

/** A service-level objective. */
export interface Objective {
  /** Maximum latency of a good answer. */
  readonly withinMicros: number;
  /** Maximum time to recover after the last fault. */
  readonly recoveryMicros: number;
  /** Minimum percentage of requests with a good answer. */
  readonly percent: number;
  /**
   * The minimum number of requests after the recovery time. With fewer, the success rate means little, so the verdict
   * is vacuous. Default: 6.
   */
  readonly minRequests?: number;
}

/**
 * Finds metastable failures: outages that sustain themselves after their trigger has gone (Bronson et al., "Metastable
 * Failures in Distributed Systems", HotOS 2021). O(operations).
 *
 * Clients keep up their load after the faults heal. Once the recovery time has passed, the required percentage of
 * requests must be answered in time and without `isDegraded`. Older requests that are still waiting count as late. If
 * the run's last requests are served, a violation is reported as `slow-recovery` instead of `metastable-failure`.
 */
export function goodputRecovery(options: Objective): Guarantee {
  const micros = is.required(is.nonNegative);
  checkOptions('goodputRecovery()', options, {
    withinMicros: micros,
    recoveryMicros: micros,
    percent: is.required(is.percent),
    minRequests: is.positiveInteger,
  });
  const { withinMicros, recoveryMicros, percent, minRequests = 6 } = options;
  const objective = { withinMicros, recoveryMicros, percent, minRequests };
  return {
    name: 'goodput-recovery',
    promise: 'Soon after the cause of an outage has ended, nearly all requests succeed again under the same load.',
    evidence: 'black-box',
    parameters: objective,
    anomalies: {
      'metastable-failure': 'The cause of an outage had ended, but the outage continued to the end of the run.',
      'slow-recovery': 'The system recovered, but later than guaranteed.',
    },
    check: (history) => check(history, objective),
  };
}

/** The cost of fallbacks and load shedding. */
export const DEGRADED_ANSWERS: Tradeoff = {
  name: 'degraded-answers',
  meaning: 'fallback answers, out of all answers to requests that have a fallback',
  isAnomaly: false,
  measure(history) {
    const answers = history.invocations.filter(({ completion }) => completion?.['isDegraded'] !== undefined);
    const degraded = answers.filter(({ completion }) => completion?.['isDegraded'] === true);
    const [first] = degraded;
    return {
      observed: degraded.length,
      of: answers.length,
      example: first && sentence`${first} got a fallback`,
    };
  },
};

function check(history: History, objective: Required<Objective>): Verdict {
  const heal = history.nemesis().find(({ f }) => f === 'heal');
  const hadFaults = history.nemesis().some(({ f }) => f.startsWith('start-'));
  const lastEnd = history.nemesis().findLast(({ f }) => f.startsWith('stop-'))?.time ?? Infinity;
  const exercised = { requests: 0, servedWell: 0 };
  if (heal === undefined || !hadFaults || readCore(history) !== undefined)
    return { verdict: 'vacuous', exercised, reason: 'there were no faults, or some never ended' };
  const { hadPriorities }: { hadPriorities?: unknown } = heal.value ?? {};
  // If the run used link priorities, measure recovery from the heal, because they keep delaying messages after the
  // other faults end.
  const from =
    (hadPriorities === true ? heal.time : Math.min(heal.time, lastEnd)) + objective.recoveryMicros * NANOS_PER_MICRO;
  const until = finalPhaseStart(history) ?? Infinity;
  const late: Invocation[] = [];
  for (const request of history.invocations) {
    // Clients that are waiting for an answer send no new requests. They must be counted, or an unresponsive system
    // would look idle.
    const hasWaited = (request.completion?.time ?? Infinity) > from + objective.withinMicros * NANOS_PER_MICRO;
    if ((request.invoke.time < from && !hasWaited) || request.invoke.index > until) continue;
    exercised.requests++;
    if (isServedWell(history, request) && isInTime(request, objective)) exercised.servedWell++;
    else late.push(request);
  }
  const demand = exercised.requests + countOmitted(history, late, from, objective);
  if (demand < objective.minRequests)
    return { verdict: 'vacuous', exercised, reason: 'too few requests were sent after the recovery time' };
  const [first] = late;
  if (first === undefined || exercised.servedWell * 100 >= demand * objective.percent) return verdictOf([], exercised);
  const served = sentence`More than ${cite.duration(objective.recoveryMicros)} after the last fault, ${exercised.servedWell} of ${cite.count(exercised.requests, 'request')} met the objective`;
  const { operations } = cite.list(late.slice(0, objective.minRequests));
  const kind = endsWell(history, until, objective) ? 'slow-recovery' : 'metastable-failure';
  return verdictOf(
    [{ kind, ...sentence`${served}. For example, ${first} ${shortfallOf(history, first, objective)}.`, operations }],
    exercised,
  );
}

/**
 * Estimates how many requests were never sent because their clients were waiting (coordinated omission). Between the
 * recovery deadline and the final phase, a slow request counts once for every `withinMicros` that it took.
 */
function countOmitted(
  history: History,
  late: readonly Invocation[],
  from: number,
  { withinMicros }: Objective,
): number {
  const end = (history.nemesis().find(({ f }) => f === 'final') ?? history.operations.at(-1))?.time ?? from;
  return late.reduce((sum, { invoke, completion }) => {
    const waited = Math.min(end, completion?.time ?? end) - Math.max(from, invoke.time);
    return sum + Math.max(0, Math.floor(waited / NANOS_PER_MICRO / withinMicros) - 1);
  }, 0);
}

/**
 * Whether the system was serving requests, at any latency, by the end of the run. Looks at the second half of each
 * client's final requests, or at its last request if it has no final requests. If no client has any, looks only at the
 * request that ended last.
 */
function endsWell(history: History, finalIndex: number, objective: Objective): boolean {
  if (history.invocations.every(({ invoke }) => invoke.index < finalIndex)) {
    return isServedWell(
      history,
      history.invocations.reduce((last, next) => (endOf(next) > endOf(last) ? next : last)),
    );
  }
  const topology = readTopology(history);
  const clients = Map.groupBy(history.invocations, ({ invoke: { process } }) =>
    topology === undefined ? process : clientOf(topology, process),
  );
  const last = [...clients.values()].flatMap((own) =>
    own.slice(-Math.max(1, own.filter(({ invoke }) => invoke.index > finalIndex).length >> 1)),
  );
  const well = last.filter((request) => isServedWell(history, request));
  return well.length * 100 >= last.length * objective.percent;
}

/** Why a request does not count as served well. */
function shortfallOf(history: History, request: Invocation, objective: Objective): Sentence {
  if (request.completion === undefined || !isAnswered(history, request)) return cite.outcome(request);
  if (isInTime(request, objective)) return sentence`got a degraded answer`;
  const micros = (request.completion.time - request.invoke.time) / NANOS_PER_MICRO;
  return sentence`took ${cite.duration(micros)}; the limit is ${cite.duration(objective.withinMicros)}`;
}

function isInTime({ invoke, completion }: Invocation, { withinMicros }: Objective): boolean {
  return completion !== undefined && completion.time - invoke.time <= withinMicros * NANOS_PER_MICRO;
}
