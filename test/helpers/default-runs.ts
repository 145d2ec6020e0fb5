import type { PartialRequest } from '../../src/definition/plan.ts';
import { RunNumbers, SHARED_SEEDS } from '../../src/search/campaign/campaign.ts';
import { chooseSettings } from '../../src/search/campaign/choose-settings.ts';
import { composeHead } from '../../src/search/campaign/compose-head.ts';
import { CATALOGUE } from './bundled.ts';

/** The runs of `capcheck run SYSTEM`, in their order. */
export function defaultRuns(system: string): readonly PartialRequest[] {
  const settings = chooseSettings(CATALOGUE, [system], {});
  const numbers = new RunNumbers(
    composeHead(CATALOGUE, settings, { first: 1, last: SHARED_SEEDS }, { hasDefaultSeeds: true }),
  );
  return Array.from({ length: numbers.total }, (_, number) => {
    const { preset, seed } = numbers.requestOf(number);
    return { system, preset, seed };
  });
}
