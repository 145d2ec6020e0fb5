import { setTimeout as sleep } from 'node:timers/promises';
import { outcomeOf, Refused } from '../client-errors.ts';

const POLL_MILLIS = 100;
const WAIT_MILLIS = 50_000;

/** Awaits a single request without retries, and turns an error that proves that it had no effect into `Refused`. */
export async function classified<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    throw outcomeOf(error) === 'fail' ? new Refused(messageOf(error), { cause: error }) : error;
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The host that first passes a test; undefined if none does. All are tried at once, since some may never answer. */
export function findHost(
  hosts: readonly (string | { readonly name: string })[],
  test: (host: string) => Promise<boolean>,
): Promise<string | undefined> {
  const names = hosts.map((host) => (typeof host === 'string' ? host : host.name));
  const tests = names.map(async (name) => ((await test(name)) ? name : Promise.reject(new Error('no match'))));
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
      lastError = `; last error: ${messageOf(error)}`;
    }
  }
  throw new Error(`timed out waiting until ${goal}${lastError}`);
}
