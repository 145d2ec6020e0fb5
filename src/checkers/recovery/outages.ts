import type { Attempt } from '../../history/outcome-log.ts';
import type { Window, Windows } from '../progress/fault-windows.ts';

/** A period in which requests got no answer. */
export interface Outage {
  /** The first unanswered request of the outage. */
  readonly first: Attempt;
  /** A request that failed or was still waiting after the limit. */
  readonly witness: Attempt;
  /** From the first request to the last moment at which a request is known to have been unanswered. */
  readonly nanos: number;
}

/**
 * The first period in a window during which requests went unanswered for longer than the limit.
 *
 * @param isEverything whether the window covers all clients' requests. In a subset, one lost or slow request is not an
 *   outage, since the system answered other requests in the meantime.
 */
export function findOutage(
  { attempts, toNanos }: Window,
  { isAnswered }: Windows,
  maxNanos: number,
  isEverything: boolean,
): Outage | undefined {
  const answers = attempts.filter((attempt) => isAnswered(attempt) && attempt.toNanos < toNanos);
  answers.sort((a, b) => a.toNanos - b.toNanos);
  const requests = attempts.filter((attempt) => isEverything || !isAnswered(attempt));
  requests.sort((a, b) => a.fromNanos - b.fromNanos);
  let answeredUntil = -Infinity;
  let next = 0;
  for (const answer of [...answers, undefined]) {
    const until = answer?.toNanos ?? toNanos;
    const unanswered: Attempt[] = [];
    for (; next < requests.length && requests[next]!.fromNanos < until; next++)
      if (requests[next]!.fromNanos >= answeredUntil) unanswered.push(requests[next]!);
    answeredUntil = Math.max(answeredUntil, answer?.lastNanos ?? toNanos);
    const [first] = unanswered;
    if (first === undefined || (unanswered.length === 1 && !isEverything)) continue;
    const deadline = first.fromNanos + maxNanos;
    const endOf = (attempt: Attempt): number => Math.min(attempt.toNanos, until);
    // Ignore requests that began after the deadline and were answered. They don't show that the system was down at the
    // deadline.
    const late = unanswered.filter((one) => endOf(one) > deadline && (!isAnswered(one) || one.fromNanos <= deadline));
    const end = late.reduce((max, attempt) => Math.max(max, endOf(attempt)), deadline);
    if (late[0] !== undefined) return { first, witness: late[0], nanos: end - first.fromNanos };
  }
  return undefined;
}
