// A test of several copies of a program gets the search of a model: ambushes, clocks, chains and endings.
import type { System } from '../../../definition/systems/system.ts';
import type { FaultKind } from '../../../nemesis/faults/catalogue.ts';
import { ALL_SHAPES } from '../../../nemesis/preset.ts';
import { faultNamesOf } from './defined-faults.ts';
import { hasCluster, isAtomic, isDependency, type Test } from './test.ts';

/** The simulation adds these to the default faults of such a test. Ambushes and skewed clocks are made of them. */
export const DEEP_KINDS: readonly FaultKind[] = ['loss', 'reordering', 'clock-offset'];
/** The error of a clock with a good time service. */
const CLOCK_OFFSET_MICROS = 5_000;

/** Whether a test consists of copies of a program, and leaves the choice and the timing of its faults to us. */
export function hasDeepSearch(test: Test): boolean {
  // A fake, such as a payment provider, holds none of the servers' state.
  const nodes = Object.values(test.nodes).filter((node) => node.isStore === true || !isDependency(node));
  const isTimed = (test.faultMillis ?? test.maelstrom?.nemesisInterval) !== undefined;
  if (!test.hasDefaultFaults || isTimed || test.faultLimits?.overlap === false || isAtomic(test)) return false;
  // A store or a cluster with hooks has a schedule of its own, which aims at its leader and waits for its elections.
  if (nodes.some(isDependency) || hasCluster(test)) return false;
  // Two copies beside another role are usually a service and its database.
  return nodes.some(({ count }) => count >= (nodes.length === 1 ? 2 : 3));
}

/** The fields of the system of a test with the deep search. */
export function describeDeepSearch(test: Test): Required<Pick<System, 'defaultFaults' | 'defaultStyle'>> {
  const named = faultNamesOf(test);
  const namesOffsets = named.some((name) => name === 'clock' || name === 'clock-offset' || name === 'clock-jump');
  return {
    defaultFaults: [...named, ...DEEP_KINDS],
    defaultStyle: {
      isOpen: true,
      scopes: ['node', 'node', 'node', 'minority', 'all'],
      shapes: ALL_SHAPES.filter((shape) => shape !== 'primaries' && shape !== 'swizzle'),
      ...(!namesOffsets && { clockOffsetMicros: CLOCK_OFFSET_MICROS }),
    },
  };
}
