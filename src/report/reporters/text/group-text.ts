import { shownKind } from '../../../checkers/core/implicit-guarantees.ts';
import { listText } from '../../../history/text/plain-text.ts';
import type { KeptGroup } from '../../../search/campaign/summary.ts';
import { nounsOfFault } from '../../html/faults.ts';
import { count } from './words.ts';

/** Describes a kind of failure: the violated guarantee, the number of runs, their faults, and one witness. */
export function describeGroup({ signature, necessary, runs, message }: KeptGroup): string {
  const faults =
    necessary === null
      ? describeFaults(signature, runs)
      : ` (the shrunk case needs ${listText(necessary.map((kind) => nounsOfFault(kind)[1])) || 'no fault'})`;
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
