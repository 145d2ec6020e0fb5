import {
  buildTopology,
  type DrawnOperation,
  mix,
  type Phases,
  phasesOf,
  type PlannedClient,
  type PlannedOperation,
  type Random,
  serverRow,
  type Topology,
  zonePlace,
} from 'capcheck/simulation';
import { CLAIM } from './claim.ts';
import { HOUR_MICROS } from './config.ts';

const ZONES = 3;
const CLIENTS = 5;

/** The payment provider. */
export const PROVIDER = 'payments';

/** Three zones with a store server, a host and a worker each, and the payment provider. */
export function drawTopology(random: Random): Topology {
  const isSpread = random.percent(25);
  const stores = serverRow('store-', ZONES, { isSpread });
  const hosts = serverRow('host-', ZONES, { votes: false, isSpread });
  const workers = serverRow('worker-', ZONES, { votes: false, isSpread });
  const provider = { name: PROVIDER, votes: false, ...zonePlace(0) };
  return buildTopology([...stores, ...hosts, ...workers, provider], { homes: hosts, clients: CLIENTS });
}

const SECOND_MICROS = 1_000_000;

/** Time after which every timer of every trip has fired. */
const ALL_OVER_MICROS: number = 10 * HOUR_MICROS;

export const PHASES: Phases = phasesOf({
  loadAfterHealMicros: 3 * SECOND_MICROS,
  recoveryMicros: CLAIM.recoveryMicros,
  finalOperationsMicros: ALL_OVER_MICROS + HOUR_MICROS,
});

/** The signals of each workflow type. Most are sent in this order. Riders with a pass ride repeatedly. */
const SIGNALS = { trip: ['driver-arrived', 'trip-completed', 'rated'], pass: ['ride'] } as const;
const RECENT = 8;

interface Begun {
  readonly workflow: string;
  readonly type: keyof typeof SIGNALS;
  /** Number of signals sent to it. */
  signals: number;
}

/** Draws the start of trips and passes, signals to them, and reads of their histories. */
export function drawCadenceOperations(
  random: Random,
  { clients }: Topology,
  count: number,
): readonly PlannedOperation[] {
  const paceMicros = Math.floor((PHASES.healMicros * clients.length) / Math.max(1, count));
  const begun: Begun[] = [];
  const chaos = Array.from({ length: count }, (_, id): PlannedOperation => {
    const client = clients[id % clients.length]?.name ?? '';
    const start = (): DrawnOperation => {
      const type = random.percent(80) ? 'trip' : 'pass';
      const workflow = `${type}-${id}`;
      begun.push({ workflow, type, signals: 0 });
      const isHurried = type === 'trip' && random.percent(25);
      const hurry = isHurried ? { patienceMicros: random.between(1, 5) * SECOND_MICROS } : {};
      return ['start-workflow', { workflow, workflowType: type, input: { rider: `rider-${id}`, ...hurry } }];
    };
    const recent = begun.slice(-RECENT);
    const signal = (): DrawnOperation => {
      const chosen = random.pick(recent);
      const names = SIGNALS[chosen.type];
      const next = random.percent(90) ? chosen.signals++ : random.below(names.length);
      const name = names[Math.min(next, names.length - 1)];
      return ['signal-workflow', { workflow: chosen.workflow, signal: name, request: `s${id}` }];
    };
    const cancel = (): DrawnOperation => [
      'cancel-workflow',
      { workflow: random.pick(recent).workflow, request: `s${id}` },
    ];
    const [f, value] = mix<DrawnOperation>(random, [
      [25, start],
      [50, recent.length === 0 ? start : signal],
      [5, recent.length === 0 ? start : cancel],
      [20, recent.length === 0 ? start : () => ['read-history', { workflow: random.pick(recent).workflow }]],
    ]);
    return { id, client, phase: 'chaos', thinkMicros: random.below(2 * paceMicros), f, value };
  });
  const names = begun.map(({ workflow }) => workflow);
  return [...chaos, ...drawFinal(clients, count, names)];
}

/** Starts a trip without signals, so that all of its timers expire. Hours later, all histories are read. */
function drawFinal(clients: readonly PlannedClient[], count: number, begun: readonly string[]): PlannedOperation[] {
  const operations: PlannedOperation[] = [];
  const plan = (i: number, thinkMicros: number, f: string, value: unknown): void => {
    const client = clients[i % clients.length]?.name ?? '';
    operations.push({ id: count + operations.length, client, phase: 'final', thinkMicros, f, value });
  };
  const workflow = `trip-${count}`;
  plan(0, 0, 'start-workflow', { workflow, workflowType: 'trip', input: { rider: 'the last rider' } });
  plan(0, SECOND_MICROS, 'signal-workflow', { workflow, signal: 'driver-arrived', request: `s${count}` });
  [workflow, ...begun].forEach((name, i) =>
    plan(i, i < clients.length ? ALL_OVER_MICROS : 1_000, 'read-history', { workflow: name }),
  );
  return operations;
}
