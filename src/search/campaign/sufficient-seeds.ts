import { capabilitiesOf } from '../../definition/runners/runner-of.ts';
import { presetNamed, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { hasColdStart } from '../../nemesis/schedules/catalogue.ts';
import { LONG_ROUND_SEEDS } from '../../nemesis/schedules/rotation.ts';
import type { Setting } from '../plans/setting.ts';

/** The seeds of a model that runs all of its presets: enough for each schedule and each lasting fault to get a turn. */
export const ROTATION_SEEDS = 20;

/**
 * Returns a reduced number of seeds if that is enough to cover the settings. Returns undefined if the command's default
 * should apply.
 */
export function sufficientSeeds(systems: readonly System[], settings: readonly Setting[]): number | undefined {
  // One seed is enough for atomicity tests, since most of their experiments don't depend on the seed.
  if (systems.every((system) => capabilitiesOf(system).runsExperiments)) return 1;
  // Only the default rotation has several settings for a system.
  if (settings.length > new Set(settings.map(({ system }) => system)).size) return ROTATION_SEEDS;
  const areLong = settings.every(({ system: name, preset, operations }) => {
    const system = systemNamed(systems, name);
    return system.measure?.(hasColdStart(presetNamed(system, preset)), operations).isLong === true;
  });
  return areLong ? LONG_ROUND_SEEDS : undefined;
}
