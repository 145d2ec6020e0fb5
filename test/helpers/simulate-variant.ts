// Most of a small atomicity test's time goes into starting Node and warming up the simulator. Tests that run many
// services therefore share one warm simulator, in the test's own thread.
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { type TestContext, vi } from 'vitest';
import { finish } from '../../src/actions/run/finish.ts';
import { performRuns } from '../../src/actions/run/perform-runs.ts';
import type { Runner, System } from '../../src/definition/systems/system.ts';
import type { Terminal } from '../../src/report/terminal.ts';
import { chooseSettings } from '../../src/search/campaign/choose-settings.ts';
import { composeHead } from '../../src/search/campaign/compose-head.ts';
import { MemoryResults } from '../../src/search/campaign/memory-results.ts';
import { loadTest, loadTests } from '../../src/services/definition/tests/load-test.ts';
import { type Deployment, deploy } from '../../src/services/simulated/deployment.ts';
import { PreparedTest } from '../../src/services/simulated/prepared-test.ts';
import { serviceSystem } from '../../src/services/simulated/service-system.ts';
import { requirePrograms, type VariantOptions } from './run-variant.ts';
import { outsidePromiseJob } from './service-run.ts';
import { temporaryFolder } from './temporary-folder.ts';

interface Options extends Pick<VariantOptions, 'seed' | 'env' | 'needs'> {
  readonly faults?: 'none';
}

/**
 * Like `runVariant`, for a simulated atomicity test, but without starting the command in a new process. Use `runVariant`
 * for stores whose hooks import a client library, such as MariaDB and NATS: only the built simulator redirects those
 * imports.
 */
export async function simulateVariant(
  context: TestContext,
  file: string,
  variant: string,
  { seed = 1, env = {}, needs = [], ...plan }: Options = {},
): Promise<string> {
  requirePrograms(context, needs, 'run');
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  // A test file may read the environment, so it must be evaluated again.
  Reflect.deleteProperty(createRequire(import.meta.url).cache, resolve(file));
  const { exportName } = (await loadTests(file)).get(variant)!;
  const deployment = await deploy(await loadTest({ file: resolve(file), exportName, overrides: {} }), {
    onEvent() {},
    onStep() {},
  });
  try {
    let output = '';
    const print = (text: string): void => void (output += text);
    const terminal: Terminal = {
      out: print,
      err: print,
      annotate: print,
      isInteractive: false,
      signal: context.signal,
    };
    const systems = [systemInThisThread(deployment)];
    const catalogue = { systems, defaults: systems, variants: new Map(), modules: [] };
    const head = composeHead(catalogue, chooseSettings(catalogue, [], plan, seed), { first: seed, last: seed });
    const options = { shrink: false, out: temporaryFolder(context.onTestFinished) };
    const finished = await performRuns(catalogue, new MemoryResults(head), options, terminal);
    const { code } = await finish(finished, [{ name: 'console', file: undefined, isVerbose: false }], terminal);
    return `${output}exit ${code}`;
  } finally {
    deployment.close();
    vi.unstubAllEnvs();
  }
}

function systemInThisThread(deployment: Deployment): System {
  const system = serviceSystem(deployment.test);
  const prepared = new PreparedTest(deployment, () => false);
  const run: Runner['run'] = (plan, options) => outsidePromiseJob(() => prepared.run(plan, options));
  return { ...system, runner: { ...system.runner, run } };
}
