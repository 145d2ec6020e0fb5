// The forms that a lasting fault can take.
import type { PlannedServer } from '../../simulation/topology.ts';
import type { Random } from '../../workloads/random.ts';
import { drawMajority } from '../core.ts';
import { drawFault, type FaultField, isDrawable } from '../draw-fault.ts';
import type { Fault, FaultKind } from '../faults/catalogue.ts';
import { canCutLinks, drawGrudge, separate } from '../faults/partition.ts';
import type { Grudge, PartitionShape } from '../partition-shapes.ts';
import type { Lasting, OutageName } from '../preset.ts';
import type { Targets } from '../targets.ts';

/** The servers from which an outage is built. */
interface Cast {
  readonly random: Random;
  readonly field: FaultField;
  readonly victim: string;
  /** All other servers. */
  readonly others: readonly string[];
  /** The other members of the victim's quorum, in random order. */
  readonly peers: readonly string[];
  /** A set of servers that the system can do without. */
  readonly spare: readonly string[];
}

type Outage =
  | { readonly kind: 'crash' | 'pause' | 'stalled-disk'; readonly targets: Targets }
  | { readonly kind: 'partition'; readonly shape: PartitionShape; readonly grudge: Grudge };

const crash = (targets: Targets): Outage => ({ kind: 'crash', targets });
const cut = (shape: PartitionShape, grudge: Grudge): Outage => ({ kind: 'partition', shape, grudge });
const deaf = ({ victim, others }: Cast): Grudge => ({ [victim]: others });
const mute = ({ victim, others }: Cast): Grudge => Object.fromEntries(others.map((name) => [name, [victim]]));
const link = ({ victim, peers }: Cast): Grudge => separate([[victim], peers.slice(0, 1)]);

/** Most victims are voters, so without this the failover of clients would seldom be tested. Empty if all homes vote. */
function drawGateway({ random, field: { topology } }: Cast): readonly string[] {
  const gateways = topology.servers.filter(
    ({ name, votes }) => !votes && topology.clients.some(({ home }) => home === name),
  );
  return gateways.length === 0 ? [] : [random.stream('gateway').pick(gateways).name];
}

/** The shape `replicas` swaps the first server of its grudge with a primary among the others that it lists. */
function atPrimary({ victim, peers }: Cast, grudge: Grudge): Outage {
  return cut('replicas', Object.fromEntries([victim, ...peers].map((name) => [name, grudge[name] ?? []])));
}

const OUTAGES: Readonly<Record<OutageName, (cast: Cast) => Outage>> = {
  'crashed-server': ({ victim }) => crash([victim]),
  'crashed-peer': ({ peers }) => crash(peers.slice(0, 1)),
  'crashed-others': ({ others }) => crash(others),
  'crashed-cluster': ({ field }) => crash(field.targetsOf('crash')),
  'crashed-primaries': () => crash('primaries'),
  'crashed-spares': ({ spare }) => crash(spare),
  'crashed-gateway': (cast) => crash(drawGateway(cast)),
  'paused-server': ({ victim }) => ({ kind: 'pause', targets: [victim] }),
  'paused-spares': ({ spare }) => ({ kind: 'pause', targets: spare }),
  'stalled-spares': ({ spare }) => ({ kind: 'stalled-disk', targets: spare }),
  'isolated-server': ({ victim, others }) => cut('random-node', separate([[victim], others])),
  'isolated-primaries': () => cut('primaries', {}),
  'isolated-spares': ({ victim, others, spare }) =>
    cut('halves', separate([spare, [victim, ...others].filter((name) => !spare.includes(name))])),
  'scattered-spares': ({ victim, others, spare }) =>
    cut(
      'halves',
      separate([...spare.map((name) => [name]), [victim, ...others].filter((name) => !spare.includes(name))]),
    ),
  'isolated-region': ({ random, field: { topology } }) =>
    cut('region', canCutLinks('region', topology) ? drawGrudge(random.stream('region'), 'region', topology) : {}),
  halves: ({ random, field }) => cut('halves', drawGrudge(random, 'halves', field.topology)),
  'deaf-server': (cast) => cut('one-way', deaf(cast)),
  'mute-server': (cast) => cut('one-way', mute(cast)),
  'deaf-primary': (cast) => atPrimary(cast, { [cast.victim]: cast.peers }),
  'mute-primary': (cast) => atPrimary(cast, mute(cast)),
  'primary-link': (cast) => atPrimary(cast, link(cast)),
  'peer-link': (cast) => cut('link', link(cast)),
  'any-link': ({ random, victim, others }) => cut('link', separate([[victim], [random.pick(others)]])),
  'one-way-link': ({ random, victim, peers }) =>
    cut('link', random.percent(50) ? { [victim]: peers.slice(0, 1) } : { [peers[0]!]: [victim] }),
};

export const OUTAGE_NAMES: readonly string[] = Object.keys(OUTAGES);

function isOutageName(name: string): name is OutageName {
  return OUTAGE_NAMES.includes(name);
}

const VOTER_PERCENT = 70;

