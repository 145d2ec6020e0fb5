import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import { checkWithPorcupine } from '../../src/checkers/linearizability/second-opinion.ts';
import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { faultOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const HISTORIES = scaled(400);

describe('Porcupine agrees with the built-in checker, and its order is valid', () => {
  test.each(subjects)('$name', ({ spec, subject }) => {
    const seen = { holds: 0, violated: 0 };
    for (const seed of seeds(HISTORIES, 0)) {
      const history = randomHistory(subject, shapeOf(seed), seed);
      const { verdict } = checkWithPorcupine(history, { spec });
      if (verdict.verdict === 'unknown') throw new Error(`seed ${seed}: ${verdict.reason}`);
      expect(`seed ${seed}: ${verdict.verdict}`).toBe(
        `seed ${seed}: ${checkLinearizability(history, { spec }).verdict}`,
      );
      if (verdict.verdict === 'holds') expect(faultOf(history, specOf(spec), verdict), `seed ${seed}`).toBeUndefined();
      if (verdict.verdict !== 'vacuous') seen[verdict.verdict]++;
    }
    expect(Math.min(seen.holds, seen.violated)).toBeGreaterThan(HISTORIES / 10);
  });
});
