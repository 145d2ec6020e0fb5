import * as fc from 'fast-check';
import { test } from 'vitest';
import { checkConvergence } from '../../src/checkers/convergence/convergence.ts';
import { entry } from '../../src/checkers/core/operations/accesses.ts';
import { expectSameAnomaly } from '../helpers/expect-agreement.ts';
import { Recording } from '../helpers/recording.ts';
import { recordAccesses, type TimedAccess, timedAccesses } from '../helpers/timed-accesses.ts';

const operations = { reads: { fetch: entry.fields('id', 'doc') }, writes: { store: entry.fields('id', 'doc') } };

/** Accesses, and a step between their events at which the nemesis acts. */
const stories = fc.tuple(
  timedAccesses,
  fc.nat(40).map((step) => step + 0.5),
);

/** The definition: two successful reads of a key differ, although each is final with respect to every write of the key. */
function diverges(all: readonly TimedAccess[], isAfter: (read: TimedAccess, write?: TimedAccess) => boolean): boolean {
  const final = all.filter(
    (read) =>
      read.f === 'fetch' &&
      read.type === 'ok' &&
      isAfter(read) &&
      all.every((it) => it.f === 'fetch' || it.type === 'fail' || it.key !== read.key || isAfter(read, it)),
  );
  return final.some((a) => final.some((b) => a.key === b.key && a.value !== b.value));
}

test.each([0, 6])(
  'reads %i ms after the last write and fault: agrees with a comparison of all pairs',
  async (millis) => {
    await expectSameAnomaly(
      'diverged-reads',
      stories,
      ([all, heal]) =>
        checkConvergence(recordAccesses(all, [[heal, 'stop']]), { operations, settleMicros: millis * 1000 }),
      ([all, heal]) => diverges(all, (read, write) => (write?.until ?? heal) + millis <= read.from),
    );
  },
);

test('reads in the final phase: agrees with a comparison of all pairs', async () => {
  await expectSameAnomaly(
    'diverged-reads',
    stories,
    ([all, final]) => checkConvergence(recordAccesses(all, [[final, 'final']]), { operations }),
    ([all, final]) => diverges(all, (read, write) => (write === undefined ? read.from > final : write.until < final)),
  );
});

test.each([false, true])('replicas, allowMissing %s: agrees with a comparison of all pairs', async (allowMissing) => {
  const SERVERS = ['s1', 's2', 's3'];
  const copy = fc.record({
    value: fc.constantFrom(1, 1, 1, 2, undefined),
    owners: fc.oneof(fc.constant(SERVERS), fc.subarray(SERVERS)),
  });
  await expectSameAnomaly(
    'diverged-replicas',
    fc.tuple(copy, copy, copy),
    (copies) => {
      const recording = new Recording();
      for (const [i, server] of SERVERS.entries()) recording.observe(server, 'dump', i);
      const entries = ({ value }: { value?: unknown }) =>
        [{ key: 'x', ...copies[Number(value)]! }].filter((it) => it.value !== undefined);
      return checkConvergence(recording.history(), { replicas: { observation: 'dump', entries, allowMissing } });
    },
    (copies) => {
      const held = copies.filter(({ value }) => value !== undefined);
      const owned = copies.filter(({ value, owners }, i) => value !== undefined && owners.includes(SERVERS[i]!));
      const isLacking = (server: string, i: number): boolean =>
        !allowMissing && copies[i]!.value === undefined && held.every(({ owners }) => owners.includes(server));
      return owned.some((a) => owned.some((b) => a.value !== b.value) || SERVERS.some(isLacking));
    },
  );
});
