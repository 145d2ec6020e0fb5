import { expect, it } from 'vitest';
import { checkIsolation } from '../../src/checkers/isolation/check-isolation.ts';
import { baseOf, isolationLevels } from '../../src/checkers/isolation/level.ts';
import { allowsKeyValues } from '../helpers/isolation/key-value-reference.ts';
import { randomKeyValues } from '../helpers/isolation/random-key-values.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const FULL_HISTORIES = 1_000;
const HISTORIES = scaled(FULL_HISTORIES);
/** Each history is checked at every so many levels, others each time. */
const STRIDE = 7;

it('deletes, counters, comparisons, ranges and predicates agree with brute force at every level', () => {
  const refuted = new Set<string>();
  // Read uncommitted forbids no order.
  const levels = isolationLevels.filter((level) => baseOf(level) !== 'read-uncommitted');
  for (const seed of seeds(HISTORIES, 0)) {
    const history = randomKeyValues(seed);
    for (const level of levels.filter((_, i) => (i + seed) % STRIDE === 0)) {
      const { verdict } = checkIsolation(history, { level, workload: 'key-value' });
      const isAllowed = allowsKeyValues(history, level);
      if (!isAllowed) refuted.add(level);
      expect([seed, level, verdict === 'vacuous' ? 'holds' : verdict]).toEqual([
        seed,
        level,
        isAllowed ? 'holds' : 'violated',
      ]);
    }
  }
  expect(refuted.size).toBeGreaterThan(levels.length / 2);
  // The weakest levels are refuted too rarely for a reduced sample.
  if (HISTORIES >= FULL_HISTORIES) expect([...refuted].sort()).toEqual(levels.toSorted());
});
