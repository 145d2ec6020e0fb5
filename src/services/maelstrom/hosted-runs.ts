// Runs the plans of programs on the Node host, inside the thread of a `RunThread`.
import type { RunOutput } from '../../definition/run.ts';
import { describeVariables } from '../../support/variables.ts';
import { ownFaultsOf } from '../definition/tests/defined-faults.ts';
import type { Test } from '../definition/tests/test.ts';
import { installPlatform } from '../hosts/node/platform/install.ts';
import { saveCompiledModules } from '../hosts/node/process/compile.ts';
import { describeReadFiles } from '../hosts/node/process/read-files.ts';
import type { PreparedTest } from '../simulated/prepared-test.ts';
import { loadSharedModules, usedVariables } from '../simulated/test-process.ts';
import { maelstromSystem } from './maelstrom-system.ts';

/** Returns a function that runs a plan. */
export async function hostPrograms(test: Test, onEvent: () => void): Promise<PreparedTest['run']> {
  const sharedModules = ownFaultsOf(test).length > 0 ? await loadSharedModules(test) : {};
  const system = maelstromSystem(test, String);
  return (plan, options) => {
    usedVariables.clear();
    const uninstall = installPlatform();
    try {
      const context = { ...options, system, onEvent, sharedModules };
      const { history, ...run } = system.runner.run(plan, context) as RunOutput;
      const environment = { ...describeReadFiles(test.file), ...describeVariables(usedVariables) };
      return { ...run, operations: history.operations, environment };
    } finally {
      uninstall();
      saveCompiledModules();
    }
  };
}
