import { TestRunner } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    /** The seed at which a loop over `seeds()` was left. */
    seed?: number;
  }
}

/** The seed in an environment variable, if it is set. */
export function seedFromEnvironment(name: string): number | undefined {
  const text = process.env[name];
  if (text !== undefined && !/^-?\d+$/.test(text))
    throw new RangeError(`invalid ${name} "${text}": expected an integer`);
  return text === undefined ? undefined : Number(text);
}

/**
 * `count` seeds from `first` on, or only `CAPCHECK_SEED` if that is set. If the test fails inside the loop, its replay
 * command selects the failing seed. For loops whose iterations do not depend on each other.
 */
export function* seeds(count: number, first = 1): Generator<number> {
  const only = seedFromEnvironment('CAPCHECK_SEED');
  const meta = TestRunner.getCurrentTest()?.meta ?? {};
  for (const seed of only === undefined ? Array.from({ length: count }, (_, index) => first + index) : [only]) {
    meta.seed = seed;
    yield seed;
  }
  delete meta.seed;
}
