import { expect, test } from 'vitest';
import { runSnippetsBothWays } from '../../../../helpers/both-ways.ts';
import { runPrograms } from '../../../../helpers/service-run.ts';

/** Files that every case can import. Each case has its own copies of those that it names. */
const FILES: Readonly<Record<string, string>> = {
  'one.mjs': `log('one'); export let n = 1; export function bump() { n++; return this; } export class Box { static Inner = Box }`,
  'two.mjs': `export const n = 2, { m, k: [k] } = { m: 3, k: [4] }; export default 5`,
  'stars.mjs': `export * from './one.mjs'; export * from './two.mjs'; export * from './stars.mjs'`,
  'diamond.mjs': `export * from './one.mjs'; export * from './alias.mjs'`,
  'alias.mjs': `import { n } from './one.mjs'; export { n, n as 'a b' }; export * as all from './one.mjs'`,
  'plain.cjs': `exports.seen = 1; exports['hid' + 'den'] = 2; exports.bump = () => exports.seen++`,
  'forward.cjs': `module.exports = require('./plain.cjs')`,
  'literal.cjs': `const a = 1; module.exports = { a, b: 2, c: 3 }`,
  'wrong.cjs': `export const a = 1`,
  'untyped.js': `export const a = 1`,
  'data.json': `{ "a": 1 }`,
  'notes.txt': ``,
  'folder/index.js': ``,
  'early.mjs': `import { value } from './main.mjs'; log(typeof value)`,
  'caller.mjs': `import f from './main.mjs'; log(f(), f.name)`,
  'slow.mjs': `log('slow'); await new Promise(setImmediate); log('slow done')`,
  'throws.mjs': `log('throws'); throw new RangeError()`,
  'requires.cjs': `const m = require('./two.mjs'); log(m.__esModule, m.default); require('./slow.mjs')`,
  'back.cjs': `require('./main.mjs')`,
};

const PACKAGES = {
  'node_modules/closed/package.json': `{ "exports": { ".": { "require": "./a.js" }, "./b/*": "./*.js" } }`,
  'node_modules/closed/a.js': `exports.a = 1`,
  'node_modules/open/package.json': `{ "main": "a", "module": "b.js", "type": "commonjs" }`,
  'node_modules/open/a.js': `exports.a = 1`,
  'node_modules/open/b.js': `export const b = 1`,
};

