import { expect, test } from 'vitest';
import { PairCluster } from '../../../helpers/models/pair-cluster.ts';

const SECOND = 1_000_000;

test('a primary and its standby commit nothing once they are cut off from three other voters', () => {
  const cluster = new PairCluster({ servers: 5 });
  cluster.runUntil(3 * SECOND);
  const others = cluster.names.filter((name) => cluster.logOf(name).wal.length === 0);
  expect(others).toHaveLength(3);
  for (const name of others) cluster.setReach(name, 'cut');
  const before = cluster.acknowledged.size;
  expect(before).toBeGreaterThan(0);
  cluster.runUntil(5 * SECOND);
  // The votes for one record may have been on their way.
  expect(cluster.acknowledged.size).toBeLessThanOrEqual(before + 1);
});
