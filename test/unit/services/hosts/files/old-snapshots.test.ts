import { expect, test } from 'vitest';
import { damageFile } from '../../../../../src/services/hosts/files/damage.ts';
import { Random } from '../../../../../src/workloads/random.ts';

test.each([
  { old: ['/data/snap/0002-000f.snap'], used: ['/data/snap/0002-001a.snap', '/data/snap/db'] },
  { old: ['/data/version-2/snapshot.9'], used: ['/data/version-2/snapshot.1f', '/data/version-2/log.1'] },
  {
    old: ['data/snapshots/2-9-17/state.bin'],
    used: ['data/snapshots/2-10-18/state.bin', 'data/snapshots/2-10-18/meta'],
  },
  { old: ['/d/snapshot-1-8', '/d/snapshot-1-8.meta'], used: ['/d/snapshot-1-16', '/d/snapshot-1-16.meta'] },
  { old: [], used: ['/d/shard-1/snapshot-5', '/d/shard-2/snapshot-3', '/d/wal/1', '/d/wal/2'] },
  { old: [], used: ['/d/snapshot-5/1.sst', '/d/snapshot-5/2.sst', '/d/1.snappy', '/d/2.snappy'] },
])('damage hits $used, but not $old', ({ old, used }) => {
  const ignore = (): void => undefined;
  const files = [...old, ...used].map((path) => ({ path, bytes: Buffer.from('x'), overwrite: ignore, resize: ignore }));
  const random = new Random('damage');
  const hit = Array.from({ length: 100 }, () => damageFile('bit-rot', files, (bound) => random.below(bound))!.path);
  expect(new Set(hit)).toEqual(new Set(used));
});
