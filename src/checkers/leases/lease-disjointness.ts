import type { History, Invocation } from '../../history/history.ts';
import { stringifyJson } from '../../history/json/exact-json.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { fieldsOf, invalidValue } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';

export const LEASE_DISJOINTNESS: Guarantee = {
  name: 'lease-disjointness',
  promise: 'A group never has two leaders at the same time: their leases do not overlap.',
  evidence: 'white-box',
  anomalies: {
    'overlapping-leases': 'Two servers led the same group at the same time.',
    'answer-without-lease': 'A server answered as the leader of a group without a valid lease.',
  },
  check: checkLeaseDisjointness,
};

/** A continuous interval in which one holder led a group, with its first and last claim. */
interface LeadershipInterval {
  readonly holder: string;
  readonly from: number;
  until: number;
  readonly first: LeaseClaim;
  last: LeaseClaim;
}

/**
 * Checks that a group has at most one leader at a time, meaning that the leases of different holders never overlap
 * (Corbett et al., Spanner, OSDI 2012, section 4.1.1). A holder is a server with a particular ballot, and releasing a
 * lease ends it early. A reply that cites a lease in `underLease` must cite one that was claimed and had not yet ended.
 * O(n log n).
 *
 * If the servers' clocks run at the same rate but are not synchronised, each claim must include the server's clock
 * reading as `now`, so that its times can be converted to the history's clock.
 */
export function checkLeaseDisjointness(history: History): Verdict {
  const claims = history.view(readLeaseClaims);
  const intervals = mergeClaims(claims);
  const anomalies: Anomaly[] = [];
  let leases = 0;
  let failOvers = 0;
  for (const [group, pieces] of intervals) {
    const sorted = pieces.filter(({ from, until }) => from < until).toSorted((a, b) => a.from - b.from);
    leases += new Set(sorted.map(({ holder }) => holder)).size;
    failOvers += sorted.filter((interval, at) => at > 0 && sorted[at - 1]?.holder !== interval.holder).length;
    anomalies.push(...findOverlaps(group, sorted));
  }
  const answers = readAnswers(history);
  anomalies.push(...findLateAnswers(answers, claims));
  const exercised = {
    leases,
    failOvers,
    answers: answers.length,
    renewals: claims.filter(({ isReleased }) => !isReleased).length - leases,
  };
  return verdictOf(anomalies, exercised, failOvers === 0 ? 'no group ever changed its leader' : undefined);
}

/** Merges the claims of each holder into continuous intervals, shortened by releases. */
function mergeClaims(claims: readonly LeaseClaim[]): ReadonlyMap<string, readonly LeadershipInterval[]> {
  const groups = new Map<string, LeadershipInterval[]>();
  for (const claim of claims) {
    const { group, holder, clockOffset, isReleased } = claim;
    const from = claim.from - clockOffset;
    const until = claim.until - clockOffset;
    const intervals = groups.get(group) ?? [];
    groups.set(group, intervals);
    const current = intervals.findLast((interval) => interval.holder === holder);
    if (isReleased) {
      if (current !== undefined) current.until = Math.min(current.until, until);
    } else if (current !== undefined && from <= current.until) {
      current.until = Math.max(current.until, until);
      current.last = claim;
    } else intervals.push({ holder, from, until, first: claim, last: claim });
  }
  return groups;
}

/**
 * Reports overlapping intervals of different holders. Sweeps by start time, tracking the interval that ends last, and
 * the interval that ends last among all other holders.
 */
function findOverlaps(group: string, sorted: readonly LeadershipInterval[]): readonly Anomaly[] {
  const anomalies: Anomaly[] = [];
  let latest: LeadershipInterval | undefined;
  let latestOfOther: LeadershipInterval | undefined;
  for (const interval of sorted) {
    const rival = latest?.holder === interval.holder ? latestOfOther : latest;
    if (rival !== undefined && rival.until > interval.from) anomalies.push(describeOverlap(group, rival, interval));
    if (latest === undefined || interval.until > latest.until) {
      if (latest !== undefined && latest.holder !== interval.holder) latestOfOther = latest;
      latest = interval;
    } else if (
      interval.holder !== latest.holder &&
      (latestOfOther === undefined || interval.until > latestOfOther.until)
    )
      latestOfOther = interval;
  }
  return anomalies;
}

