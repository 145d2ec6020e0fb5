import { clientOf, readTopology } from '../cluster/topology.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import type { Guarantee } from '../guarantee.ts';
import { fieldsOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { History, Invocation } from '../../history/history.ts';

export const NO_NEEDLESS_THROTTLING: Guarantee = {
  name: 'no-needless-throttling',
  promise:
    'A write is throttled only while its region takes as many writes as it is paid for, whichever keys they are for.',
  anomalies: {
    'throttled-below-capacity': 'A write was throttled although its region had capacity left.',
  },
  check: checkNoNeedlessThrottling,
};

const SECOND_NANOS = 1_000_000_000;

/** Maximum rate error of the clocks that refill token buckets, as a fraction. */
const CLOCK_ERROR = 0.01;

/** Lower bound on the tokens of one region, and the writes that are in progress there. */
interface Usage {
  /** Tokens that remain if every finished attempt took one at its end. */
  left: number;
  atNanos: number;
  /** Attempts in progress: each may have taken a token already or may still take one. */
  open: number;
  /** Pending writes, each with the minimum of the lower bound since its invocation. */
  readonly waiting: Map<Invocation, number>;
}

/**
 * Checks that no write was throttled while its region had capacity. The capacity of a region is a token bucket that
 * holds one second of writes. The check computes a lower bound on its tokens: finished attempts took a token at their
 * end, pending ones already have theirs. A throttled write is an anomaly if that bound left a token during the whole
 * write. O(operations × concurrency).
 */
export function checkNoNeedlessThrottling(history: History): Verdict {
  const [capacity] = history.observations('capacity');
  const writes = history.of('write', 'put', 'delete', 'cas', 'put-session');
  const throttled = writes.filter(isThrottled).length;
  const exercised = { writes: writes.length, throttled };
  if (capacity === undefined)
    return {
      verdict: 'vacuous',
      exercised,
      reason: 'no server states a capacity',
    };
  const { writesPerSecond } = fieldsOf(capacity, '{ writesPerSecond }');
  if (typeof writesPerSecond !== 'number')
    throw new HistoryError(`${show(capacity.value)} is no capacity; expected { writesPerSecond }`, {
      operation: capacity.index,
      field: 'value',
    });
  if (throttled === 0) return { verdict: 'vacuous', exercised, reason: 'no write was throttled' };
  const topology = readTopology(history);
  const usages = new Map<string | undefined, Usage>();
  const anomalies: Anomaly[] = [];
  for (const [invocation, time, isEnd] of eventsOf(writes)) {
    const region = topology?.quorums[clientOf(topology, invocation.invoke.process)];
    const usage = usages.get(region) ?? {
      left: writesPerSecond,
      atNanos: 0,
      open: 0,
      waiting: new Map(),
    };
    usages.set(region, usage);
    usage.left = Math.min(writesPerSecond, usage.left + ((time - usage.atNanos) * writesPerSecond) / SECOND_NANOS);
    usage.atNanos = time;
    const attempts = attemptsOf(invocation);
    if (!isEnd) {
      usage.open += attempts;
      usage.waiting.set(invocation, Infinity);
      for (const [waiting, least] of usage.waiting)
        usage.waiting.set(waiting, Math.min(least, usage.left - usage.open));
      continue;
    }
    const least = usage.waiting.get(invocation) ?? 0;
    if (isThrottled(invocation) && least >= 1 + writesPerSecond * CLOCK_ERROR)
      anomalies.push(describe(invocation, region, writesPerSecond));
    usage.waiting.delete(invocation);
    const ended = attempts - lateAttemptsOf(invocation, attempts);
    usage.open -= ended;
    usage.left = Math.max(0, usage.left - ended);
  }
  return verdictOf(anomalies, exercised);
}

function isThrottled({ completion }: Invocation): boolean {
  return completion?.['error'] === 'throttled';
}

/**
 * Number of attempts of a write, as its client reports it. For a write without completion it is unknown, and 1 is
 * returned.
 */
function attemptsOf({ completion }: Invocation): number {
  const attempts = completion?.['attempts'];
  return typeof attempts === 'number' ? attempts : 1;
}

/** Number of attempts that got no answer: their requests may still be in flight. */
function lateAttemptsOf({ outcome }: Invocation, attempts: number): number {
  if (outcome === 'info') return attempts;
  return outcome === 'ok' ? attempts - 1 : 0;
}

/** Invocations and completions of the writes, in history order. */
function eventsOf(writes: readonly Invocation[]): readonly (readonly [Invocation, nanos: number, isEnd: boolean])[] {
  const events = writes.flatMap((write) => {
    const begin = [write.invoke.index, [write, write.invoke.time, false]] as const;
    const { completion } = write;
    return completion === undefined ? [begin] : [begin, [completion.index, [write, completion.time, true]] as const];
  });
  return events.toSorted(([a], [b]) => a - b).map(([, event]) => event);
}

function describe(invocation: Invocation, region: string | undefined, writesPerSecond: number): Anomaly {
  return {
    kind: 'throttled-below-capacity',
    message: `${describeInvocation(invocation)} was throttled, although ${region ?? 'the table'} may take ${writesPerSecond} writes a second and had taken fewer all the while.`,
    operations: indicesOf(invocation),
  };
}
