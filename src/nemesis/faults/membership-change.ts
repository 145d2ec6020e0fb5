import { mix } from '../../simulation/hash.ts';
import { purposeOf } from '../../simulation/keyed-random.ts';
import type { Node } from '../../simulation/node.ts';
import type { FaultDefinition, OnTargets } from '../fault-definition.ts';
import { namesOf, nodesOf } from '../targets.ts';

const LEAVE = purposeOf('order to leave');
const JOIN = purposeOf('order to join');
const REPEAT_MICROS = 500_000;
const LEFT = 'fault membership-change: left';

export const MEMBERSHIP_CHANGE: FaultDefinition<'membership-change', OnTargets> = {
  kind: 'membership-change',
  nouns: ['membership change', 'membership changes'],
  effect: 'a server is ordered to leave its cluster, repeatedly until it has left',
  end: 'it is ordered to join, repeatedly until it has joined',
  frequency: 'rare',
  group: 'process',
  takesEffect: { mark: LEFT, otherwise: 'no server left its cluster' },
  fields: { targets: 'targets' },
  draw: ({ random, eligible }) => ({ targets: [random.pick(eligible)] }),
  begin(simulation, { id, targets }) {
    const { kernel } = simulation;
    const nodes = nodesOf(simulation, targets);
    let isOver = false;
    const order = (node: Node, isMember: boolean, i: number): void => {
      if (isOver !== isMember) return;
      const label = mix(isMember ? JOIN : LEAVE, mix(id, node.label));
      let isDone = false;
      kernel.withLabel(mix(label, i), () => (isDone = node.program?.orderMembership?.(isMember) === true));
      if (isDone) kernel.coverage.reachable(isMember ? 'fault membership-change: joined again' : LEFT);
      else kernel.scheduleAction(REPEAT_MICROS, mix(label, ~i), () => order(node, isMember, i + 1));
    };
    for (const node of nodes) order(node, false, 0);
    return {
      resolved: { targets: namesOf(nodes) },
      heal: () => {
        isOver = true;
        for (const node of nodes) order(node, true, 0);
      },
    };
  },
  describe: ({ who }) => `${who} leaves the cluster and later rejoins it.`,
};
