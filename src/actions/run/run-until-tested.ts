import { summarizeRuns } from '../../checkers/core/claims/summary.ts';
import type { Catalogue } from '../../definition/catalogue.ts';
import { systemNamed } from '../../definition/systems/look-up.ts';
import { MIN_SAMPLE } from '../../report/measures.ts';
import type { Terminal } from '../../report/terminal.ts';
import { SHARED_SEEDS } from '../../search/campaign/campaign.ts';
import { composeHead } from '../../search/campaign/compose-head.ts';
import { MemoryResults } from '../../search/campaign/memory-results.ts';
import { runCampaign } from '../../search/campaign/run-campaign.ts';
import type { Executor } from '../../search/executors/executor.ts';
import type { RunOutcome } from '../../search/executors/run-batch.ts';
import type { Setting } from '../../search/plans/setting.ts';

const MIN_SEEDS = 2;

/**
 * Gives each setting a few seeds, and more only while its system has something untested. A fixed number would be too
 * small for some systems, or waste most of its time on the others.
 */
export async function runUntilTested(
  catalogue: Catalogue,
  settings: readonly Setting[],
  executor: Executor,
  { signal }: Terminal,
): Promise<MemoryResults> {
  const outcomes: RunOutcome[] = [];
  const shares = settings.map(() => 0);
  const needsMore = ({ system, scenario }: Setting): boolean => {
    const { claim } = systemNamed(catalogue.systems, system);
    const own = outcomes.flatMap((outcome) =>
      'result' in outcome && outcome.result.system === system ? outcome.result : [],
    );
    const { choice, halves, notTested } = summarizeRuns(claim, own);
    // A scripted partition adds requests on a minority side. Random faults add the situations that are missing.
    if (scenario !== undefined)
      return halves[0]?.price?.observed === 0 || (choice?.measures[0]?.requests ?? MIN_SAMPLE) < MIN_SAMPLE;
    return choice?.standing === 'vacuous' || notTested.length > 0;
  };
  for (let round = 0; round < SHARED_SEEDS && !signal.aborted; round++) {
    const requests = settings.flatMap((setting, i) =>
      round < MIN_SEEDS || needsMore(setting) ? { ...setting, seed: ++shares[i]! } : [],
    );
    await runCampaign(requests, { executor, signal, onOutcome: (outcome) => void outcomes.push(outcome) });
  }
  const results = new MemoryResults({ ...composeHead(catalogue, settings, { first: 1, last: SHARED_SEEDS }), shares });
  for (const outcome of outcomes) results.append(outcome);
  return results;
}
