import { SESSION_GUARANTEES } from '../../src/checkers/sessions/check-session-guarantees.ts';
import type { Format, Load } from './generate.ts';
import { SPEC_STORES } from './spec-stores.ts';
import * as stores from './stores.ts';

/** A check of a generated history. It is violated if its store is split, and otherwise holds. */
export interface HistoryRow extends Load {
  readonly name: string;
  /** The flags of `check`. */
  readonly flags: readonly string[];
  /** The same choice for `workloads.named`. Without it, the row has only the command line. */
  readonly workload?: readonly [name: string, options: object];
  /** The model of Porcupine's program, if it has one. */
  readonly model?: string;
  /** Default: jsonl. */
  readonly format?: Format;
  /** The share of the large size, for a search whose cost grows faster than its history. Default: 1. */
  readonly scale?: number;
}

function row(name: string, store: Load['store'], flags: readonly string[] = [], options: object = {}): HistoryRow {
  return { name, store, flags: ['--workload', name, ...flags], workload: [name, options] };
}

/** A row that differs from another one, and needs only the command line. */
function variant({ workload: _, ...base }: HistoryRow, name: string, changes: Partial<HistoryRow>): HistoryRow {
  return { ...base, name: `${base.name}, ${name}`, ...changes };
}

function violated(base: HistoryRow): HistoryRow {
  return variant(base, 'violated', { isSplit: true });
}

function withPage({ model: _, ...base }: HistoryRow): HistoryRow {
  return variant(base, 'page', { flags: [...base.flags, '--out', 'pages'] });
}

function timestamped(name: string, write: 'w' | 'append'): HistoryRow {
  const isolation = 'external-consistency';
  const flags = ['--isolation', isolation, '--assume', 'timestamps'];
  const options = { isolation, assume: ['timestamps'] };
  return { ...row(name, stores.transactions(write, true), flags, options), name: `${name} with timestamps` };
}

const PAIRS = stores.registers({ hasPairs: true });
const ONE_REGISTER = stores.registers({ values: 5, operationsPerKey: 1e9 });
const REGISTER = row('register', stores.registers());
const CAS: HistoryRow = { ...row('cas-register', stores.registers({ values: 5 })), model: 'registers' };
const TIMEOUTS = variant(CAS, 'timeouts', { store: ONE_REGISTER, timeouts: 50, scale: 0.1 });
const APPEND = row('list-append', stores.transactions('append'));
const RW = row('rw-register', stores.transactions('w'));
const PAYMENTS = row('payments', stores.payments(false));
const TIMESTAMPS = timestamped('rw-register', 'w');

const MAP: HistoryRow = {
  name: 'custom spec',
  store: stores.map,
  flags: ['--spec', './map-spec.mjs'],
  model: 'map',
  clients: 4,
  timeouts: 0,
  scale: 0.1,
};

const SPECS = Object.entries(SPEC_STORES).map(([name, store]): HistoryRow => {
  return { name: `spec ${name}`, store, flags: ['--spec', name.split(',')[0]!] };
});

/** After 1 % of timeouts, only the bounds of a size, a sum or a version refute these in time. */
const BOUNDED = ['bag, size', 'priority-queue, size', 'counter, amounts', 'versioned-register, conditional'].map(
  (name) =>
    variant(
      SPECS.find((one) => one.name === `spec ${name}`)!,
      'timeouts',
      { timeouts: 10 },
    ),
);

/** The workloads that notice a split store. */
const SPLITTABLE: readonly HistoryRow[] = [
  REGISTER,
  CAS,
  row('lin-kv', stores.registers({ values: 5, hasPairs: true })),
  row('lock', stores.lock(false)),
  row('leased-lock', stores.lock(true), ['--ttl', '10s'], { ttlMillis: 10_000 }),
  row('set', stores.set('add')),
  row('counter', stores.counter(1)),
  row('pn-counter', stores.counter(-9)),
  row('convergence', stores.registers({ operationsPerKey: 100, hasFinalReads: true })),
  row('unique-ids', stores.sequence),
  row('monotonic', stores.sequence),
  row('stream', stores.stream),
  row('kafka', stores.kafka),
  PAYMENTS,
  row('limit', stores.limit),
  APPEND,
  RW,
  row('key-value', stores.transactions('w')),
  TIMESTAMPS,
  row('causal-reverse', stores.causalReverse),
  row('g2', stores.g2),
  row('bounded-staleness', PAIRS, ['--max-staleness', '1'], { maxStaleness: { versions: 1 } }),
  row('session-guarantees', PAIRS),
];

export const HISTORY_ROWS: readonly HistoryRow[] = [
  ...SPLITTABLE,
  row('sequential', stores.sequential),
  row('broadcast', stores.set('broadcast')),
  row('g-counter', stores.counter(1)),
  row('echo', stores.echo),
  row('queue', stores.queue),
  row('semaphore', stores.semaphore),
  row('bank', stores.bank, ['--total', '800'], { total: 800 }),
  row('long-fork', stores.longFork),
  row('health-check', stores.health),
  ...SESSION_GUARANTEES.map((name) => row(name, PAIRS)),
  timestamped('list-append', 'append'),
  ...SPECS,
  ...BOUNDED,
  MAP,
  TIMEOUTS,
  variant(CAS, '30 clients', { store: ONE_REGISTER, clients: 30, timeouts: 0, scale: 0.04 }),
  variant(PAYMENTS, 'refunds and orders', { store: stores.payments(true) }),
  variant(PAYMENTS, 'retries', { store: stores.retries }),
  ...['causal', 'snapshot-isolation'].map((level) =>
    variant(RW, level, { flags: [...RW.flags, '--isolation', level] }),
  ),
  ...(['csv', 'edn', 'json'] as const).flatMap((format) =>
    [REGISTER, APPEND].map((base) => variant(base, format, { format })),
  ),
  ...[...SPLITTABLE, ...BOUNDED, MAP].map(violated),
  ...[REGISTER, APPEND].flatMap((base) => [base, violated(base)]).map(withPage),
];
