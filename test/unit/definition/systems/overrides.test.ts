import { expect, test } from 'vitest';
import { defineSystem } from '../../../../src/definition/systems/define-system.ts';
import { type Override, withOverrides } from '../../../../src/definition/systems/overrides.ts';
import { MODEL_RUNNER } from '../../../../src/runners/model/model-runner.ts';
import { COUNTER } from '../../../helpers/counter-system.ts';

class Log {
  #length = 0;
  get limit(): number {
    return 10;
  }
  append(count: number): number {
    return (this.#length += count);
  }
}
class Journal extends Log {}
class Doubling extends Log {
  override get limit(): number {
    return super.limit + 1;
  }
  override append(count: number): number {
    return super.append(2 * count);
  }
}
class Padding extends Journal {
  override append(count: number): number {
    return super.append(count + 1);
  }
}

const observe = (): number[] => [new Log().append(3), new Journal().append(3), new Log().limit];

test('overrides apply to their superclass for one call, and reach the correct code through super', () => {
  expect(withOverrides([Doubling], observe)).toEqual([6, 6, 11]);
  expect(withOverrides([Padding], observe)).toEqual([3, 4, 10]);
  expect(withOverrides([Padding, Doubling], observe)).toEqual([6, 8, 11]);
  expect(observe()).toEqual([3, 3, 10]);
});

test('the correct code returns after an error', () => {
  expect(() =>
    withOverrides([Doubling, Padding], () => {
      throw new Error('failed run');
    }),
  ).toThrow('failed run');
  expect(observe()).toEqual([3, 3, 10]);
});

test.each<[string, readonly Override[]]>([
  ['changes nothing', []],
  ['expected a subclass', [Log]],
  ['replaces nothing of Log', [Journal]],
  [
    'unknown method or accessor Log.apend',
    [
      class extends Log {
        apend(): void {}
      },
    ],
  ],
  [
    'not fields',
    [
      class extends Log {
        override append = (): number => 0;
      },
    ],
  ],
  [
    'static members',
    [
      class extends Log {
        static open(): void {}
      },
    ],
  ],
  [
    'the constructor',
    [
      class extends Log {
        constructor() {
          super();
          this.append(1);
        }
      },
    ],
  ],
])('a variant is refused: %s', (message, overrides) => {
  expect(() => defineSystem({ ...COUNTER, variants: [{ name: 'bug', overrides }] })).toThrow(message);
});

test('a system with its own runner cannot have overrides', () => {
  const variants = [{ name: 'bug', overrides: [Doubling] }];
  expect(() => defineSystem({ ...COUNTER, runner: MODEL_RUNNER, variants })).toThrow('cannot apply');
});
