import type { Tradeoff } from '../../../checkers/core/guarantee.ts';
import { stableLatencies } from '../../../checkers/set-full/check-set-full.ts';
import type { History } from '../../../history/history.ts';
import { MESSAGE_COUNTS, type MessageCounts } from '../protocol/wire.ts';

/** Maelstrom's `msgs-per-op`: messages sent, divided by the invocations of clients. */
export const MESSAGE_STATISTICS: readonly Tradeoff[] = [
  perOperation('messages', 'All messages', ({ clients, servers }) => clients + servers),
  perOperation('client-messages', 'Messages from and to clients', ({ clients }) => clients),
  perOperation('server-messages', 'Messages among nodes and services', ({ servers }) => servers),
];

/** Maelstrom's `stable-latencies`. Over several runs, each is the mean of the runs' values. */
export const LATENCY_STATISTICS: readonly Tradeoff[] = [
  latencyQuantile('median', 'The median', 0.5),
  latencyQuantile('p95', 'The 95th percentile', 0.95),
  latencyQuantile('max', 'The maximum', 1),
];

function perOperation(name: string, subject: string, select: (counts: MessageCounts) => number): Tradeoff {
  return {
    name,
    meaning: `${subject}, including lost ones, for each client operation.`,
    rate: { factor: 1, unit: 'per operation', decimals: 2 },
    measure(history) {
      const counts = history.observations(MESSAGE_COUNTS)[0]?.value as MessageCounts | undefined;
      const observed = counts === undefined ? 0 : select(counts);
      return { observed, of: counts === undefined ? 0 : history.invocations.length, example: undefined };
    },
  };
}

function latencyQuantile(name: string, subject: string, quantile: number): Tradeoff {
  return {
    name: `stable-latency-${name}`,
    meaning: `${subject} of the time from the acknowledgement of an element to the last read that misses it.`,
    rate: { factor: 1, unit: 'ms' },
    measure(history: History) {
      const millis = history.view(stableLatencies);
      const observed = millis[Math.min(millis.length - 1, Math.floor(millis.length * quantile))];
      return { observed: observed ?? 0, of: observed === undefined ? 0 : 1, example: undefined };
    },
  };
}
