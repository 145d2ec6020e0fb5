import {
  type Anomaly,
  cite,
  clientOf,
  fieldsOf,
  groupBy,
  type Guarantee,
  type History,
  type Invocation,
  pairOf,
  plannedSetting,
  readTopology,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';

/**
 * @param parameters the maximum rate error of the clocks that refill token buckets
 * @param partitionsFrom the lowest key of each partition of a new table
 */
export function noNeedlessThrottling(
  parameters: { readonly clockErrorPercent: number },
  partitionsFrom: readonly string[],
): Guarantee {
  return {
    name: 'no-needless-throttling',
    promise:
      'A write is throttled only while its region is at its provisioned capacity or its partition is at the per-partition limit.',
    evidence: 'white-box',
    parameters,
    anomalies: {
      'throttled-below-capacity': 'A write was throttled although its region and its partition had spare capacity.',
    },
    check: (history) => check(history, parameters.clockErrorPercent / 100, partitionsFrom),
  };
}

/** The operations that consume write capacity. */
export const PUTS: readonly string[] = ['write', 'put', 'delete', 'append', 'cas', 'put-session'];

const SECOND_NANOS = 1_000_000_000;

/** The lowest key of a partition, and the history index from which the partition exists. */
interface Boundary {
  readonly key: string;
  readonly since: number;
}

/**
 * Checks that no write was throttled while its region and its partition had capacity. Each is a token bucket that
 * holds one second of writes. The rates are settings of the plan; servers report new partitions in `partition-split` { at }. A
 * throttled write is an anomaly if both buckets certainly had a token during the whole write.
 * O(operations × concurrency × partitions).
 */
function check(history: History, clockError: number, partitionsFrom: readonly string[]): Verdict {
  const writes = history.of(...PUTS);
  const throttled = writes.filter(isThrottled).length;
  const exercised = { writes: writes.length, throttled };
  if (throttled === 0) return { verdict: 'vacuous', exercised, reason: 'no write was throttled' };
  const writesPerSecond = plannedSetting(history, 'writesPerSecond');
  const ceiling = plannedSetting(history, 'partitionWritesPerSecond', writesPerSecond);
  const topology = readTopology(history);
  const anomalies: Anomaly[] = [];
  for (const [region, own] of groupBy(writes, ({ invoke }) => topology?.quorums[clientOf(topology, invoke.process)])) {
    const splits = history
      .observations('partition-split')
      .filter(({ process }) => topology?.servers.find(({ name }) => name === process)?.quorum === region)
      .map((split) => ({ key: String(fieldsOf(split, '{ at }')['at']), since: split.index }));
    const boundaries = [...['', ...partitionsFrom].map((key) => ({ key, since: -1 })), ...splits];
    const belowCeiling = throttledBelowCeiling(own, boundaries, ceiling, clockError);
    for (const write of throttledWithTokens(own, writesPerSecond, clockError, attemptsOf))
      if (belowCeiling.has(write)) anomalies.push(describe(write, region, writesPerSecond));
  }
  return verdictOf(anomalies, exercised);
}

/**
 * The throttled writes whose partition had a token. Both halves of a split partition are charged with the writes that began
 * before the split. An attempt that was throttled has taken none of a partition's tokens, though perhaps one of the region's.
 */
function throttledBelowCeiling(
  writes: readonly Invocation[],
  boundaries: readonly Boundary[],
  ceiling: number,
  clockError: number,
): ReadonlySet<Invocation> {
  const partitionOf = (key: string, index: number): string =>
    boundaries.reduce((low, it) => (it.since < index && it.key <= key && it.key > low ? it.key : low), '');
  const lows = new Set(writes.filter(isThrottled).map((write) => partitionOf(keyOf(write), Infinity)));
  return new Set(
    [...lows].flatMap((low) => {
      const charged = writes.filter(
        (write) => partitionOf(keyOf(write), write.invoke.index) === partitionOf(low, write.invoke.index),
      );
      return throttledWithTokens(
        charged,
        ceiling,
        clockError,
        (write) => attemptsOf(write) - throttledAttemptsOf(write),
      ).filter((write) => partitionOf(keyOf(write), Infinity) === low);
    }),
  );
}

/**
 * The throttled writes during which a bucket certainly had a token. The lower bound on its tokens assumes that finished
 * attempts took one at their end, and that pending ones already have theirs.
 */
function throttledWithTokens(
  writes: readonly Invocation[],
  perSecond: number,
  clockError: number,
  costOf: (write: Invocation) => number,
): readonly Invocation[] {
  const found: Invocation[] = [];
  /** Pending writes, each with the minimum of the lower bound since its invocation. */
  const waiting = new Map<Invocation, number>();
  let [left, open, atNanos] = [perSecond, 0, 0];
  for (const [write, nanos, isEnd] of eventsOf(writes)) {
    left = Math.min(perSecond, left + ((nanos - atNanos) * perSecond) / SECOND_NANOS);
    atNanos = nanos;
    if (!isEnd) {
      open += costOf(write);
      waiting.set(write, Infinity);
      for (const [other, min] of waiting) waiting.set(other, Math.min(min, left - open));
      continue;
    }
    if (isThrottled(write) && (waiting.get(write) ?? 0) >= 1 + perSecond * clockError) found.push(write);
    waiting.delete(write);
    const ended = costOf(write) - lateAttemptsOf(write);
    open -= ended;
    left = Math.max(0, left - ended);
  }
  return found;
}

export function keyOf({ invoke }: Invocation): string {
  return String(invoke.f === 'put-session' ? fieldsOf(invoke, '{ session }')['session'] : pairOf(invoke)[0]);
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

/** Number of attempts that were throttled, as far as the client reports it. */
export function throttledAttemptsOf(write: Invocation): number {
  const throttled = write.completion?.['throttled'];
  return typeof throttled === 'number' ? throttled : Number(isThrottled(write));
}

/** Number of attempts that got no answer: their requests may still be in flight. */
function lateAttemptsOf(write: Invocation): number {
  if (write.outcome === 'fail') return 0;
  return attemptsOf(write) - throttledAttemptsOf(write) - Number(write.outcome === 'ok');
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
    ...sentence`${invocation} was throttled, although ${region ?? sentence`the table`} stayed below its capacity of ${cite.count(writesPerSecond, 'write')} per second throughout, and the partition below its limit.`,
  };
}
