import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { codeVersion, hashCode } from '../../../../src/search/cases/code-version.ts';
import { readManifest } from '../../../../src/support/package-files.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const CODE = { 'index.js': 'a', 'cli/main.js': 'b' };

function hashOf(files: Readonly<Record<string, string>>, module?: string): string {
  const root = temporaryFolder();
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
  return module === undefined ? hashCode(root) : hashCode(join(root, 'tool'), join(root, module));
}

test('the code version is the version of the package and a hash', () => {
  expect(codeVersion({}).split('+')).toEqual([readManifest().version, expect.stringMatching(/^[0-9a-f]{16}$/)]);
});

test('the hash depends on all code', () => {
  const changes = [{}, { 'index.js': 'c' }, { 'cli/main.js': 'c' }, { 'page.tsx': '' }];
  expect(new Set(changes.map((change) => hashOf({ ...CODE, ...change }))).size).toBe(changes.length);
});

test('the hash does not depend on the folder, on declarations or on source maps', () => {
  expect(hashOf({ ...CODE, 'index.d.ts': 'c', 'index.js.map': 'd' })).toBe(hashOf(CODE));
});

const PROJECT = {
  'tool/index.js': '',
  'test/shop.ts': "node('../src/server.ts'); postgres({ schema: ['base.sql', './migrations'] }); get('/src');",
  'test/base.sql': '',
  'test/migrations/1.sql': '',
  'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
  'src/server.ts': "import './routes.js'; import db from '@/db'; import 'node:fs'; write('./log.txt', '../src');",
  'src/routes.ts': "require('router'); import './server.ts';",
  'src/db/index.ts': '',
  'src/log.txt': '',
  'src/unused.ts': '',
  'node_modules/router/package.json': '{}',
  'node_modules/router/index.js': '',
};

test('the hash depends on the files that a test imports or names, and on no others', () => {
  const before = hashOf(PROJECT, 'test/shop.ts');
  const ignored = Object.entries(PROJECT).filter(
    ([path, text]) => hashOf({ ...PROJECT, [path]: `${text} ` }, 'test/shop.ts') === before,
  );
  expect(ignored.map(([path]) => path)).toEqual([
    'tsconfig.json',
    'src/log.txt',
    'src/unused.ts',
    'node_modules/router/index.js',
  ]);
});
