import type { FaultKind } from '../nemesis/faults/catalogue.ts';
import type { PartitionShape } from '../nemesis/partition-shapes.ts';
import { PRESETS } from '../nemesis/preset.ts';
import type { PresetDefinition } from '../system/definition.ts';

/** The faults of links between nodes. */
export const LINK_KINDS: readonly FaultKind[] = [
  'partition',
  'loss',
  'duplication',
  'reordering',
  'delay',
  'heavy-tail',
  'duplicate-storm',
  'clog',
];
const COMMON_KINDS: readonly FaultKind[] = [...LINK_KINDS, 'crash', 'restart-loop', 'pause', 'slow-cpu'];
const CLOCK_KINDS: readonly FaultKind[] = ['clock-offset', 'clock-drift', 'clock-jump', 'clock-strobe'];
export const DISK_KINDS: readonly FaultKind[] = ['power-loss', 'mid-write-power-loss', 'slow-disk', 'stalled-disk'];

/** The faults that can be drawn for programs. Not every engine has clocks and disks. */
export const NEMESIS_KINDS: readonly FaultKind[] = [...COMMON_KINDS, ...CLOCK_KINDS, ...DISK_KINDS];

/** The four shapes of Maelstrom's `--nemesis partition`. */
const MAELSTROM_SHAPES: readonly PartitionShape[] = ['random-node', 'halves', 'minority-third', 'majorities-ring'];
/** Shapes that need zones or primaries are omitted, since the protocol has neither. */
const SHAPES: readonly PartitionShape[] = [
  ...MAELSTROM_SHAPES,
  'majorities-ring-stochastic',
  'bisect',
  'bridge',
  'one-way',
  'link',
  'swizzle',
];

/** Names that stand for other names. */
const ALIASES: Readonly<Record<string, readonly string[]>> = {
  partition: MAELSTROM_SHAPES,
  kill: ['crash'],
  network: [...SHAPES, 'loss', 'duplication', 'reordering', 'delay'],
  clock: ['clock-offset', 'clock-drift', 'clock-jump'],
};

/** The values of `--nemesis`. */
export const NEMESIS_NAMES: readonly string[] = [...new Set([...Object.keys(ALIASES), ...NEMESIS_KINDS, ...SHAPES])];

/**
 * The preset of `--nemesis`. As in Maelstrom, faults of each kind alternate with quiet periods, and both last up to twice
 * the interval.
 */
export function nemesisPreset(names: readonly string[], intervalMicros: number): PresetDefinition {
  const expanded = names.flatMap((name) => ALIASES[name] ?? [name]);
  const shapes = SHAPES.filter((shape) => expanded.includes(shape));
  const name = names.join('-');
  return {
    name: PRESETS.some((preset) => preset.name === name) ? `only-${name}` : name,
    kinds: NEMESIS_KINDS.filter((kind) => (kind === 'partition' ? shapes.length > 0 : expanded.includes(kind))),
    shapes,
    scopes: ['node', 'node', 'minority', 'majority', 'all'],
    gapMicros: intervalMicros,
    durationMicros: [Math.round(intervalMicros / 10), 2 * intervalMicros],
  };
}
