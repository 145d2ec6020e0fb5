import type { RunResult } from '../search/plans/run-result.ts';

/** Several sets of runs, each grouped by the same key. */
interface AlignedRuns {
  /** The keys that every set has, in the order of the first set. */
  readonly common: readonly string[];
  readonly groups: readonly ReadonlyMap<string, readonly RunResult[]>[];
}

/** Finds what several sets of runs have in common, so that like is compared with like. */
export function alignRuns(sets: readonly (readonly RunResult[])[], keyOf: (run: RunResult) => string): AlignedRuns {
  const groups = sets.map((runs) => Map.groupBy(runs, keyOf));
  return { common: [...(groups[0]?.keys() ?? [])].filter((key) => groups.every((one) => one.has(key))), groups };
}
