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

/** The faults that can be generated for programs. Not every engine supports clock and disk faults. */
export const NEMESIS_KINDS: readonly FaultKind[] = [...COMMON_KINDS, ...CLOCK_KINDS, ...DISK_KINDS];

/**
 * Mimics Maelstrom: partitions use its four shapes, and each fault kind alternates with quiet periods. Faults and quiet
 * periods each last up to twice the interval.
 */
export function maelstromStyle(intervalMicros: number): FaultStyle {
  return {
    shapes: ['random-node', 'halves', 'minority-third', 'majorities-ring'],
    scopes: ['node', 'node', 'minority', 'majority', 'all'],
    gapMicros: intervalMicros,
    durationMicros: [Math.round(intervalMicros / 10), 2 * intervalMicros],
  };
}