interface DrawnOutages {
  /** The server that the forms with one server hit. */
  readonly victim: string;
  /** Undefined if the system can have none of the forms. */
  readonly outer: Outage | Fault | undefined;
  readonly inside: Outage | Fault | undefined;
  /** For a permanent fault: the servers that heal. */
  readonly core: readonly string[] | undefined;
}

/** The lasting fault of a run, and the brief one inside it. The caller sets their times. */
export function drawOutages(random: Random, lasting: Lasting, field: FaultField, healMicros: number): DrawnOutages {
  const { outages, inside = [], isPermanent = false } = lasting;
  const cast = drawCast(random, field, isPermanent);
  const staying = isPermanent
    ? possibleOutages(outages.filter(isOutageName), cast).filter((one) => canStay(one, cast))
    : undefined;
  const outer = staying ?? possibleFaults(outages, cast, healMicros);
  const inner = possibleFaults(inside, cast, healMicros);
  const { repetition: turn = 0 } = field;
  const stays = staying?.[turn % outer.length];
  return {
    victim: cast.victim,
    outer: outer[turn % outer.length],
    // Shift the pairs in each round, so that all of them come up even if the lists have the same length.
    inside: inner[(Math.floor(turn / outer.length) + (turn % outer.length)) % inner.length],
    core: stays && coreDespite(stays, cast),
  };
}

function drawCast(random: Random, field: FaultField, isSpareOnly: boolean): Cast {
  const { topology } = field;
  const { servers } = topology;
  const core = field.drawCore?.() ?? drawMajority(random, topology, undefined);
  const spares = servers.filter(({ name }) => !core.includes(name));
  const voters = random.percent(VOTER_PERCENT) ? servers.filter(({ votes }) => votes) : [];
  const candidates = isSpareOnly ? spares : voters;
  const victim = random.pick(candidates.length > 0 ? candidates : servers);
  const others = servers.filter((server) => server !== victim);
  const peers = others.filter(({ votes, quorum }) => votes && quorum === victim.quorum);
  const namesOf = (some: readonly PlannedServer[]): readonly string[] => some.map(({ name }) => name);
  return {
    random,
    field,
    victim: victim.name,
    others: namesOf(others),
    peers: namesOf(random.shuffle(peers.length > 0 ? peers : others)),
    spare: namesOf(spares),
  };
}

/** Like `possibleOutages`, but a name may also be a kind of fault. That hits the victim, if it can. */
function possibleFaults(
  names: readonly (OutageName | FaultKind)[],
  cast: Cast,
  durationMicros: number,
): readonly (Outage | Fault)[] {
  const { random, field, victim } = cast;
  const interval = { id: 0, atMicros: 0, durationMicros };
  return names.flatMap((name): readonly (Outage | Fault)[] => {
    if (isOutageName(name)) return possibleOutages([name], cast);
    if (!isDrawable(name, field)) return [];
    const eligible = field.targetsOf(name);
    const aimed = { ...field, targetsOf: () => (eligible.includes(victim) ? [victim] : eligible) };
    return [drawFault(random, name, interval, { scopes: ['node'], shapes: ['random-node'] }, aimed)];
  });
}

/** The outages that the fault model allows, and that have an effect on this cluster. */
function possibleOutages(names: readonly OutageName[], cast: Cast): readonly Outage[] {
  const { field, others } = cast;
  if (others.length === 0) return [];
  return names
    .map((name): Outage => OUTAGES[name](cast))
    .filter((outage) => {
      if (!isDrawable(outage.kind, field)) return false;
      if (outage.kind === 'partition') return outage.shape === 'primaries' || cutsOf(outage.grudge).length > 0;
      const { kind, targets } = outage;
      return (
        targets === 'primaries' || (targets.length > 0 && targets.every((name) => field.targetsOf(kind).includes(name)))
      );
    });
}

/**
 * Whether an outage may be permanent: it must be confined to spare servers. A system with leaders also needs every link
 * of a voter eventually, because a follower learns only from its leader, who rightly stays while it has a majority.
 */
function canStay(outage: Outage, cast: Cast): boolean {
  const { spare, field } = cast;
  if (outage.kind !== 'partition')
    return outage.targets !== 'primaries' && outage.targets.every((name) => spare.includes(name));
  if (outage.shape === 'primaries' || outage.shape === 'replicas') return false;
  const cuts = cutsOf(outage.grudge);
  const hasVoter = field.topology.servers.some(({ name, votes }) => votes && cuts.flat().includes(name));
  if (outage.shape === 'link' && hasVoter && field.failoverMicros !== undefined) return false;
  return cuts.every((ends) => ends.some((name) => spare.includes(name)));
}

/** The servers that still work, and all reach each other, if an outage never ends. */
function coreDespite(outage: Outage, { victim, spare, field }: Cast): readonly string[] {
  const isOfVictim = outage.kind === 'partition' && cutsOf(outage.grudge).every((ends) => ends.includes(victim));
  const lost = outage.kind === 'partition' ? (isOfVictim ? [victim] : spare) : outage.targets;
  return field.topology.servers.map(({ name }) => name).filter((name) => !lost.includes(name));
}

function cutsOf(grudge: Grudge): readonly (readonly string[])[] {
  return Object.entries(grudge).flatMap(([to, unheard]) => unheard.map((from) => [to, from]));
}
