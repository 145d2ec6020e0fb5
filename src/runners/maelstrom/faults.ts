import type { FaultStyle } from '../../nemesis/fault-names.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';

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

/**
 * As in Maelstrom, partitions have its four shapes, faults of each kind alternate with quiet periods, and both last up to
 * twice the interval.
 */
export function maelstromStyle(intervalMicros: number): FaultStyle {
  return {
    shapes: ['random-node', 'halves', 'minority-third', 'majorities-ring'],
    scopes: ['node', 'node', 'minority', 'majority', 'all'],
    gapMicros: intervalMicros,
    durationMicros: [Math.round(intervalMicros / 10), 2 * intervalMicros],
  };
}
