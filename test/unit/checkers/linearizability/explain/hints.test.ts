import { expect, test } from 'vitest';
import { HINT_ON_FAIL } from '../../../../../src/checkers/core/describe.ts';
import { INDEPENDENT_HINT } from '../../../../../src/checkers/linearizability/advice.ts';
import {
  checkLinearizability,
  type LinearizabilityOptions,
} from '../../../../../src/checkers/linearizability/check-linearizability.ts';
import { specOf } from '../../../../../src/checkers/linearizability/specs/catalogue.ts';
import { historyOf } from '../../../../helpers/linearizability/history-of.ts';

/** Like a custom spec, this one does not refuse a read with an argument. */
const ANY_ARGUMENT = { ...specOf('register'), takesNothing: [] };

function hintsOn(
  lines: readonly string[],
  options: Partial<LinearizabilityOptions> & { readonly independent?: boolean } = {},
): readonly string[] {
  const verdict = checkLinearizability(historyOf(...lines), { spec: ANY_ARGUMENT, ...options });
  if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
  return verdict.hints ?? [];
}

const beganAs = (state: string, shown = ''): string =>
  `this was read before any update succeeded: if the initial state is not ${state}, set it with --initial${shown} (\`initial\`)`;

const wrote = ['0 invoke write 1', '0 ok write 1'];
const read = (value: string): string[] => ['1 invoke read', `1 ok read ${value}`];

test('a single read of an unwritten value suggests another initial state', () => {
  expect(hintsOn(read('7'))).toEqual([beganAs('null', ' 7')]);
  expect(hintsOn(read('7'), { initial: 3 })).toEqual([beganAs('3', ' 7')]);
});

test('no such hint when it takes several operations', () => {
  expect(hintsOn([...wrote, ...read('null')])).toEqual([]);
  const added = ['0 invoke add 1', '0 ok add 1'];
  expect(hintsOn([...added, ...read('2'), ...added], { spec: 'counter' })).toEqual([]);
});

test('suggests independent keys if all requests are pairs of a key and null', () => {
  const pairs = (key: string): string[] => [`0 invoke read [${key},null]`, `0 ok read [${key},2]`];
  expect(hintsOn(pairs('"x"'))).toEqual([INDEPENDENT_HINT]);
  expect(hintsOn(pairs('1'))).toEqual([INDEPENDENT_HINT]);
  expect(hintsOn(['0 invoke cas ["x",[1,2]]', '0 ok cas ["x",[1,2]]'], { spec: 'cas-register' })).toEqual([
    INDEPENDENT_HINT,
  ]);
  expect(hintsOn(pairs('true'))).toEqual([beganAs('null')]);
  expect(hintsOn(pairs('"x",0'))).toEqual([beganAs('null')]);
  expect(hintsOn([...pairs('"x"'), ...wrote])).not.toContain(INDEPENDENT_HINT);
});

test('not if no pair is a read, or if the keys are already split', () => {
  const swap = ['0 invoke cas [1,2]', '0 ok cas [1,2]'];
  expect(hintsOn(swap, { spec: 'cas-register' })).toEqual([expect.stringContaining('--initial 1')]);
  const nested = ['0 invoke read ["x",["y",null]]', '0 ok read ["x",["y",2]]'];
  expect(hintsOn(nested, { independent: true })).toEqual([beganAs('null')]);
});

test('a result that a failed write explains is not an initial state, but a later write explains nothing', () => {
  const failed = ['0 invoke write 1', '0 fail write 1'];
  expect(hintsOn([...failed, ...read('1')])).toEqual([expect.stringContaining('after a timeout')]);
  expect(hintsOn([...read('1'), ...wrote])).toEqual([expect.stringContaining('--initial 1')]);
});

test('a result that follows a write is not an initial state', () => {
  expect(hintsOn([...wrote, ...read('7')])).toEqual([]);
});

test('a failed write that began after the read is not its source', () => {
  const lines = [...read('0'), '0 invoke write 0', '0 fail write 0'];
  expect(hintsOn(lines)).toEqual([beganAs('null', ' 0')]);
  expect(hintsOn([...lines.slice(2), ...read('0')])).toEqual([HINT_ON_FAIL]);
});

test.each([
  ['4', '"4"'],
  ['"4"', '4'],
  ['true', '"true"'],
  ['[1,2]', '"[1,2]"'],
])('writing %s and reading %s differs only in type', (written, returned) => {
  const [hint, ...others] = hintsOn([`0 invoke write ${written}`, `0 ok write ${written}`, ...read(returned)]);
  expect(hint).toContain(`${written} was written and ${returned} was read`);
  expect(others).toEqual([]);
});

test('no hint about types for a different value', () => {
  expect(hintsOn([...wrote, ...read('"2"')])).toEqual([]);
});
