import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { combinationsOf } from '../../src/services/atomicity/checker/combinations.ts';
import { subdivide } from '../../src/support/shard.ts';

const NAMES = ['pay', 'cancel', 'ship', 'list', 'refund'];

test('shards with any numbers of workers test each touched operation alone and with every operation, exactly once', async () => {
  const workers = fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(fc.subarray(NAMES), workers, (touching, counts) => {
      const copies = counts.flatMap((count, i) => subdivide({ index: i + 1, of: counts.length }, count));
      const tested = copies.flatMap((shard) => combinationsOf({ operations: NAMES, touching, shard }).map(String));
      const wanted = touching.flatMap((name) => [name, ...NAMES.map((other) => String([name, other].sort()))]);
      expect(tested.sort()).toEqual([...new Set(wanted)].sort());
    }),
  );
});
