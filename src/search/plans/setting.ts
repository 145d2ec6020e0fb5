import type { PlanRequest } from '../../definition/plan.ts';

/** A request without its seed. */
export type Setting = Omit<PlanRequest, 'seed'>;

/** A range of seeds, inclusive. */
export interface SeedRange {
  readonly first: number;
  readonly last: number;
}

/** Maximum number of seeds in a range. */
export const MAX_SEEDS = 1_000_000;

/** A key that is equal for equal settings, in any order of their fields. */
export function settingKey(setting: Setting): string {
  return JSON.stringify(Object.entries(setting).sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function settingOf({ seed: _, ...setting }: PlanRequest): Setting {
  return setting;
}

/** The source of a run's faults. */
interface FaultsOrigin {
  readonly preset: string;
  readonly outsideFaultModel: string | null;
  readonly scenario?: { readonly name: string };
}

/** The name of a run's faults: the scenario, the fault outside the fault model, or the preset. */
export function faultsName({ preset, outsideFaultModel, scenario }: FaultsOrigin): string {
  return scenario?.name ?? outsideFaultModel ?? preset;
}

/** Identifies what a run tests: a correct system, one of its variants, or a fault outside its fault model. */
export function subjectKey(run: Pick<Setting, 'system' | 'variant' | 'outsideFaultModel'>): string {
  return JSON.stringify([run.system, run.variant, run.outsideFaultModel]);
}
