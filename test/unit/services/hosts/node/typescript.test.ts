import { expect, it } from 'vitest';
import { DECORATED, TYPESCRIPT } from '../../../../helpers/project.ts';
import { runPrograms } from '../../../../helpers/service-run.ts';

const TYPES = 'Number,String,Object,Team,Date';

async function outputWith(files: Readonly<Record<string, string>>): Promise<readonly string[] | undefined> {
  return (await runPrograms({ ...DECORATED, ...TYPESCRIPT, ...files })).output['app'];
}

it.each(['commonjs', 'module'])('gives decorated properties the metadata of imported types: %s', async (type) => {
  expect(await outputWith({ 'package.json': JSON.stringify({ type }) })).toEqual([`${TYPES} role 13`]);
});

it('defines fields without initializers if the target does', async () => {
  const tsconfig = DECORATED['tsconfig.json']!.replace('es2020', 'es2022');
  expect(await outputWith({ 'tsconfig.json': tsconfig })).toEqual([`${TYPES} id,role,tags,team,born 13`]);
});

it('loads TypeScript from JavaScript after ts-node/register, which need not be installed', async () => {
  const main = `require('ts-node/register'); require('./app');`;
  const { output } = await runPrograms({ ...DECORATED, ...TYPESCRIPT, 'main.js': main });
  expect(output['main']).toEqual([`${TYPES} role 13`]);
});

it('names the place of a syntax error', async () => {
  await expect(outputWith({ 'app.ts': '\nlet a = ;' })).rejects.toThrow(/SyntaxError: .*app\.ts:2:9: /);
});

it.each(['name: string', 'name!: string'])('says what the property "%s" needs without a compiler', async (field) => {
  const files = { 'app.ts': `const column = () => {}; class User { @column ${field}; } new User();` };
  await expect(runPrograms(files)).rejects.toThrow(/app\.ts has a decorated property.*the package typescript/);
});

it('imports the index of a folder for a path that can only be a folder', async () => {
  const { output } = await runPrograms({
    'app.ts': `import './lib/db/user'`,
    'lib/db/user.ts': `import dot from '.'; import slash from '../db/'; import file from '../db'; console.log(dot, slash, file)`,
    'lib/db/index.ts': `export default 'index'`,
    'lib/db.ts': `export default 'file'`,
  });
  expect(output['app']).toEqual(['index index file']);
});

const ES_PACKAGE = { 'package.json': '{ "type": "module" }' };

it('runs TypeScript that Node itself can load as Node does', async () => {
  const { output } = await runPrograms({
    ...ES_PACKAGE,
    'app.ts': `import './lib/slow.ts'; import './lib/sibling.ts'; import { Store } from './lib/store.ts';
      const store: Store | undefined = undefined;
      console.log(typeof require, typeof __dirname);`,
    'lib/slow.ts': `await new Promise((resolve) => setTimeout(resolve, 5)); console.log('slow');`,
    'lib/sibling.ts': `console.log('sibling');`,
    'lib/store.ts': `export class Store {} console.log('store');`,
  });
  expect(output['app']).toEqual(['sibling', 'store', 'slow', 'undefined undefined']);
});

it.each([
  ['an enum', `import { size } from './lib/a.ts';`, 'enum Size { One = 1 } export const size = Size.One;'],
  ['an import of a type', `import { size, Size } from './lib/a.ts';`, 'export type Size = 1; export const size = 1;'],
  ['a path without its extension', `import { size } from './lib/a';`, 'export const size = 1;'],
])('compiles TypeScript with %s, and runs each module once', async (_, imports, library) => {
  const { output } = await runPrograms({
    ...ES_PACKAGE,
    'app.ts': `import './lib/first.ts'; ${imports} console.log(size, typeof __dirname);`,
    'lib/first.ts': `console.log('first'); export {};`,
    'lib/a.ts': library,
  });
  expect(output['app']).toEqual(['first', '1 string']);
});

it.each([ES_PACKAGE, {}])('has all of import.meta in %j', async (files) => {
  const print = `const { main, url, filename } = import.meta;
    console.log(main, import.meta.main, url === 'file://' + filename, import.meta['dirname'].length > 0);`;
  const { output } = await runPrograms({
    ...files,
    'app.ts': `import './lib/a.ts'; ${print}`,
    'lib/a.ts': `${print} export {};`,
  });
  expect(output['app']).toEqual(['false false true true', 'true true true true']);
});
