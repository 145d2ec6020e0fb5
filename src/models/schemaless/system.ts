import { drawAllButSpares, hasRoles, prefixRole, type Role, singleRole } from 'capcheck/unstable/parts';
import {
  type DefinedSystem,
  defineSystem,
  isDiskDamage,
  numericSettings,
  type Topology,
} from 'capcheck/unstable/simulation';
import { CLAIM } from './claim.ts';
import { TripService } from './clients/client.ts';
import { Layout, ShardMap } from './servers/layout.ts';
import { StorageServer } from './servers/storage-server.ts';
import { TriggerRunner } from './servers/triggers.ts';
import { Worker } from './servers/worker.ts';
import { VARIANTS } from './variants.ts';
import { clustersOf, drawTopology, PHASES, TRIGGERS, WORKLOAD } from './workload.ts';

/** Immutable cells over sharded databases, with buffered writes, triggers and indexes. */
export const SCHEMALESS: DefinedSystem = defineSystem({
  name: 'schemaless',
  title: 'immutable cells, buffered while their leader is unreachable',
  claim: CLAIM,
  variants: VARIANTS,
  phases: PHASES,
  upgrade: { by: 'restart', canRollBack: true },
  faultTargets(kind, { servers }) {
    const isOfStorage = isDiskDamage(kind) || kind === 'rolling-upgrade';
    return servers.filter(({ votes }) => votes || !isOfStorage).map(({ name }) => name);
  },
  drawCore: (random, topology) => drawAllButSpares(random, topology, rolesOf(topology)),
  drawTopology,
  drawSettings: (random) => ({ shards: random.pick([4, 8]) }),
  settingRanges: { shards: [1, 4_096] },
  supports({ topology }) {
    if (clustersOf(topology).length < 2) return 'it needs two clusters, since each write is buffered in another one';
    return hasRoles(topology, rolesOf(topology));
  },
  workload: WORKLOAD,
  server(host, { topology, settings }) {
    const clusters = clustersOf(topology);
    const { shards } = numericSettings(['shards'], settings);
    const map = new ShardMap({ host, layout: new Layout({ clusters, shards }) });
    const cluster = clusters.findIndex((members) => members.includes(host.name));
    if (cluster >= 0) return new StorageServer({ host, map, cluster });
    return host.name === TRIGGERS ? new TriggerRunner({ host, map }) : new Worker({ host, map });
  },
  client(host, { servers }) {
    const workers = servers.filter((name) => name.startsWith('worker'));
    return new TripService({ host, workers });
  },
});

/** A commit needs two servers of a cluster. */
function rolesOf(topology: Topology): readonly Role[] {
  const clusters = clustersOf(topology).map(([first = '']) => prefixRole(first.slice(0, -1), 2));
  return [prefixRole('worker'), ...clusters, singleRole(TRIGGERS)];
}
