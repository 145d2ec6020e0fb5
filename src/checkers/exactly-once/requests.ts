import { stringifyJson } from '../../history/json/exact-json.ts';
import type { History, Invocation } from '../../history/history.ts';
import { fieldsOf } from '../values.ts';
import { readPaymentKeys } from './payments.ts';

/** Operations that carry a request id chosen by the client, so that retries are idempotent. */
const NAMED: readonly string[] = ['reserve', 'confirm', 'cancel'];

/**
 * All attempts of each request, in the order of their invocations: payments by idempotency key, other requests by
 * request id.
 */
export function readRequests(history: History): readonly (readonly Invocation[])[] {
  const byName = new Map<string, Invocation[]>();
  for (const attempt of history.of(...NAMED)) {
    const name = stringifyJson([attempt.invoke.f, fieldsOf(attempt.invoke, '{ request, … }')['request']]);
    const known = byName.get(name);
    if (known === undefined) byName.set(name, [attempt]);
    else known.push(attempt);
  }
  return [...[...readPaymentKeys(history).values()].map(({ attempts }) => attempts), ...byName.values()];
}
