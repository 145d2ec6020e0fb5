import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { readManifest } from '../../../src/package-files.ts';
import { codeVersion, hashCode } from '../../../src/search/code-version.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

const CODE = { 'index.js': 'a', 'cli/main.js': 'b' };

function hashOf(files: Readonly<Record<string, string>>): string {
  const root = temporaryFolder();
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
  return hashCode(root);
}

test('the code version is the version of the package and a hash', () => {
  expect(codeVersion().split('+')).toEqual([readManifest().version, expect.stringMatching(/^[0-9a-f]{16}$/)]);
});

test('the hash depends on all code', () => {
  const changes = [{}, { 'index.js': 'c' }, { 'cli/main.js': 'c' }, { 'page.tsx': '' }];
  expect(new Set(changes.map((change) => hashOf({ ...CODE, ...change }))).size).toBe(changes.length);
});

test('the hash does not depend on the folder, on declarations or on source maps', () => {
  expect(hashOf({ ...CODE, 'index.d.ts': 'c', 'index.js.map': 'd' })).toBe(hashOf(CODE));
});
