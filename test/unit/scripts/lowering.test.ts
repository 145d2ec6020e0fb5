import { execFileSync } from 'node:child_process';
import { transformSync } from 'esbuild';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { lower } from '../../../scripts/lowering.ts';

const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2023,
  lib: ['lib.es2023.d.ts'],
  types: [],
  strict: true,
};

function parse(source: string): ts.SourceFile {
  return ts.createSourceFile('a.ts', source, ts.ScriptTarget.Latest);
}

function lowerWithTypes(source: string): string {
  const file = parse(source);
  const host = ts.createCompilerHost(OPTIONS);
  const getSourceFile: typeof host.getSourceFile = (path, how) =>
    path === 'a.ts' ? file : host.getSourceFile(path, how);
  return lower(file, ts.createProgram(['a.ts'], OPTIONS, { ...host, getSourceFile }).getTypeChecker());
}

function print(code: string): string {
  return execFileSync(process.execPath, ['--allow-natives-syntax', '--print', code], { encoding: 'utf8' }).trim();
}

test('objects that extend a spread one have one hidden class', () => {
  const extend = lower(parse('const extend = (a) => ({ ...a, b: 1 });'));
  const warmUp = 'for (let a = 0; a < 100; a++) extend({ a });';
  expect(print(`${extend} ${warmUp} String(%HaveSameMap(extend({ a: 1 }), extend({ a: 2 })))`)).toBe('true');
});

test.each([
  {
    what: 'spreads: order of keys, an own __proto__, nesting, patterns and texts',
    source: `const { ...own } = JSON.parse('{"__proto__":{"x":1},"a":1}');
      const made = { ...{ ...own, b: '{ ...b }' }, a: 2 };
      out.push(made, made.x, Object.getPrototypeOf(made) === Object.prototype);`,
    gone: /\{\s*\.\.\.\{/,
  },
  {
    what: 'loops: labels, closures, nesting, and an array that grows or is replaced',
    source: `let queue = [1]; const later: (() => number)[] = [];
      outer: for (const x of queue) { later.push(() => x); if (x < 4) queue.push(x + 1);
        for (const y of [1, 2, 3]) if (y > x) continue outer; else out.push([x, y]); }
      for (const x of queue) { queue = []; out.push(x); }
      for (const get of later) out.push(get());`,
    gone: / of /,
  },
  {
    what: 'patterns: holes, defaults, nesting and parameters',
    source: `const [, b, [c = 'default'] = []] = [1, 2] as [number, number, string[]?];
      out.push(b, c, Object.entries({ k: 1 }).map(([key, value]) => key + value));`,
    gone: /\[, b|\[c|\[key/,
  },
  {
    what: 'private names that a subclass uses again',
    source: `class A { #x = 1; get #twice() { return 2 * this.#x; } a(other?: A) { return [this.#twice, other?.#x]; } }
      class B extends A { #x = 5; b() { return this.#x; } }
      out.push(new B().a(new A()), new B().b());`,
    gone: /#/,
  },
  {
    what: 'waits, beside other generators',
    source: `class Wait { *[Symbol.iterator](): Generator<Wait, number, number> { return yield this; } }
      function* inner() { return 1 + (yield* new Wait()); }
      function* outer() { return (yield* inner()) * (yield* new Wait()); }
      const task = outer();
      out.push(task.next().done, task.next(2).done, task.next(5).value);`,
    gone: /yield\* new/,
  },
])('the meaning stays for $what', ({ source, gone }) => {
  const whole = `const out: unknown[] = []; ${source} JSON.stringify(out);`;
  const lowered = lowerWithTypes(whole);
  const [before, after] = [whole, lowered].map((code) => print(transformSync(code, { loader: 'ts' }).code));
  expect(lowered).not.toMatch(gone);
  expect(after).toBe(before);
});

test('what may be no array keeps the iterator protocol', () => {
  const source = `declare const set: Set<number>, either: number[] | Set<number>, anything: any, list: number[];
    for (const x of set); for (const x of either); for (const x of anything);
    const [a] = set, [b] = either, [c] = anything, [d] = 'text', [e, ...rest] = list;`;
  expect(lowerWithTypes(source)).toBe(source);
});

test('without types, loops, patterns and private names stay', () => {
  const source = 'class A { #x = [1]; a() { const [y] = this.#x; for (const z of this.#x); } }';
  expect(lower(parse(source))).toBe(source);
});
