import type { Exercised } from '../checkers/core/verdict.ts';

/** These describe how a checker worked rather than what was tested, so only JSON reports show them. */
const INTERNAL_COUNTERS: readonly string[] = ['polynomialKeys', 'searchedKeys', 'searchSteps'];

/** The counters that tell a reader what was tested, in the checker's order and without zeros. */
export function shownCounters(exercised: Exercised): readonly (readonly [name: string, count: number])[] {
  return Object.entries(exercised).filter(([name, count]) => count > 0 && !INTERNAL_COUNTERS.includes(name));
}
