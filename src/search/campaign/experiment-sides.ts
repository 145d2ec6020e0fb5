// The designs of an experiment. The playground bundles this file, so it cannot import Node's modules.
import { withSettings } from '../../definition/systems/designs.ts';
import type { DesignExperiment, ExperimentDesign } from '../../definition/systems/experiments.ts';
import type { System } from '../../definition/systems/system.ts';
import type { Setting } from '../plans/setting.ts';

/** With fewer, a single run that disagrees would make a difference look like noise. */
export const EXPERIMENT_RUNS = 12;

/** A design of an experiment, and what it runs. */
export interface PlannedSide extends ExperimentDesign {
  readonly label: string;
  readonly subject: Pick<Setting, 'system' | 'variant' | 'outsideFaultModel'>;
}

export function sidesOf(system: System, { designs = [{}], settings }: DesignExperiment): readonly PlannedSide[] {
  return designs.map((design) => {
    const { name } = withSettings(system, { ...settings, ...design.settings });
    const subject = { system: name, variant: design.variant ?? null, outsideFaultModel: null };
    return { ...design, label: design.label ?? defaultLabel(system, design), subject };
  });
}

function defaultLabel({ name }: System, { settings = {}, variant, operation, situation }: ExperimentDesign): string {
  const changes = [Object.entries(settings).map((setting) => setting.join('=')), variant, operation, situation];
  return changes.flat().filter(Boolean).join(' ') || name;
}
