// The vocabulary of `--faults` and of a test's `faults`: a list of presets, kinds, partition shapes and aliases, and
// optionally exclusions and a schedule. Schedules are internals: they are accepted, but no help or error offers them.
import { UsageError } from '../support/errors.ts';
import { UnknownNameError } from '../support/unknown-name-error.ts';
import { exclude, excludedBy, isExclusion } from './exclusions.ts';
import { FAULT_SEPARATOR } from './fault-separator.ts';
import { type FaultKind, FAULTS, kindNamed } from './faults/catalogue.ts';
import { nameOfKind } from './faults/custom.ts';
import { PARTITION_SHAPES, type PartitionShape } from './partition-shapes.ts';
import { ALL_SHAPES, DEFAULT_SEARCH, type KindStyle, type Preset, type PresetName, PRESETS } from './preset.ts';
import { requireEffect, SCHEDULE_NAMES } from './schedules/catalogue.ts';
import type { ScheduleName } from './schedules/schedule.ts';

/** How to generate faults that are selected by kind. `shapes` and `cuts` apply to `partition`. */
export type FaultStyle = Pick<Preset, 'scopes' | 'shapes' | 'cuts' | 'rotation' | 'gapMicros' | 'durationMicros'>;

const DEFAULT_STYLE: FaultStyle = {
  scopes: ['node', 'node', 'primaries', 'minority', 'majority', 'all'],
  shapes: ALL_SHAPES,
  gapMicros: 1_500_000,
};

/** The name of the preset that has a test's own `faults`. */
export const DEFAULT_PRESET = 'default';

type FaultAlias = 'kill' | 'clock' | 'network';

/** An item of a test's `faults`: a kind, a partition shape, an alias, a preset or an exclusion. */
export type FaultName =
  FaultKind | PartitionShape | FaultAlias | PresetName | ScheduleName | 'default' | `-${FaultKind | FaultAlias}`;

/** Aliases that match the `--nemesis` names in Maelstrom and Jepsen. */
const FAULT_ALIASES: Readonly<Record<string, readonly string[]>> = {
  kill: ['crash'],
  clock: ['clock-offset', 'clock-drift', 'clock-jump'],
  network: [
    'random-node',
    'halves',
    'minority-third',
    'majorities-ring',
    'majorities-ring-stochastic',
    'bisect',
    'bridge',
    'one-way',
    'link',
    'swizzle',
    'loss',
    'duplication',
    'reordering',
    'delay',
  ],
} satisfies Record<FaultAlias, unknown>;

/** All names that may appear in a fault list, except custom kinds. */
export const FAULT_NAMES: readonly string[] = [
  ...FAULTS.map(({ kind }) => kind),
  ...PARTITION_SHAPES,
  ...Object.keys(FAULT_ALIASES),
];

/** The names that a system adds to the vocabulary, and its style. */
export interface FaultVocabulary {
  /** All presets, including the built-in ones. */
  readonly presets?: readonly Preset[];
  readonly customKinds?: readonly FaultKind[];
  readonly style?: FaultStyle | undefined;
}

/**
 * Resolves a list of names to a preset. A name that is both a preset and a kind or shape means the preset only if it is
 * alone. A schedule or exclusion given without faults applies to the test's faults, or else to `everything`.
 *
 * @throws UnknownNameError for an unknown name, or UsageError for a schedule
 *   or exclusion that would have no effect
 */
export function resolveFaults(names: readonly string[], vocabulary: FaultVocabulary = {}): Preset {
  const { presets = PRESETS, customKinds = [], style = DEFAULT_STYLE } = vocabulary;
  const schedules = names.filter((name) => SCHEDULE_NAMES.includes(name));
  const exclusions = names.filter(isExclusion);
  const others = names.filter((name) => !schedules.includes(name) && !isExclusion(name));
  if (others.length < names.length) {
    const usual = presets.some(({ name }) => name === DEFAULT_PRESET) ? DEFAULT_PRESET : DEFAULT_SEARCH;
    const preset = exclusions.reduce(
      (rest, exclusion) => exclude(rest, exclusion, kindsExcludedBy(exclusion, customKinds)),
      resolveFaults(others.length > 0 ? others : [usual], vocabulary),
    );
    if (schedules.length === 0) return preset;
    requireEffect(schedules, preset);
    return { ...preset, schedule: [preset.schedule ?? [], schedules].flat().join(FAULT_SEPARATOR) };
  }
  const wanted = names[0] ?? 'none';
  const only = names.length > 1 ? undefined : presets.find(({ name }) => name === wanted);
  if (only !== undefined) return only;
  const isPreset = (name: string): boolean =>
    findKind(name, customKinds) === undefined && presets.some((preset) => preset.name === name);
  if (names.some(isPreset)) {
    const kinds = names.filter((name) => !isPreset(name));
    const parts = names.filter(isPreset).map((name) => resolveFaults([name], vocabulary));
    if (kinds.length > 0)
      parts.push(resolveFaults(kinds, { ...vocabulary, presets: presets.filter(({ name }) => isPreset(name)) }));
    return combine(names, parts);
  }
  const expanded = names.flatMap(expandAlias);
  const kinds = expanded.map((name): FaultKind => {
    const kind = findKind(name, customKinds);
    if (kind !== undefined) return kind;
    const presetNames = presets.map((preset) => preset.name);
    const available = [...presetNames, ...FAULT_NAMES, ...customKinds.map(nameOfKind)];
    throw new UnknownNameError('fault', name, [...new Set(available)]);
  });
  const { shapes, cuts, ...rhythm } = style;
  const hasAnyPartition = expanded.includes('partition');
  return {
    name: names.join(FAULT_SEPARATOR),
    description: names.join(', '),
    kinds: [...new Set(kinds)],
    rareKinds: [],
    shapes: [...(hasAnyPartition ? shapes : []), ...expanded.filter(isShape)],
    ...(hasAnyPartition && cuts && { cuts }),
    ...rhythm,
  };
}

