import type { Simulation } from '../simulation/simulation.ts';
import { definitionOf, type FaultKind, isDiskDamage } from './faults/catalogue.ts';
import { type Effect, nodesOf } from './targets.ts';

const UNWRITTEN = 'no target wrote to its simulated disk';

/** Explains why a disk fault had no effect, if its targets never used their disks in a way that it affects. */
export function whyDisksUnaffected(simulation: Simulation, kind: FaultKind, { resolved }: Effect): string | undefined {
  const restarts = isDiskDamage(kind) || kind === 'hung-disk';
  if (!restarts && definitionOf(kind).family !== 'disk-delay') return undefined;
  const disks = nodesOf(simulation, resolved['targets'] as readonly string[]).map(({ disk }) => disk);
  const delaysSyncs = kind === 'slow-disk' || kind === 'stalled-disk';
  if (delaysSyncs && disks.some(({ wasSynced }) => wasSynced)) return undefined;
  if (!disks.some(({ wasWritten }) => wasWritten))
    return restarts ? `${UNWRITTEN}, so it was only a restart` : UNWRITTEN;
  return delaysSyncs ? 'no target waited for a sync (a blocking one, such as fsyncSync, takes no time)' : undefined;
}
