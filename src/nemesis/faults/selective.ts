// Faults that block selected steps of a protocol while the other steps continue. Code that forgets to wait for a
// blocked step then runs far ahead of it. Steps are selected by the name of their kind, so rare kinds are selected as
// often as frequent ones.
import { hashText, mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { DrawContext, FaultDefinition, FieldValues } from '../fault-definition.ts';
import { nodesOf } from '../targets.ts';
import { disturbLinks } from './messages.ts';

const SELECTION = purposeOf('selected kind');
const LOST = 'fault selective-loss: lost';
const STALLED = 'fault selective-stall: stalled';

const FIELDS = { targets: 'names', perMillion: 'perMillion' } as const;

export const SELECTIVE_LOSS: FaultDefinition<'selective-loss', typeof FIELDS> = {
  kind: 'selective-loss',
  nouns: ['selective message loss', 'selective message losses'],
  effect: 'for some message kinds, all requests or all replies are lost (models only)',
  end: 'the links return to normal',
  frequency: 'storms',
  group: 'messages',
  takesEffect: { mark: LOST, otherwise: 'no message of a selected kind was sent' },
  fields: FIELDS,
  draw: drawFields,
  begin(simulation, { id, targets, perMillion }) {
    const selects = (kind: string, isReply: boolean): boolean =>
      isSelected(simulation, mix(id, Number(isReply)), kind, isReply ? perMillion >> 2 : perMillion, LOST);
    return disturbLinks(simulation, targets, { key: id, lossPerMillion: 1_000_000, selects }, { perMillion });
  },
  describe: ({ who }) => `All messages of some kinds to and from ${who} are lost.`,
};

export const SELECTIVE_STALL: FaultDefinition<'selective-stall', typeof FIELDS> = {
  kind: 'selective-stall',
  nouns: ['selective disk stall', 'selective disk stalls'],
  effect: 'for some record kinds, a write stalls the syncs of its log (models only)',
  end: 'all waiting syncs complete',
  frequency: 'storms',
  group: 'process',
  takesEffect: { mark: STALLED, otherwise: 'no target wrote a record of a selected kind' },
  fields: FIELDS,
  draw: drawFields,
  begin(simulation, { id, targets, perMillion }) {
    const heals = nodesOf(simulation, targets).map(({ disk }) => {
      const stalled = new Set<string>();
      const listener = (kind: string, log?: string): void => {
        if (log === undefined || stalled.has(log)) return;
        if (!isSelected(simulation, id, `${log} ${kind}`, perMillion, STALLED)) return;
        stalled.add(log);
        disk.beginStall(log);
      };
      disk.writeListeners.add(listener);
      return () => {
        disk.writeListeners.delete(listener);
        for (const log of stalled) disk.endStall(log);
      };
    });
    return { resolved: { targets, perMillion }, heal: () => heals.forEach((heal) => heal()) };
  },
  describe: ({ who }) => `The syncs of some logs stall on ${who}.`,
};

function drawFields({ random, names }: DrawContext): FieldValues<typeof FIELDS> {
  return { targets: names(), perMillion: random.between(100_000, 400_000) };
}

function isSelected({ kernel }: Simulation, key: number, kind: string, perMillion: number, mark: string): boolean {
  const isHit = kernel.random.chance(perMillion, mix(key, hashText(kind)), SELECTION);
  if (isHit) kernel.coverage.reachable(mark);
  return isHit;
}
