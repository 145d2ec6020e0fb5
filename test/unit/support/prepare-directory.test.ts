import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { prepareDirectory } from '../../../src/support/prepare-directory.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

test('accepts a folder that another process creates at the same time', () => {
  const directory = join(temporaryFolder(), 'reports', 'live');
  const { mkdirSync } = fs;
  const racing = vi.spyOn(fs, 'mkdirSync').mockImplementation((path) => {
    mkdirSync(path);
    mkdirSync(path);
    return undefined;
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    racing.mockRestore();
    syncBuiltinESMExports();
  });
  prepareDirectory(directory);
  expect(racing).toHaveBeenCalledTimes(2);
  expect(fs.readdirSync(directory)).toEqual([]);
});
