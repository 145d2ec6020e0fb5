import { type FaultKind, FAULTS, faultsOf, kindNamed } from './faults/catalogue.ts';
import type { Grudge, PartitionShape } from './partition-shapes.ts';
import type { Scenario, Step } from './scenario.generated.ts';
import type { Scope } from './targets.ts';

/** A fault preset: the kinds, targets and frequency of the faults in a run. */
export interface Preset {
  readonly name: string;
  readonly description: string;
  readonly kinds: readonly FaultKind[];
  /** Kinds that are enabled in a few runs only. All of them together would stop every system. */
  readonly rareKinds: readonly FaultKind[];
  readonly scopes: readonly Scope[];
  readonly shapes: readonly PartitionShape[];
  /** Fixed partitions, which occur besides those of `shapes`. Only for faults that take turns. */
  readonly cuts?: readonly Grudge[];
  /** Whether each run enables a random subset of the kinds (swarm testing, Groce et al., ISSTA 2012). */
  readonly isSwarm: boolean;
  /** Whether some seeds of a model have a storm instead. See `drawStorm`. */
  readonly hasStorms?: true;
  /** Whether faults come in episodes with time for work between them. `gapMicros` is then the shortest such time. */
  readonly hasEpisodes?: true;
  /** Whether the faults hit the first start of the services, with their migrations, instead of their operations. */
  readonly isColdStart?: true;
  /** Mean time between two faults of one kind. */
  readonly gapMicros: number;
  /** Minimum and maximum duration of a fault; by default, faults are short, medium or long. */
  readonly durationMicros?: readonly [min: number, max: number];
  /** Kinds on an independent schedule: each fault begins one gap after the previous one began, so they overlap. */
  readonly overlapping?: Partial<Record<FaultKind, Pick<Preset, 'gapMicros' | 'durationMicros'>>>;
  /** Whether only a core of the cluster heals, and faults on the other servers become permanent. */
  readonly healsCoreOnly?: true;
  /**
   * Share of the runs in which all faults of a kind hit the same servers. Some guarantees hold only if the others are
   * spared.
   */
  readonly recurringPercent?: number;
  /** A fixed script, instead of a drawn schedule. */
  readonly steps?: readonly Step[];
  /** Settings of the system that replace the drawn ones. */
  readonly settings?: Readonly<Record<string, number | boolean>>;
}

export const ALL_SHAPES: readonly PartitionShape[] = [
  'halves',
  'random-node',
  'majorities-ring',
  'bridge',
  'primaries',
  'one-way',
  'zone',
  'swizzle',
];

/** Shapes of the preset `split-brain` only. */
const MORE_SHAPES: readonly PartitionShape[] = ['bisect', 'minority-third', 'majorities-ring-stochastic', 'region'];

const kindsThatAre = (wanted: 'common' | 'rare'): readonly FaultKind[] =>
  FAULTS.filter(({ frequency }) => frequency === wanted).map(({ kind }) => kind);

/** The names of the built-in presets. */
export type PresetName =
  | 'none'
  | 'chaos-monkey'
  | 'latency-monkey'
  | 'chaos-gorilla'
  | 'chaos-kong'
  | 'doctor'
  | 'janitor'
  | 'conformity'
  | 'gameday'
  | 'leap-second'
  | 'split-brain'
  | 'swizzle'
  | 'flapping'
  | 'power-flicker'
  | 'loose-cables'
  | 'retry-storm'
  | 'foul-network'
  | 'core-heal'
  | 'everything'
  | 'startup';

