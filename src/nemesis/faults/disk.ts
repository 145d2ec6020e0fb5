import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Node } from '../../simulation/node.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { FaultDefinition, OnTargets } from '../fault-definition.ts';
import { hit, namesOf, nodesOf } from '../targets.ts';
import { cyclePower, Outage } from './restarts.ts';

const FULL = purposeOf('death of a full disk');

export const SLOW_DISK: FaultDefinition<'slow-disk', { targets: 'targets'; micros: 'micros' }> = {
  kind: 'slow-disk',
  nouns: ['slow disk', 'slow disks'],
  effect: 'each sync takes longer',
  end: 'the usual speed returns',
  family: 'disk-delay',
  frequency: 'rare',
  group: 'process',
  fields: { targets: 'targets', micros: 'micros' },
  draw: ({ targets, random }) => ({ targets: targets(), micros: random.between(1_000, 60_000) }),
  begin: (simulation, { targets, micros }) =>
    hit(
      simulation,
      targets,
      ({ disk }) => (disk.slowMicros += micros),
      ({ disk }) => (disk.slowMicros -= micros),
      { micros },
    ),
  describe: ({ who }) => `Syncs take longer on ${who}.`,
};

export const STALLED_DISK: FaultDefinition<'stalled-disk', OnTargets> = {
  kind: 'stalled-disk',
  nouns: ['stalled disk', 'stalled disks'],
  effect: 'no sync completes',
  end: 'all waiting syncs complete',
  family: 'disk-delay',
  frequency: 'rare',
  group: 'process',
  fields: { targets: 'targets' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin: (simulation, { targets }) =>
    hit(
      simulation,
      targets,
      ({ disk }) => disk.beginStall(),
      ({ disk }) => disk.endStall(),
    ),
  describe: ({ who }) => `Syncs stall on ${who}.`,
};

/**
 * Widens the time between a write and its sync, so that other nodes can observe data that the power loss then discards.
 */
export const HUNG_DISK: FaultDefinition<'hung-disk', OnTargets> = {
  kind: 'hung-disk',
  nouns: ['hung disk', 'hung disks'],
  effect: 'no sync completes',
  end: 'a short power loss; then syncs work again',
  frequency: 'common',
  group: 'process',
  fields: { targets: 'targets' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin: (simulation, { id, targets }) =>
    hit(
      simulation,
      targets,
      ({ disk }) => disk.beginStall(),
      (node) => {
        cyclePower(simulation, node, id);
        node.disk.endStall();
      },
    ),
  describe: ({ who }) => `Syncs hang on ${who}, and then the power fails.`,
};

export const FULL_DISK: FaultDefinition<'full-disk', OnTargets> = {
  kind: 'full-disk',
  nouns: ['full disk', 'full disks'],
  effect: 'a write fails and crashes its process',
  end: 'space is freed, and the process restarts',
  family: 'disk-delay',
  frequency: 'rare',
  group: 'process',
  fields: { targets: 'targets' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin(simulation, { id, targets }) {
    const nodes = nodesOf(simulation, targets);
    const undos = nodes.map((node) => failWrites(simulation, node, id));
    return { resolved: { targets: namesOf(nodes) }, heal: () => undos.forEach((undo) => undo()) };
  },
  describe: ({ who }) => `The disk is full on ${who}: any process that writes crashes.`,
};

/** Makes a server crash at its next write. Returns a function that ends the fault and restarts it. */
function failWrites(simulation: Simulation, node: Node, id: number): () => void {
  const outage = new Outage(simulation, node, id);
  let isDying = false;
  const die = (): void => {
    if (isDying) return;
    isDying = true;
    node.isFailing = true;
    simulation.kernel.scheduleAction(0, mix(FULL + id, node.label), () => {
      if (isDying) outage.begin();
    });
  };
  node.disk.fullListeners.add(die);
  return () => {
    node.disk.fullListeners.delete(die);
    if (isDying) outage.begin();
    isDying = false;
    outage.end();
  };
}
