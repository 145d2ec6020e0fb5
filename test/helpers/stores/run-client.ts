import { fileURLToPath } from 'node:url';
import { implementationOf, type NodeDefinition } from '../../../src/services/definition/nodes/node-definition.ts';
import type { Machine, PreparedNode } from '../../../src/services/definition/nodes/node-implementation.ts';
import { packageFile } from '../../../src/support/package-files.ts';
import { runHosts, type RunOptions, type ServiceRun } from '../service-run.ts';

const ROOT = fileURLToPath(packageFile(''));

/** The time at which each run begins. */
export const START_MILLIS: number = Date.UTC(2030, 0, 1);

/** Loads the simulated process's own copy of a package. */
export type Load = <Module>(name: string) => Promise<Module>;

export async function prepare(definition: NodeDefinition, directory: string = ROOT): Promise<PreparedNode> {
  const node = implementationOf(definition);
  return Object.assign(await node.prepare!({ role: 'store', directory }), { protocol: node.protocol });
}

/** Runs a function as a simulated process on the host `app`, beside stores, and returns its result. */
export async function runClient<T>(
  stores: Readonly<Record<string, PreparedNode>>,
  client: (load: Load) => Promise<T>,
  options: RunOptions = {},
): Promise<{ readonly result: T } & Pick<ServiceRun, 'digest' | 'waits' | 'limits'>> {
  let outcome: PromiseSettledResult<T> | undefined;
  const boot = (machine: Machine): void =>
    void machine.spawn({
      cwd: ROOT,
      async main(process) {
        [outcome] = await Promise.allSettled([client(((name) => process.import(name)) as Load)]);
      },
    });
  for (const store of Object.values(stores)) store.reset?.(options.seed ?? 1);
  const { digest, output, waits, limits } = await runHosts({ ...stores, app: { boot } }, options);
  if (outcome === undefined) throw new Error(`the client did not finish:\n${output['app']?.join('\n')}`);
  if (outcome.status === 'rejected') throw outcome.reason;
  return { result: outcome.value, digest, waits, limits };
}

/** Waits in a simulated process until the given time of the run. */
export function until(millis: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, START_MILLIS + millis - Date.now()));
}

/** The result of an action, and the virtual time that it took, rounded to the given unit. */
export async function timed<T>(unitMillis: number, action: () => Promise<T>): Promise<[T, number]> {
  const start = Date.now();
  const result = await action();
  return [result, unitMillis * Math.floor((Date.now() - start) / unitMillis)];
}
