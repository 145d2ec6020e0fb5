import { recordedGrudge } from '../../history/fault-intervals.ts';
import type { Link } from '../../simulation/network.ts';
import type { Node } from '../../simulation/node.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Topology } from '../../simulation/topology.ts';
import type { TracedCut } from '../../simulation/trace.ts';
import type { Random } from '../../workloads/random.ts';
import { type FaultDefinition, needsEvent, type RecordedFault } from '../fault-definition.ts';
import { CLIENTS, type Grudge, type PartitionShape } from '../partition-shapes.ts';
import { clientsOf, namesOf, primariesOf } from '../targets.ts';

export const NO_LINK_CUT = 'no link was cut, since all servers were on one side';

/**
 * Cuts links between servers. Clients are cut off together with their local server. Some shapes are special:
 * - `primaries` has an empty grudge. The primaries are found and isolated when the fault begins.
 * - `swizzle` cuts one link of one server. When it begins, the first primary takes that server's place.
 * - `replicas` cuts one server (a primary, if any) off from the rest of its quorum. Other nodes reach both sides. A
 *   lasting fault may cut only some of those links, or one direction.
 * - `link` cuts one link between two voters, in one or both directions.
 */
export const PARTITION: FaultDefinition<'partition', { shape: 'shape'; grudge: 'grudge' }> = {
  kind: 'partition',
  effects: ['cut'],
  nouns: ['partition', 'partitions'],
  action: 'some servers receive nothing from some others; clients are cut off with their local server',
  frequency: 'common',
  group: 'network',
  fields: { shape: 'shape', grudge: 'grudge' },
  draw({ random, shapes, topology }) {
    const shape = random.pick(shapes);
    return { shape, grudge: drawGrudge(random, shape, topology) };
  },
  begin(simulation, { shape, grudge: planned }) {
    const grudge = resolveGrudge(simulation, shape, planned);
    const whyMissed = Object.values(grudge).flat().length > 0 ? undefined : NO_LINK_CUT;
    return { resolved: { shape, grudge }, whyMissed, heal: cutLinks(simulation, grudge) };
  },
  describe: (fault) =>
    `Partition (${String(fault.resolved['shape'])}): ${grudgeText(recordedGrudge(fault.resolved), fault)}.`,
};

/**
 * Cuts the targets off from some other servers, while clients still reach everyone. A deposed leader then keeps getting
 * requests. With `isOneWay`, the targets still hear the others.
 */
export const SERVER_PARTITION: FaultDefinition<
  'server-partition',
  { targets: 'names'; others: 'names'; isOneWay: 'optionalFlag' }
> = {
  kind: 'server-partition',
  effects: ['cut-servers'],
  nouns: ['partition between servers', 'partitions between servers'],
  action:
    'some servers are cut off from some others, but not from clients ([at an event](scenarios.md#faults-at-events))',
  frequency: 'at-events',
  group: 'network',
  allowedBy: ['partition'],
  fields: { targets: 'names', others: 'names', isOneWay: 'optionalFlag' },
  draw: needsEvent,
  begin(simulation, { targets, others, isOneWay }) {
    const outwards = targets.flatMap((target) => others.map((other) => [target, other] as const));
    const cuts = isOneWay ? outwards : [...outwards, ...outwards.map(([from, to]) => [to, from] as const)];
    return { resolved: { targets, others, ...(isOneWay && { isOneWay }) }, heal: cutEach(simulation, cuts) };
  },
  describe({ who, servers, resolved }) {
    const others = servers(resolved['others'] as readonly string[]);
    const cut = resolved['isOneWay'] ? `nothing from ${who} reaches ${others}` : `${who} cut off from ${others}`;
    return `Partition: ${cut}. Clients reach all servers.`;
  },
};

/** Whether partitions of a shape cut any link in a topology. */
export function canCutLinks(shape: PartitionShape, { servers }: Topology): boolean {
  if (shape === 'zone' || shape === 'region') return new Set(servers.map((server) => server[shape])).size > 1;
  if (shape === 'replicas') return replicatedVoters(servers).length > 0;
  if (shape === 'link') return servers.filter(({ votes }) => votes).length > 1;
  const needsThree = ['bridge', 'majorities-ring', 'majorities-ring-stochastic'].includes(shape);
  return servers.length >= (needsThree ? 3 : 2);
}

function replicatedVoters(servers: Topology['servers']): Topology['servers'] {
  const voters = servers.filter(({ votes }) => votes);
  return voters.filter((one) => voters.some((other) => other !== one && other.quorum === one.quorum));
}

