import type { DamageKind } from '../../simulation/disk-files.ts';
import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { FaultDefinition, OnTargets } from '../fault-definition.ts';
import { type Effect, hit, namesOf, nodesOf, type Targets } from '../targets.ts';
import { cyclePower, Outage } from './restarts.ts';

const DAMAGE = purposeOf('damage of a disk');
const MISSING = purposeOf('where the misdirected write is missing');

export const NO_FILE_DAMAGED = 'no target had a file with data, so it was only a restart';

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
  effect: 'a machine crashes, and bits flip in a file; in a model, a reader stops at the damaged record',
  end: 'it restarts',
  family: 'disk-damage',
  frequency: 'rare',
  group: 'process',
  serverState: 'down',
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin: (simulation, { id, targets }) => damage(simulation, targets, [DAMAGE + id], 'bit-rot'),
  describe: ({ who, resolved }) =>
    describeFiles(resolved) ?? `A record is corrupted on the disk of ${who}, which crashes and restarts.`,
};

export const MISDIRECTED_WRITE: FaultDefinition<'misdirected-write', OnTargets> = {
  kind: 'misdirected-write',
  nouns: ['misdirected write', 'misdirected writes'],
  effect: 'a machine crashes, and a sector or record is written to the wrong place, overwriting other data',
  end: 'it restarts',
  family: 'disk-damage',
  frequency: 'rare',
  group: 'process',
  serverState: 'down',
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin: (simulation, { id, targets }) => damage(simulation, targets, [DAMAGE + id, MISSING + id], 'misdirected-write'),
  describe: ({ who, resolved }) =>
    describeFiles(resolved) ?? `A write is misdirected on the disk of ${who}, which crashes and restarts.`,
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

export const TRUNCATED_FILE: FaultDefinition<'truncated-file', OnTargets> = {
  kind: 'truncated-file',
  nouns: ['truncated file', 'truncated files'],
  effect: 'a machine crashes, and a file is truncated',
  end: 'it restarts',
  family: 'disk-damage',
  frequency: 'rare',
  group: 'process',
  serverState: 'down',
  isForServices: true,
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin: (simulation, { id, targets }) => damage(simulation, targets, [DAMAGE + id], 'truncated-file'),
  describe: ({ who, resolved }) =>
    describeFiles(resolved) ?? `A log is truncated on ${who}, which crashes and restarts.`,
};

/** Crashes servers, and damages one of their files, or one record for each key. They restart when the fault ends. */
function damage(simulation: Simulation, targets: Targets, keys: readonly number[], kind?: DamageKind): Effect {
  const nodes = nodesOf(simulation, targets);
  const files = nodes.flatMap((node) => {
    simulation.crash(node);
    for (const key of keys) node.disk.corrupt(mix(key, node.label));
    const text = kind && node.disk.files?.damage(kind, mix(keys[0]!, node.label));
    return text === undefined ? [] : describeDamage(node.name, text);
  });
  const isMissed = files.length === 0 && nodes.every(({ disk }) => disk.files !== undefined);
  return {
    resolved: { targets: namesOf(nodes), ...(files.length > 0 && { files }) },
    ...(isMissed && { whyMissed: NO_FILE_DAMAGED }),
    heal: () => nodes.forEach((node) => simulation.restart(node)),
  };
}

/** One entry of a damage fault's `files`. `text` begins with the file's path. */
export function describeDamage(host: string, text: string): string {
  return `${host} crashes, and its file ${text}.`;
}

/** Whether the recorded value of a fault says that it has damaged a file on this host. */
export function namesDamagedFile(value: unknown, host: string): boolean {
  const { files = [] } = Object(value) as { readonly files?: readonly string[] };
  return files.some((text) => text.startsWith(`${host} `));
}

function describeFiles({ files }: Effect['resolved']): string | undefined {
  return Array.isArray(files) ? files.join(' ') : undefined;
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
    const images = nodes.map((node) => ({ node, restore: node.disk.takeSnapshot() }));
    return {
      resolved: { targets: namesOf(nodes) },
      heal: () => {
        for (const { node, restore } of images) {
          const outage = new Outage(simulation, node, id);
          outage.begin();
          restore();
          outage.end();
        }
      },
    };
  },
  describe: ({ who }) => `The disk of ${who} is rolled back to its state at the start of the fault.`,
};
