import { drawRingTopology } from 'capcheck/unstable/parts';
import {
  type DrawnOperation,
  type GeneratedOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedOperation,
  type PlannedServer,
  type Random,
  type SystemWorkload,
  type Topology,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { VOCABULARY } from './operations.ts';
import { OPERATOR } from './clients/operator.ts';

/** Generates a ring of six servers that all have the same role. */
export const SERVER_COUNT = 6;

export function drawTopology(random: Random): Topology {
  return drawRingTopology(random, SERVER_COUNT);
}

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 2_000_000,
  recoveryMicros: CLAIM.recoveryMicros,
  finalOperationsMicros: 40_000_000,
});

const CARTS = ['cart-a', 'cart-b', 'cart-c'] as const;
const REGISTERS = ['register-x', 'register-y'] as const;

/** Registers that are read only at the end, so that only anti-entropy can repair their stale replicas. */
const COLD_REGISTERS = Array.from({ length: 10 }, (_, i) => `cold-${i}`);

/** A removal picks its item from this many of the most recent additions. */
const RECENT = 8;

/** Redirects an operation to the hot cart or register. Removals are left unchanged. */
export function onHotKey(operation: PlannedOperation): PlannedOperation {
  const { f, value } = operation;
  if (f === 'add' || f === 'cart') return { ...operation, value: { ...(value as object), cart: CARTS[0] } };
  if (f === 'put' || f === 'get') return { ...operation, value: [REGISTERS[0], (value as readonly unknown[])[1]] };
  return operation;
}

/**
 * Generates operations from several clients on a few keys, so that writes conflict. Servers may join and leave during
 * the run.
 */
export const WORKLOAD: SystemWorkload = {
  name: 'shopping-carts',
  ...VOCABULARY,
  guarantees: CLAIM.guarantees,
  generator: (random, { topology, paceMicros }) => ({
    next: shopping(random.stream('chaos'), paceMicros),
    extra: () => drawRingChanges(random.stream('ring'), topology),
    final: (client) => finalOperations(client, topology.clients.length),
  }),
};

function shopping(random: Random, paceMicros: number): (id: number, client: number) => GeneratedOperation {
  const added: { cart: string; item: string }[] = [];
  const lastCold = new Map<number, string>();
  return (id, client) => {
    const thinkMicros = random.between(0, 2 * paceMicros);
    const add = (): DrawnOperation => {
      const addition = { cart: random.pick(CARTS), item: `i${id}` };
      added.push(addition);
      return ['add', addition];
    };
    const putCold = (): DrawnOperation => {
      const key = random.pick(COLD_REGISTERS);
      lastCold.set(client, key);
      return ['put', [key, id]];
    };
    const known = added.slice(-RECENT);
    const [f, value] = mix<DrawnOperation>(random, [
      [41, add],
      [15, known.length === 0 ? add : () => ['remove', random.pick(known)]],
      [12, () => ['cart', { cart: random.pick(CARTS), items: null }]],
      [8, putCold],
      [4, () => ['delete', [lastCold.get(client) ?? random.pick(REGISTERS), null]]],
      [12, () => ['put', [random.pick(REGISTERS), id]]],
      [8, () => ['get', [random.pick(REGISTERS), null]]],
    ]);
    return [f, value, { thinkMicros }];
  };
}

/** In some runs the last server joins late; in some the first one leaves. */
function drawRingChanges(random: Random, { servers }: Topology): GeneratedOperation[] {
  const draw = (percent: number, f: string, { name }: PlannedServer): GeneratedOperation[] =>
    random.percent(percent)
      ? [[f, name, { client: OPERATOR, thinkMicros: random.between(500_000, PHASES.healMicros >> 1) }]]
      : [];
  return [...draw(50, 'join', servers.at(-1)!), ...draw(40, 'leave', servers[0]!)];
}

/**
 * Every client reads all carts and registers through its own coordinator. Each cold register is read once.
 * Then two clients update new keys, and read each update back at once.
 */
function finalOperations(client: number, clients: number): DrawnOperation[] {
  const view = (cart: string): DrawnOperation => ['cart', { cart, items: null }];
  const get = (key: string): DrawnOperation => ['get', [key, null]];
  const change = (f: string, item: string): DrawnOperation[] => [[f, { cart: 'cart-new', item }], view('cart-new')];
  const write = (f: string, value: unknown): DrawnOperation[] => [[f, ['register-new', value]], get('register-new')];
  return [
    ...CARTS.map(view),
    ...[...REGISTERS, ...COLD_REGISTERS.filter((_, i) => i % clients === client)].map(get),
    ...(client === 0 ? [...change('add', 'i0'), ...change('add', 'i1'), ...change('remove', 'i0')] : []),
    ...(client === clients - 1 ? [...write('put', 0), ...write('put', 1), ...write('delete', null)] : []),
  ];
}
