import { outcomeOfError, Refused } from '../definition/clients/client-errors.ts';
import { sleep } from '../support/within.ts';

const POLL_MILLIS = 100;
const WAIT_MILLIS = 50_000;

/**
 * Awaits a request that is never retried. If its error proves that the request had no effect, throws `Refused` instead.
 */
export async function classified<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    throw outcomeOfError(error) === 'fail' ? new Refused((error as Error).message, { cause: error }) : error;
  }
}

/** The host that first passes a test; undefined if none does. All are tried at once, since some may never answer. */
export function findHost(
  hosts: readonly (string | { readonly name: string; readonly address: string })[],
  test: (address: string) => Promise<boolean>,
): Promise<string | undefined> {
  const named = hosts.map((host) => (typeof host === 'string' ? { name: host, address: host } : host));
  const tests = named.map(async ({ name, address }) =>
    (await test(address)) ? name : Promise.reject(new Error(name)),
  );
  return Promise.any(tests).catch(() => undefined);
}

/**
 * Repeats an attempt until it neither throws nor returns `false`.
 *
 * @throws Error after 50 seconds, with the goal and the last error
 */
export async function waitUntil(goal: string, attempt: () => Promise<unknown>): Promise<void> {
  let lastError = '';
  for (const deadline = Date.now() + WAIT_MILLIS; Date.now() < deadline; await sleep(POLL_MILLIS)) {
    try {
      if ((await attempt()) !== false) return;
    } catch (error) {
      lastError = `; last error: ${String(error)}`;
    }
  }
  throw new Error(`timed out waiting until ${goal}${lastError}`);
}
