import { classOf, deadlineOf, type OperationClass } from '../../history/declarations.ts';
import type { History, Invocation } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import { isOfCore } from '../core/cluster/core.ts';
import { disruptionsDuring } from '../core/cluster/fault-spans.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';
import { isAnswered, whyOnlyRejected } from './answers.ts';
import { whyNoFailover } from './contacts.ts';

/**
 * The AP side of the CAP theorem: every operation that requires `any-server` must be answered, within its deadline
 * once its client has a healthy server (see `Cluster.longestContact`). An operation is exempt
 * if its client could not use any server for most of its wait (see `Cluster.canReachAnyone`). If only a core healed,
 * other clients' requests that the end of the run interrupted are exempt too, unless they had already waited longer
 * than every successful request of their kind.
 */
export const TOTAL_AVAILABILITY: Guarantee = {
  name: 'total-availability',
  promise: 'Every client that can reach a live server is served, even while other servers are down or unreachable.',
  evidence: 'black-box',
  anomalies: {
    refused: 'A request was refused, although its client could reach a live server.',
    unanswered: 'A request was not answered, although its client could reach a live server.',
    'late-answer': 'A request was answered only after its deadline, although its client could reach a healthy server.',
  },
  ...availabilityOf(['read', 'write']),
};

/** Like `TOTAL_AVAILABILITY`, for reads only. */
export const AVAILABLE_READS: Guarantee = {
  name: 'available-reads',
  promise: 'Every client that can reach a live server can read, though the value may be stale.',
  evidence: 'black-box',
  anomalies: {
    refused: 'An eventually consistent read was refused, although its client could reach a live server.',
    unanswered: 'An eventually consistent read was not answered, although its client could reach a live server.',
    'late-answer':
      'An eventually consistent read was answered only after its deadline, although its client could reach a healthy server.',
  },
  ...availabilityOf(['read']),
};

/** Whether the claim requires a server, given by its number, to answer a request. */
type Duty = (history: History, request: Invocation, server: number) => boolean;

/** Like `TOTAL_AVAILABILITY`, but some servers may refuse. A request that reached only those servers is exempt. */
export function totalAvailabilityWhere(promise: string, mustAnswer: Duty): Guarantee {
  return { ...TOTAL_AVAILABILITY, promise, ...availabilityOf(['read', 'write'], mustAnswer) };
}

/** Why a request is not owed an answer, as the name of a counter. */
type ExcuseOf = (history: History, request: Invocation) => string | undefined;

/** Like `TOTAL_AVAILABILITY`, for clients that use only their homes. `excuseOf` alone decides what is owed. */
export function totalAvailabilityUnless(promise: string, excuseOf: ExcuseOf): Guarantee {
  const mustAnswer: Duty = (history, request, server) => {
    const cluster = Cluster.of(history)!;
    return server === cluster.homeOf(cluster.clientOf(request)) && excuseOf(history, request) === undefined;
  };
  return { ...TOTAL_AVAILABILITY, promise, ...availabilityOf(['read', 'write'], mustAnswer, excuseOf) };
}

function availabilityOf(
  accesses: readonly string[],
  mustAnswer: Duty = () => true,
  excuseOf?: ExcuseOf,
): Required<Pick<Guarantee, 'check' | 'choice'>> {
  const covers: Covers = ({ access, requires }) => requires === 'any-server' && accesses.includes(access);
  return {
    check: (history) => checkAvailability(history, covers, mustAnswer, excuseOf),
    choice: { cap: 'AP', counter: 'duringPartitions', situation: 'during partitions', outcome: 'all answered', covers },
  };
}

type Covers = (declared: OperationClass) => boolean;

