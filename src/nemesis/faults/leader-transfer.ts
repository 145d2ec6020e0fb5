import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { FaultDefinition } from '../fault-definition.ts';
import { namesOf, nodesOf } from '../targets.ts';

const ORDER = purposeOf('order to transfer a leadership');
const CHOICE = purposeOf('which leadership to transfer');
const CHOICES = 1 << 16;
const OBEYED = 'fault leader-transfer: obeyed';

export const LEADER_TRANSFER: FaultDefinition<'leader-transfer', { targets: 'names'; micros: 'micros' }> = {
  kind: 'leader-transfer',
  nouns: ['leader transfer', 'leader transfers'],
  effect: 'servers are instructed to transfer leadership, one at a time',
  end: 'the transfers stop',
  frequency: 'common',
  group: 'process',
  takesEffect: { mark: OBEYED, otherwise: 'no server transferred its leadership' },
  fields: { targets: 'names', micros: 'micros' },
  repeats: { period: 'micros', maxRounds: 20_000 },
  draw: ({ random, eligible }) => ({ targets: eligible, micros: random.between(10_000, 200_000) }),
  begin(simulation, { id, targets, micros }) {
    const { kernel } = simulation;
    const nodes = nodesOf(simulation, targets);
    let isOver = false;
    const round = (i: number): void => {
      if (isOver) return;
      const label = mix(ORDER + id, i);
      const choice = kernel.random.below(CHOICES, label, CHOICE);
      kernel.withLabel(label, () => {
        const running = nodes.filter(({ activePauses }) => activePauses === 0);
        const isObeyed = running.some(({ program }) => program?.transferLeadership?.(choice) === true);
        kernel.coverage.sometimes(OBEYED, isObeyed);
      });
      kernel.scheduleAction(micros, mix(label, CHOICE), () => round(i + 1));
    };
    round(0);
    return {
      resolved: { targets: namesOf(nodes), micros },
      heal: () => {
        isOver = true;
      },
    };
  },
  describe: ({ who, duration, resolved }) =>
    `An operator asks ${who} to transfer leadership, every ${duration(Number(resolved['micros']))}.`,
};
