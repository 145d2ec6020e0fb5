import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { bundlePlayground } from '../../playground/bundle.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

test('the playground imports no module of Node', async () => {
  const folder = temporaryFolder();
  await bundlePlayground(folder);
  expect(readdirSync(folder)).toEqual(expect.arrayContaining(['ui.js', 'worker.js']));
});
