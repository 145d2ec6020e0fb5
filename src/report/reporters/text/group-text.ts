import { shownKind } from '../../../checkers/core/invariants.ts';
import type { KeptGroup } from '../../../search/campaign/summary.ts';
import { dependencyText } from '../../html/faults.ts';
import { count } from './words.ts';

/** Describes a kind of failure: the violated guarantee, the number of runs, their faults, and one witness. */
export function describeGroup({ signature, necessary, runs, message }: KeptGroup): string {
  const faults = necessary === null ? describeFaults(signature, runs) : ` (${dependencyText(necessary)})`;
  return `${titleOf(signature)} in ${count(runs, 'run')}${faults}: ${message}`;
}

/** Such as `external-consistency violated, stale-order`. */
export function titleOf({ guarantee, anomaly, cause }: KeptGroup['signature']): string {
  return `${guarantee} violated, ${shownKind(guarantee, anomaly)}${cause === undefined ? '' : ` (${cause})`}`;
}

function describeFaults({ faults }: KeptGroup['signature'], runs: number): string {
  if (faults.length === 0) return '';
  return `, ${runs === 1 ? 'with' : 'all with'} ${faults.join(', ')}`;
}
