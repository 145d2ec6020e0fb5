import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { withSharedShapes } from '../../../scripts/shared-shapes.ts';

function print(source: string): string {
  return execFileSync(process.execPath, ['--allow-natives-syntax', '--print', source], { encoding: 'utf8' }).trim();
}

test('objects that extend a spread one have one hidden class', () => {
  const extend = withSharedShapes('a.ts', 'const extend = (a) => ({ ...a, b: 1 });');
  const warmUp = 'for (let a = 0; a < 100; a++) extend({ a });';
  expect(print(`${extend} ${warmUp} String(%HaveSameMap(extend({ a: 1 }), extend({ a: 2 })))`)).toBe('true');
});

test('the meaning stays: order of keys, an own __proto__, nested spreads, patterns and texts', () => {
  const source = `
    const { ...own } = JSON.parse('{"__proto__":{"x":1},"a":1}');
    const made = { ...{ ...own, b: '{ ...b }' }, a: 2 };
    JSON.stringify([made, made.x, Object.getPrototypeOf(made) === Object.prototype])`;
  expect(print(withSharedShapes('a.ts', source))).toBe('[{"__proto__":{"x":1},"a":2,"b":"{ ...b }"},null,true]');
});
