import { convergent } from '../../src/workloads/catalogue/convergent.ts';
import { canConverge, randomReplicaHistory } from './slow/convergence.ts';

/** The verdict of the workload `convergence` on the random history of a seed, and whether brute force agrees with it. */
export function compareConvergence(seed: number): { readonly verdict: string; readonly agrees: boolean } {
  const history = randomReplicaHistory(seed);
  const unordered = seed % 2 === 0;
  const { verdict } = convergent({ unordered, lastReadsFinal: true }).guarantees[0]!.check(history);
  return { verdict, agrees: (verdict !== 'violated') === canConverge(history, unordered) };
}
