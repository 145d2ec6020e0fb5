import { presetNamed, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { hasColdStart } from '../../nemesis/schedules/catalogue.ts';
import { LONG_ROUND_SEEDS } from '../../nemesis/schedules/rotation.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import type { Setting } from '../plans/setting.ts';

/**
 * Returns a reduced number of seeds if that is enough to cover the settings. Returns undefined if the command's default
 * should apply.
 */
export function sufficientSeeds(systems: readonly System[], settings: readonly Setting[]): number | undefined {
  // One seed is enough for atomicity tests, since most of their experiments don't depend on the seed.
  if (systems.every((system) => capabilitiesOf(system).runsExperiments)) return 1;
  const areLong = settings.every(({ system: name, preset, operations }) => {
    const system = systemNamed(systems, name);
    return system.measure?.(hasColdStart(presetNamed(system, preset)), operations).isLong === true;
  });
  return areLong ? LONG_ROUND_SEEDS : undefined;
}
