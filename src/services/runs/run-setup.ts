import type { Plan } from '../../definition/plan.ts';
import { Random } from '../../workloads/random.ts';
import { type CallOutcome, ClientContract, SETUP_TIMEOUT_MILLIS } from '../definition/clients/client-functions.ts';
import { namingFailedRequest } from '../definition/clients/http/failed-request.ts';
import type { ServiceTest } from '../definition/tests/test.ts';
import { within } from '../support/within.ts';

/**
 * Calls the test's `setup`, and returns its result.
 *
 * @throws ServiceError if it fails
 */
export async function runSetup(test: ServiceTest, { seed, topology }: Plan): Promise<unknown> {
  const random = new Random(`${test.name}/${seed}/setup`);
  const contract = new ClientContract(test, { connects: 0, writes: 0 });
  const { pick, hosts } = contract.context(0, undefined, (names) => random.pick(names));
  const call = (): unknown => test.setup?.({ pick, hosts, clients: topology.clients.length });
  return contract.setupResultOf(await settle(SETUP_TIMEOUT_MILLIS, namingFailedRequest(call)));
}

/**
 * Waits for a promise to settle, or returns undefined after the timeout. A timeout does not cancel the underlying work.
 */
export async function settle<T>(timeoutMillis: number, promise: Promise<T>): Promise<CallOutcome<T>> {
  const settled = await within(timeoutMillis, Promise.allSettled([promise])).catch(() => undefined);
  return settled?.[0];
}
