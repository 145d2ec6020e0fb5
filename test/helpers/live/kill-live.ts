import { chmodSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { BUILT_MAIN, startBuilt } from '../campaign/built-process.ts';
import { Footprint } from './footprint.ts';

/** One run that was killed. */
export interface Killed {
  /** Processes and namespaces that it had just before. */
  readonly processes: number;
  readonly namespaces: number;
  /** The resources that remained afterwards. */
  readonly remains: readonly string[];
}

/** Parts of the progress messages of a run, in order. The third is the time of the first fault. */
export const STAGES = ['preparing ', 'starting ', ' s  ', 'waiting until'] as const;

/**
 * Starts `capcheck live` in a separate directory, kills it with SIGKILL some time after a progress message, and looks
 * for leftovers.
 */
export async function killLive(
  args: readonly string[],
  cwd: string,
  moment: { readonly stage: (typeof STAGES)[number]; readonly millis: number },
): Promise<Killed> {
  // Under root, a run avoids a temporary folder that `nobody` cannot enter.
  chmodSync(cwd, 0o755);
  const footprint = new Footprint(cwd);
  const live = startBuilt(['live', ...args], cwd, BUILT_MAIN, { TMPDIR: cwd });
  await live.says(moment.stage);
  await sleep(moment.millis);
  const processes = footprint.processes().length;
  const namespaces = footprint.namespaces.size;
  live.child.kill('SIGKILL');
  return { processes, namespaces, remains: await footprint.remains() };
}
