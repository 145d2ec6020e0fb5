// The runs of an experiment.
import type { Catalogue } from '../../definition/catalogue.ts';
import { designOf, withSettings } from '../../definition/systems/designs.ts';
import {
  checkExperiment,
  type DesignExperiment,
  type ExperimentDesign,
  faultsNameOf,
} from '../../definition/systems/experiments.ts';
import type { System } from '../../definition/systems/system.ts';
import { faultListName } from '../../nemesis/fault-separator.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import { type Setting, subjectKey } from '../plans/setting.ts';
import { chooseSettings } from './choose-settings.ts';
import { sidesOf } from './experiment-sides.ts';

/** The faults of an experiment, as runs of the system itself. */
export function settingsOfFaults(
  catalogue: Catalogue,
  system: System,
  experiment: DesignExperiment,
): readonly Setting[] {
  const { operations: ops } = experiment;
  const faults = faultListName(faultsNameOf(experiment));
  return chooseSettings(catalogue, [system.name], { faults, ...(ops !== undefined && { ops }) });
}

/** @throws UsageError if a design or the faults can't be built */
export function settingsOfExperiment(
  catalogue: Catalogue,
  system: System,
  experiment: DesignExperiment,
): readonly Setting[] {
  checkExperiment(experiment, system);
  const common = settingsOfFaults(catalogue, system, experiment);
  const sides = new Map(sidesOf(system, experiment).map((side) => [subjectKey(side.subject), side]));
  return [...sides.values()].flatMap(({ subject, settings }) => {
    const own = common.map((setting) => ({ ...setting, ...subject }));
    drawPlan(withSettings(system, { ...experiment.settings, ...settings }), { ...own[0]!, seed: 1 });
    return own;
  });
}

/** The experiments in which one of a design's settings breaks a guarantee. Their faults are known to show it. */
export function experimentsThatBreak(system: System, design: System): readonly DesignExperiment[] {
  const fixed = designOf(design).settings;
  const isShared = ({ settings = {} }: ExperimentDesign): boolean =>
    Object.entries(designOf(withSettings(system, settings)).settings).some(([name, value]) => fixed[name] === value);
  return (system.experiments ?? []).filter(
    ({ designs = [], predictions }) => predictions.some((one) => !('measure' in one)) && designs.some(isShared),
  );
}
