import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { typeErrors } from '../helpers/type-errors.ts';

const DIRECTIVE = /\/\/ @ts-expect-error (.*)/g;

test('each error in a test file has one readable message, and valid tests have none', () => {
  const paths = ['errors', 'valid'].map((name) => resolve(`test/fixtures/types/${name}.ts`));
  const messages = [...readFileSync(paths[0]!, 'utf8').matchAll(DIRECTIVE)].map(([, message]) => message!);
  const modules = new Map(paths.map((path) => [path, readFileSync(path, 'utf8').replaceAll(DIRECTIVE, '')]));
  expect(messages).not.toEqual([]);
  expect(typeErrors(modules)).toEqual(messages.map((message) => expect.stringContaining(message)));
});
