// What real clients do, and a steady stream of random operations hides: they retry, leave a key alone for good, and fall
// silent. These functions only remove operations, or repeat those that are declared safe to repeat, so they suit every
// workload.
import type { Vocabulary } from '../history/text/vocabulary.ts';
import type { Topology } from '../simulation/topology.ts';
import { keysOf } from './chains.ts';
import type { PlannedOperation } from './planned-operation.ts';
import type { Random } from './random.ts';

type Declarations = Vocabulary['operations'];

export type ClientHabit = 'retries' | 'retired-keys';

/** From this time on, only the clients of one server send requests. */
export interface Silence {
  readonly atMicros: number;
  readonly server: string;
  /** When those fall silent too. */
  readonly serverUntilMicros: number;
}

const RETIRED_PERCENT = 70;

/** Follows each operation that has an idempotency key with a retry. Any other write could take effect twice. */
export function withRetries(
  operations: readonly PlannedOperation[],
  declarations: Declarations,
): readonly PlannedOperation[] {
  let id = operations.reduce((max, operation) => Math.max(max, operation.id), 0);
  return operations.flatMap((operation) => {
    const { client, phase, f, value } = operation;
    if (phase === 'final' || declarations[f]?.idempotencyKey === undefined) return [operation];
    return [operation, { id: ++id, client, phase, thinkMicros: 0, retryOf: operation.id, f, value }];
  });
}

/** Removes the last writes of most keys. They would cover up a lost update, or a removed value that has come back. */
export function withRetiredKeys(
  random: Random,
  operations: readonly PlannedOperation[],
  declarations: Declarations,
): readonly PlannedOperation[] {
  const writes = operations.filter(({ phase, f }) => phase === 'chaos' && declarations[f]?.access === 'write');
  // A plain value is its own key, like an element of a set.
  const keyOf = (write: PlannedOperation): string => JSON.stringify(keysOf(write, declarations)[0] ?? write.value);
  const removed = new Set<PlannedOperation>();
  for (const ofKey of Map.groupBy(writes, keyOf).values())
    if (random.percent(RETIRED_PERCENT))
      for (const write of ofKey.slice(random.between(1, ofKey.length))) removed.add(write);
  return operations.filter((operation) => !removed.has(operation));
}

/**
 * Requests at the other servers would repair what a fault has broken, such as a connection that is open at one end only.
 *
 * @param operations with their times
 */
export function withSilence(
  operations: readonly PlannedOperation[],
  { atMicros, server, serverUntilMicros }: Silence,
  { clients }: Topology,
): readonly PlannedOperation[] {
  const local = clients.filter(({ home }) => home === server).map(({ name }) => name);
  return operations.filter(
    ({ phase, client, earliestMicros = 0 }) =>
      phase === 'final' || earliestMicros < (local.includes(client) ? serverUntilMicros : atMicros),
  );
}
