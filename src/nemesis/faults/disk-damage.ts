import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { FaultDefinition, OnTargets } from '../fault-definition.ts';
import { type Effect, hit, namesOf, nodesOf, type Targets } from '../targets.ts';
import { cyclePower, Outage } from './restarts.ts';

const DAMAGE = purposeOf('damage of a disk');
const MISSING = purposeOf('where the misdirected write is missing');

export const LYING_FSYNC: FaultDefinition<'lying-fsync', OnTargets> = {
  kind: 'lying-fsync',
  nouns: ['lying fsync', 'lying fsyncs'],
  effect: 'syncs report success without making anything durable',
  end: 'a short power loss; then syncs work again',
  family: 'disk-damage',
  frequency: 'rare',
  group: 'process',
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin: (simulation, { id, targets }) =>
    hit(
      simulation,
      targets,
      ({ disk }) => disk.lyingSyncFaults++,
      (node) => {
        node.disk.lyingSyncFaults--;
        cyclePower(simulation, node, id);
      },
    ),
  describe: ({ who }) => `Syncs have no effect on ${who}, and then the power fails.`,
};

export const BIT_ROT: FaultDefinition<'bit-rot', OnTargets> = {
  kind: 'bit-rot',
  nouns: ['case of bit rot', 'cases of bit rot'],
  effect: 'a machine crashes, and a record on its disk is damaged: a reader stops there',
  end: 'it restarts without this record and all later ones',
  family: 'disk-damage',
  frequency: 'rare',
  group: 'process',
  serverState: 'down',
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin: (simulation, { id, targets }) => damage(simulation, targets, [DAMAGE + id]),
  describe: ({ who }) => `A record is corrupted on the disk of ${who}, which crashes and restarts.`,
};

export const MISDIRECTED_WRITE: FaultDefinition<'misdirected-write', OnTargets> = {
  kind: 'misdirected-write',
  nouns: ['misdirected write', 'misdirected writes'],
  effect: 'a machine crashes, and two records on its disk are damaged: the overwritten one and the missing one',
  end: 'it restarts without this record and all later ones',
  family: 'disk-damage',
  frequency: 'rare',
  group: 'process',
  serverState: 'down',
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin: (simulation, { id, targets }) => damage(simulation, targets, [DAMAGE + id, MISSING + id]),
  describe: ({ who }) => `A write is misdirected on the disk of ${who}, which crashes and restarts.`,
};

export const READ_ERROR: FaultDefinition<'read-error', OnTargets> = {
  kind: 'read-error',
  nouns: ['read error', 'read errors'],
  effect: 'a machine crashes, and a record on its disk cannot be read: a reader stops there',
  end: 'it restarts without this record and all later ones',
  family: 'disk-damage',
  frequency: 'rare',
  group: 'process',
  serverState: 'down',
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin: (simulation, { id, targets }) => damage(simulation, targets, [DAMAGE + id]),
  describe: ({ who }) => `A record is unreadable on the disk of ${who}, which crashes and restarts.`,
};

/** Crashes servers and damages one record on their disks for each key. They restart when the fault ends. */
function damage(simulation: Simulation, targets: Targets, keys: readonly number[]): Effect {
  return hit(
    simulation,
    targets,
    (node) => {
      simulation.crash(node);
      for (const key of keys) node.disk.corrupt(mix(key, node.label));
    },
    (node) => simulation.restart(node),
  );
}

export const SNAPSHOT_ROLLBACK: FaultDefinition<'snapshot-rollback', OnTargets> = {
  kind: 'snapshot-rollback',
  nouns: ['snapshot rollback', 'snapshot rollbacks'],
  effect: 'no effect yet: a snapshot of the disk is taken',
  end: 'the machine restarts from this snapshot',
  family: 'disk-damage',
  frequency: 'rare',
  group: 'process',
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin(simulation, { id, targets }) {
    const nodes = nodesOf(simulation, targets);
    const images = nodes.map((node) => ({ node, image: node.disk.takeSnapshot() }));
    return {
      resolved: { targets: namesOf(nodes) },
      heal: () => {
        for (const { node, image } of images) {
          const outage = new Outage(simulation, node, id);
          outage.begin();
          node.disk.restoreSnapshot(image);
          outage.end();
        }
      },
    };
  },
  describe: ({ who }) => `The disk of ${who} is rolled back to its state at the start of the fault.`,
};
