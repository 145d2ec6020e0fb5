import { drawAllButSpares, PARTITION_2016 } from 'capcheck/unstable/parts';
import { type DefinedSystem, defineSystem } from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { PhoneClient } from './clients/client.ts';
import { ORIGINAL } from './original.ts';
import { type Config, DEFAULT_CONFIG, readConfig } from './servers/config.ts';
import { RingpopServer } from './servers/server.ts';
import { SETTING_RANGES, supports, TRIP_STORE } from './supported-clusters.ts';
import { CELLS, drawTopology, PHASES, WORKLOAD } from './workload.ts';
import { DOUBLE_DISPATCH_2010 } from './incidents/double-dispatch-2010.ts';
import { VARIANTS } from './variants.ts';

/** These faults never target the trip store, because its leases depend on a bounded clock error. */
const CLOCK_FAULTS: readonly string[] = ['clock-offset', 'clock-drift', 'clock-jump', 'clock-rates', 'leap-second'];

/**
 * Uber's dispatch on ringpop: a gossip-based ring finds nearby drivers, and a store with conditional writes assigns
 * them.
 */
export const RINGPOP: DefinedSystem<Partial<Config>> = defineSystem({
  name: 'ringpop',
  title: 'dispatch on gossip membership; one trip per driver at a time',
  original: ORIGINAL,
  claim: CLAIM,
  variants: VARIANTS,
  tourVariants: ['hash-per-process'],
  incidents: [DOUBLE_DISPATCH_2010, PARTITION_2016],
  phases: PHASES,
  faultTargets(kind, { servers }) {
    const eligible = (votes: boolean): boolean =>
      CLOCK_FAULTS.includes(kind) ? !votes : votes || kind !== 'disk-loss';
    return servers.filter(({ votes }) => eligible(votes)).map(({ name }) => name);
  },
  drawCore: (random, topology) => drawAllButSpares(random, topology, [TRIP_STORE]),
  drawTopology,
  drawSettings: () => ({ ...DEFAULT_CONFIG }),
  settingRanges: SETTING_RANGES,
  supports,
  workload: WORKLOAD,
  server(host, { topology, settings, servers: nodes, mechanisms }) {
    const stores = topology.servers.filter(({ votes }) => votes).map(({ name }) => name);
    return new RingpopServer({ host, config: { ...readConfig(settings), ...mechanisms }, nodes, stores, cells: CELLS });
  },
  client: (host, { settings, servers }) => new PhoneClient({ host, config: readConfig(settings), nodes: servers }),
});
