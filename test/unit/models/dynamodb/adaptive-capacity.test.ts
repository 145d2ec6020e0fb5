import { expect, test } from 'vitest';
import { AdaptiveCapacity } from '../../../../src/models/dynamodb/servers/admission.ts';
import { DYNAMODB } from '../../../../src/models/dynamodb/system.ts';
import { clusterWithTask } from '../../../helpers/cluster.ts';
import { inVariant } from '../../../helpers/models/in-variant.ts';

test.each([
  [null, [900, 100]],
  ['fixed-partition-limits', [250, 200]],
  ['capacity-lent-twice', [900, 200]],
])('variant %s: of 900 and 200 writes to two of four partitions, a table of 1,000 admits %j', (variant, expected) => {
  let admitted: number[] = [];
  const { kernel } = clusterWithTask(function* write(host) {
    const capacity = new AdaptiveCapacity(host, 1_000);
    const count = (partition: string, length: number): number =>
      Array.from({ length }).filter(() => capacity.take(partition)).length;
    for (const partition of ['p3', 'p4']) capacity.take(partition);
    yield* host.sleep(2_000_000);
    admitted = [count('p1', 900), count('p2', 200)];
  });
  inVariant(DYNAMODB, variant, () => kernel.runUntil(3_000_000));
  expect(admitted).toEqual(expected);
});
