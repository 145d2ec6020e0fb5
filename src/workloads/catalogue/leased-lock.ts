import { forEachKey } from '../../checkers/core/each-key.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { LEASE_SIGNATURES } from '../../checkers/leases/lease-requests.ts';
import type { Reentry } from '../../checkers/leases/lease-spec.ts';
import { exclusiveLeases } from '../../checkers/leases/leased-lock.ts';
import type { BudgetOptions } from '../../checkers/linearizability/budgets.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';

export interface LeasedLockOptions extends BudgetOptions {
  /** The minimum lease duration, less any allowance for clock drift. With 0, a lease may expire at any time. */
  readonly ttlMillis: number;
  /** What happens when the current holder calls `acquire` again. Default: `renew`. */
  readonly reentry?: Reentry;
}

export const LEASED_LOCK_OPTIONS = ['ttlMillis', 'reentry', 'stepBudget', 'memoryBytes'] as const;

/**
 * A lock that expires: `acquire` and `release`, each with the name of the owner. An acquire may return a fencing token,
 * and fails with `held` while another owner has a lease. A release by anyone but the holder changes nothing, and may fail
 * with `not held`. See docs/reference/workloads.md.
 *
 * @throws RangeError unless `ttlMillis` is a non-negative number; UnknownNameError for an unknown `reentry`
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.leasedLock({ ttlMillis: 500 }),
 *   client: () => ({
 *     acquire: (owner) => http.put<number>(`http://api/lock/${owner}`, {}, { refusals: { 409: 'held' } }),
 *     release: (owner) => http.delete(`http://api/lock/${owner}`, { refusals: { 409: 'not held' } }),
 *   }),
 * });
 * ```
 */
export function leasedLock(
  options: LeasedLockOptions,
): Workload<{ acquire(owner: string): number | null | void; release(owner: string): unknown }> {
  checkWorkloadOptions('leasedLock()', options, LEASED_LOCK_OPTIONS);
  const { reentry = 'renew' } = options;
  const grant = { access: 'write', hasResult: true, rejections: ['held'] } as const;
  return {
    name: 'leased-lock',
    operations: { acquire: grant, renew: grant, release: { access: 'write', rejections: ['not held'] } },
    guarantees: [validated(forEachKey(exclusiveLeases({ ...options, reentry })), LEASE_SIGNATURES)],
    // A random mix also covers re-entry, lease expiry, and releases by owners that have lost the lock.
    generator(random) {
      // Use a new owner name after each release. A timed-out release could take effect at any later time, and so could
      // end any later lease with the same owner.
      const releases: number[] = [];
      const request = (f: string, client: number): [string, string] => {
        const count = releases[client] ?? 0;
        if (f === 'release') releases[client] = count + 1;
        return [f, `owner-${client}-${count}`];
      };
      return {
        next: (_id, client) => request(random.percent(60) ? 'acquire' : 'release', client),
        final: (client) => [request('acquire', client), request('release', client)],
      };
    },
  };
}
