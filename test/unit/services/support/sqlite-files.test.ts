import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hasSqliteFile } from '../../../../src/services/support/sqlite-files.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

test('an SQLite file is known by its content, and an old one can be ignored', () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'other.sqlite3'), 'text');
  expect(hasSqliteFile(folder)).toBe(false);
  mkdirSync(join(folder, 'storage'));
  writeFileSync(join(folder, 'storage/notes'), 'SQLite format 3\0');
  utimesSync(join(folder, 'storage/notes'), 2, 2);
  expect([1_000, 3_000].map((since) => hasSqliteFile(folder, since))).toEqual([true, false]);
});
