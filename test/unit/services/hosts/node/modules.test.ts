import { hasSubscribers } from 'node:diagnostics_channel';
import { describe, expect, it } from 'vitest';
import { runPrograms } from '../../../../helpers/service-run.ts';

async function outputOfApp(files: Readonly<Record<string, string>>): Promise<readonly string[] | undefined> {
  return (await runPrograms(files)).output['app'];
}

describe('the modules of a simulated process', () => {
  it('shares neither module state nor globals with other processes', async () => {
    const program = `globalThis.count ??= 0; process.env.SEEN ??= ''; Reflect.seen ??= 0;
      console.log(++require('./lib/state.cjs').count, ++count, process.env.SEEN += 'x', ++Reflect.seen);`;
    const { output } = await runPrograms({ 'a.cjs': program, 'b.cjs': program, 'lib/state.cjs': 'exports.count = 0' });
    expect(output).toEqual({ a: ['1 1 x 1'], b: ['1 1 x 1'] });
  });

  it('hears only its own diagnostics channels, and only until the end of its run', async () => {
    const program = `const channel = require('diagnostics_channel').channel('of a test');
      channel.subscribe((host) => console.log(host)); setTimeout(() => channel.publish(process.env.HOSTNAME));`;
    expect((await runPrograms({ 'a.cjs': program, 'b.cjs': program })).output).toEqual({ a: ['a'], b: ['b'] });
    expect(hasSubscribers('of a test')).toBe(false);
  });

  it('loads ES modules with top-level await, cycles and CommonJS dependencies', async () => {
    const output = await outputOfApp({
      'app.mjs': `import { basename } from 'node:path';
        import whole, { named } from './lib/common.cjs';
        import { even } from './lib/even.mjs';
        const [one, two] = await Promise.all([import('./lib/slow.mjs'), import('./lib/slow.mjs')]);
        console.log(whole.default, named, even(4), one.value, two.value, basename(import.meta.url));`,
      'lib/common.cjs': `exports.__esModule = true; exports.default = 'inner'; exports.named = 'named';`,
      'lib/even.mjs': `import { odd } from './odd.mjs'; export const even = (n) => n === 0 || odd(n - 1);`,
      'lib/odd.mjs': `import { even } from './even.mjs'; export const odd = (n) => n !== 0 && even(n - 1);`,
      'lib/slow.mjs': `export const value = await new Promise((resolve) => setTimeout(resolve, 5, 'slow'));`,
    });
    expect(output).toEqual(['inner named true slow slow app.mjs']);
  });

  it('lets CommonJS require and import ES modules', async () => {
    const output = await outputOfApp({
      'app.cjs': `console.log(require.main === module, require('./lib/now.mjs').default, require('./lib/data.json').n);
        try { require('./lib/later.mjs'); } catch (error) { console.log(error.code); }
        import('./lib/later.mjs').then((later) => console.log(later.default, "import('text')"));`,
      'lib/now.mjs': `import path from 'node:path'; export default path.extname('a.now');`,
      'lib/later.mjs': `export default await 'later';`,
      'lib/data.json': '{ "n": 7 }',
    });
    expect(output).toEqual(['true .now 7', 'ERR_REQUIRE_ASYNC_MODULE', "later import('text')"]);
  });

  it('picks the exports of a package by the kind of import', async () => {
    const output = await outputOfApp({
      'app.mjs': `import kind from 'dual'; import { createRequire } from 'node:module';
        const require = createRequire(import.meta.url); console.log(kind, require('dual'));`,
      'node_modules/dual/package.json': '{ "exports": { "import": "./i.mjs", "require": "./r.cjs" } }',
      'node_modules/dual/i.mjs': `export default 'import';`,
      'node_modules/dual/r.cjs': `module.exports = 'require';`,
    });
    expect(output).toEqual(['import require']);
  });

  it('loads TypeScript with enums, paths, decorators and their metadata', async () => {
    const output = await outputOfApp({
      'tsconfig.json': '{ "compilerOptions": { "paths": { "@lib/*": ["./lib/*"] } } }',
      'app.ts': `import { Color } from './lib/color.js'; import { Store } from '@lib/store';
        Object.assign(Reflect, { metadata: (key: string, types: Function[]) => () => { if (key === 'design:paramtypes') console.log(types[0].name); } });
        const injectable = (type: Function) => console.log(type.name);
        @injectable class Service { constructor(private readonly store: Store) {} }
        console.log(Color.Green, new Service(new Store()));`,
      'lib/color.ts': 'export enum Color { Red, Green }',
      'lib/store.ts': 'export class Store {}',
    });
    expect(output).toEqual(['Store', 'Service', '1 Service { store: Store {} }']);
  });

  it('keeps the meaning of the loops and awaits in which it counts steps', async () => {
    const output = await outputOfApp({
      'app.cjs': `if (false) for (;;); else console.log('else');
        outer: for (const a of [1, 2]) for (let b = 0; ; b++) if (b === a) continue outer; else console.log(a, b);
        let n = 0; do n++; while (n < 3)
        console.log(n);
        (async () => { for (const x of [1]) await await (0, x); Promise.resolve(4).then(...[console.log]); })();`,
    });
    expect(output).toEqual(['else', '1 0', '2 0', '2 1', '3', '4']);
  });
});
