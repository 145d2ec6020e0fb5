import { whyUnsupportedCluster } from '../../../src/definition/systems/look-up.ts';
import type { Cluster, System } from '../../../src/definition/systems/system.ts';
import { buildTopology, type PlannedServer, type Topology } from '../../../src/simulation/topology.ts';
import { Random } from '../../../src/workloads/random.ts';
import type { Change, Outline } from './outline.ts';

/** The system's usual cluster with each change that it supports, and its reasons for refusing the others. */
export function clusterOf(system: System, { seed, changes }: Outline): { cluster: Cluster; refusals: string[] } {
  const random = new Random(`cluster/${seed}`);
  let cluster: Cluster = { topology: system.drawTopology(random), settings: system.drawSettings(random) };
  const refusals: string[] = [];
  for (const change of changes) {
    const changed = apply(cluster, change);
    const refusal = whyUnsupportedCluster(system, changed);
    if (refusal === undefined) cluster = changed;
    else refusals.push(refusal);
  }
  return { cluster, refusals };
}

function apply({ topology, settings }: Cluster, change: Change): Cluster {
  if ('setting' in change) return { topology, settings: { ...settings, [change.setting]: change.value } };
  if ('clients' in change) return { topology: withNodes(topology, topology.servers, change.clients), settings };
  const servers = [...topology.servers];
  const index = change.server % servers.length;
  if (change.copies === 0) servers.splice(index, 1);
  for (let copy = 1; copy < change.copies; copy++)
    servers.splice(index + copy, 0, { ...servers[index]!, name: unusedName(servers[index]!.name, servers) });
  return { topology: withNodes(topology, servers), settings };
}

/** A name of the same pattern, since models derive roles from names: `db-4` for `db-1`, and `cells-1d` for `cells-1a`. */
function unusedName(name: string, servers: readonly PlannedServer[]): string {
  if (!servers.some((server) => server.name === name)) return name;
  const next = /\d[a-y]$/.test(name)
    ? name.replace(/.$/, (letter) => String.fromCodePoint(letter.codePointAt(0)! + 1))
    : name.replace(/\d+(?=\D*$)/, (number) => String(Number(number) + 1));
  return unusedName(next === name ? `${name}-2` : next, servers);
}

/** Spreads the numbered clients over the servers that had some. Others, such as an administrator, stay. */
function withNodes(topology: Topology, servers: readonly PlannedServer[], count?: number): Topology {
  const homes = servers.filter(({ name }) => topology.clients.some(({ home }) => home === name));
  if (homes.length === 0) return topology;
  const special = topology.clients
    .filter(({ name }) => !/^c\d+$/.test(name))
    .map((client) => (homes.some(({ name }) => name === client.home) ? client : { ...client, home: homes[0]!.name }));
  const { clients } = buildTopology(servers, { homes, clients: count ?? topology.clients.length - special.length });
  // Where a client's quorum is not that of its local server, it gets one of a former client there.
  const withQuorums = clients.map((client, i) => {
    const former = topology.clients.filter(({ home }) => home === client.home);
    const { quorum } = former[Math.floor(i / homes.length) % former.length]!;
    return quorum === undefined ? client : { ...client, quorum };
  });
  return { servers, clients: [...withQuorums, ...special] };
}
