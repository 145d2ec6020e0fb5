import type { Host } from 'capcheck/unstable/simulation';

/**
 * Returns a random delay before a retry. The upper bound doubles with each attempt ("full jitter", Brooker,
 * "Exponential Backoff And Jitter", AWS Architecture Blog 2015).
 */
export function backOffMicros(host: Host, attempt: number, firstMicros: number, maxMicros: number): number {
  const bound = Math.min(maxMicros, firstMicros * 2 ** Math.min(attempt, 20));
  return 1 + host.randomBelow(bound);
}
