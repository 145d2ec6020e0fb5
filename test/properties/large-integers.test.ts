import { expect, test } from 'vitest';
import type { Verdict } from '../../src/checkers/core/verdict.ts';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import type { SpecName } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { SHIFT, withLargeIntegers } from '../helpers/linearizability/with-large-integers.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const HISTORIES = scaled(300);

/** Specs that neither add integers nor begin with one. */
const specs: ReadonlySet<SpecName> = new Set([
  'register',
  'cas-register',
  'multi-register',
  'fifo-queue',
  'stack',
  'bag',
  'set',
  'append-only-log',
  'priority-queue',
  'fenced-lease',
  'unique-ids',
  'owner-mutex',
]);

function summaryOf(verdict: Verdict): unknown {
  if (verdict.verdict !== 'violated') return verdict.verdict;
  return verdict.anomalies.map(({ kind, operations }) => [kind, operations]);
}

test.each(subjects.filter(({ spec }) => specs.has(spec)))(
  'a history of a $name gets the same verdict when its integers are beyond 2^53',
  ({ spec, subject }) => {
    for (const seed of seeds(HISTORIES, 0)) {
      const history = randomHistory(subject, shapeOf(seed), seed);
      const verdict = checkLinearizability(history, { spec });
      const large = checkLinearizability(withLargeIntegers(history), { spec });
      expect(summaryOf(large), `seed ${seed}`).toEqual(summaryOf(verdict));
    }
  },
);

// The version 0 of a deleted key cannot be shifted, and neither can the amount in a counter's result.
const shiftable = subjects.filter(({ name }) => !/with (conditions|results)$/.test(name));

test.each(shiftable.filter(({ spec }) => spec === 'counter' || spec === 'versioned-register'))(
  'and of a $name that begins with such an integer',
  ({ spec, subject }) => {
    for (const seed of seeds(HISTORIES, 0)) {
      const history = randomHistory(subject, shapeOf(seed), seed);
      const large = withLargeIntegers(history, ({ f }) => f !== 'add');
      const initial = spec === 'counter' ? SHIFT : [SHIFT, null];
      const verdict = checkLinearizability(history, { spec });
      expect(summaryOf(checkLinearizability(large, { spec, initial })), `seed ${seed}`).toEqual(summaryOf(verdict));
    }
  },
);
