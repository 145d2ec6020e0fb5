import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { DOCS_PAGES } from '../helpers/docs-pages.ts';
import { readStableValues, type StableValue } from '../helpers/stable-values.ts';
import { typeErrors } from '../helpers/type-errors.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** The guides for contributors add files to `src`, so `test/live/contributing.long.test.ts` runs their code instead. */
const PAGES = ['README.md', 'vendor/porcupine-ts/README.md', ...DOCS_PAGES].filter(
  (page) => !page.startsWith('docs/internals/adding-'),
);
const VALUES = readStableValues();

/** The code of a page or a docstring as one module: later blocks continue where earlier ones ended. */
function codeOf(markdown: string): string {
  return [...markdown.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code]) => code).join('\n');
}

function isUsedInExample({ name, example }: StableValue): boolean {
  const source = ts.createSourceFile('example.ts', codeOf(example), ts.ScriptTarget.Latest);
  function uses(node: ts.Node): boolean {
    if (ts.isImportDeclaration(node)) return false;
    if (ts.isPropertyAssignment(node)) return uses(node.initializer);
    return node.getText(source) === name || node.forEachChild(uses) === true;
  }
  return uses(source);
}

test('each stable value has an example that uses it', () => {
  expect(VALUES.map(({ name }) => name)).toEqual(
    expect.arrayContaining(['Refused', 'workloads.named', 'http.get', 'recordEffect', 'systems', 'toHaveAnomaly']),
  );
  expect(VALUES.filter((value) => !isUsedInExample(value)).map(({ name }) => name)).toEqual([]);
});

test.each(['', "import { redis } from 'capcheck';", '// redis()', "f({ redis: redisCluster('redis') });"])(
  'the example %j would not count for redis',
  (code) => {
    expect(isUsedInExample({ name: 'redis', example: `\`\`\`ts\n${code}\n\`\`\`` })).toBe(false);
  },
);

test('the examples of pages and docstrings are complete and pass the type check, and a wrong one would not', () => {
  const examples = [
    ...PAGES.map((page) => ({ name: page, example: readFileSync(ROOT + page, 'utf8') })),
    ...VALUES,
  ].map(({ name, example }) => [`${ROOT}${name}.example.ts`, codeOf(example)] as const);
  const modules = new Map(examples.filter(([, code]) => code !== ''));
  expect(modules.size).toBeGreaterThan(VALUES.length + 5);
  modules.set(`${ROOT}docs/wrong.example.ts`, "import { checkNothing } from 'capcheck';\ncheckNothing();\n");
  expect(typeErrors(modules)).toEqual([
    expect.stringMatching(/^docs\/wrong\.example\.ts: .*no exported member 'checkNothing'/),
  ]);
});
