import { describe, expect, test } from 'vitest';
import { formatOperation, parseJson, stringifyJson } from '../../../../src/history/json/exact-json.ts';
import { errorOf } from '../../../helpers/error-of.ts';

describe('parseJson', () => {
  test.each([
    ['9007199254740993', 9007199254740993n],
    ['-9007199254740993', -9007199254740993n],
    ['9007199254740991', 9007199254740991],
    [
      '[1, 12345678901234567890, {"a": [98765432109876543210]}]',
      [1, 12345678901234567890n, { a: [98765432109876543210n] }],
    ],
    ['{"a":{"b":9007199254740993},"c":1}', { a: { b: 9007199254740993n }, c: 1 }],
    ['{"12345678901234567890":"12345678901234567890"}', { '12345678901234567890': '12345678901234567890' }],
    ['["a\\"]9007199254740993", 9007199254740993]', ['a"]9007199254740993', 9007199254740993n]],
    [
      '[1.5, 0.1234567890123456789, 12345678901234567890.5, 1e300]',
      [1.5, 0.12345678901234568, 12345678901234567000, 1e300],
    ],
    ['{"a":1,"a":9007199254740993}', { a: 9007199254740993n }],
    ['[true, false, null, "", 9007199254740993]', [true, false, null, '', 9007199254740993n]],
    ['[[], {}, 9007199254740993]', [[], {}, 9007199254740993n]],
  ])('%s', (text, value) => {
    expect(parseJson(text)).toEqual(value);
  });

  test('a key __proto__ is a field like others', () => {
    const value = parseJson('{"__proto__": {"x": 9007199254740993}}') as object;
    expect(Object.entries(value)).toEqual([['__proto__', { x: 9007199254740993n }]]);
    expect(Object.getPrototypeOf(value)).toBe(Object.prototype);
  });

  test.each([
    '',
    '[1,',
    '{12345678901234567890: 1}',
    '012345678901234567890',
    '[12345678901234567890 1]',
    '12345678901234567890.',
  ])('%j is rejected as JSON.parse does', (text) => {
    expect(() => parseJson(text)).toThrow(SyntaxError);
  });

  test.each(['1e400', '[{"a": -1E+309}]', `${'9'.repeat(310)}.5`])('%s is rejected, not read as Infinity', (text) => {
    expect(() => parseJson(text)).toThrow('is too large for a number');
  });

  test('large numbers inside strings stay strings', () => {
    expect(parseJson('["1e400", 1e308]')).toEqual(['1e400', 1e308]);
  });
});

describe('stringifyJson', () => {
  test('writes integers beyond 2^53 in digits, wherever they are', () => {
    expect(stringifyJson({ a: [9007199254740993n, 'x'], b: undefined, c: null })).toBe(
      '{"a":[9007199254740993,"x"],"c":null}',
    );
  });

  test.each([1.5, 'ä"', true, null, [undefined], { a: NaN, b: [[]] }])('writes %j as JSON.stringify does', (value) => {
    expect(stringifyJson(value)).toBe(JSON.stringify(value));
  });
});

describe('formatOperation', () => {
  test("writes Jepsen's fields in Jepsen's order, then the extra ones", () => {
    const operation = {
      extra: { b: 1, a: [null] },
      error: 'timeout',
      value: null,
      f: 'read',
      type: 'info' as const,
      process: 2,
    };
    expect(formatOperation({ ...operation, time: 5, index: 1 })).toBe(
      '{"index":1,"time":5,"process":2,"type":"info","f":"read","value":null,"error":"timeout","extra":{"b":1,"a":[null]}}',
    );
  });

  const operation = { index: 0, time: 0, process: 0, type: 'ok' as const, f: 'read' };

  test.each([
    [9007199254740993n, '9007199254740993'],
    [1e20, '1e+20'],
    [-0, '0'],
    ['"\n\u2028', '"\\"\\n\u2028"'],
    [{ a: undefined, b: true }, '{"b":true}'],
  ])('writes %o', (value, text) => {
    expect(formatOperation({ ...operation, value })).toContain(`"value":${text}}`);
  });

  test('rejects values nested deeper than 500 levels', () => {
    const nest = (levels: number): unknown => JSON.parse('['.repeat(levels) + ']'.repeat(levels));
    expect(() => formatOperation({ ...operation, value: nest(500) })).not.toThrow();
    expect(() => formatOperation({ ...operation, value: nest(501) })).toThrow('nests deeper than 500 levels');
  });

  test.each([
    [NaN, 'HistoryError: field "value": NaN can\'t be written; expected plain data'],
    [-Infinity, 'HistoryError: field "value": -Infinity can\'t be written; expected plain data'],
    [[1, undefined], 'HistoryError: field "value": undefined can\'t be written; expected plain data'],
    [new Map([[1, 2]]), 'HistoryError: field "value": [Map] can\'t be written; expected plain data'],
  ])('rejects %o', (value, error) => {
    expect(errorOf(() => formatOperation({ ...operation, value }))).toBe(error);
  });
});
