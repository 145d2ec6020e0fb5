import type { Plan, Settings } from '../../../src/definition/plan.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import type { PlannedOperation } from '../../../src/workloads/planned-operation.ts';
import { drawPlan } from '../bundled.ts';

/** An operation of a client, after a pause; without one, in the final phase. */
export type Step = readonly [client: string, thinkMicros: number | 'final', f: string, value: unknown];

/** A plan of the correct system in which clients perform exactly these steps. */
export function planOf(
  system: string,
  settings: Settings,
  steps: readonly Step[],
  faults: readonly Fault[] = [],
): Plan {
  const plan = drawPlan({ system, variant: null, seed: 1, preset: 'none', outsideFaultModel: null, operations: 0 });
  const operations = steps.map(([client, think, f, value], id): PlannedOperation => {
    const [phase, thinkMicros] = think === 'final' ? (['final', 1_000] as const) : (['chaos', think] as const);
    return { id, client, phase, thinkMicros, f, value };
  });
  return { ...plan, settings: { ...plan.settings, ...settings }, operations, faults };
}
