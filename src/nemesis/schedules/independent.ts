import type { Random } from '../../workloads/random.ts';
import { drawDuration, drawFault, expandSwizzle, type FaultField, maxFaults } from '../draw-fault.ts';
import { definitionOf, type Fault, type FaultKind } from '../faults/catalogue.ts';
import type { Preset } from '../preset.ts';
import { drawUpgrade } from '../upgrade.ts';
import { type FaultGenerator, STARTUP_MICROS } from './schedule.ts';

export const INDEPENDENT: FaultGenerator = {
  name: 'independent',
  description: 'each fault kind starts and stops independently, so different kinds overlap',
  supports: (_, { turns }) => turns === undefined || 'a system whose faults may overlap',
  draw: (random, preset, field) =>
    preset.kinds.flatMap((kind, i) => drawKind(random.stream(kind), kind, 1000 * (i + 1), preset, field)),
};

function drawKind(random: Random, kind: FaultKind, firstId: number, preset: Preset, field: FaultField): Fault[] {
  if (kind === 'rolling-upgrade' && field.upgrade !== undefined)
    return [drawUpgrade(random, firstId, field.upgrade, field.targetsOf(kind), field.healMicros)];
  const { lastsMicros } = definitionOf(kind);
  const faults: Fault[] = [];
  const max = maxFaults(kind, field);
  const overlapping = preset.overlapping?.[kind];
  const rhythm = overlapping ?? preset;
  let atMicros = random.between(STARTUP_MICROS, rhythm.gapMicros);
  while (atMicros < field.healMicros && faults.length < max) {
    const durationMicros = lastsMicros ?? drawDuration(random, rhythm);
    const interval = { id: firstId + faults.length, atMicros, durationMicros };
    const fault = drawFault(random, kind, interval, preset, field);
    faults.push(...expandSwizzle(random, fault, field.topology));
    atMicros += (overlapping === undefined ? durationMicros : 0) + random.between(100_000, 2 * rhythm.gapMicros);
  }
  return faults;
}
