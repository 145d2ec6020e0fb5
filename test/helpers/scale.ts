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