/** A preset with the faults and schedules of all parts. @throws UsageError for a part without random faults */
function combine(names: readonly string[], parts: readonly Preset[]): Preset {
  const alone = parts.find(
    (part) => part.steps !== undefined || (part.kinds.length === 0 && part.lasting === undefined),
  );
  if (alone !== undefined) throw new UsageError(`"${alone.name}" cannot be combined, since it has no random faults.`);
  const all = <Item>(of: (part: Preset) => readonly Item[] | undefined): Item[] => [
    ...new Set(parts.flatMap((part) => of(part) ?? [])),
  ];
  const kinds = all((part) => part.kinds);
  const outages = all(({ lasting }) => lasting?.outages);
  // The faults of a preset with a lasting fault are only a prelude, which the others may replace.
  const timed = parts.filter(({ isOpen, lasting }) => isOpen !== true && lasting === undefined);
  const styles = (parts.some(({ isOpen }) => isOpen) ? timed : parts).flatMap((part) =>
    part.kinds.map((kind) => [kind, styleOf(part)] as const),
  );
  const schedule = all((part) => (part.lasting === undefined && part.schedule !== undefined ? [part.schedule] : []));
  const inside = all(({ lasting }) => lasting?.inside);
  const bounds = parts
    .filter((part) => part.kinds.includes('clock-offset'))
    .map((part) => part.clockOffsetMicros ?? Infinity);
  const isPermanent = parts.some(({ lasting }) => lasting?.isPermanent);
  return {
    name: names.join(FAULT_SEPARATOR),
    description: names.join(', '),
    kinds,
    rareKinds: all(({ rareKinds }) => rareKinds).filter((kind) => !kinds.includes(kind)),
    scopes: all(({ scopes }) => scopes),
    shapes: all((part) => (part.kinds.includes('partition') ? part.shapes : [])),
    cuts: all(({ cuts }) => cuts),
    overlapping: Object.assign({}, ...parts.map(({ overlapping }) => overlapping)) as NonNullable<
      Preset['overlapping']
    >,
    gapMicros: Math.min(...parts.map(({ gapMicros }) => gapMicros)),
    settings: Object.assign({}, ...parts.map(({ settings }) => settings)) as NonNullable<Preset['settings']>,
    excluded: all(({ excluded }) => excluded).filter((kind) => !kinds.includes(kind)),
    ...(bounds.length > 0 && { clockOffsetMicros: Math.max(...bounds) }),
    isOpen: parts.some(({ isOpen }) => isOpen),
    ...(styles.length > 0 && { styles: Object.fromEntries(styles) }),
    ...(schedule.length > 0 && { schedule: schedule.join(FAULT_SEPARATOR) }),
    ...(outages.length > 0 && { lasting: { outages, inside, isPermanent } }),
  };
}

function styleOf({ scopes, gapMicros, durationMicros }: Preset): KindStyle {
  return { scopes, gapMicros, ...(durationMicros && { durationMicros }) };
}

/** @throws UnknownNameError for a name that is not a kind or an alias, or UsageError for a partition shape */
export function kindsExcludedBy(exclusion: string, customKinds: readonly FaultKind[]): readonly FaultKind[] {
  const given = excludedBy(exclusion);
  // Schedules and leader isolation make partitions of their own, so we could not promise to avoid one shape.
  if (isShape(given))
    throw new UsageError(`"${exclusion}" names a partition shape. Use "-partition", or list the shapes that you want.`);
  return expandAlias(given).map((name) => {
    const kind = findKind(name, customKinds);
    if (kind !== undefined) return kind;
    const available = [...FAULT_NAMES.filter((one) => !isShape(one)), ...customKinds.map(nameOfKind)];
    throw new UnknownNameError('fault to leave out', name, [...new Set(available)]);
  });
}

function expandAlias(name: string): readonly string[] {
  return Object.hasOwn(FAULT_ALIASES, name) ? FAULT_ALIASES[name]! : [name];
}

function findKind(name: string, customKinds: readonly FaultKind[]): FaultKind | undefined {
  if (isShape(name)) return 'partition';
  return [...FAULTS.map(({ kind }) => kind), ...customKinds].find((kind) => kind === kindNamed(name, customKinds));
}

function isShape(name: string): name is PartitionShape {
  return PARTITION_SHAPES.some((shape) => shape === name);
}
