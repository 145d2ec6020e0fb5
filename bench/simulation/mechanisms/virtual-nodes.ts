import { DEFAULT_CONFIG } from '../../../src/models/dynamo/servers/config.ts';
import type { Store } from '../../../src/models/dynamo/servers/messages.ts';
import { DYNAMO } from '../../../src/models/dynamo/system.ts';
import { buildTopology, type PlannedServer } from '../../../src/simulation/topology.ts';
import { runScript } from './scripted-run.ts';

/** Twelve servers in three zones. */
export const SERVERS: readonly PlannedServer[] = Array.from({ length: 12 }, (_, i) => {
  return { name: `n${i + 1}`, rack: `r${i}`, zone: `z${i % 3}`, region: 'local', votes: true };
});

/** Where a failed server's writes go, as means over the failed servers. */
export interface Spread {
  /** The number of servers that take any of them. */
  readonly helpers: number;
  /** The share that the busiest of those takes, in percent. */
  readonly busiestPercent: number;
}

/** Crashes each of the given servers in a run of its own, and follows the hinted writes to 2,000 keys. */
export function measureSpread(virtualNodes: number, failed: readonly PlannedServer[]): Spread {
  const loads = failed.map(({ name }, seed) => {
    const { kernel } = runScript(DYNAMO, {
      seed,
      topology: buildTopology(SERVERS, { homes: SERVERS.filter((server) => server.name !== name) }),
      settings: { ...DEFAULT_CONFIG, virtualNodes },
      operations: Array.from({ length: 2_000 }, (_, i) => ['put', [`key-${i}`, i]] as const),
      everyMicros: 2_000,
      disturb: (simulation) => simulation.crash(simulation.nodeNamed(name)),
    });
    const hints = kernel.trace!.messages.filter(
      ({ kind, body }) => kind === 'store' && (body as Store).hintFor === name,
    );
    return [...Map.groupBy(hints, ({ to }) => to).values()].map(({ length }) => length);
  });
  return {
    helpers: sum(loads.map(({ length }) => length)) / loads.length,
    busiestPercent: sum(loads.map((load) => (100 * Math.max(...load)) / sum(load))) / loads.length,
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