/** Generates a partition's grudge. It is empty for shapes that depend on who is primary when the fault begins. */
export function drawGrudge(random: Random, shape: PartitionShape, topology: Topology): Grudge {
  const names = random.shuffle(topology.servers.map((server) => server.name));
  const half = names.length >> 1;
  switch (shape) {
    case 'primaries':
    case 'swizzle':
      return {};
    case 'halves':
      return separate([names.slice(0, half), names.slice(half)]);
    case 'random-node':
      return separate([names.slice(0, 1), names.slice(1)]);
    case 'bisect': {
      const inOrder = topology.servers.map((server) => server.name);
      return separate([inOrder.slice(0, half), inOrder.slice(half)]);
    }
    case 'minority-third': {
      const third = Math.max(1, Math.floor((names.length - 1) / 3));
      return separate([names.slice(0, third), names.slice(third)]);
    }
    case 'zone':
    case 'region': {
      const chosen = random.pick(topology.servers)[shape];
      const inside = topology.servers.filter((server) => server[shape] === chosen).map((server) => server.name);
      return separate([inside, names.filter((name) => !inside.includes(name))]);
    }
    case 'replicas': {
      const voters = replicatedVoters(topology.servers);
      if (voters.length === 0) return {};
      const { quorum } = random.pick(voters);
      const members = random.shuffle(voters.filter((server) => server.quorum === quorum));
      const [victim, ...others] = members.map(({ name }) => name);
      return victim === undefined ? {} : separate([[victim], others]);
    }
    case 'link': {
      const [one, other] = names.filter((name) => topology.servers.some((it) => it.name === name && it.votes));
      if (one === undefined || other === undefined) return {};
      return random.percent(50) ? { [one]: [other] } : separate([[one], [other]]);
    }
    case 'bridge': {
      const [bridge, ...others] = names;
      const grudge = { ...separate([others.slice(0, half), others.slice(half)]) };
      if (bridge !== undefined) delete grudge[bridge];
      return grudge;
    }
    case 'majorities-ring':
      return ring(names);
    case 'majorities-ring-stochastic':
      return stochasticRing(random, names);
    case 'one-way': {
      const left = names.slice(0, half);
      const right = names.slice(half);
      return Object.fromEntries(left.map((name) => [name, right]));
    }
  }
}

/** A grudge that cuts all links between different components. */
export function separate(components: readonly (readonly string[])[]): Grudge {
  return Object.fromEntries(
    components.flatMap((component) =>
      component.map((name) => [name, components.filter((other) => other !== component).flat()]),
    ),
  );
}

/** Every server receives from a different majority, with itself in the middle (Jepsen's perfect majorities ring). */
function ring(names: readonly string[]): Grudge {
  const count = names.length;
  const majority = (count >> 1) + 1;
  const before = majority >> 1;
  const isHeard = (listener: number, other: number): boolean => (other - listener + before + count) % count < majority;
  return Object.fromEntries(names.map((name, at) => [name, names.filter((_, other) => !isHeard(at, other))]));
}

/**
 * Adds random links between the least-connected servers until each hears from a majority (Jepsen's stochastic
 * majorities ring, for clusters of any size).
 */
function stochasticRing(random: Random, names: readonly string[]): Grudge {
  const majority = (names.length >> 1) + 1;
  const heard = new Map(names.map((name) => [name, new Set([name])]));
  const degreeOf = (name: string): number => heard.get(name)?.size ?? 0;
  for (;;) {
    const [poorest, ...others] = random.shuffle(names).sort((a, b) => degreeOf(a) - degreeOf(b));
    if (poorest === undefined || degreeOf(poorest) >= majority) break;
    const next = others.find((name) => heard.get(poorest)?.has(name) === false) ?? poorest;
    heard.get(poorest)?.add(next);
    heard.get(next)?.add(poorest);
  }
  return Object.fromEntries(
    names.map((name) => [name, names.filter((other) => heard.get(name)?.has(other) === false)]),
  );
}

const ALL_CUT_WITHIN_MICROS = 100_000;

/**
 * Generates a swizzle (FoundationDB's swizzle-clogging): a server's links fail one by one, and then heal in a different
 * order. Each link is a separate fault. The server is isolated for about a second, long enough for others to take over,
 * and then reaches some servers before others.
 */
