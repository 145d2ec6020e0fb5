import { eventsIn, type Plan } from '../../definition/plan.ts';
import { scalarsOf } from '../../history/mentions.ts';
import type { Topology } from '../../simulation/topology.ts';
import { withoutServer } from './faults.ts';
import { dropInChunks, type Droppable, type Pass, tryEach } from './pass.ts';

/** Minimum number of voters in a shrunk cluster. With fewer, a majority is trivial. */
const MIN_VOTERS = 3;

const IDLE_CLIENTS: Droppable<string> = {
  itemsOf: ({ plan }) => {
    const busy = new Set([
      ...plan.operations.map(({ client }) => client),
      ...eventsIn(plan).flatMap(({ node, to }) => [node, to]),
    ]);
    const idle = plan.topology.clients.map(({ name }) => name).filter((name) => !busy.has(name));
    return idle.length < plan.topology.clients.length ? idle : idle.slice(1);
  },
  without: ({ plan }, dropped) => {
    const clients = plan.topology.clients.filter(({ name }) => !dropped.has(name));
    return { ...plan, topology: { ...plan.topology, clients }, ...prioritiesWithout(plan, dropped) };
  },
};

/** Drops clients without operations, but keeps at least one client. */
export const dropIdleClients: Pass = { name: 'idle clients', begin: dropInChunks(IDLE_CLIENTS) };

/** Like `dropIdleClients`, but in a single attempt. */
export const dropAllIdleClients: Pass = {
  name: 'idle clients',
  begin: tryEach((best) => {
    const idle = IDLE_CLIENTS.itemsOf(best);
    // A case is invalid if one of its faults names a missing node.
    const named = new Set(scalarsOf(best.plan.faults).map(({ text }) => text));
    return [IDLE_CLIENTS.without(best, new Set(idle.filter((name) => !named.has(name))))];
  }),
};

/**
 * Drops servers, beginning with the last. Their clients move to the first remaining server that had a local client in the
 * `original` topology, since other servers may not serve clients at all.
 *
 * @param onlyLast see `Capabilities.needsConsecutiveServers`
 */
export function dropServers(original: Topology, onlyLast = false): Pass {
  const homes = new Set(original.clients.map(({ home }) => home));
  return {
    name: 'servers',
    begin: tryEach(({ plan }) =>
      plan.topology.servers
        .slice(onlyLast ? -1 : 0)
        .toReversed()
        .flatMap(({ name }) => planWithoutServer(plan, name, homes))
        .filter(({ topology }) => topology.servers.filter(({ votes }) => votes).length >= MIN_VOTERS),
    ),
  };
}

function planWithoutServer(plan: Plan, gone: string, homes: ReadonlySet<string>): readonly Plan[] {
  const servers = plan.topology.servers.filter(({ name }) => name !== gone);
  const first = servers.find(({ name }) => homes.has(name));
  const isNeeded = plan.operations.some(({ value, when }) => [value, when?.node, when?.to].includes(gone));
  if (first === undefined || isNeeded) return [];
  const { rack, zone, region, quorum } = first;
  const place = { home: first.name, rack, zone, region, ...(quorum !== undefined && { quorum }) };
  const clients = plan.topology.clients.map((client) =>
    client.home === gone ? { name: client.name, ...place } : client,
  );
  const faults = plan.faults.flatMap((fault) => withoutServer(fault, gone) ?? []);
  const core = plan.core?.filter((name) => name !== gone);
  const fewer = prioritiesWithout(plan, new Set([gone]));
  const smaller = { ...plan, topology: { ...plan.topology, servers, clients }, faults, ...fewer };
  const next = core === undefined ? smaller : { ...smaller, core };
  // Don't shrink the servers that heal to a minority. That breaks liveness too, but is outside every fault model and
  // would hide the original cause.
  return isCoreMajority(plan) && !isCoreMajority(next) ? [] : [next];
}

/** Whether the servers that heal are a majority of the voters of each quorum. */
function isCoreMajority({ core, topology }: Plan): boolean {
  const voters = topology.servers.filter(({ votes }) => votes);
  return [...Map.groupBy(voters, ({ quorum }) => quorum).values()].every(
    (members) => 2 * members.filter(({ name }) => core?.includes(name) ?? true).length > members.length,
  );
}

/** The priorities without changes that name removed nodes. */
function prioritiesWithout({ priorities }: Plan, gone: ReadonlySet<string>): Pick<Plan, 'priorities'> {
  if (priorities === undefined) return {};
  const changes = priorities.changes.filter(({ from, to }) => !gone.has(from) && !gone.has(to));
  return { priorities: { ...priorities, changes } };
}
