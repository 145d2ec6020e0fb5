import { expect, it } from 'vitest';
import { SearchComparison } from '../helpers/isolation/compare-search.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

/** `npm run soak -- isolation` compares more. */
const HISTORIES = scaled(200);

it('the search for an order agrees with the definitions, with and without pruning', () => {
  const comparison = new SearchComparison();
  for (const seed of seeds(HISTORIES, 0)) comparison.add(seed);
  expect(comparison.problems).toEqual([]);
  expect(Math.min(comparison.verdicts.holds, comparison.verdicts.violated)).toBeGreaterThan(HISTORIES);
});
