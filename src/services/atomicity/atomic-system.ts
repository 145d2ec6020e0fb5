import { defineSystem } from '../../definition/systems/define-system.ts';
import type { Runner, System } from '../../definition/systems/system.ts';
import { DEFAULT_PRESET } from '../../nemesis/fault-names.ts';
import { noUnexpectedExit } from '../definition/servers/no-unexpected-exit.ts';
import { describeTest, SERVER_OBSERVATIONS } from '../definition/tests/describe-test.ts';
import type { ServiceTest } from '../definition/tests/test.ts';
import { type RunCopy, runCopies } from './experiments/copies.ts';

/** Builds the system for an atomicity test. Plans have no operations or faults, since runs derive their experiments. */
export function atomicSystem(
  test: ServiceTest,
  runner: Omit<Runner, 'supports' | 'run'> & { readonly run: RunCopy },
): System {
  const system = defineSystem({
    ...describeTest({ ...test, clients: 2 }),
    defaults: { preset: DEFAULT_PRESET, operations: 0 },
    workload: {
      ...test.workload,
      observations: { ...test.workload.observations, ...SERVER_OBSERVATIONS },
      guarantees: [...test.workload.guarantees, noUnexpectedExit(test)],
    },
    runner: {
      ...runner,
      capabilities: {
        ...runner.capabilities,
        isSlow: true,
        mayBlock: runner.replay === 'exact',
        runsExperiments: true,
      },
      run: (plan, options) => runCopies(test, plan, options, runner.run),
      supports: () => 'an atomicity test injects only its own interruptions, which `--faults none` turns off',
    },
  });
  return { ...system, drawOperations: () => [] };
}
