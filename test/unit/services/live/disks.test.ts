import { rmSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Disks } from '../../../../src/services/live/driver/disks.ts';
import { canBecomeNobody, NOBODY } from '../../../../src/services/support/machine.ts';
import { writeProject } from '../../../helpers/project.ts';

test('root hands over the data without any program, and follows no link', async ({ skip }) => {
  skip(!canBecomeNobody(), 'needs root');
  const outside = writeProject({ file: '' });
  const disks = new Disks('folder', outside);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(disks.root, { recursive: true });
  });
  await disks.add('db', 1);
  const data = disks.dataOf('db');
  writeProject({ 'folder/file': '' }, data);
  symlinkSync(outside, join(data, 'link'));
  vi.stubEnv('PATH', outside);
  await disks.handOver();
  const paths = [data, join(data, 'folder/file'), outside, join(outside, 'file')];
  expect(paths.map((path) => statSync(path).uid)).toEqual([NOBODY, NOBODY, 0, 0]);
});