function checkAvailability(
  history: History,
  covers: Covers,
  mustAnswer: Duty,
  excuseOf: ExcuseOf | undefined,
): Verdict {
  const covered = history.invocations.filter((invocation) => covers(classOf(history, invocation)));
  const requests = covered.filter((request) => request.outcome !== 'fail' || !isAnswered(history, request));
  const cluster = Cluster.of(history);
  if (cluster === undefined) return verdictOf([], { operations: requests.length }, 'the history records no topology');
  const dutyTo =
    (request: Invocation) =>
    (server: number): boolean =>
      (classOf(history, request).isPinned !== true || server === cluster.homeOf(cluster.clientOf(request))) &&
      mustAnswer(history, request, server);
  // Writes also need a working disk: a server with a stalled disk is right not to acknowledge them.
  const isWrite = (request: Invocation): boolean => classOf(history, request).access === 'write';
  const isDue = (request: Invocation): boolean =>
    excuseOf === undefined
      ? cluster.canReachAnyone(request, isWrite(request), dutyTo(request))
      : excuseOf(history, request) === undefined;
  const reachable = withoutInterrupted(history, requests.filter(isDue));
  const answered = covered.filter((request) => isAnswered(history, request));
  const late = answered.flatMap((request): readonly Anomaly[] => {
    const deadlineMicros = deadlineOf(classOf(history, request));
    const waitedNanos = request.completion!.time - request.invoke.time;
    const isLate = (nanos: number): boolean => nanos > deadlineMicros * NANOS_PER_MICRO;
    if (!isLate(waitedNanos)) return [];
    if (!isLate(cluster.longestContact(request, dutyTo(request)) - pausedNanos(history, cluster, request))) return [];
    const waited = cite.duration(Math.round(waitedNanos / NANOS_PER_MICRO));
    const text = sentence`${request} was answered only after ${waited}, although its client had a healthy server for longer than the deadline of ${cite.duration(deadlineMicros)}.`;
    return [{ kind: 'late-answer', ...text }];
  });
  const states = reachable.map((request) => cluster.statesDuring(request));
  const duringPartitions = states.filter((during) => during.some(({ partitions }) => partitions > 0)).length;
  const whileServersDown = states.filter((during) => during.some(({ live }) => live.includes(0))).length;
  const outnumbered = answered.filter(
    (request) => cluster.isOutnumbered(cluster.clientOf(request), cluster.statesDuring(request)) && isDue(request),
  );
  const excused: Record<string, number> = { excused: requests.length - reachable.length };
  for (const reason of requests.flatMap((request) => excuseOf?.(history, request) ?? []))
    excused[reason] = (excused[reason] ?? 0) + 1;
  return verdictOf(
    [...reachable.filter(({ outcome }) => outcome !== 'ok').map(describeRefusal), ...late],
    { operations: reachable.length, duringPartitions, whileServersDown, ...excused },
    whyOnlyRejected(history, outnumbered) ??
      whyNoFailover(history) ??
      (duringPartitions + whileServersDown === 0 ? 'no request overlapped a partition or a server outage' : undefined),
  );
}

/** For how long a request's client was itself paused, and so could not have taken an answer. */
function pausedNanos(history: History, cluster: Cluster, request: Invocation): number {
  const home = cluster.topology.homes[cluster.clientOf(request)]!;
  let total = 0;
  let from = request.invoke.time;
  for (const { effects, targets, start, stop } of disruptionsDuring(history, request)) {
    if (!effects.includes('paused-clients') || targets?.includes(home) !== true) continue;
    const until = Math.min(request.completion!.time, stop?.time ?? Infinity);
    total += Math.max(0, until - Math.max(from, start.time));
    from = Math.max(from, until);
  }
  return total;
}

/**
 * Drops requests that were merely cut off by the end of the run. A client outside the healed core may spend the whole
 * final phase on timeouts, and start a request at the last moment.
 */
function withoutInterrupted(history: History, requests: readonly Invocation[]): readonly Invocation[] {
  const isHealed = isOfCore(history);
  const end = history.operations.at(-1);
  const waited = ({ invoke, completion = end }: Invocation): number => (completion?.time ?? 0) - invoke.time;
  const isOverdue = (request: Invocation): boolean =>
    requests.every(
      (one) => one.outcome !== 'ok' || one.invoke.f !== request.invoke.f || waited(one) <= waited(request),
    );
  return requests.filter((request) => request.completion !== undefined || isHealed(request) || isOverdue(request));
}

function describeRefusal(request: Invocation): Anomaly {
  return {
    kind: request.outcome === 'fail' ? 'refused' : 'unanswered',
    ...sentence`${request} ${cite.outcome(request)}, although its client could reach a live server.`,
  };
}
