import { sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import type { RespectedOrder } from '../isolation/cycle-search.ts';
import { describeGap } from '../isolation/describe.ts';
import type { TimestampEvent } from './sweep.ts';
import { type Floor, indexOf, introduceTimestamped, type TimestampedOperation } from './timestamped.ts';

/**
 * Tracks floors. An operation's floor is the highest commit timestamp among the operations that completed before it
 * began. Depending on the level, that means either its own session's operations or all operations.
 */
export class Floors {
  readonly #order: RespectedOrder;
  /**
   * The current floor of each process. With real-time order, all processes share one floor, stored under the key
   * `undefined`.
   */
  readonly #highest = new Map<unknown, Floor>();

  constructor(order: RespectedOrder) {
    this.#order = order;
  }

  /** The floor of an operation that is invoked now. */
  get(operation: TimestampedOperation): Floor | undefined {
    return this.#highest.get(this.#scope(operation));
  }

  /**
   * Records an acknowledged operation that completes now.
   *
   * @param newestSeen for a read-only operation, the timestamp of the newest commit that it saw
   */
  complete(by: TimestampedOperation, newestSeen: number = -Infinity): void {
    const timestamp = by.kind === 'read-write' ? by.timestamp : newestSeen;
    if (this.#order !== 'none' && timestamp > (this.get(by)?.timestamp ?? -Infinity))
      this.#highest.set(this.#scope(by), { timestamp, by });
  }

  #scope({ invoke }: TimestampedOperation): unknown {
    return this.#order === 'session' ? invoke.process : undefined;
  }
}

/**
 * Finds the floor of every operation in a complete history.
 * @param operations the operations, in invocation order
 * @param newestSeen the newest commit timestamp that each operation read, indexed by operation number. If omitted, only
 *   commits raise a floor.
 */
export function findFloors(
  operations: readonly TimestampedOperation[],
  order: RespectedOrder,
  newestSeen?: Float64Array,
): readonly (Floor | undefined)[] {
  const floors = new Floors(order);
  const completed = operations.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.completedAt - b.completedAt);
  let next = 0;
  return operations.map((operation) => {
    for (; next < completed.length && completed[next]!.completedAt < operation.invokedAt; next++)
      floors.complete(completed[next]!, newestSeen?.[completed[next]!.number]);
    return floors.get(operation);
  });
}

/**
 * Checks that an operation commits above its floor, or takes its snapshot at or above it (Corbett et al., Spanner,
 * OSDI 2012, section 4.1.2). Stale reads are exempt.
 */
export function checkFloor(
  { at, what, isSnapshot, operation }: TimestampEvent,
  floor: Floor | undefined,
  order: RespectedOrder,
  findings: Pick<Findings, 'add'>,
): void {
  if (floor === undefined || what === 'write' || operation.kind === 'stale-read') return;
  const { timestamp, by } = floor;
  if (timestamp < at || (isSnapshot && timestamp === at)) return;
  findings.add('stale-order', () => {
    const session = order === 'session' ? sentence` on the same client` : sentence``;
    const sequence = sentence`${introduceTimestamped(by)} completed${describeGap(by.completion!, operation.invoke)} before ${introduceTimestamped(operation)} began${session}`;
    const seen =
      by.kind === 'read-write' ? sentence`` : sentence`, and had seen a commit at ${by.scale.cite(timestamp)}`;
    const field = what === 'read' ? sentence`start timestamp` : sentence`timestamp`;
    const relation = at === timestamp ? sentence`equals` : sentence`is below`;
    return {
      ...sentence`${sequence}${seen}, but the later transaction's ${field} ${by.scale.cite(at)} ${relation} ${by.scale.cite(timestamp)}`,
      operations: [indexOf(by), indexOf(operation)],
    };
  });
}
