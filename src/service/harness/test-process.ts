import { dirname } from 'node:path';
import { ClientContract } from '../../system/client-functions.ts';
import type { DefinedTest } from '../../system/define-test.ts';
import type { Machine, SimulatedProcess } from '../../system/node-definition.ts';
import type { ServiceTest, TestDefinition } from '../../system/test-definition.ts';
import { describeError } from '../process/call-stack.ts';

/** A simulated process for the functions of a test file: those of a client, or `setup`. */
export interface TestProcess {
  readonly process: SimulatedProcess;
  readonly contract: ClientContract;
  /** Loads the process's own copy of the test. Only within `process.call`. */
  load(): Promise<TestDefinition>;
}

/** Starts such a process. Its exit ends the run with a ServiceError. */
export function spawnTestProcess(
  machine: Machine,
  test: ServiceTest,
  sharedModules: Readonly<Record<string, unknown>>,
): TestProcess {
  const process = machine.spawn({
    cwd: dirname(test.file),
    sharedModules,
    onExit: ({ code, error }) => {
      const cause = error === undefined ? `exited with code ${code}` : `had an uncaught error: ${describeError(error)}`;
      throw contract.invalid(`a client process ${cause}`);
    },
  });
  const contract = new ClientContract(test, process.sockets);
  const load = async (): Promise<TestDefinition> =>
    ((await process.import(test.file))[test.exportName] as DefinedTest).definition;
  return { process, contract, load };
}
