import { assume } from '../../history/assumption.ts';
import { canonicalText } from '../../history/canonical.ts';
import { History } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import { MICROS_PER_MILLI } from '../../support/units.ts';
import { withAssumptions } from '../core/assumptions.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { acknowledgedAt, mayPrecede } from '../core/operations/precedence.ts';
import { resultOf } from '../core/operations/values.ts';
import { type Anomaly, type Assumption, type Unknown, type Verdict, verdictOf, withHints } from '../core/verdict.ts';
import type { BudgetOptions } from '../linearizability/budgets.ts';
import { checkLinearizability } from '../linearizability/check-linearizability.ts';
import { requireRealTime } from '../linearizability/linearizable.ts';
import { type LeaseRequest, readLeaseRequests } from './lease-requests.ts';
import { type Lease, type LeaseRules, leaseSpec } from './lease-spec.ts';

type Options = LeaseRules &
  BudgetOptions & {
    /** Tightens the rules: a release of unknown outcome can't end a lease that its owner asked for later. */
    readonly endsOwnLeaseOnly?: boolean;
  };

/**
 * Checks that a leased lock is linearizable: a new owner gets the lock only after a release or an expiry, and fencing
 * tokens increase. Lease durations are measured with the history's timestamps.
 */
export function exclusiveLeases(options: Options): Guarantee {
  return {
    name: 'exclusive-leases',
    property: { name: 'consistency', of: 'the lock' },
    promise: 'A lock has one owner until its lease is released or expires, and each new owner gets a higher token.',
    evidence: 'black-box',
    parameters: { ttlMicros: options.ttlMillis * MICROS_PER_MILLI },
    fields: ['final?'],
    isPrefixClosed: true,
    anomalies: {
      'double-grant': 'A lock was granted while another lease was still valid.',
      'lost-lease-renewed': 'A lease was renewed although its owner no longer held the lock.',
      'stale-token': 'A fencing token was not higher than the token of an earlier owner.',
    },
    check: (history) => checkLeases(requireRealTime(history), options),
  };
}

function checkLeases(history: History, options: Options): Verdict {
  const { requests, assumed } = readLeaseRequests(history);
  const grants = requests.filter(({ call }) => call.outcome === 'ok' && call.invoke.f !== 'release');
  const hasDuration = grants.some(({ ttlMillis = options.ttlMillis }) => ttlMillis > 0);
  if (hasDuration && !history.hasTimes)
    throw new HistoryError('the history has no times, so the duration of a lease cannot be checked; record "time"');
  const owners = new Set(grants.map(({ owner }) => owner)).size;
  const tokens = grants.filter(({ token }) => token !== undefined).length;
  const exercised = { grants: grants.length, owners, tokens };

  const found = decide(requests, options);
  if (found !== undefined && 'reason' in found) return { ...found, exercised };
  const untested = whyVacuous(history, grants, hasDuration);
  const verdict = verdictOf(found ? [found] : [], exercised, untested);
  const dependsOnReentry =
    found?.kind === 'double-grant' &&
    search(requests.filter(isCertainOrRelease), { ...options, reentry: 'keep' }) === undefined;
  const hint =
    'no leases overlap if an acquire by the holder changes nothing. If your lock works that way, use --reentry keep';
  const guesses = verdict.verdict === 'holds' ? doubtLateReleases(requests, options) : [];
  return withHints(
    withAssumptions(verdict, [...assumed.map(assume.implied), ...guesses]),
    dependsOnReentry ? [hint] : [],
  );
}

/** A release that timed out can excuse any later double grant, as long as its owner keeps its name. */
function doubtLateReleases(requests: readonly LeaseRequest[], options: Options): readonly Assumption[] {
  const nextAcquireOf = nextAcquires(requests);
  const isLate = (request: LeaseRequest): boolean =>
    request.call.invoke.f === 'release' && request.call.outcome === 'info' && nextAcquireOf(request) < Infinity;
  const found = requests.some(isLate) ? decide(requests, { ...options, endsOwnLeaseOnly: true }) : undefined;
  if (found === undefined) return [];
  const text = 'a release that timed out ended a later lease of the same owner';
  const advice = 'Use a new owner name after each release, so that a late one can end no other lease';
  return [assume.guessed(text, advice, 'reason' in found ? 'unknown' : 'violated')];
}

