import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { findStoreInEnvFiles } from '../../../../src/services/support/store-variables.ts';
import { findPrivateFiles } from '../../../../src/services/live/remote/remote-disks.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

test.for([
  ['.env', 'DATABASE_URL=postgres://localhost:5433/shop', true],
  ['.env.local', '# ours\nexport DB_HOST="db.example.com"', true],
  ['.env', "PRIMARY='mysql://root@10.0.0.7/shop'", true],
  ['.env', 'REDIS_URL=redis://localhost', false],
  ['.env', '# DB_HOST=db.example.com\nDB_PORT=\nLOG_LEVEL=debug', false],
  ['.env', 'DATABASE_URL=sqlite:///shop.db', false],
  ['.env.example', 'DATABASE_URL=postgres://localhost/shop', false],
] as const)('%s with %j locates a store that the test has not overridden: %s', ([name, text, isFound]) => {
  const found = findStoreInEnvFiles(folderWith({ [name]: text }), { REDIS_URL: 'redis://cache' });
  expect(found !== undefined).toBe(isFound);
});

test('hidden files and keys stay off remote machines, unless a command names them', () => {
  const withheld = ['.env', '.git', 'api/.env.local', 'api/prod.env', 'tls/client.key'];
  const copied = ['api/main.py', 'tls/server.key', '.venv/bin/python', 'node_modules/.bin/tool'];
  const folder = folderWith(Object.fromEntries([...withheld, ...copied].map((path) => [path, ''])));
  expect(findPrivateFiles(folder, new Set(['server.key', '.venv'])).toSorted()).toEqual(
    withheld.map((path) => `./${path}`),
  );
});
