import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { DOCS_PAGES } from '../helpers/docs-pages.ts';
import { typeErrors } from '../helpers/type-errors.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const PAGES = ['README.md', 'vendor/porcupine-ts/README.md', ...DOCS_PAGES];

/** The code of a page as one module: later blocks continue where earlier ones ended. */
function codeOf(page: string): string {
  const blocks = readFileSync(ROOT + page, 'utf8').matchAll(/^```ts\n(.*?)^```$/gms);
  return [...blocks].map(([, code]) => code).join('\n');
}

test('the examples of the documentation are complete and pass the type check, and a wrong one would not', () => {
  const examples = PAGES.map((page) => [`${ROOT}${page.replace(/\.md$/, '.example.ts')}`, codeOf(page)] as const);
  const modules = new Map(examples.filter(([, code]) => code !== ''));
  expect(modules.size).toBeGreaterThan(5);
  modules.set(`${ROOT}docs/wrong.example.ts`, "import { checkNothing } from 'capcheck';\ncheckNothing();\n");
  expect(typeErrors(modules)).toEqual([
    expect.stringMatching(/^docs\/wrong\.example\.ts: .*no exported member 'checkNothing'/),
  ]);
});
