const DEFAULT_SCALE = 0.1;

const setting = process.env['CAPCHECK_TEST_SCALE'];
const scale = setting === undefined ? DEFAULT_SCALE : Number(setting);
if (!(scale > 0)) throw new RangeError(`invalid CAPCHECK_TEST_SCALE "${setting}": expected a number above 0`);

/**
 * Scales a number of seeds or property runs by `CAPCHECK_TEST_SCALE`: a tenth by default, all in `.ci/run --full`.
 */
export function scaled(full: number): number {
  return Math.ceil(full * scale);
}

/** Whether this is `.ci/run --full`, or another run with more than the default scale. */
export const IS_FULL: boolean = scale > DEFAULT_SCALE;

/** The cases of a table that only a full run has, since they are slow and the others cover their feature. */
export function fullOnly<const Case>(cases: readonly Case[]): Case[] {
  return IS_FULL ? [...cases] : [];
}

/** The same for whole tests. */
export function inFullRun(declare: () => void): void {
  if (IS_FULL) declare();
}

/** Whether this is the step `release` of `.ci/run --release`, which runs the files that use the helpers below. */
export const IS_RELEASE: boolean = process.env['CAPCHECK_TEST_RELEASE'] !== undefined;

/**
 * The cases of a table that only a release has. They repeat on a real store what the rest of the table samples, and
 * what other tests check in memory.
 */
export function releaseOnly<const Case>(cases: readonly Case[]): Case[] {
  return IS_RELEASE ? [...cases] : [];
}

/** The same for whole tests. */
export function inRelease(declare: () => void): void {
  if (IS_RELEASE) declare();
}
