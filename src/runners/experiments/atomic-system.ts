import { defineSystem } from '../../definition/systems/define-system.ts';
import type { Runner, System } from '../../definition/systems/system.ts';
import { describeTest } from '../../definition/tests/describe-test.ts';
import type { ServiceTest } from '../../definition/tests/test.ts';

/**
 * The system of an atomicity test. Its plans have neither operations nor faults, since a run derives its experiments.
 *
 * @throws ModuleError for a flag that does not apply
 */
export function atomicSystem(test: ServiceTest, runner: Omit<Runner, 'supports'>): System {
  const system = defineSystem({
    ...describeTest({ ...test, clients: 2 }),
    workload: test.workload,
    runner: { ...runner, supports: () => 'an atomicity test interrupts its calls itself' },
  });
  return { ...system, drawOperations: () => [] };
}
