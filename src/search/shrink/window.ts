// A service failure usually arises within one burst of operations. Bisecting by time finds that burst in a few
// attempts, whereas dropping faults, clients and operations separately takes dozens.
import type { Plan } from '../../definition/plan.ts';
import type { PlannedOperation } from '../../workloads/planned-operation.ts';
import { keepOperations, startOf } from './operations.ts';
import type { Best, Pass, Proposal } from './pass.ts';

/** Drops as many as possible of the last faults and operations. Final operations stay. */
export const dropLatest: Pass = bisection('the end of the run', (a, b) => b - a);

/** Drops as many as possible of the first faults and operations. */
export const dropEarliest: Pass = bisection('the start of the run', (a, b) => a - b);

/** @param compare sorts times into the order in which their events are dropped */
function bisection(name: string, compare: (aMicros: number, bMicros: number) => number): Pass {
  const begin = (best: Best): Proposal | undefined => {
    const { faults, operations } = best.plan;
    const isTimed = ({ phase }: PlannedOperation): boolean => phase === 'chaos';
    const starts = [
      ...faults.map(({ atMicros }) => atMicros),
      ...operations.filter(isTimed).map((operation) => startOf(best, operation)),
    ];
    const times = [...new Set(starts)].sort(compare);
    const without = (dropped: ReadonlySet<number>): Plan => ({
      ...keepOperations(best, (operation) => !isTimed(operation) || !dropped.has(startOf(best, operation))),
      faults: faults.filter(({ atMicros }) => !dropped.has(atMicros)),
    });
    // Invariant: the plan still fails after dropping `low` of the times, but not after dropping `high`.
    const between = (low: number, high: number): Proposal | undefined => {
      const count = Math.floor((low + high) / 2);
      if (count === low) return undefined;
      return {
        candidate: without(new Set(times.slice(0, count))),
        onSuccess: () => between(count, high),
        onFailure: () => between(low, count),
      };
    };
    return between(0, times.length);
  };
  return { name, begin };
}
