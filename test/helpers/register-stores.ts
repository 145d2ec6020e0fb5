// A gossiping map in which the last writer wins, with several sources of timestamps and several bugs. Its clients retry
// at the next server, and servers don't recognize a repeated request.
import {
  convergedValues,
  type ConvergedValuesOptions,
  defineSystem,
  type Host,
  type Message,
  type Task,
} from '../../src/api/index.ts';
import type { System } from '../../src/definition/systems/system.ts';

type Cell = { readonly key: string; readonly stamp: number; readonly value: number | null };
type Protocol = (Message<'access', Cell> & Cell) | (Message<'gossip'> & { cells: Cell[] });

const KEYS = ['x', 'y', 'z'];

export interface RegisterDesign {
  readonly stamps: 'wall' | 'hybrid' | 'version' | 'lamport' | 'client-wall' | 'client-lamport';
  readonly bug?: 'first-writer-wins' | 'drops-writes-when-alone' | 'highest-server-wins';
  /** Whether a client sends each request to two servers at once. */
  readonly hedges?: boolean;
  readonly declared?: Omit<ConvergedValuesOptions, 'conflicts'>;
}

export function registerStore({ stamps, bug, hedges = false, declared }: RegisterDesign): System {
  return defineSystem({
    name: 'registers',
    claim: {
      guarantees: [convergedValues({ conflicts: 'last-writer-wins', ...declared })],
      operations: { read: { access: 'read' }, write: { access: 'write' } },
      recoveryMicros: 2_000_000,
      faultModel: {
        faults: [
          ...(['partition', 'crash', 'power-loss', 'pause', 'loss', 'duplication', 'reordering', 'delay'] as const),
          ...(['clock-offset', 'clock-jump', 'clock-drift', 'clock-rates', 'clock-freeze'] as const),
        ],
        clockOffsetMicros: 300_000,
        clockDriftPpm: 10_000,
      },
    },
    generate: (random, id) =>
      random.percent(50) ? ['read', [random.pick(KEYS), null]] : ['write', [random.pick(KEYS), id]],
    finalOperations: KEYS.map((key) => ['read', [key, null]] as const),
    server(host: Host<Protocol>, { servers }) {
      const stored = (key: string): Cell => host.read<Cell>(key).at(-1) ?? { key, stamp: 0, value: null };
      let heardAt = host.now();
      function merge(cell: Cell): void {
        const old = stored(cell.key);
        const lead = cell.stamp - old.stamp || Number(cell.value) - Number(old.value);
        const wins = bug === 'first-writer-wins' && old.value !== null ? lead < 0 : lead > 0;
        if (wins && cell.value !== null) host.append(cell.key, cell);
      }
      function stampOf({ key, stamp }: Cell): number {
        if (bug === 'highest-server-wins') return host.now() + 1e9 * servers.indexOf(host.name);
        if (stamps === 'wall') return host.now();
        if (stamps === 'hybrid') return Math.max(host.now(), stored(key).stamp + 1);
        if (stamps === 'version') return stored(key).stamp + 1;
        return stamps === 'lamport' ? Math.max(...KEYS.map((one) => stored(one).stamp)) + 1 : stamp;
      }
      function* gossip(): Task<void> {
        for (;;) {
          yield* host.sleep(100_000);
          for (const peer of servers)
            if (peer !== host.name) host.send(peer, { kind: 'gossip', cells: KEYS.map(stored) });
        }
      }
      return {
        start: () => void host.spawn('gossip', gossip()),
        receive: host.route<Protocol>({
          gossip({ cells }) {
            heardAt = host.now();
            cells.forEach(merge);
          },
          *access({ key, stamp, value }) {
            if (value === null) return stored(key);
            const isDropped = bug === 'drops-writes-when-alone' && host.now() - heardAt > 300_000;
            if (!isDropped) merge({ key, value, stamp: stampOf({ key, stamp, value }) });
            yield* host.sync();
            return stored(key);
          },
        }),
      };
    },
    client(host: Host<Protocol>, { servers }) {
      let counter = 0;
      return {
        *perform({ f, value: argument }) {
          const [key, value] = argument as [string, number | null];
          const stamp = stamps === 'client-lamport' ? ++counter : host.now();
          const request = { kind: 'access', key, stamp, value } as const;
          for (let attempt = 0; attempt < 30; attempt++) {
            const node = servers[attempt % servers.length]!;
            if (hedges) host.send(servers[(attempt + 1) % servers.length]!, request);
            const reply = yield* host.call(node, request, 200_000);
            if (reply === undefined) continue;
            counter = Math.max(counter, reply.stamp);
            return { type: 'ok', value: f === 'read' ? [key, reply.value] : argument, extra: { node } };
          }
          return { type: 'info', value: argument, error: 'timeout' };
        },
      };
    },
  });
}
