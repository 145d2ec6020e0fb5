import { expect, test } from 'vitest';
import { lineOfSyntaxError, lineOfValue } from '../../../../src/search/plans/scenario-file.ts';

test.each([
  ['', 1],
  ['/a/0', 2],
  ['/a/1/b, {', 3],
  ['/a/1/missing/c', 3],
  ['/c', 5],
])('the pointer %j leads to line %i', (pointer, line) => {
  expect(lineOfValue('{\n "a": [1,\n {"b, {": "}\\"]"}],\n "c":\n null\n}', pointer)).toBe(line);
});

test.each([
  ['{\n  "a": 1\n}', undefined],
  ['{\n  "a": 1,\n}', 3],
  ['{\n  "a": [,\n  1]}', 2],
  ['{\n  "a": "1\n}', 2],
  ['{\n  "a" 1\n}', 2],
  ['{\n  a: 1\n}', 2],
  ['{\n  "a": nul\n}', 2],
  ['{} \n{}', 2],
  ['{\n  "a": 1\n', 3],
  ['{\n// comment\n}', 2],
  ['\uFEFF{}', 1],
  ['', 1],
])('%j stops being JSON in line %s', (text, line) => {
  expect(lineOfSyntaxError(text)).toBe(line);
});
