import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { entry } from '../../src/checkers/core/operations/accesses.ts';
import { checkStaleness, staleReads } from '../../src/checkers/staleness/check-staleness.ts';
import { expectSameAnomaly } from '../helpers/expect-agreement.ts';
import { recordAccesses, type TimedAccess, timedAccesses } from '../helpers/timed-accesses.ts';

// The register mode of `checkStaleness` is compared with its definition in session-guarantees.test.ts.
const operations = { reads: { fetch: entry.fields('id', 'doc') }, writes: { store: entry.fields('id', 'doc') } };

/** The acknowledged writes of a read's key that completed more than `steps` before it began. */
function dueWrites(all: readonly TimedAccess[], read: TimedAccess, steps: number): readonly TimedAccess[] {
  return all.filter(
    ({ f, key, type, until }) => f === 'store' && key === read.key && type === 'ok' && until + steps < read.from,
  );
}

const readsIn = (all: readonly TimedAccess[]) => all.filter(({ f, type }) => f === 'fetch' && type === 'ok');

test.each([{ versions: 0 }, { versions: 2 }, { micros: 4_000 }])(
  'versions within %j: agrees with counting newer writes for each read',
  async (bound) => {
    const { versions = 0, micros = 0 } = bound;
    await expectSameAnomaly(
      'stale-beyond-bound',
      timedAccesses,
      (all) => checkStaleness(recordAccesses(all), { bound, operations, versioned: true }),
      (all) =>
        readsIn(all).some(
          (read) => dueWrites(all, read, micros / 1000).filter(({ value }) => value > read.value).length > versions,
        ),
    );
  },
);

test('the measure of stale reads agrees with a comparison of all triples of operations', async () => {
  let total = 0;
  await fc.assert(
    fc.property(timedAccesses, (drawn) => {
      // A write stores the step at which it begins, and a read returns one of the latest values of its key.
      const writes = drawn.filter(({ f, type }) => f === 'store' && type !== 'fail');
      const sourceOf = ({ key, until, value }: TimedAccess) =>
        writes.filter((it) => it.key === key && it.from < until).at(-1 - value);
      const all = drawn.map((it) => ({ ...it, value: it.f === 'store' ? it.from : (sourceOf(it)?.from ?? -1) }));
      const checked = readsIn(drawn).filter((read) => dueWrites(drawn, read, 0).length > 0);
      const stale = checked.filter((read) => {
        const source = sourceOf(read);
        return dueWrites(drawn, read, 0).some(({ from }) => !source || (source.type === 'ok' && source.until < from));
      });
      total += stale.length;
      expect(staleReads({ operations }).measure(recordAccesses(all))).toMatchObject({
        observed: stale.length,
        of: checked.length,
      });
    }),
  );
  expect(total).toBeGreaterThan(0);
});
