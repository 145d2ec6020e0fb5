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
