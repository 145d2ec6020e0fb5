import { isAnswered, isServedWell } from '../availability/asking.ts';
import { readCore } from '../cluster/core.ts';
import { finalPhaseStart } from '../cluster/final-phase.ts';
import { clientOf, readTopology } from '../cluster/topology.ts';
import { describeInvocation, describeOutcome, indicesOf } from '../describe.ts';
import type { Guarantee, Tradeoff } from '../guarantee.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { groupBy } from '../../group-by.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';

export const GOODPUT_RECOVERY: Guarantee = {
  name: 'goodput-recovery',
  promise: 'Soon after the cause of an outage has ended, nearly all requests succeed again, under the same load.',
  anomalies: {
    'metastable-failure': 'The cause of an outage had ended, but the outage continued to the end of the run.',
    'slow-recovery': 'Requests were served again in the end, but the recovery took longer than promised.',
  },
  check: checkGoodputRecovery,
};

/** The cost of fallbacks and load shedding. */
export const DEGRADED_ANSWERS: Tradeoff = {
  name: 'degraded-answers',
  meaning:
    'answers with a fallback in place of what was asked for, out of all answers to requests that have a fallback',
  measure(history) {
    const answers = history.invocations.filter(({ completion }) => completion?.['isDegraded'] !== undefined);
    const degraded = answers.filter((answer) => !isServedWell(answer));
    const [first] = degraded;
    return {
      observed: degraded.length,
      of: answers.length,
      example: first && `${describeInvocation(first)} got a fallback`,
    };
  },
};

const SHAPE = '{ withinMicros, recoveryMicros, percent }';
const NANOS_PER_MICRO = 1000;
const NANOS_PER_MILLI = 1_000_000;
/** With fewer requests, those that waiting clients omitted included, their success rate means little. */
const LEAST_REQUESTS = 6;

/** The service-level objective that servers report. */
interface Objective {
  /** Maximum latency of a good answer. */
  readonly withinMicros: number;
  /** Maximum time to recover after the heal. */
  readonly recoveryMicros: number;
  /** Minimum percentage of requests with a good answer. */
  readonly percent: number;
}

/**
 * Checks for metastable failures, which outlast their trigger because the system sustains them (Bronson et al.,
 * "Metastable Failures in Distributed Systems", HotOS 2021). Clients continue their load after the heal. From the end
 * of the recovery time on, the required percentage of requests must succeed in time and without `isDegraded`. Requests
 * that have been open since before count as late. Servers report these limits in `objective`. A violation is a
 * slow recovery if the last requests of the run are served, however late. O(operations).
 */
export function checkGoodputRecovery(history: History): Verdict {
  const [stated] = history.observations('objective');
  const heal = history.nemesis().find(({ f }) => f === 'heal');
  const hadFaults = history.nemesis().some(({ f }) => f.startsWith('start-'));
  const lastEnd = history.nemesis().findLast(({ f }) => f.startsWith('stop-'))?.time ?? Infinity;
  const exercised = { requests: 0, servedWell: 0 };
  if (stated === undefined) return { verdict: 'vacuous', exercised, reason: 'no server states an objective' };
  if (heal === undefined || !hadFaults || readCore(history) !== undefined)
    return { verdict: 'vacuous', exercised, reason: 'there were no faults, or not all of them ended' };
  const objective = objectiveOf(stated);
  const { hadPriorities }: { hadPriorities?: unknown } = heal.value ?? {};
  // Priorities of links delay messages until the heal, whatever other faults do.
  const from =
    (hadPriorities === true ? heal.time : Math.min(heal.time, lastEnd)) + objective.recoveryMicros * NANOS_PER_MICRO;
  const until = finalPhaseStart(history) ?? Infinity;
  const late: Invocation[] = [];
  for (const request of history.invocations) {
    // Clients that still wait for an earlier answer ask for nothing new. They count, or a system that answers nobody would look idle.
    const hasWaited = (request.completion?.time ?? Infinity) > from + objective.withinMicros * NANOS_PER_MICRO;
    if ((request.invoke.time < from && !hasWaited) || request.invoke.index > until) continue;
    exercised.requests++;
    if (isServedWell(request) && isInTime(request, objective)) exercised.servedWell++;
    else late.push(request);
  }
  const demand = exercised.requests + countOmitted(history, late, from, objective);
  if (demand < LEAST_REQUESTS)
    return { verdict: 'vacuous', exercised, reason: 'hardly anything was asked after the time to recover' };
  const [first] = late;
  if (first === undefined || exercised.servedWell * 100 >= demand * objective.percent) return verdictOf([], exercised);
  const message = `Of ${exercised.requests} requests for which clients waited later than ${objective.recoveryMicros / 1e6} s after the last fault, ${exercised.servedWell === 0 ? 'none was' : `only ${exercised.servedWell} ${exercised.servedWell === 1 ? 'was' : 'were'}`} served well; the first that was not: ${describeInvocation(first)} ${lackOf(first, objective)}.`;
  const operations = indicesOf(...late.slice(0, LEAST_REQUESTS));
  const kind = endsWell(history, until, objective) ? 'slow-recovery' : 'metastable-failure';
  return verdictOf([{ kind, message, operations }], exercised);
}

/**
 * Corrects for coordinated omission: a client that waits sends nothing, so that the others would outnumber it. A request
 * counts once for each full response time that it took between the recovery and the final phase.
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
 * Whether the later half of each client's final requests is served, however late. Of a client without any, the last
 * request counts; of a run without any, the one that ends last.
 */
function endsWell(history: History, finalIndex: number, objective: Objective): boolean {
  if (history.invocations.every(({ invoke }) => invoke.index < finalIndex)) {
    const endOf = ({ completion }: Invocation): number => completion?.index ?? Infinity;
    return isServedWell(history.invocations.reduce((last, next) => (endOf(next) > endOf(last) ? next : last)));
  }
  const topology = readTopology(history);
  const clients = groupBy(history.invocations, ({ invoke: { process } }) =>
    topology === undefined ? process : clientOf(topology, process),
  );
  const last = [...clients.values()].flatMap((own) =>
    own.slice(-Math.max(1, own.filter(({ invoke }) => invoke.index > finalIndex).length >> 1)),
  );
  const well = last.filter(isServedWell);
  return well.length * 100 >= last.length * objective.percent;
}

/** Why a request does not count as served well. */
function lackOf(request: Invocation, objective: Objective): string {
  if (request.completion === undefined || !isAnswered(request)) return describeOutcome(request);
  if (isInTime(request, objective)) return 'got only a degraded answer';
  const millis = Math.round((request.completion.time - request.invoke.time) / NANOS_PER_MILLI);
  return `took ${millis} ms, although ${objective.withinMicros / 1000} ms are allowed`;
}

function isInTime({ invoke, completion }: Invocation, { withinMicros }: Objective): boolean {
  return completion !== undefined && completion.time - invoke.time <= withinMicros * NANOS_PER_MICRO;
}

function objectiveOf(stated: Operation): Objective {
  const { withinMicros, recoveryMicros, percent } = fieldsOf(stated, SHAPE);
  if (typeof withinMicros !== 'number' || typeof recoveryMicros !== 'number' || typeof percent !== 'number')
    throw new HistoryError(`${show(stated.value)} is no objective; expected ${SHAPE}`, {
      operation: stated.index,
      field: 'value',
    });
  return { withinMicros, recoveryMicros, percent };
}
