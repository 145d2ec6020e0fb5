import { realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { env } from 'node:process';
import { pathToFileURL } from 'node:url';
import type { Settings } from '../../definition/plan.ts';
import { CODE_ROOT, entryFile, publicEntries } from '../../support/package-files.ts';
import { ClientContract } from '../definition/clients/client-functions.ts';
import { UNCLEAR_REDIRECTS } from '../definition/clients/http/send.ts';
import type { Machine, SimulatedProcess, SocketCounts } from '../definition/nodes/node-implementation.ts';
import { contentOf, isDefinedTest } from '../definition/tests/define-test.ts';
import { completeTest } from '../definition/tests/load-test.ts';
import type { ResolvedTest, TestContent } from '../definition/tests/test.ts';
import { withArrayMembers } from '../definition/tests/test-arrays.ts';
import { formatUncaught } from '../hosts/node/process/call-stack.ts';

/** The package entry points that test files import. */
const SHARED_ENTRIES = ['capcheck', 'capcheck/unstable/checkers', 'capcheck/unstable/simulation'];
/**
 * Variables that client libraries read automatically. We hide them so that clients don't connect to the developer's own
 * database or proxy.
 */
const REDIRECTING_VARIABLE = /^PG[A-Z]+$|_proxy$/i;

/** The names of the environment variables that the test processes of this thread have used. */
export const usedVariables: Set<string> = new Set();

/**
 * Loads the modules that a test's processes share instead of each compiling a copy: this package's entry points, and
 * the test file if it is bundled. Libraries that these import on demand are still loaded per process.
 */
export async function loadSharedModules({
  file,
}: Pick<ResolvedTest, 'file'>): Promise<Readonly<Record<string, unknown>>> {
  const modules: Record<string, unknown> = {};
  for (const specifier of SHARED_ENTRIES)
    modules[specifier] = await import(entryFile(publicEntries()[specifier]!).href);
  const { href } = pathToFileURL(realpathSync(file));
  if (href.startsWith(CODE_ROOT.href)) modules[file] = await import(href);
  return modules;
}

/** A simulated process that runs a test file's functions: a client, `setup`, or role hooks. */
export interface TestProcess {
  readonly process: SimulatedProcess;
  readonly contract: ClientContract;
  /** Loads the process's own copy of the test. Only within `process.call`. */
  load(): Promise<TestContent>;
}

/** Starts a `TestProcess`. If it exits, the run ends with a ServiceError. */
export function spawnTestProcess(
  machine: Machine,
  test: ResolvedTest,
  sharedModules: Readonly<Record<string, unknown>>,
  noun = 'a client process',
  settings?: Settings,
): TestProcess {
  // Pass on our environment, so that the file defines the same test when the process reloads it. Bundled tests aren't
  // reloaded, so they don't need it.
  const variables = { ...env };
  const used = new Set<string>();
  const onUse = (name: string): void => {
    used.add(name);
    usedVariables.add(name);
  };
  const process = machine.spawn({
    ...(!(test.file in sharedModules) && { inherited: { variables, onUse } }),
    cwd: dirname(test.file),
    sharedModules,
    onExit: ({ code, error }) => {
      const cause =
        error === undefined ? `exited with code ${code}` : `had an uncaught error: ${formatUncaught(error)}`;
      throw contract.invalid(`${noun} ${cause}`);
    },
  });
  const contract = new ClientContract(test, process.sockets, settings);
  const sockets: SocketCounts = process.sockets;
  const onRedirect = (path: unknown): void => void (sockets.redirect = String(path));
  let isSubscribed = false;
  const load = async (): Promise<TestContent> => {
    // A subscription belongs to the process that makes it.
    if (!isSubscribed) UNCLEAR_REDIRECTS.subscribe(onRedirect);
    isSubscribed = true;
    const exports =
      sharedModules[test.file] ??
      (await process.import(test.file).catch((error: unknown) => {
        throw contract.invalid(`the test file failed to load in a simulated process: ${formatUncaught(error)}`);
      }));
    for (const name of Object.keys(variables))
      if (REDIRECTING_VARIABLE.test(name) && !used.has(name)) Reflect.deleteProperty(variables, name);
    const exported = withArrayMembers(test.file, exports as Record<string, unknown>)[test.exportName];
    if (!isDefinedTest(exported))
      throw contract.invalid(`the file did not define the test ${test.name} when a simulated process loaded it again`);
    const content = contentOf(exported);
    const [first, second] = [test, completeTest(content, test)].map(
      ({ name, nodes }) => `${name} (${Object.keys(nodes).join(', ')})`,
    );
    if (first === second) return content;
    throw contract.invalid(
      `the file defined the test ${first}, but ${second} when a simulated process loaded it again. ` +
        'A definition may depend on environment variables, but not on the arguments, the working directory, the time or random values',
    );
  };
  return { process, contract, load };
}
