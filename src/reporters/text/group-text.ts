import type { KeptGroup } from '../../search/campaign/summary.ts';
import { count } from './words.ts';

/** Describes a kind of failure: the violated guarantee, the number of runs, their faults, and one witness. */
export function describeGroup({ signature, necessary, runs, message }: KeptGroup): string {
  return `${titleOf(signature)} in ${count(runs, 'run')}${necessary === null ? describeFaults(signature, runs) : describeNeed(necessary)}: ${message}`;
}

/** Such as `external-consistency violated, stale-order`. */
export function titleOf({ guarantee, anomaly }: KeptGroup['signature']): string {
  return `${guarantee} violated, ${anomaly}`;
}

function describeNeed(necessary: readonly string[]): string {
  // Some of several kinds may only shift the timing of the run.
  return necessary.length > 1 ? `, narrowed to ${necessary.join(', ')}` : `, requires ${necessary[0] ?? 'no fault'}`;
}

function describeFaults({ faults }: KeptGroup['signature'], runs: number): string {
  if (faults.length === 0) return '';
  return `, ${runs === 1 ? 'with' : 'all with'} ${faults.join(', ')}`;
}
