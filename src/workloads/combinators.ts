// Building blocks for generators and clients. Most are named after their counterparts in Jepsen's generator library.
import type { Task, Wait } from '../simulation/task.ts';
import type { Random } from './random.ts';

/** An option with its weight, relative to the sum of all weights. */
export type Share<T> = readonly [share: number, make: () => T];

/**
 * Picks one of several weighted options at random (Jepsen's `mix` with weights).
 *
 * @throws RangeError if there are no options
 */
export function mix<T>(random: Random, shares: readonly Share<T>[]): T {
  let left = random.below(shares.reduce((sum, [share]) => sum + share, 0));
  for (const [share, make] of shares) {
    if (left < share) return make();
    left -= share;
  }
  throw new RangeError('cannot mix an empty list of generators');
}

/** The n-th item has this weight divided by n. Divisible by 1 to 16, to keep weights integers. */
const SCALE = 720_720;

/**
 * Picks an item with a probability proportional to 1/n for the n-th: keys as users access them (Zipf's law with
 * exponent 1, as in YCSB's skewed workloads).
 *
 * @throws RangeError if there are no items
 */
export function zipf<T>(random: Random, from: readonly T[]): T {
  const weights = from.map((_, i) => Math.floor(SCALE / (i + 1)));
  let left = random.below(weights.reduce((sum, weight) => sum + weight, 0));
  for (const [i, item] of from.entries()) {
    const weight = weights[i] ?? 0;
    if (left < weight) return item;
    left -= weight;
  }
  throw new RangeError('cannot pick from an empty list');
}

/** The distribution of delays between a client's operations. */
export interface Pace {
  /** Percentage of operations that follow within `burstMicros`. */
  readonly burstPercent: number;
  readonly burstMicros: number;
  /** Maximum delay of the other operations, which is uniformly distributed. */
  readonly spreadMicros: number;
}

/**
 * Picks the delay before a client's next operation: Jepsen's `stagger`, with bursts. Anomalies that last milliseconds
 * show up only between back-to-back operations, while anomalies that last seconds need longer delays.
 */
export function stagger(random: Random, { burstPercent, burstMicros, spreadMicros }: Pace): number {
  return random.percent(burstPercent) ? random.below(burstMicros) : random.below(spreadMicros);
}

/** A number of clients with the same role. */
export type Reservation<T> = readonly [clients: number, role: T];

/**
 * Assigns a role to each client: the reserved roles to the first clients, `others` to the rest (Jepsen's `reserve`).
 *
 * @throws RangeError if there are more reservations than clients
 */
export function reserve<T>(
  clients: readonly string[],
  reservations: readonly Reservation<T>[],
  others: T,
): ReadonlyMap<string, T> {
  const roles = reservations.flatMap(([count, role]) => Array.from({ length: count }, () => role));
  if (roles.length > clients.length)
    throw new RangeError(`cannot reserve ${roles.length} clients: only ${clients.length} exist`);
  return new Map(clients.map((client, i) => [client, i < roles.length ? (roles[i] as T) : others]));
}

/** An attempt that may fail: it then returns undefined. */
type Attempt<T> = Iterable<Wait<unknown>, T | undefined, unknown>;

/**
 * Repeats an attempt until it returns a result (Jepsen's `until-ok`). The attempt is responsible for its own timeout.
 */
export function* untilOk<T>(attempt: () => Attempt<T>): Task<T> {
  for (;;) {
    const result = yield* attempt();
    if (result !== undefined) return result;
  }
}
