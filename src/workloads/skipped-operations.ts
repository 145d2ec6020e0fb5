import type { Guarantee } from '../checkers/core/guarantee.ts';
import { vacuousIf } from '../checkers/core/untested.ts';
import { afterFinalLoops } from '../checkers/recovery/final-loops.ts';
import type { Workload } from './workload.ts';

/** Wraps guarantees so that they can't hold if an operation kind was skipped or a final loop didn't finish. */
export function unlessSkipped(
  { inputs, operations, deadlinesMillis = {} }: Pick<Workload, 'inputs' | 'operations' | 'deadlinesMillis'>,
  guarantees: readonly Guarantee[],
): readonly Guarantee[] {
  if (inputs === undefined) return guarantees;
  return guarantees.map((guarantee) =>
    vacuousIf(afterFinalLoops(guarantee, Object.keys(deadlinesMillis)), (history) => {
      const skipped = Object.keys(operations).find((f) => history.of(f).length === 0);
      return (
        skipped &&
        `${skipped} never ran: it was never generated, or its input needs an earlier result or a setup that did not exist`
      );
    }),
  );
}
