import type { Operation } from '../../history/operation.generated.ts';

/** A rate limit whose bucket starts full. */
export interface RateLimit {
  readonly perSecond: number;
  readonly burst: number;
  /** The maximum error of a duration that the limiter measures. Default: 0. */
  readonly clockErrorMicros?: number;
}

/**
 * A request that reached the limiter at some point between the history entries `start` and `end`. For a server
 * observation, `start` and `end` are the same entry.
 */
export interface TokenRequest {
  readonly start: Operation;
  readonly end: Operation | undefined;
  /** Whether the request definitely took a token. */
  readonly isAdmitted: boolean;
  /** The most tokens that the request's attempts could have taken. Default: 1 if it was admitted, otherwise 0. */
  readonly maxTokens?: number;
  /** The part of `maxTokens` that may be taken after the request ends, by attempts that timed out. Default: 0. */
  readonly lateTokens?: number;
}

/** The bounds on the bucket during a request. */
export interface TokenBounds<Request> {
  readonly request: Request;
  /** An upper bound on the tokens left for this request, given the requests admitted from `since` on. */
  readonly tokens: number;
  readonly since: Request;
  /** Whether the request was admitted although no token was left. */
  readonly isAboveLimit: boolean;
  /** Whether the bucket had a token throughout, so that the limit cannot justify a rejection. */
  readonly isBelowLimit: boolean;
}

/**
 * Replays requests against a token bucket, and returns bounds on the tokens that were available to each completed
 * request. The upper bound deducts only admitted requests that fall entirely within a period. The lower bound assumes
 * that completed requests took their tokens as they ended, and that pending requests have already taken theirs.
 * O(requests × the longest chain of overlapping requests).
 */
export function replayTokenBucket<Request extends TokenRequest>(
  requests: readonly Request[],
  { perSecond, burst, clockErrorMicros = 0 }: RateLimit,
): readonly TokenBounds<Request>[] {
  const slack = (perSecond * clockErrorMicros) / 1e6;
  const events = requests.flatMap((request) =>
    [request.start, request.end].flatMap((entry, i) => (entry ? [{ request, entry, isEnd: i === 1 }] : [])),
  );
  const bounds: TokenBounds<Request>[] = [];
  /** Pending requests, each with the minimum of the lower bound since its start. */
  const pending = new Map<Request, number>();
  let periods: { readonly since: Request; tokens: number }[] = [];
  let left = burst;
  let claimed = 0;
  let time = 0;
  for (const { request, entry, isEnd } of events.sort((a, b) => a.entry.index - b.entry.index)) {
    const { isAdmitted, maxTokens = Number(isAdmitted), lateTokens = 0 } = request;
    const refill = ((entry.time - time) * perSecond) / 1e9;
    time = entry.time;
    left = Math.min(burst, left + refill);
    for (const period of periods) period.tokens += refill;
    if (!isEnd) {
      claimed += maxTokens;
      periods.push({ since: request, tokens: burst });
      pending.set(request, Infinity);
      for (const [other, min] of pending) pending.set(other, Math.min(min, left - claimed));
      continue;
    }
    const enclosing = periods.filter(({ since }) => since.start.index <= request.start.index);
    const { since, tokens } = tightest(enclosing);
    const isBelowLimit = pending.get(request)! >= 1 + slack;
    bounds.push({ request, tokens, since, isAboveLimit: isAdmitted && tokens < 1 - slack - ROUNDING, isBelowLimit });
    if (isAdmitted) for (const period of enclosing) period.tokens--;
    claimed -= maxTokens - lateTokens;
    left = Math.max(0, left - (maxTokens - lateTokens));
    pending.delete(request);
    // With nothing pending, later requests affect every open period equally, so only the period with the fewest tokens
    // matters.
    if (pending.size === 0) periods = [tightest(periods)];
  }
  return bounds;
}

/** Absorbs floating-point error, so that a limiter that is exactly at its limit passes. */
const ROUNDING = 1e-9;

function tightest<Period extends { readonly tokens: number }>(periods: readonly Period[]): Period {
  return periods.reduce((a, b) => (b.tokens < a.tokens ? b : a));
}
