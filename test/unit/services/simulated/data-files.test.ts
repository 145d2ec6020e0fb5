import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { readDataFiles } from '../../../../src/services/simulated/commands/host-disk.ts';
import { readImage } from '../../../../src/services/support/folder-image.ts';
import { writeProject } from '../../../helpers/project.ts';

test('damage spares the prepared files that a host has not changed', () => {
  const process = writeProject({ mountinfo: '', 'root/data/db/config': 'a', 'root/data/db/table': 'b' });
  const root = join(process, 'root');
  const prepared = readImage(join(root, 'data'));
  for (const name of ['log', 'table']) writeFileSync(join(root, 'data/db', name), 'c');
  expect(readDataFiles(root, '/data', prepared).map(({ path }) => basename(path))).toEqual(['log', 'table']);
});
