import { describe, expect, test } from 'vitest';
import { JsonLineScanner } from '../../../../src/history/formats/read-jsonl.ts';
import { NO_MATCH } from '../../../../src/history/formats/line-scanner.ts';

const usual = '{"index":3,"time":14,"process":-2,"type":"fail","f":"cas","value":[1,"x"]}';

function scan(line: string, pairs = false): JsonLineScanner | undefined {
  const scanner = new JsonLineScanner(pairs);
  scanner.open(Buffer.from(`${line}\n`));
  return scanner.scan(0) === NO_MATCH ? undefined : scanner;
}

describe('JsonLineScanner', () => {
  test('leaves a line to the parser if any letter of a name or type is another one', () => {
    for (const { index } of usual.matchAll(/[a-z](?=[a-z]*"(?::|,"f"))/g))
      expect(scan(`${usual.slice(0, index)}_${usual.slice(index + 1)}`)).toBeUndefined();
  });

  test('finds the end of a map, whatever its strings contain', () => {
    const value = '{"a":[{"b":"}]"}],"c":{}}';
    const line = usual.replace('[1,"x"]', value);
    expect(line.slice(scan(line)?.value.start, scan(line)?.value.end)).toBe(value);
  });

  test('reads the fields of a typical line', () => {
    const scanner = scan(usual);
    expect(scanner).toMatchObject({ index: 3, time: 14, process: -2, type: 2, value: { kind: 'collection' } });
    expect(usual.slice(scanner?.fStart, scanner?.fEnd)).toBe('cas');
    expect(usual.slice(scanner?.value.start, scanner?.value.end)).toBe('[1,"x"]');
  });

  test('an array may hold others, and brackets in its strings', () => {
    const value = '[["append","x]",1],["r","y",[1,2]]]';
    const line = usual.replace('[1,"x"]', value);
    const scanner = scan(line);
    expect(line.slice(scanner?.value.start, scanner?.value.end)).toBe(value);
  });

  test('index and time may be missing', () => {
    expect(scan('{"process":0,"type":"ok","f":"read","value":null}')).toMatchObject({ index: -1, time: -1, type: 1 });
  });

  test('reads a key and a node, in any order and with spaces', () => {
    const scanner = scan('{"key": 7, "type": "ok", "node": 3, "value": null, "f": "read", "process": 5}');
    expect(scanner).toMatchObject({ process: 5, key: { integer: 7 }, node: { integer: 3 }, value: { kind: 'null' } });
  });

  test('takes pairs apart', () => {
    const scanner = scan('{"process":0,"type":"info","f":"r","value":["k",-15]}', true);
    expect(scanner).toMatchObject({ key: { kind: 'string' }, value: { kind: 'integer', integer: -15 } });
  });

  test.each([
    ['a space before a comma', usual.replace(',', ' ,')],
    ['a space in place of a comma', usual.replace(',', ' ')],
    ['a repeated field', usual.replace('}', ',"process":1}')],
    ['an extra field', usual.replace('}', ',"other":1}')],
    ['an error that is a list', usual.replace('}', ',"error":["late"]}')],
    ['an error of an ok', usual.replace('fail', 'ok').replace('}', ',"error":1}')],
    ['text behind the object', `${usual}x`],
    ['an unknown type', usual.replace('fail', 'okay')],
    ['an empty f', usual.replace('cas', '')],
    ['an escape', usual.replace('cas', 'c\\u0061s')],
    ['letters beyond ASCII', usual.replace('cas', 'cäs')],
    ['a process that is a name', usual.replace('-2', '"n1"')],
    ['a fraction', usual.replace('-2', '2.0')],
    ['a leading zero', usual.replace('14', '014')],
    ['minus zero', usual.replace('-2', '-0')],
    ['a negative index', usual.replace('3', '-3')],
    ['an integer that may not be exact', usual.replace('14', '1234567890123456')],
    ['a node that is an object', usual.replace('}', ',"node":{}}')],
    ['true', usual.replace('[1,"x"]', 'true')],
    ['an array that does not end', usual.replace('"x"]}', '"x"')],
    ['a line that is cut off', usual.slice(0, 40)],
    ['nothing', ''],
  ])('leaves to the JSON parser: %s', (_, line) => {
    expect(scan(line)).toBeUndefined();
  });

  test.each(['as"', 'x"'])('leaves UTF-8 validation to the parser: a string with a non-ASCII byte before %s', (end) => {
    const scanner = new JsonLineScanner(false);
    const bytes = Buffer.from(usual.replace(end, `\x80${end}`), 'latin1');
    scanner.open(bytes);
    expect(scanner.scan(0)).toBe(NO_MATCH);
  });

  test.each(['[1]', '[1,2,3]', '5', 'null', '[]'])('with pairs, leaves the value %s to the JSON parser', (value) => {
    expect(scan(usual.replace('[1,"x"]', value), true)).toBeUndefined();
  });
});
