import { sentence } from '../../history/text/sentence.ts';
import type { Findings } from '../core/findings.ts';
import type { RespectedOrder } from '../isolation/cycle-search.ts';
import { describeGap } from '../isolation/describe.ts';
import type { TimestampEvent } from './sweep.ts';
import { type Floor, indexOf, introduce, type TimestampedOperation } from './timestamped.ts';

/** Tracks the highest commit timestamp among the completed operations, per session or in real time. */
export class Floors {
  readonly #order: RespectedOrder;
  /** By process. In real time there is one floor for all, under the key undefined. */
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
 * Finds the floor of each operation of a whole history.
 *
 * @param operations in the order of their invocations
 * @param newestSeen by the number of an operation; without it, only commits raise a floor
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
    const sequence = sentence`${introduce(by)} completed${describeGap(by.completion!, operation.invoke)} before ${introduce(operation)} began${session}`;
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
