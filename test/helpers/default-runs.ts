import type { PartialRequest } from '../../src/definition/plan.ts';
import { chooseSettings, ROTATION_SEEDS } from '../../src/search/campaign/choose-settings.ts';
import { CATALOG } from './bundled.ts';

/** The runs of `capcheck run SYSTEM`: seed 1 under each preset, then seed 2, and so on. */
export function defaultRuns(system: string): readonly PartialRequest[] {
  const settings = chooseSettings(CATALOG, [system], {});
  return Array.from({ length: ROTATION_SEEDS }, (_, i) =>
    settings.map(({ preset }) => ({ system, preset, seed: i + 1 })),
  ).flat();
}
