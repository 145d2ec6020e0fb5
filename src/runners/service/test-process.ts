import { realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ClientContract } from '../../definition/clients/client-functions.ts';
import type { Machine, SimulatedProcess } from '../../definition/nodes/node-implementation.ts';
import { contentOf, type DefinedTest } from '../../definition/tests/define-test.ts';
import type { ServiceTest, TestContent } from '../../definition/tests/test.ts';
import { describeError } from '../../hosts/node/process/call-stack.ts';
import { currentProcess, outside } from '../../hosts/node/process/context.ts';
import { locatePackage, redirectImports } from '../../support/machine.ts';
import { CODE_ROOT, entryFile, publicEntries } from '../../support/package-files.ts';

/** The entries that test files use. */
const SHARED_ENTRIES = ['capcheck', 'capcheck/unstable/checkers', 'capcheck/unstable/simulation'];

/**
 * Loads the modules that the processes of a test share, instead of compiling a copy each: the entries of this package,
 * and the test file itself if it is a bundled one. The libraries that those import on demand are a process's own.
 */
export async function loadSharedModules({ file }: ServiceTest): Promise<Readonly<Record<string, unknown>>> {
  redirectImports((name) => {
    const process = currentProcess();
    return process?.import(outside(() => locatePackage(name, process.options.cwd)));
  });
  const modules: Record<string, unknown> = {};
  for (const specifier of SHARED_ENTRIES)
    modules[specifier] = await import(entryFile(publicEntries()[specifier]!).href);
  const { href } = pathToFileURL(realpathSync(file));
  if (href.startsWith(CODE_ROOT.href)) modules[file] = await import(href);
  return modules;
}

/** A simulated process for the functions of a test file: those of a client, `setup`, or the hooks of roles. */
export interface TestProcess {
  readonly process: SimulatedProcess;
  readonly contract: ClientContract;
  /** Loads the process's own copy of the test. Only within `process.call`. */
  load(): Promise<TestContent>;
}

/** Starts such a process. Its exit ends the run with a ServiceError. */
export function spawnTestProcess(
  machine: Machine,
  test: ServiceTest,
  sharedModules: Readonly<Record<string, unknown>>,
  noun = 'a client process',
): TestProcess {
  const process = machine.spawn({
    cwd: dirname(test.file),
    sharedModules,
    onExit: ({ code, error }) => {
      const cause = error === undefined ? `exited with code ${code}` : `had an uncaught error: ${describeError(error)}`;
      throw contract.invalid(`${noun} ${cause}`);
    },
  });
  const contract = new ClientContract(test, process.sockets);
  const load = async (): Promise<TestContent> => {
    const exports =
      sharedModules[test.file] ??
      (await process.import(test.file).catch((error: unknown) => {
        throw contract.invalid(
          `the test file failed to load in a simulated process, whose process.env is empty: ${describeError(error)}`,
        );
      }));
    return contentOf((exports as Record<string, DefinedTest>)[test.exportName]!);
  };
  return { process, contract, load };
}