/** All presets, in the order of their listing. */
export const PRESETS: readonly (Preset & { readonly name: PresetName })[] = [
  {
    name: 'none',
    description: 'no faults',
    kinds: [],
    rareKinds: [],
    scopes: [],
    shapes: [],
    isSwarm: false,
    gapMicros: 1,
  },
  {
    name: 'chaos-monkey',
    description: 'crashes and power losses of single servers, and sometimes of many at once',
    kinds: ['crash', 'power-loss', 'mid-write-power-loss'],
    rareKinds: [],
    scopes: ['node', 'node', 'primaries', 'majority', 'all'],
    shapes: [],
    isSwarm: false,
    gapMicros: 1_500_000,
  },
  {
    name: 'latency-monkey',
    description: 'delayed and reordered messages',
    kinds: ['delay', 'reordering'],
    rareKinds: [],
    scopes: ['node', 'minority', 'all'],
    shapes: [],
    isSwarm: false,
    gapMicros: 1_500_000,
  },
  {
    name: 'chaos-gorilla',
    description: 'a zone loses power or is partitioned',
    kinds: ['power-loss', 'partition'],
    rareKinds: [],
    scopes: ['zone'],
    shapes: ['zone'],
    recurringPercent: 50,
    isSwarm: false,
    gapMicros: 2_500_000,
  },
  {
    name: 'chaos-kong',
    description: 'a whole region goes down',
    kinds: ['power-loss', 'crash'],
    rareKinds: [],
    scopes: ['region'],
    shapes: [],
    isSwarm: false,
    gapMicros: 3_500_000,
  },
  {
    name: 'doctor',
    description: 'one unhealthy server stays in service: it stalls, and its messages are delayed or lost',
    kinds: ['pause', 'delay', 'loss'],
    rareKinds: [],
    scopes: ['node'],
    shapes: [],
    isSwarm: false,
    gapMicros: 1_000_000,
  },
  {
    name: 'janitor',
    description: 'resource exhaustion: full, slow or stalled disks, and slow CPUs',
    kinds: ['full-disk', 'stalled-disk', 'slow-disk', 'slow-cpu'],
    rareKinds: [],
    scopes: ['node', 'rack', 'minority'],
    shapes: [],
    isSwarm: false,
    gapMicros: 2_000_000,
  },
  {
    name: 'conformity',
    description: 'heterogeneous servers: versions, clock rates, restarts and membership changes',
    kinds: ['rolling-upgrade', 'clock-rates', 'restart-loop', 'membership-change'],
    rareKinds: [],
    scopes: ['node'],
    shapes: [],
    isSwarm: false,
    gapMicros: 2_500_000,
  },
  {
    name: 'gameday',
    description: 'one fault of each main kind, in turn',
    kinds: ['partition', 'crash', 'mid-write-power-loss', 'pause', 'clock-drift', 'delay'],
    rareKinds: [],
    scopes: ['node', 'primaries', 'zone'],
    shapes: ['swizzle', 'swizzle', 'primaries', 'halves', 'one-way'],
    isSwarm: false,
    gapMicros: 1_500_000,
  },
  {
    name: 'leap-second',
    description: 'a leap second is inserted into UTC',
    kinds: ['leap-second'],
    rareKinds: [],
    scopes: ['all'],
    shapes: [],
    isSwarm: false,
    gapMicros: 3_000_000,
  },
  {
    name: 'split-brain',
    description: 'network partitions of every shape',
    kinds: ['partition'],
    rareKinds: [],
    scopes: [],
    shapes: [...ALL_SHAPES, ...MORE_SHAPES],
    isSwarm: false,
    gapMicros: 1_500_000,
  },
  {
    name: 'swizzle',
    description: 'leaders lose their links one by one, and power fails during writes',
    kinds: ['partition', 'mid-write-power-loss'],
    rareKinds: [],
    scopes: ['node'],
    shapes: ['swizzle'],
    isSwarm: false,
    gapMicros: 1_500_000,
  },
  {
    name: 'flapping',
    description: 'successive partitions, each about as long as a failover',
    kinds: ['partition'],
    rareKinds: [],
    scopes: [],
    shapes: ['primaries', 'halves', 'one-way'],
    isSwarm: false,
    gapMicros: 400_000,
    durationMicros: [700_000, 1_800_000],
  },
  {
    name: 'power-flicker',
    description: 'most servers repeatedly lose power for a moment',
    kinds: ['power-loss'],
    rareKinds: [],
    scopes: ['all', 'majority'],
    shapes: [],
    isSwarm: false,
    gapMicros: 1_200_000,
    durationMicros: [20_000, 150_000],
  },
  {
    name: 'loose-cables',
    description: 'individual links fail, several at a time, and individual servers briefly lose power',
    kinds: ['partition', 'power-loss'],
    rareKinds: [],
    scopes: ['node'],
    shapes: ['link'],
    isSwarm: false,
    gapMicros: 600_000,
    durationMicros: [5_000, 100_000],
    overlapping: { partition: { gapMicros: 200_000, durationMicros: [600_000, 1_500_000] } },
  },
  {
    name: 'retry-storm',
    description: 'overload: retry storms, thundering herds and a hot key, with slow servers and malformed responses',
    kinds: ['retry-storm', 'thundering-herd', 'slow-cpu', 'malformed-response', 'slow-dependency', 'hot-key'],
    rareKinds: [],
    scopes: ['node', 'minority', 'all'],
    shapes: [],
    isSwarm: false,
    gapMicros: 1_500_000,
  },
  {
    name: 'foul-network',
    description: 'bad links: corrupted, duplicated, clogged and slow messages, and broken connections',
    kinds: ['corruption', 'duplicate-storm', 'heavy-tail', 'bandwidth', 'clog', 'reset'],
    rareKinds: [],
    scopes: ['node', 'minority', 'zone', 'all'],
    shapes: [],
    isSwarm: true,
    gapMicros: 1_500_000,
  },
  {
    name: 'core-heal',
    description: 'after the faults only a quorum of the servers recovers; runs only if selected by name',
    kinds: ['partition', 'crash', 'power-loss', 'pause', 'clock-drift', 'slow-cpu', ...faultsOf('message')],
    rareKinds: [],
    scopes: ['node', 'minority', 'zone', 'primaries'],
    shapes: ALL_SHAPES,
    isSwarm: true,
    gapMicros: 2_000_000,
    healsCoreOnly: true,
  },
  {
    name: 'everything',
    description: 'a random mix of all faults, different for each seed',
    kinds: kindsThatAre('common'),
    rareKinds: kindsThatAre('rare'),
    scopes: ['node', 'node', 'minority', 'majority', 'zone', 'region', 'primaries', 'all'],
    shapes: ALL_SHAPES,
    isSwarm: true,
    hasStorms: true,
    gapMicros: 3_000_000,
  },
];

/** The preset that simulated tests of services have in addition. */
export const STARTUP: Preset = {
  name: 'startup',
  description: 'faults during the first start of the services, with their migrations',
  kinds: ['crash', 'power-loss', 'pause', 'partition', 'reset'],
  rareKinds: [],
  scopes: ['node'],
  shapes: ['random-node', 'one-way'],
  isSwarm: false,
  isColdStart: true,
  gapMicros: 0,
};

/** A preset that follows the script of an incident. */
export function presetOf({ name, description, steps, workload }: Scenario, customKinds?: readonly FaultKind[]): Preset {
  const kinds = [...new Set(steps.map(({ fault }) => kindNamed(fault, customKinds)))];
  const undrawn = { rareKinds: [], scopes: [], shapes: [], isSwarm: false, gapMicros: 1 };
  return { name, description, kinds, ...undrawn, steps, settings: workload?.settings ?? {} };
}
