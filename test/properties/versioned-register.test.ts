import { expect, test } from 'vitest';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import type { Spec } from '../../src/checkers/linearizability/spec.ts';
import { hasOrder } from '../helpers/linearizability/brute-force.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { callsOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const HISTORIES = scaled(1_000);
const MIN_SHARE = 0.05;
/** Above every version of a random history, with room for its updates of unknown outcome. */
const MAX_VERSION = 32;

type Pair = readonly [unknown, unknown];

/** The built-in spec leaves the version of an update of unknown outcome open. This one tries every version instead. */
const byDefinition: Spec<readonly [version: number, value: unknown, highest: number]> = {
  name: 'versioned register by definition',
  operations: ['read', 'write', 'cas', 'delete'],
  initial: [0, null, 0],
  step(state, { f, argument, result, known }) {
    const [version, value, highest] = state;
    if (f === 'read')
      return !known || ((result as Pair)[0] === version && (result as Pair)[1] === value) ? [state] : [];
    const [expected, given] = f === 'delete' ? [argument] : (argument as Pair);
    if (expected !== null && expected !== version) return [];
    if (f === 'delete') return [[0, null, highest]];
    const [old, written] = f === 'cas' ? (given as Pair) : [value, given];
    const later = Array.from({ length: MAX_VERSION - highest }, (_, i) => highest + 1 + i);
    return later
      .filter((next) => old === value && (!known || next === (result as Pair)[0]))
      .map((next) => [next, written, next]);
  },
};

test.each(subjects.filter(({ spec }) => spec === 'versioned-register'))(
  'the polynomial checker and the search agree with the definition: $name',
  ({ spec, subject, name }) => {
    const decided = { holds: 0, violated: 0 };
    for (const seed of seeds(HISTORIES, 0)) {
      const history = randomHistory(subject, shapeOf(seed), seed);
      const isLegal = hasOrder(byDefinition, [{ state: byDefinition.initial, left: callsOf(history) }]);
      for (const generic of [false, true]) {
        const { verdict, exercised } = checkLinearizability(history, { spec, generic, explain: false });
        expect(verdict === 'violated', `seed ${seed}, generic: ${generic}`).toBe(!isLegal);
        // Conditions are always searched.
        if (exercised['polynomialKeys'] === 1 || (generic && name.endsWith('conditions')))
          decided[isLegal ? 'holds' : 'violated']++;
      }
    }
    expect(Math.min(decided.holds, decided.violated)).toBeGreaterThan(HISTORIES * MIN_SHARE);
  },
);