/** Returns a function that gives the index at which a release's owner next asks for the lock with success. */
function nextAcquires(requests: readonly LeaseRequest[]): (release: LeaseRequest) => number {
  const granted = requests.filter(({ call }) => call.invoke.f === 'acquire' && call.outcome === 'ok');
  const byOwner = Map.groupBy(granted, ({ owner }) => owner);
  return ({ call, owner }) => {
    const own = byOwner.get(owner) ?? [];
    const next = own[partitionPoint(0, own.length, (i) => own[i]!.call.invoke.index < resultOf(call).index)];
    return next?.call.invoke.index ?? Infinity;
  };
}

function whyVacuous(history: History, grants: readonly LeaseRequest[], hasDuration: boolean): string | undefined {
  const owners = new Set(grants.map(({ owner }) => owner));
  if (owners.size === 1 && new Set(grants.map(({ call }) => call.invoke.process)).size > 1)
    return 'all grants went to one owner. If the argument identifies the lock rather than the owner, record it in the "key" field';
  if (grants.filter(({ token }) => token !== undefined).length > 1) return undefined;
  const hasRefusal = history.of('acquire').some(({ outcome }) => outcome === 'fail');
  if (owners.size < (hasRefusal ? 1 : 2)) return 'no two owners competed for the lock';
  return hasDuration || grants.some(isRenewal) ? undefined : 'the leases had no duration, tokens or renewals';
}

const isRenewal = ({ call }: LeaseRequest): boolean => call.invoke.f === 'renew';
const isCertainOrRelease = ({ call }: LeaseRequest): boolean => call.outcome === 'ok' || call.invoke.f === 'release';

/**
 * Searches for an anomaly, and returns undefined if the requests are linearizable.
 *
 * Grants with an unknown outcome slow the search down a lot, and matter only if they explain a renewal or shorten a
 * lease. So the first search leaves them out. If it fails, a second search uses relaxed rules under which those grants
 * are never needed. The full search runs only if the relaxed search finds no anomaly.
 */
function decide(requests: readonly LeaseRequest[], options: Options): Anomaly | Unknown | undefined {
  const found = search(requests.filter(isCertainOrRelease), options);
  const mayShorten = options.reentry === 'keep' || new Set(requests.map(({ ttlMillis }) => ttlMillis)).size > 1;
  if (found === undefined || !(mayShorten || requests.some(isRenewal))) return found;
  const relaxed = mayShorten
    ? requests.flatMap((request) => (request.token === undefined ? [] : [{ ...request, ttlMillis: 0 }]))
    : requests.filter(isCertainOrRelease);
  return search(relaxed, { ...options, mayRenewFreeLock: true }) ?? search(requests, options);
}

function search(requests: readonly LeaseRequest[], options: Options): Anomaly | Unknown | undefined {
  const obstacles = new Map<number, Lease | number>();
  // Ranks the obstacles that blocked a request, so that the report cites the nearest miss: the lease that expires first
  // or, if no lease was in the way, the earliest conflicting token.
  const isCloser = (a: Lease | number, b: Lease | number): boolean =>
    typeof a === 'number'
      ? typeof b === 'number' && acknowledgedAt(requests[a]!.call) < acknowledgedAt(requests[b]!.call)
      : typeof b === 'number' || a.until < b.until;
  const spec = leaseSpec(requests, options, (request, obstacle) => {
    const known = obstacles.get(request);
    if (known === undefined || isCloser(obstacle, known)) obstacles.set(request, obstacle);
  });
  const { ttlMillis: _, reentry: __, mayRenewFreeLock: ___, endsOwnLeaseOnly = false, ...budgets } = options;
  const verdict = checkLinearizability(callsOf(requests, endsOwnLeaseOnly), {
    ...budgets,
    spec,
    trustHints: true,
    explain: false,
  });
  if (verdict.verdict !== 'violated') return verdict.verdict === 'unknown' ? verdict : undefined;
  const failing = requests.findIndex(({ call }) => verdict.anomalies[0].operations.includes(call.invoke.index));
  const request = requests[failing]!;
  return isRenewal(request) && options.mayRenewFreeLock !== true
    ? describeRenewal(requests, request)
    : describeConflict(requests, request, obstacles.get(failing)!);
}

/**
 * Returns a function that gives the index after which a release of unknown outcome can change nothing, because its owner
 * has lost the lock for good. Without such a limit, the search would try the release in every later state.
 */
