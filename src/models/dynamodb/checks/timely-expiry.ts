import {
  acknowledgedAt,
  cite,
  fieldsOf,
  Findings,
  type Guarantee,
  type History,
  type Invocation,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';
import { readReplicaStates } from 'capcheck/unstable/parts';

export type ExpiryLimits = {
  /** Maximum error of the clocks that expire items. */
  readonly clockErrorMicros: number;
  /** Maximum time from an item's expiry to its deletion. */
  readonly deletedWithinMicros: number;
};

export function timelyExpiry(limits: ExpiryLimits): Guarantee {
  return {
    name: 'timely-expiry',
    promise:
      'An item with a time to live is readable until it expires, is never returned afterwards, and is eventually deleted.',
    evidence: 'white-box',
    parameters: limits,
    anomalies: {
      'early-expiry': 'A read did not find an item that had not expired yet.',
      'expired-read': 'A read returned an expired item.',
      'undeleted-item': 'An item was still stored long after it expired.',
    },
    check: (history) => check(history, limits),
  };
}

const NANOS_PER_MICRO = 1000;

/** A write of a session, with the time of its expiry by a perfect clock, in nanoseconds. */
interface Renewal {
  readonly put: Invocation;
  readonly token: unknown;
  readonly expiresAt: number;
}

/** The writes of one session that a read may find. */
interface Session {
  /** Whether some write has certainly taken effect. */
  isWritten: boolean;
  /** Writes that may be the latest: those after which no other one began and succeeded. */
  readonly latest: Set<Renewal>;
  /** Reads in progress, each with the earliest expiry among the writes that it may find; -Infinity if it may find none. */
  readonly reading: Map<Invocation, number>;
}

/**
 * Checks sessions with a time to live (`put-session`, `get-session`). A read that finds nothing is an anomaly if no write
 * that may have been the latest can have expired before its end. At the end, servers must not store sessions that expired
 * longer ago than the limit. O(operations × concurrency).
 */
function check(history: History, limits: ExpiryLimits): Verdict {
  const renewals = readRenewals(history);
  const exercised = { writes: renewals.size, reads: 0, expired: 0, stored: 0 };
  if (renewals.size === 0) return { verdict: 'vacuous', exercised, reason: 'no item had a time to live' };
  const clockError = limits.clockErrorMicros * NANOS_PER_MICRO;
  const findings = new Findings();
  const byToken = new Map([...renewals.values()].map((renewal) => [renewal.token, renewal]));
  for (const [read, until] of earliestExpiries(history, renewals)) {
    exercised.reads++;
    const found = fieldsOf(resultOf(read), '{ session, token }')['token'];
    const known = byToken.get(found);
    if (found === null && until !== -Infinity) exercised.expired++;
    if (found === null && until - clockError > resultOf(read).time)
      findings.add(
        'early-expiry',
        () =>
          sentence`${read} found nothing, although the item had at least ${cite.duration((until - resultOf(read).time) / NANOS_PER_MICRO)} left to live.`,
      );
    if (known !== undefined && known.expiresAt + clockError < read.invoke.time)
      findings.add(
        'expired-read',
        () =>
          sentence`${read} returned the item of ${known.put}, which had expired ${cite.duration((read.invoke.time - known.expiresAt) / NANOS_PER_MICRO)} earlier.`,
      );
  }
  exercised.stored = checkStored(history, byToken, limits, findings);
  return verdictOf(findings.all(), exercised);
}

/** Writes that may have taken effect. */
function readRenewals(history: History): ReadonlyMap<Invocation, Renewal> {
  const puts = history.of('put-session').filter(({ outcome }) => outcome !== 'fail');
  return new Map(
    puts.map((put) => {
      const { token, lifeMicros } = fieldsOf(put.invoke, '{ session, token, lifeMicros }');
      return [put, { put, token, expiresAt: put.invoke.time + Number(lifeMicros) * NANOS_PER_MICRO }];
    }),
  );
}

/**
 * For each successful read, the earliest expiry among the writes that it may have found: those that began before its end,
 * and that no later one had certainly replaced at its beginning. -Infinity if there may have been none.
 */
function earliestExpiries(
  history: History,
  renewals: ReadonlyMap<Invocation, Renewal>,
): ReadonlyMap<Invocation, number> {
  const sessions = new Map<unknown, Session>();
  const expiries = new Map<Invocation, number>();
  for (const [invocation, isEnd] of eventsOf(history)) {
    const name = fieldsOf(invocation.invoke, '{ session }')['session'];
    const session = sessions.get(name) ?? { isWritten: false, latest: new Set(), reading: new Map() };
    sessions.set(name, session);
    const { latest, reading } = session;
    const renewal = renewals.get(invocation);
    if (renewal === undefined && isEnd) {
      expiries.set(invocation, reading.get(invocation) ?? -Infinity);
      reading.delete(invocation);
    } else if (renewal === undefined) {
      const found = [...latest].map(({ expiresAt }) => expiresAt);
      reading.set(invocation, session.isWritten ? Math.min(...found) : -Infinity);
    } else if (isEnd) {
      session.isWritten = true;
      for (const other of latest) if (acknowledgedAt(other.put) < invocation.invoke.index) latest.delete(other);
    } else {
      latest.add(renewal);
      for (const [read, until] of reading) reading.set(read, Math.min(until, renewal.expiresAt));
    }
  }
  return expiries;
}

/** Invocations and completions of successful reads, and of writes that may have taken effect, in history order. */
function eventsOf(history: History): readonly (readonly [Invocation, isEnd: boolean])[] {
  const events = history.of('put-session', 'get-session').flatMap((invocation) => {
    const { invoke, outcome } = invocation;
    if (outcome === 'fail' || (outcome === 'info' && invoke.f === 'get-session')) return [];
    const begin = [invoke.index, [invocation, false]] as const;
    const end = acknowledgedAt(invocation);
    return end === Infinity ? [begin] : [begin, [end, [invocation, true]] as const];
  });
  return events.toSorted(([a], [b]) => a - b).map(([, event]) => event);
}

/** Checks the states that servers report at the end. Returns the number of sessions in them. */
function checkStored(
  history: History,
  byToken: ReadonlyMap<unknown, Renewal>,
  { deletedWithinMicros }: ExpiryLimits,
  findings: Findings,
): number {
  const healedAt = history.nemesis().find(({ f }) => f === 'heal')?.time ?? 0;
  let stored = 0;
  for (const { key, siblings, source } of readReplicaStates(history, 'replica-state'))
    for (const value of siblings) {
      const renewal = byToken.get(value);
      if (renewal === undefined) continue;
      stored++;
      if (source.time <= Math.max(renewal.expiresAt, healedAt) + deletedWithinMicros * NANOS_PER_MICRO) continue;
      findings.add(
        'undeleted-item',
        () =>
          sentence`${cite.node(source.process)} still stored ${cite.key(key)}${cite.entries(source)} ${cite.duration((source.time - renewal.expiresAt) / NANOS_PER_MICRO)} after the item of ${renewal.put} expired.`,
      );
    }
  return stored;
}
