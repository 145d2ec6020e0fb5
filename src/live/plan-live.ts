import { drawFault, type FaultField } from '../nemesis/draw-fault.ts';
import type { Interval } from '../nemesis/fault-definition.ts';
import { definitionOf, type Fault } from '../nemesis/faults/catalogue.ts';
import { drawGrudge, separate } from '../nemesis/faults/partition.ts';
import { followScript, StepError, stepOf } from '../nemesis/follow-script.ts';
import type { PartitionShape } from '../nemesis/partition-shapes.ts';
import type { Scenario, Step } from '../nemesis/scenario.generated.ts';
import { topologyOf } from '../service/harness/system-of.ts';
import { hostsOf } from '../service/harness/test-definition.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import { Random } from '../workloads/random.ts';
import { CLIENTS, LIVE_KINDS, LIVE_ONLY_KINDS, type LiveKind, liveKindOf, plannedKindOf } from './fault-kinds.ts';
import type { LivePlan } from './live-run.ts';
import type { LiveTest } from './live-test.ts';

export interface PlanOptions {
  readonly seed: number;
  /** Duration of the workload. Default: 45 seconds, or as long as the scenario or one fault of each kind takes. */
  readonly durationMillis?: number | undefined;
  /** Default: those of the test's `faults` that live runs have. Leave out those that `unsupportedFaults` names. */
  readonly faults?: readonly LiveKind[] | undefined;
  /** Replaces `faults`. Its times are real. `servers` may name hosts, roles, and in a partition `clients`. */
  readonly scenario?: Scenario | undefined;
}

const DEFAULTS = { durationMillis: 45_000, faultMillis: 2_000, paceMillis: 20 };
const SLOW_SYNC_MICROS = 500_000;
/** Ranges from shorter than any timeout to longer than any lease. */
const CLOCK_OFFSETS_SECONDS: readonly number[] = [-3_600, -60, -1, 1, 60, 3_600];
/** The first two also apply to two hosts. */
const CLUSTER_SHAPES: readonly PartitionShape[] = ['random-node', 'one-way', 'halves', 'majorities-ring', 'bridge'];

/**
 * Plans a live run: one fault at a time, each followed by a pause. Every kind occurs before any is repeated, and so does
 * every target of a kind.
 *
 * @throws StepError for a step of the scenario that is invalid or impossible
 */
export function planLive(test: LiveTest, options: PlanOptions): LivePlan {
  const { seed, scenario, faults: kinds = LIVE_KINDS.filter((kind) => test.faults.includes(kind)) } = options;
  const { durationMillis, faultMillis, paceMillis } = { ...DEFAULTS, ...test.live };
  const random = new Random(`${test.name}/${seed}/live faults`);
  const gapMicros = 500 * faultMillis;
  const givenMicros = options.durationMillis === undefined ? undefined : 1000 * options.durationMillis;
  const field = fieldOf(test, givenMicros ?? Infinity);
  const scripted = scenario && followScenario(test, random, scenario, field);
  const neededMicros = scripted
    ? Math.max(0, ...scripted.map((fault) => fault.atMicros + fault.durationMicros)) + gapMicros
    : (3 * kinds.length + 1) * gapMicros;
  const durationMicros = givenMicros ?? Math.max(1000 * durationMillis, neededMicros);
  return {
    format: 'capcheck-plan/1',
    system: test.name,
    variant: null,
    seed,
    preset: scenario === undefined && kinds.length > 0 ? 'live' : 'none',
    pastContract: null,
    ...(scenario !== undefined && { scenario }),
    topology: field.topology,
    settings: {},
    operations: [],
    faults: scripted ?? drawSchedule(test, random, kinds, gapMicros, { ...field, healMicros: durationMicros }),
    live: { setting: test.setting, durationMicros, paceMicros: 1000 * paceMillis },
  };
}

function fieldOf(test: LiveTest, healMicros: number): FaultField {
  const hostsOfAll = (roles: readonly string[]): readonly string[] => roles.flatMap((role) => hostsOf(test, role));
  const roles = Object.keys(test.nodes);
  // Replies come from the second role of a link.
  const networkRoles = test.live.links?.map(([, to]) => to) ?? roles;
  const targetRoles = test.targets.length > 0 ? test.targets : roles;
  return {
    contract: { faults: [], clockOffsetMicros: 60_000_000, clockDriftPpm: 0, disksLost: 0, settleMicros: 0 },
    topology: topologyOf(test),
    healMicros,
    customFaults: LIVE_ONLY_KINDS.map((kind) => ({ kind: `custom-${kind}`, begin: () => undefined })),
    targetsOf: (kind) =>
      hostsOfAll(['network', 'messages'].includes(definitionOf(kind).group) ? networkRoles : targetRoles),
  };
}

