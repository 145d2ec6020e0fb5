import type { FaultDefinition, OnTargets } from '../fault-definition.ts';
import { hit, namesOf, nodesOf } from '../targets.ts';
import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Program } from '../../simulation/node.ts';

/** With `fileOperation`, the fault begins early if its targets make that many file operations shortly before its time. */
type AimedAtFiles = OnTargets & { readonly fileOperation: 'optionalCount' };

export const CRASH: FaultDefinition<'crash', AimedAtFiles> = {
  kind: 'crash',
  nouns: ['crash', 'crashes'],
  effect: 'processes are killed',
  end: 'they restart from their disks',
  frequency: 'common',
  group: 'process',
  serverState: 'down',
  fields: { targets: 'targets', fileOperation: 'optionalCount' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin: (simulation, { targets }) =>
    hit(
      simulation,
      targets,
      (node) => simulation.crash(node),
      (node) => simulation.restart(node),
    ),
  describe: ({ who }) => `Process killed on ${who}. The crash itself loses no data written to disk.`,
};

export const POWER_LOSS: FaultDefinition<'power-loss', AimedAtFiles> = {
  kind: 'power-loss',
  nouns: ['power loss', 'power losses'],
  effect: 'machines lose power; the seed decides which unsynced writes survive',
  end: 'they restart',
  frequency: 'common',
  group: 'process',
  serverState: 'down',
  fields: { targets: 'targets', fileOperation: 'optionalCount' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin: (simulation, { targets }) =>
    hit(
      simulation,
      targets,
      (node) => simulation.losePower(node),
      (node) => simulation.restart(node),
    ),
  describe: ({ who }) => `Power lost on ${who}; unsynced writes may be lost.`,
};

export const DISK_LOSS: FaultDefinition<'disk-loss', OnTargets> = {
  kind: 'disk-loss',
  nouns: ['disk loss', 'disk losses'],
  effect: 'a machine crashes and loses its disk',
  end: 'it restarts with an empty disk',
  frequency: 'common',
  group: 'process',
  serverState: 'down',
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin: (simulation, { targets }) =>
    hit(
      simulation,
      targets,
      (node) => simulation.loseDisk(node),
      (node) => simulation.restart(node),
    ),
  describe: ({ who }) => `Disk lost on ${who}, which restarts empty.`,
};

export const PAUSE: FaultDefinition<'pause', OnTargets> = {
  kind: 'pause',
  nouns: ['pause', 'pauses'],
  effect: 'processes are suspended without noticing',
  end: 'they resume',
  frequency: 'common',
  group: 'process',
  serverState: 'paused',
  fields: { targets: 'targets' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin: (simulation, { targets }) =>
    hit(
      simulation,
      targets,
      (node) => simulation.beginPause(node),
      (node) => simulation.endPause(node),
    ),
  describe: ({ who }) => `Processes on ${who} pause, then resume without noticing.`,
};

export const SLOW_CPU: FaultDefinition<'slow-cpu', { targets: 'targets'; micros: 'micros' }> = {
  kind: 'slow-cpu',
  nouns: ['slow CPU', 'slow CPUs'],
  effect: 'each event occupies the processor for longer, and others queue behind it',
  end: 'the usual speed returns, also for the queued events',
  family: 'process',
  frequency: 'rare',
  group: 'process',
  fields: { targets: 'targets', micros: 'micros' },
  draw: ({ targets, random }) => ({ targets: targets(), micros: random.between(100, 3_000) }),
  begin: (simulation, { targets, micros }) =>
    hit(
      simulation,
      targets,
      (node) => simulation.beginSlowdown(node, micros),
      (node) => simulation.endSlowdown(node, micros),
      { micros },
    ),
  describe: ({ who }) => `Everything takes longer on ${who}.`,
};

/** A program that operators supply with configuration or data. */
export interface Configurable extends Program {
  /** Called with true when an operator's job begins to supply bad data, and with false when it ends. */
  misconfigure?(isBad: boolean): void;
}

const CONFIGURE = purposeOf('change of configuration');
const APPLIED = 'fault bad-configuration: applied';

export const BAD_CONFIGURATION: FaultDefinition<'bad-configuration', OnTargets> = {
  kind: 'bad-configuration',
  nouns: ['bad configuration', 'bad configurations'],
  effect: 'an operator job pushes bad data to running servers, in systems that support it',
  end: 'the job ends; its damage may persist',
  frequency: 'outside-fault-model',
  group: 'process',
  takesEffect: { mark: APPLIED, otherwise: 'no running target has a configuration' },
  fields: { targets: 'targets' },
  draw: ({ targets }) => ({ targets: targets() }),
  begin(simulation, { id, targets }) {
    const nodes = nodesOf(simulation, targets);
    const configure = (isBad: boolean): void => {
      for (const node of nodes.filter(({ activePauses }) => activePauses === 0)) {
        const program: Configurable | undefined = node.program;
        const label = mix(mix(CONFIGURE, Number(isBad)), mix(id, node.label));
        simulation.kernel.withLabel(label, () => program?.misconfigure?.(isBad));
        if (isBad && program?.misconfigure !== undefined) simulation.kernel.coverage.reachable(APPLIED);
      }
    };
    configure(true);
    return { resolved: { targets: namesOf(nodes) }, heal: () => configure(false) };
  },
  describe: ({ who }) => `An operator job pushes bad data to ${who}.`,
};
