import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { Cluster } from '../cluster/cluster.ts';
import { describeInvocation, describeOutcome, indicesOf } from '../describe.ts';
import { mayBeRefused } from './strong-operations.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';

export const TOTAL_AVAILABILITY: Guarantee = {
  name: 'total-availability',
  promise: 'Every client that can reach a live server is served, even while other servers are down or cut off.',
  anomalies: {
    refused:
      'A request was refused, although its client could reach a live server and the store promises to answer then.',
    unanswered:
      'A request was not answered, although its client could reach a live server and the store promises to answer then.',
  },
  check: checkTotalAvailability,
};

export const AVAILABLE_READS: Guarantee = {
  name: 'available-reads',
  promise: 'Every client that can reach a live server can read, though perhaps not the newest value.',
  anomalies: {
    refused: 'A read that may be of the past was refused, although its client could reach a live server.',
    unanswered: 'A read that may be of the past was not answered, although its client could reach a live server.',
  },
  check: (history) => checkAvailability(history, history.of('get')),
};

/**
 * Checks that a system that prefers availability answers every request to a live server that the client can reach. Each
 * operation must end `ok`, unless at some moment every server was down, paused or partitioned from its client, or clogs held
 * back the messages of all others for most of its time. Operations that may be refused are judged by `minority-refuses` and `regional-refusal`, and reports that are
 * refused for their coordinates by `exact-geometry`.
 */
export function checkTotalAvailability(history: History): Verdict {
  return checkAvailability(
    history,
    history.invocations.filter(
      (invocation) => !mayBeRefused(invocation) && invocation.completion?.['error'] !== 'no such place',
    ),
  );
}

function checkAvailability(history: History, invocations: readonly Invocation[]): Verdict {
  const cluster = Cluster.of(history);
  if (cluster === undefined)
    return {
      verdict: 'vacuous',
      exercised: { operations: invocations.length },
      reason: 'the history records no topology',
    };
  let owed = 0;
  let duringPartitions = 0;
  let whileServersDown = 0;
  const anomalies: Anomaly[] = [];
  for (const invocation of invocations) {
    if (!cluster.canReachAnyone(invocation)) continue;
    const states = cluster.statesDuring(invocation);
    owed++;
    if (states.some(({ partitions }) => partitions > 0)) duringPartitions++;
    if (states.some(({ live }) => live.includes(0))) whileServersDown++;
    if (invocation.outcome !== 'ok') anomalies.push(describeRefusal(invocation));
  }
  const exercised = {
    operations: owed,
    duringPartitions,
    whileServersDown,
    excused: invocations.length - owed,
  };
  return verdictOf(
    anomalies,
    exercised,
    duringPartitions + whileServersDown === 0 ? 'no operation met a partition or a dead server' : undefined,
  );
}

function describeRefusal(invocation: Invocation): Anomaly {
  return {
    kind: invocation.outcome === 'fail' ? 'refused' : 'unanswered',
    message: `${describeInvocation(invocation)} ${describeOutcome(invocation)}, although its client could reach a live server all the time.`,
    operations: indicesOf(invocation),
  };
}