const CASES = [
  `import { missing } from './one.mjs'`,
  `import missing from './one.mjs'`,
  `export { missing } from './one.mjs'`,
  `export { missing }`,
  `export { a } from './main.mjs'`,
  `import { n } from './stars.mjs'`,
  `import five from './stars.mjs'`,
  `import * as all from './stars.mjs'; log(Object.keys(all), all.k); all.k = 1`,
  `import { n, 'a b' as ab, all } from './diamond.mjs'; all.bump(); log(n, ab)`,
  `import { n, bump, Box } from './one.mjs'\nlog(n)\nbump()\nlog({ n }, bump(), ((n) => n)(7), new Box.Inner() instanceof Box); n = 1`,
  `import { n, bump } from './one.mjs'; for (const _ of [1])bump(); log(await n); ({ n = 1 } = {})`,
  `import { hidden } from './plain.cjs'`,
  `import all, { seen, bump } from './forward.cjs'; bump(); log(seen, all)`,
  `import * as all from './literal.cjs'; log(Object.keys(all))`,
  `import { c } from './literal.cjs'`,
  `import './wrong.cjs'`,
  `import { a } from './untyped.js'; log(a)`,
  `import { sleep } from 'node:timers/promises'`,
  `import { fstat } from 'fs/promises'`,
  `import { env, versions, nextTick } from 'process'; import { EventEmitter } from 'events'; log(typeof env, versions.node, EventEmitter.name)`,
  `import os, { uptime } from 'os'; import { syncBuiltinESMExports } from 'module'; os.uptime = 1; log(typeof uptime); syncBuiltinESMExports(); log(uptime)`,
  `import 'node:nothing'`,
  `import data from './data.json'`,
  `import data from './data.json' with { type: 'json' }; log(data, await import('./data.json', { with: { type: 'json' } }))`,
  `import data from './data.json' assert { type: 'json' }; log(data)`,
  `import { a } from './data.json' with { type: 'json' }`,
  `import './one.mjs' with { type: 'json' }`,
  `await import('./data.json')`,
  `import './notes.txt'`,
  `import './untyped' // untyped.js`,
  `import './folder' // folder/index.js`,
  `import './one.mjs'; import 'absent'`,
  `import '#absent'`,
  `import 'closed'`,
  `import 'closed/a.js'`,
  `import { a } from 'closed/b/a'; import { a as b } from 'open'; log(a, b)`,
  `import 'open/a'`,
  `import 'open/b.js'`,
  `import 'https://localhost/a.js'`,
  `import a from 'data:text/javascript,export default 1'; log(a)`,
  `import './one.mjs'; import './one.mjs?again'`,
  `log(typeof require, typeof module, typeof exports, typeof __filename, this); __dirname`,
  `const require = 1, process = 2, Object = 3; log(require, process, import.meta.resolve('./no.js'), import.meta.dirname)`,
  `undeclared = 1`,
  `let typed: number`,
  `return`,
  `import './early.mjs'; export const value = 1`,
  `import './early.mjs'; export var value = 1`,
  `import './caller.mjs'; await 0; export default function /* ( */ () { return 1 }`,
  `import './caller.mjs'; export default () => 1`,
  `import self from './main.mjs'; export default class {}\n[self.name].map(log)`,
  `import self from './main.mjs'; export default (1, await 2); log(self)`,
  `log('main'); import './slow.mjs'; import './one.mjs'`,
  `await import('./throws.mjs').catch(() => {}); await import('./throws.mjs')`,
  `import './requires.cjs'`,
  `import './back.cjs'`,
  `import fs from 'fs'; fs.writeFileSync(import.meta.dirname + '/new.mjs', 'log(1)'); await import('./new.mjs')`,
];

function filesOf(main: string, folder: number): [string, string][] {
  const files = new Map([['main.mjs', main]]);
  for (const text of files.values())
    for (const [name, other] of Object.entries(FILES)) if (text.includes(name)) files.set(name, other);
  return [...files].map(([name, text]) => [`${folder}/${name}`, text]);
}

test('ES modules are accepted, refused and run as by the real Node', async () => {
  const prelude = `async function load(folder) {
    const lines = [];
    globalThis.log = (...values) => lines.push(values);
    const describe = ({ name, code, message }) => [name, code, /^.*The requested module .* (not provide|CommonJS|conflicting).*?(',|'|,)/.exec(message)?.[0]];
    return [await import('./' + folder + '/main.mjs').then(Object.keys, describe), lines];
  }
  // Node reports some errors of CommonJS a second time.
  process.on('unhandledRejection', () => {});`;
  const { real, simulated } = await runSnippetsBothWays(
    Object.fromEntries(CASES.map((main, folder) => [main, `return load(${folder})`])),
    { prelude, files: { ...PACKAGES, ...Object.fromEntries(CASES.flatMap(filesOf)) } },
  );
  expect(simulated).toEqual(real);
});

test.each([
  [`import { nothing } from 'node:fs'`, /cannot start.*\n.*export named 'nothing'\n.*app\.mjs/],
  [`await new Promise(() => {})`, /cannot start.*code 13.*\n.*top-level await/],
])('a service cannot start with %s', async (program, message) => {
  await expect(runPrograms({ 'app.mjs': program })).rejects.toThrow(message);
});

test('TypeScript is as lenient as under jiti, and shares its modules with JavaScript', async () => {
  const { output } = await runPrograms({
    'app.mjs': `import './lib/once.mjs'; await import('./lib/typed.ts');`,
    'lib/once.mjs': `console.log('once'); export const a = 1;`,
    'lib/typed.ts': `import { a, b } from './once.mjs'; import { c } from './data.json'; console.log(a, b, c, typeof require);`,
    'lib/data.json': `{ "c": 3 }`,
  });
  expect(output['app']).toEqual(['once', '1 undefined 3 function']);
});