function followScenario(test: LiveTest, random: Random, scenario: Scenario, field: FaultField): readonly Fault[] {
  const expand = (name: string): readonly string[] => (Object.hasOwn(test.nodes, name) ? hostsOf(test, name) : [name]);
  const steps = scenario.steps.map((step, i): Step => {
    const kind = LIVE_KINDS.find((known) => known === step.fault) ?? liveKindOf(step.fault);
    if (kind === undefined)
      throw new StepError(i, 'fault', new UnknownNameError('live fault', step.fault, LIVE_KINDS).message);
    const { target } = step;
    const isNamed = typeof target === 'object' && 'servers' in target;
    const named = isNamed && { target: { servers: target.servers.flatMap(expand) } };
    return { ...step, fault: plannedKindOf(kind), ...named } as Step;
  });
  // A partition that names the clients cuts them off from the other servers of the step, or from all if it names none.
  const sideOf = ({ fault, target }: Step): readonly string[] | undefined =>
    fault === 'partition' && typeof target === 'object' && 'servers' in target && target.servers.includes(CLIENTS)
      ? target.servers.filter((name) => name !== CLIENTS)
      : undefined;
  const everyHost = field.topology.servers.map(({ name }) => name);
  const sides = steps.map((step) => (sideOf(step)?.length === 0 ? everyHost : sideOf(step)));
  const plain = steps.map((step, i) => (sides[i] ? ({ ...step, target: { servers: sides[i] } } as Step) : step));
  return followScript(random, plain, field).map((fault) => {
    const side = sides[stepOf(fault)];
    return side === undefined ? fault : { ...fault, deaf: separate([[CLIENTS], side]) };
  });
}

function drawSchedule(
  test: LiveTest,
  random: Random,
  kinds: readonly LiveKind[],
  gapMicros: number,
  field: FaultField,
): readonly Fault[] {
  const draws = new Map(kinds.map((kind) => [kind, drawerOf(test, random.stream(kind), kind, field)]));
  const faults: Fault[] = [];
  let atMicros = gapMicros;
  for (let round = kinds; round.length > 0; round = round.filter((kind) => kind !== 'fail-over'))
    for (const kind of random.shuffle(round)) {
      // Neither leaves anything running that could notice a longer duration.
      const durationMicros = kind === 'reset' || kind === 'power-loss' ? Math.round(gapMicros / 4) : 2 * gapMicros;
      if (atMicros + durationMicros >= field.healMicros) return faults;
      faults.push(draws.get(kind)!({ id: faults.length + 1, atMicros, durationMicros }));
      atMicros += 3 * gapMicros;
    }
  return faults;
}

/** Draws the faults of one kind. If the test can find its leader, the first of them and every second one hit it. */
function drawerOf(test: LiveTest, random: Random, kind: LiveKind, field: FaultField): (interval: Interval) => Fault {
  const planned = plannedKindOf(kind);
  const eligible = field.targetsOf(planned);
  const hasLeader = Object.keys(test.nodes).some(
    (role) => test.nodes[role]!.live?.leader !== undefined && eligible.includes(hostsOf(test, role)[0]!),
  );
  const nextHost = inTurn(random, eligible);
  const nextPartition = inTurn(random, partitionsOf(test, random, field));
  let count = 0;
  return (interval) => {
    const isAtLeader = hasLeader && count++ % 2 === 0;
    if (kind === 'partition') {
      const isolatesLeader = isAtLeader && test.live.links === undefined;
      return { kind, ...interval, ...(isolatesLeader ? { shape: 'primaries', deaf: {} } : nextPartition()()) };
    }
    const fault = drawFault(random, planned, interval, { scopes: ['node'], shapes: [] }, field);
    // Replicas hide the loss of unsynced writes, unless all of them lose power at once.
    if (kind === 'power-loss') return { ...fault, targets: eligible } as Fault;
    const takesLeader = definitionOf(planned).fields['targets'] === 'targets';
    return {
      ...fault,
      targets: kind === 'fail-over' || (isAtLeader && takesLeader) ? 'primaries' : [nextHost()],
      ...(kind === 'slow-disk' && { micros: SLOW_SYNC_MICROS }),
      ...(kind === 'clock-offset' && { amount: random.pick(CLOCK_OFFSETS_SECONDS) * 1_000_000 }),
    } as Fault;
  };
}

type Partition = Pick<Extract<Fault, { kind: 'partition' }>, 'shape' | 'deaf'>;

/**
 * The ways to partition a test. Clients reach both sides, unless their own link is cut. That link is left alone in a
 * cluster of one role, where it would only waste time.
 */
function partitionsOf(test: LiveTest, random: Random, { topology }: FaultField): readonly (() => Partition)[] {
  const sideOf = (role: string): readonly string[] => (role === CLIENTS ? [CLIENTS] : hostsOf(test, role));
  const cut = (host: string, others: readonly string[], shape: PartitionShape = 'random-node'): (() => Partition) => {
    const deaf = separate([[host], others.filter((other) => other !== host)]);
    return () => ({ shape, deaf });
  };
  const { links } = test.live;
  if (links !== undefined)
    return links.flatMap(([from, to]) => sideOf(to).map((host) => cut(host, sideOf(from), 'link')));
  const hosts = topology.servers.map(({ name }) => name);
  const drawn = (shape: PartitionShape) => (): Partition => ({ shape, deaf: drawGrudge(random, shape, topology) });
  const isCluster = hosts.length > 1 && Object.keys(test.nodes).length === 1;
  if (isCluster) return (hosts.length > 2 ? CLUSTER_SHAPES : CLUSTER_SHAPES.slice(0, 2)).map(drawn);
  const homes = [...new Set(topology.clients.map(({ home }) => home))];
  return [
    ...(hosts.length > 1 ? [...hosts.map((host) => cut(host, hosts)), drawn('one-way')] : []),
    () => cut(random.pick(homes), [CLIENTS], 'link')(),
  ];
}

/** Yields the items in random order, each once before any is repeated. */
function inTurn<T>(random: Random, items: readonly T[]): () => T {
  let left: T[] = [];
  return () => {
    if (left.length === 0) left = random.shuffle(items);
    return left.pop()!;
  };
}