export function drawSwizzle<F extends { id: number; atMicros: number }>(
  random: Random,
  fault: F,
  topology: Topology,
): (F & { readonly durationMicros: number; readonly grudge: Grudge })[] {
  const [victim, ...others] = random.shuffle(topology.servers.map(({ name }) => name));
  if (victim === undefined) return [];
  const stepMicros = random.between(200_000, 1_000_000);
  let backMicros = random.between(700_000, 1_500_000);
  return others.map((other, i) => {
    const lateMicros = random.below(ALL_CUT_WITHIN_MICROS);
    const durationMicros = backMicros - lateMicros;
    backMicros += random.below(stepMicros);
    return {
      ...fault,
      id: fault.id + i,
      atMicros: fault.atMicros + lateMicros,
      durationMicros,
      grudge: { [victim]: [other], [other]: [victim] },
    };
  });
}

/** Cuts the links of a grudge. Returns a function that restores them. */
export function cutLinks(simulation: Simulation, grudge: Grudge): () => void {
  const cuts = Object.entries(grudge).flatMap(([to, unheard]) => {
    const receivers = withClients(simulation, to);
    const senders = unheard.flatMap((from) => withClients(simulation, from));
    return receivers.flatMap((receiver) => senders.map((sender) => [sender, receiver] as const));
  });
  return cutEach(simulation, cuts);
}

function cutEach({ kernel }: Simulation, links: readonly Link[]): () => void {
  const cut: TracedCut = { links, fromMicros: kernel.nowMicros };
  kernel.trace?.cuts.push(cut);
  for (const [from, to] of links) kernel.network.beginCut(from, to);
  return () => {
    cut.toMicros = kernel.nowMicros;
    for (const [from, to] of links) kernel.network.endCut(from, to);
  };
}

function resolveGrudge(simulation: Simulation, shape: PartitionShape, planned: Grudge): Grudge {
  if (shape === 'primaries') return isolate(simulation, primariesOf(simulation));
  if (shape === 'swizzle') return aimAtPrimary(simulation, planned);
  return shape === 'replicas' ? aimAtPrimary(simulation, planned, Object.keys(planned)) : planned;
}

/** A grudge that cuts off each of these servers from all others. */
export function isolate(simulation: Simulation, names: readonly string[]): Grudge {
  const servers = simulation.nodes.filter((node) => node.role === 'server').map((node) => node.name);
  return Object.fromEntries(
    servers.map((server) => [
      server,
      servers.filter((other) => other !== server && (names.includes(server) || names.includes(other))),
    ]),
  );
}

/** Swaps the planned server with the first primary among these servers. Does nothing if there is no primary. */
function aimAtPrimary(simulation: Simulation, planned: Grudge, among?: readonly string[]): Grudge {
  const [victim = ''] = Object.keys(planned);
  const isPrimary = ({ name, program }: Node): boolean =>
    program?.isPrimary?.() === true && (among === undefined || among.includes(name));
  const primary = simulation.nodes.find(isPrimary)?.name ?? victim;
  const inPlaceOf = (name: string): string => (name === victim ? primary : name === primary ? victim : name);
  return Object.fromEntries(Object.entries(planned).map(([to, unheard]) => [inPlaceOf(to), unheard.map(inPlaceOf)]));
}

function withClients(simulation: Simulation, server: string): readonly string[] {
  if (simulation.hasRemoteClients)
    return server === CLIENTS ? namesOf(clientsOf(simulation, simulation.nodes)) : [server];
  return [server, ...clientsOf(simulation, [simulation.nodeNamed(server)]).map(({ name }) => name)];
}

/** The grudge as text. Servers that are cut off from the same senders are listed together. */
export function grudgeText(value: unknown, { servers, serverCount }: Omit<RecordedFault, 'who' | 'resolved'>): string {
  const grudge = Object.entries<unknown>(Object(value)).sort(([a], [b]) => (a < b ? -1 : 1));
  const sides = Map.groupBy(
    grudge.filter(([, unheard]) => [unheard].flat().length > 0),
    ([, unheard]) => servers([unheard].flat().map(String).sort()),
  );
  // A scenario can put all servers on one side.
  if (sides.size === 0) return 'no links are cut';
  const cuts = [...sides].map(([senders, side]) => ({ senders, receivers: side.map(([name]) => name) }));
  const [first, second] = cuts;
  if (first !== undefined && cuts.length === 2 && second !== undefined && first.senders === servers(second.receivers)) {
    const isWhole = serverCount === undefined || grudge.length === serverCount;
    if (!isWhole) return `${servers(first.receivers)} cut off from ${first.senders}, both ways`;
    return `${servers(first.receivers)} on one side, ${first.senders} on the other`;
  }
  return cuts
    .map(({ receivers, senders }) => {
      return `${servers(receivers)} ${receivers.length > 1 ? 'hear' : 'hears'} nothing from ${senders}`;
    })
    .join('; ');
}