function describeOverlap(group: string, first: LeadershipInterval, second: LeadershipInterval): Anomaly {
  const micros = Math.min(first.until, second.until) - second.from;
  return {
    kind: 'overlapping-leases',
    ...sentence`${leaderOf(first)} and ${leaderOf(second)} both led group ${group} for ${cite.duration(micros)}: the first until ${cite.timestamp(first.until)}, the second from ${cite.timestamp(second.from)}.`,
    operations: [...new Set([first.first, first.last, second.first, second.last].map(({ index }) => index))],
  };
}

function leaderOf({ first: { server, ballot } }: LeadershipInterval): Sentence {
  return sentence`${cite.node(server)} (ballot ${cite.value(ballot)})`;
}

/** An answer that a leader gave under its lease. */
interface LeasedAnswer {
  readonly group: string;
  readonly ballot: unknown;
  readonly lease: string;
  /** A time that had certainly passed when the answer was given, in microseconds of the servers' common clock. */
  readonly at: number;
  readonly operation: Invocation;
}

/** Answers with a field `underLease: [{ group, ballot, at }, …]`. */
function readAnswers({ invocations }: History): readonly LeasedAnswer[] {
  return invocations.flatMap((operation) => {
    const leases = operation.completion?.['underLease'];
    if (!Array.isArray(leases)) return [];
    return (leases as readonly { group: string; ballot: unknown; at: number }[]).map(({ group, ballot, at }) => {
      return { group, ballot, lease: `${group} under ballot ${stringifyJson(ballot)}`, at, operation };
    });
  });
}

function findLateAnswers(answers: readonly LeasedAnswer[], claims: readonly LeaseClaim[]): readonly Anomaly[] {
  const ends = new Map<string, number>();
  for (const { lease, until, isReleased } of claims) {
    const known = ends.get(lease) ?? 0;
    ends.set(lease, isReleased ? Math.min(known, until) : Math.max(known, until));
  }
  return answers.flatMap(({ group, ballot, lease, at, operation }) => {
    const end = ends.get(lease);
    if (end !== undefined && at <= end) return [];
    const answered = sentence`${operation} was answered by the leader of group ${group} (ballot ${cite.value(ballot)}) at ${cite.timestamp(at)}`;
    const problem =
      end === undefined
        ? sentence`but no server claimed that lease`
        : sentence`${cite.duration(at - end)} after its lease had ended`;
    return [{ kind: 'answer-without-lease', ...sentence`${answered}, ${problem}.` }];
  });
}

const SHAPE = '{ group, ballot, from, until }';

/** An interval in which a server claims to lead a group, in microseconds of the servers' common clock. */
interface LeaseClaim {
  readonly server: string;
  readonly ballot: unknown;
  readonly group: string;
  /** The leader: a server under one ballot. */
  readonly holder: string;
  /** Name of the lease: a group under a ballot. */
  readonly lease: string;
  readonly from: number;
  readonly until: number;
  /** How far the server's clock is ahead of the history's, if the claim has a reading `now`; otherwise 0. */
  readonly clockOffset: number;
  readonly isReleased: boolean;
  /** Index in the history. */
  readonly index: number;
}

/** All claims, in history order. */
function readLeaseClaims(history: History): readonly LeaseClaim[] {
  return history.observations('lease').map((claim) => {
    const { group, ballot, from, until, now, released } = fieldsOf(claim, SHAPE);
    if (
      typeof group !== 'string' ||
      typeof from !== 'number' ||
      typeof until !== 'number' ||
      typeof (now ?? 0) !== 'number'
    )
      throw invalidValue(claim, SHAPE);
    const under = ` under ballot ${stringifyJson(ballot)}`;
    const holder = claim.process + under;
    const lease = group + under;
    return {
      server: String(claim.process),
      ballot,
      group,
      holder,
      lease,
      from,
      until,
      clockOffset: typeof now === 'number' ? now - Math.floor(claim.time / 1000) : 0,
      isReleased: released === true,
      index: claim.index,
    };
  });
}

/** Duration of the longest initial lease; 0 if there are no leases. */
export function longestLeaseMicros(history: History): number {
  const known = new Set<string>();
  let longest = 0;
  for (const { group, holder, from, until } of history.view(readLeaseClaims)) {
    const lease = `${group} ${holder}`;
    if (known.has(lease)) continue;
    known.add(lease);
    longest = Math.max(longest, until - from);
  }
  return longest;
}
