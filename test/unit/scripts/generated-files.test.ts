import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { GENERATED, locationOf } from '../../../scripts/generate/generated-files.ts';

test.each(GENERATED)('$path is up to date (run `npm run schema` when this fails)', async ({ path, generate }) => {
  expect(await generate()).toBe(await readFile(locationOf(path), 'utf8'));
});
