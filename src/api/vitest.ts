// The package's entry for vitest. Importing it adds the matchers.
import { expect } from 'vitest';
import { type CapcheckMatchers, MATCHERS } from '../actions/vitest/matchers.ts';

declare module 'vitest' {
  // The type parameters differ between the versions of vitest. All have defaults, so they can be left out.
  interface Matchers extends CapcheckMatchers<void> {}
}

expect.extend(MATCHERS);

export type { CapcheckMatchers } from '../actions/vitest/matchers.ts';
export { testFile } from '../actions/vitest/test-file.ts';
export { simulate } from '../actions/vitest/simulate.ts';
