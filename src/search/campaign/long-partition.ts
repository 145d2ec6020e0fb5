import type { System } from '../../definition/systems/system.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import { drawPlan } from '../plans/draw-plan.ts';
import type { Setting } from '../plans/setting.ts';

export const LONG_PARTITION = 'long-partition';

/**
 * The same runs under one long partition; none if the system doesn't claim to tolerate partitions. Random partitions are
 * short, and leave too few requests on a minority side to measure anything.
 */
export function underLongPartition(system: System, setting: Setting): readonly Setting[] {
  if (!system.claim.faultModel.faults.includes('partition')) return [];
  const { servers } = drawPlan(system, { seed: 1, preset: 'none', operations: 0 }).topology;
  // A zone of a system with regions may hold too little data to answer by itself.
  const isRegional =
    new Set(servers.map(({ region }) => region)).size > 1 && servers.every(({ quorum, region }) => quorum === region);
  const target = isRegional ? 'region' : 'zone';
  const scenario: Scenario = {
    format: 'capcheck-scenario/1',
    name: LONG_PARTITION,
    description: `One ${target} and its clients are cut off from the others for nine seconds.`,
    steps: [{ at: '0.9s', for: '9s', fault: 'partition', target }],
  };
  return [{ ...setting, preset: 'none', scenario }];
}
