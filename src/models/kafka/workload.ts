import {
  buildTopology,
  type DrawnOperation,
  type GeneratedOperation,
  type Phases,
  phasesOf,
  type Random,
  reserve,
  serverRow,
  stagger,
  type SystemWorkload,
  type Topology,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';
import { BILLS, ORDERS } from './servers/config.ts';

const SERVERS = 3;
const CLIENTS = 9;

/** Three servers in separate zones, in one region or in three. Each is a broker and a controller. */
export function drawTopology(random: Random): Topology {
  return buildTopology(serverRow('n', SERVERS, { isSpread: random.percent(50) }), { clients: CLIENTS });
}

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 1_500_000,
  recoveryMicros: CLAIM.recoveryMicros,
});

/** The number of clients that act as workers and only process orders. At most half of all clients are workers. */
const WORKERS = 3;
const POLLED: readonly string[] = [...ORDERS, BILLS];

/** Number of clients that read everything at the end. */
const FINAL_READERS = 2;
const MAX_BATCH = 3;

/** Number of final `process` operations before everything is read. Each partition may need several. */
const FINAL_PROCESSING = 12;
const FINAL_READ: readonly GeneratedOperation[] = [
  ['assign', POLLED, { thinkMicros: 5_000_000 }],
  ['poll', [['poll']]],
];

/**
 * Generates sends and polls for all clients, with unique values. At the end, all partitions are read from the
 * beginning.
 */
export const WORKLOAD: SystemWorkload = {
  name: 'orders',
  ...VOCABULARY,
  guarantees: CLAIM.guarantees,
  generator(random, { topology: { clients }, paceMicros, count }) {
    const streams = clients.map(({ name }) => random.stream(name));
    const workers = Math.min(WORKERS, clients.length >> 1);
    const roles = reserve(clients.map(({ name }) => name).reverse(), [[workers, 'worker']], 'user');
    const isWorker = (client: number): boolean => roles.get(clients[client]!.name) === 'worker';
    return {
      next(id, client) {
        const stream = streams[client]!;
        const draw = id < clients.length ? drawAssignment : drawOperation;
        return [
          ...(isWorker(client) ? PROCESS : draw(stream, id)),
          { thinkMicros: drawThinkMicros(stream, paceMicros) },
        ];
      },
      final(client) {
        if (isWorker(client))
          return Array.from({ length: FINAL_PROCESSING }, () => [...PROCESS, { thinkMicros: 10_000 }]);
        if (client < FINAL_READERS) return FINAL_READ;
        // End with sends too, because reads alone would not reveal a producer that the faults left unusable.
        return ORDERS.map((partition, i) => ['send', [['send', partition, (count + client) * MAX_BATCH + i]]]);
      },
    };
  },
};

/** Half of the operations follow immediately, the others after a pause. */
function drawThinkMicros(random: Random, meanMicros: number): number {
  return stagger(random, { burstPercent: 50, burstMicros: 2_000, spreadMicros: 4 * meanMicros });
}

const PROCESS: DrawnOperation = ['process', [['poll']]];

function drawOperation(random: Random, number: number): DrawnOperation {
  const kind = random.below(100);
  if (kind < 40) {
    const partition = random.pick(ORDERS);
    return ['send', drawSends(random, number, () => partition)];
  }
  if (kind < 55) return [random.percent(75) ? 'txn' : 'abort', drawSends(random, number, () => random.pick(ORDERS))];
  return kind < 95 ? ['poll', [['poll']]] : drawAssignment(random);
}

function drawSends(random: Random, number: number, partitionOf: () => string): unknown {
  const records = random.percent(60) ? 1 : random.between(2, MAX_BATCH);
  return Array.from({ length: records }, (_, i) => ['send', partitionOf(), number * MAX_BATCH + i]);
}

function drawAssignment(random: Random): DrawnOperation {
  return ['assign', random.shuffle(POLLED).slice(0, random.between(1, POLLED.length))];
}
