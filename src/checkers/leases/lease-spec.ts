import { NANOS_PER_MILLI } from '../../support/units.ts';
import type { Spec } from '../linearizability/spec.ts';
import { markPure } from '../linearizability/states.ts';
import type { LeaseRequest } from './lease-requests.ts';

/**
 * What happens when the current holder calls `acquire` again: `renew` restarts the lease, `keep` leaves it unchanged,
 * `count` restarts it and requires an extra `release`, and `refuse` makes the holder wait like anyone else.
 */
export type Reentry = 'renew' | 'keep' | 'count' | 'refuse';
export const REENTRY_MODES: readonly Reentry[] = ['renew', 'keep', 'count', 'refuse'];

export interface LeaseRules {
  /** The lease duration for requests that don't specify one. */
  readonly ttlMillis: number;
  readonly reentry: Reentry;
  /** Relaxes the spec: a `renew` may also take a lock that is free. */
  readonly mayRenewFreeLock?: boolean;
}

/** A lease that is held. Times are in nanoseconds, and requests are referred to by their number. */
export interface Lease {
  readonly owner: LeaseRequest['owner'];
  /** The request that set `until`. */
  readonly grant: number;
  readonly until: number;
  /** The number of releases needed to end the lease. */
  readonly depth: number;
}

/**
 * The lock's state. Each call is assumed to take effect as early as possible. That loses no valid order, because a
 * lease that expires sooner never makes a later call illegal.
 */
interface State {
  readonly now: number;
  readonly lease: Lease | null;
  /** The last request that returned a fencing token, or -1. */
  readonly lastToken: number;
}

/** Called whenever a grant cannot be placed because it conflicts with another lease or another grant's token. */
export type OnConflict = (request: number, obstacle: Lease | number) => void;

/**
 * The sequential spec of a lock whose leases last at least as long as their TTL. The argument of `request` is an index
 * into `requests`.
 *
 * A request with an unknown outcome doesn't advance the clock. A separate `tick` before it does so instead, which lets
 * the search treat an owner's timed-out releases as interchangeable. `maybe` is a release that takes effect before
 * it completes, or never.
 */
export function leaseSpec(requests: readonly LeaseRequest[], rules: LeaseRules, onConflict: OnConflict): Spec<State> {
  const isHolder = (lease: Lease | null, { owner }: LeaseRequest): lease is Lease =>
    lease !== null && (owner === null || lease.owner === null || lease.owner === owner);

  function grant({ now, lease, lastToken }: State, number: number): readonly State[] {
    const request = requests[number]!;
    if (!mayFollow(requests[lastToken], request)) {
      onConflict(number, lastToken);
      return [];
    }
    const duration = (request.ttlMillis ?? rules.ttlMillis) * NANOS_PER_MILLI;
    const startingAt = (start: number, depth: number, owner = request.owner): State => ({
      now: start,
      lease: { owner, grant: number, until: start + duration, depth },
      lastToken: request.token === undefined ? lastToken : number,
    });
    const freeAt = Math.max(now, lease?.until ?? now);
    const isRenewal = request.call.invoke.f === 'renew';
    const mayTake = !isRenewal || rules.mayRenewFreeLock === true;
    const afterExpiry = mayTake && freeAt <= request.deadline ? [startingAt(freeAt, 1)] : [];
    const mode = isRenewal ? 'renew' : rules.reentry;
    if (isHolder(lease, request) && mode !== 'refuse') {
      const owner = request.owner ?? lease.owner;
      const reentered = startingAt(now, lease.depth + (mode === 'count' ? 1 : 0), owner);
      const kept = mode === 'keep' ? { ...reentered, lease: { ...lease, owner } } : reentered;
      // The request could also have started a new lease after the old lease expired. Explore that only if it makes a
      // difference: when it resets the reentry count, or when the owner is unknown.
      return rules.reentry === 'count' || request.owner === null ? [kept, ...afterExpiry] : [kept];
    }
    if (mayTake && afterExpiry.length === 0) onConflict(number, lease!);
    return afterExpiry;
  }

  return markPure<State>({
    name: 'leased-lock',
    operations: ['request', 'maybe', 'tick'],
    readOnly: [],
    overwriting: [],
    initial: { now: -Infinity, lease: null, lastToken: -1 },
    // A flat list is several times faster to hash and compare than nested objects.
    key: ({ now, lastToken, lease }) =>
      lease === null ? [now, lastToken] : [now, lastToken, lease.owner, lease.grant, lease.until, lease.depth],
    step(before, { f, argument, known }) {
      const request = requests[argument as number]!;
      const { invoke } = request.call;
      const state = known ? { ...before, now: Math.max(before.now, invoke.time) } : before;
      if (f === 'tick') return [state];
      if (state.now > request.deadline) return [];
      if (invoke.f !== 'release') return grant(state, argument as number);
      const { lease } = state;
      if (!isHolder(lease, request)) return [f === 'maybe' ? before : state];
      const released = { ...state, lease: lease.depth === 1 ? null : { ...lease, depth: lease.depth - 1 } };
      return f === 'maybe' ? [before, released] : [released];
    },
  });
}

/** Fencing tokens increase, except that an owner may get its own token again. */
function mayFollow(last: LeaseRequest | undefined, { token, owner }: LeaseRequest): boolean {
  if (token === undefined || last === undefined) return true;
  return token > last.token! || (token === last.token && owner === last.owner);
}