function releaseLimits(requests: readonly LeaseRequest[]): (release: LeaseRequest) => number {
  const grants = requests.filter(({ call }) => call.invoke.f !== 'release');
  const certain = grants.map(({ call }) => call).filter(({ outcome }) => outcome === 'ok');
  const lastGrantOf = new Map<unknown, number>();
  for (const { call, owner } of grants)
    lastGrantOf.set(owner, Math.max(acknowledgedAt(call), lastGrantOf.get(owner) ?? -1));
  return ({ call, owner }) => {
    if (owner === null || lastGrantOf.has(null)) return Infinity;
    const last = lastGrantOf.get(owner);
    if (last === undefined) return -1;
    // An owner that comes back may have many such releases, which the search treats alike only if they stay open.
    if (last > call.invoke.index) return Infinity;
    const successor = certain[partitionPoint(0, certain.length, (i) => certain[i]!.invoke.index < last)];
    return successor === undefined ? Infinity : acknowledgedAt(successor);
  };
}

/** The history for {@link leaseSpec}, with one process for each request. */
function callsOf(requests: readonly LeaseRequest[], endsOwnLeaseOnly: boolean): History {
  const firstAlike = new Map<string, number>();
  const limits = [releaseLimits(requests), ...(endsOwnLeaseOnly ? [nextAcquires(requests)] : [])];
  const limitOf = (release: LeaseRequest): number => Math.min(...limits.map((limit) => limit(release)));
  const entries = requests.flatMap(
    ({ call: { invoke, completion, outcome }, owner, ttlMillis }, number): Operation[] => {
      const entry = {
        index: invoke.index,
        time: 0,
        process: number,
        type: 'invoke',
        f: 'request',
        value: number,
      } as const;
      if (outcome === 'ok') return [entry, { ...entry, index: completion!.index, type: 'ok' }];

      const limit = invoke.f === 'release' ? limitOf(requests[number]!) : Infinity;
      if (limit < invoke.index) return [];
      const optional = { ...entry, f: 'maybe' };
      if (limit < Infinity) return [optional, { ...optional, index: limit, type: 'ok' }];

      const kind = canonicalText([invoke.f, owner, ttlMillis ?? null]);
      if (!firstAlike.has(kind)) firstAlike.set(kind, number);
      return [
        { ...entry, f: 'tick' },
        { ...entry, f: 'tick', type: 'ok' },
        { ...entry, value: firstAlike.get(kind) },
      ];
    },
  );
  return new History(entries.sort((a, b) => a.index - b.index));
}

function describeRenewal(requests: readonly LeaseRequest[], { call, owner }: LeaseRequest): Anomaly {
  const endsLease = (other: LeaseRequest): boolean => (other.call.invoke.f === 'release') === (other.owner === owner);
  const end = requests.findLast((other) => acknowledgedAt(other.call) < acknowledgedAt(call) && endsLease(other));
  const since = end === undefined ? sentence`` : sentence` after ${end.call}`;
  const text = sentence`${call} succeeded, although ${cite.value(owner)} cannot have held the lock${since}.`;
  return { kind: 'lost-lease-renewed', ...text, occurrences: [acknowledgedAt(call)] };
}

function describeConflict(requests: readonly LeaseRequest[], failing: LeaseRequest, obstacle: Lease | number): Anomaly {
  const occurrences = [acknowledgedAt(failing.call)];
  const other = requests[typeof obstacle === 'number' ? obstacle : obstacle.grant]!;
  const [owner, otherOwner] = [cite.value(failing.owner), cite.value(other.owner)];
  if (typeof obstacle === 'number') {
    const text = sentence`${failing.call} gave the token ${failing.token!} to ${owner}, but ${other.call} had already given the token ${other.token!} to ${otherOwner}.`;
    return { kind: 'stale-token', ...text, occurrences };
  }
  const foreign = requests.findLast(
    ({ call, owner: releaser }) =>
      call.invoke.f === 'release' &&
      call.outcome === 'ok' &&
      releaser !== other.owner &&
      mayPrecede(other.call, call) &&
      mayPrecede(call, failing.call),
  );
  const suspect =
    foreign === undefined ? sentence`` : sentence` In between, ${foreign.call} succeeded for a different owner.`;
  const text = sentence`${failing.call} had granted the lock to ${owner} by ${cite.time(failing.deadline)}, but ${other.call} gave ${otherOwner} a lease until at least ${cite.time(obstacle.until)}, which ${otherOwner} had not released.${suspect}`;
  return { kind: 'double-grant', ...text, occurrences };
}
