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

test('a matcher returns a promise exactly where those of Vitest do', () => {
  const source = `import 'capcheck/vitest';
    import { expect } from 'vitest';
    export const later: Promise<void> = expect(Promise.resolve([])).resolves.not.toBeLinearizable('register');
    export const now: void = expect([]).toBeLinearizable('register');`;
  expect(typeErrors(new Map([[resolve('test/fixtures/types/matchers.ts'), source]]))).toEqual([]);
});
