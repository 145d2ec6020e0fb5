import type { Random } from './random.ts';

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
