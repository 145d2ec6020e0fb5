import { presetNamed, systemNamed } from '../../definition/systems/look-up.ts';
import type { System } from '../../definition/systems/system.ts';
import { hasColdStart } from '../../nemesis/schedules/catalogue.ts';
import { LONG_ROUND_SEEDS } from '../../nemesis/schedules/rotation.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import type { Setting } from '../plans/setting.ts';

/** The number of seeds that covers all settings, if that is fewer than the default of any command. */
export function sufficientSeeds(systems: readonly System[], settings: readonly Setting[]): number | undefined {
  // Most experiments are the same for all seeds.
  if (systems.every((system) => capabilitiesOf(system).runsExperiments)) return 1;
  const areLong = settings.every(({ system: name, preset, operations }) => {
    const system = systemNamed(systems, name);
    return system.measure?.(hasColdStart(presetNamed(system, preset)), operations).isLong === true;
  });
  return areLong ? LONG_ROUND_SEEDS : undefined;
}
