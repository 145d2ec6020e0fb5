import type { Guarantee } from '../checkers/core/guarantee.ts';
import { vacuousIf } from '../checkers/core/untested.ts';
import type { Workload } from './workload.ts';

/** For a workload that may skip operations: the same guarantees, but vacuous in a run in which some kind never ran. */
export function unlessSkipped(
  { inputs, operations }: Pick<Workload, 'inputs' | 'operations'>,
  guarantees: readonly Guarantee[],
): readonly Guarantee[] {
  if (inputs === undefined) return guarantees;
  return guarantees.map((guarantee) =>
    vacuousIf(guarantee, (history) => {
      const skipped = Object.keys(operations).find((f) => history.of(f).length === 0);
      return (
        skipped &&
        `${skipped} never ran: it was not drawn, or its input needs an earlier result or a setup that did not exist`
      );
    }),
  );
}
