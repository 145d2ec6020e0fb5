import { describe, expect, test } from 'vitest';
import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { coreSizesOf } from '../helpers/linearizability/core-sizes.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { scaled } from '../helpers/scale.ts';

const VIOLATIONS = scaled(200);
const MAX_OPERATIONS = 6;

/** Objects that hold one thing at a time: a value of each register, an owner, or a text. */
const registerLike: ReadonlySet<string> = new Set([
  'key-value',
  'register',
  'cas-register',
  'versioned-register',
  'multi-register',
  'mutex',
  'owner-mutex',
]);

/** Strings that are ambiguous in reads, and updates that depend on each other's versions, so their cores may be larger. */
const blurred: ReadonlySet<string> = new Set([
  'key-value, repeated texts',
  'key-value, confusable texts',
  'versioned-register with conditions',
  'versioned-register, all operations with conditions',
]);

describe('a core of a single-value object has at most six operations', () => {
  test.each(subjects.filter(({ spec, name }) => registerLike.has(spec) && !blurred.has(name)))(
    '$name',
    ({ spec, subject }) => {
      const { sizes, undecided } = coreSizesOf(subject, specOf(spec), VIOLATIONS);
      expect(undecided).toBe(0);
      expect([...sizes.values()].reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(VIOLATIONS);
      expect(Math.max(...sizes.keys())).toBeLessThanOrEqual(MAX_OPERATIONS);
    },
  );
});
