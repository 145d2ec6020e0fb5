import { LARGE_MODEL_SHARES, hasRoles, prefixRole, storeFaultTargets } from 'capcheck/unstable/parts';
import {
  addClients,
  type DefinedSystem,
  defineSystem,
  isDiskDamage,
  numericSettings,
  type Simulation,
  type SystemPlan,
} from 'capcheck/unstable/simulation';
import { EXPERIMENTS } from './experiments.ts';
import { ORIGINAL } from './original.ts';
import { Catalogue } from './servers/catalogue.ts';
import { CLAIM } from './claim.ts';
import { Customer } from './clients/client.ts';
import {
  CLIENT_TIMEOUT_MICROS,
  CLOCK_ERROR_MICROS,
  LIFE_MICROS,
  LOCK_LEASE_MICROS,
  SHORT_LOCK_LEASE_MICROS,
} from './servers/config.ts';
import type { ExpiryConfig } from './servers/context.ts';
import { ShopServer } from './servers/shop-server.ts';
import { StockServer } from './servers/stock-server.ts';
import { drawTopology, itemsOf, PHASES, requirePromisedLimits, SPARE, WORKLOAD } from './workload.ts';
import { VARIANTS } from './variants.ts';

/**
 * The maximum number of counters per item in a multi-region cluster. An order may have to visit every counter, at three
 * commits each.
 */
const MAX_SPREAD_SHARDS = 3;

/** Reservations that never oversell: counters under fenced locks, in a replicated store. */
export const INVENTORY: DefinedSystem<ExpiryConfig> = defineSystem({
  name: 'inventory',
  title: 'reservations that never oversell the stock',
  secrets: false,
  original: ORIGINAL,
  claim: CLAIM,
  mechanisms: { clockErrorMicros: CLOCK_ERROR_MICROS },
  variants: VARIANTS,
  experiments: EXPERIMENTS,
  shares: LARGE_MODEL_SHARES,
  conditions: [
    { name: 'divided stock', without: 'every item has one counter', settings: { shards: 1 } },
    { name: 'several locks', without: 'one lock guards all counters', settings: { stripes: 1 } },
  ],
  phases: PHASES,
  faultTargets: (kind, topology) => storeFaultTargets(kind, topology, isDiskDamage(kind)),
  drawTopology,
  drawSettings: (random) => ({
    stripes: random.pick([3, 6]),
    shards: random.pick([2, 3]),
    flashLifeMicros: random.pick([500_000, 900_000, 1_500_000]),
    shortTimeoutMicros: random.pick([250_000, 250_000, CLIENT_TIMEOUT_MICROS]),
    lockLeaseMicros: random.percent(25) ? SHORT_LOCK_LEASE_MICROS : LOCK_LEASE_MICROS,
  }),
  settingRanges: {
    stripes: [1, 1_024],
    shards: [1, 20],
    // The final reads wait only for the lifetime of an ordinary reservation.
    flashLifeMicros: [100_000, LIFE_MICROS],
    shortTimeoutMicros: [1_000, 4_000_000],
    // The lock of a failed shop must expire in time for overdue reservations to be returned.
    lockLeaseMicros: [10_000, 1_000_000],
  },
  supports: ({ topology }) => hasRoles(topology, [prefixRole('stock-'), prefixRole('shop-'), prefixRole(SPARE, 0)]),
  covers({ topology, settings }) {
    const isSpread = new Set(topology.servers.map(({ region }) => region)).size > 1;
    if (isSpread && Number(settings['shards']) > MAX_SPREAD_SHARDS)
      return `across regions, an order cannot gather units from more than ${MAX_SPREAD_SHARDS} shards before its timeout`;
    return true;
  },
  workload: WORKLOAD,
  build: buildInventory,
});

function buildInventory(simulation: Simulation, plan: SystemPlan, expiry: ExpiryConfig): void {
  const { topology, settings, operations } = plan;
  requirePromisedLimits(plan);
  const catalogue = Catalogue.of(itemsOf(operations), settings);
  const defaults = { shortTimeoutMicros: CLIENT_TIMEOUT_MICROS, lockLeaseMicros: LOCK_LEASE_MICROS };
  const { shortTimeoutMicros, lockLeaseMicros } = numericSettings(['shortTimeoutMicros', 'lockLeaseMicros'], {
    ...defaults,
    ...settings,
  });
  const stores = topology.servers.filter(({ votes }) => votes).map(({ name }) => name);
  const names = topology.servers.map(({ name }) => name);
  const spares = names.filter((name) => name.startsWith(SPARE));
  const shops = names.filter((name) => !stores.includes(name) && !spares.includes(name));
  const config = { stores, shops, spares, catalogue, lockLeaseMicros, ...expiry };
  for (const { name, votes, ...place } of topology.servers)
    simulation.addNode(name, place, 'server', (host) => new (votes ? StockServer : ShopServer)({ host, ...config }));
  addClients(simulation, plan, (host, { home }) => {
    return new Customer({ host, shops: [home, ...shops.filter((shop) => shop !== home)], shortTimeoutMicros });
  });
}
