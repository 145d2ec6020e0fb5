import { expect, test } from 'vitest';
import { bodyOf, parseOutputLine, ProtocolError } from '../../../../../src/services/maelstrom/protocol/envelope.ts';

const parse = (line: string) => parseOutputLine(line, (id) => ['n0', 'n1', 'c1'].includes(id));

test('a message keeps its text, so that numbers arrive unchanged', () => {
  const line = '{"dest": "n1", "src": "n0", "body": {"type": "tick", "nanos": 1700000000000000001, "rate": 1.0}}';
  const envelope = parse(` ${line}\r`);
  expect(envelope).toEqual({ kind: 'tick', src: 'n0', dest: 'n1', line });
  expect(bodyOf(envelope)['nanos']).toBe(1_700_000_000_000_000_001n);
});

test('a forwarded message may name another sender and keep its id, and a body needs no type', () => {
  expect(parse('{"id":7,"src":"c1","dest":"n1","body":{}}')).toEqual({
    kind: 'message',
    src: 'c1',
    dest: 'n1',
    line: '{"src":"c1","dest":"n1","body":{}}',
  });
});

test.each([
  ['starting up', /^printed a line that is not JSON: starting up\n.*write logs to stderr/],
  ['{"src":"n0"}{"src":"n0"}', /End each message with a newline/],
  ['[1]', /JSON that is not an object/],
  ['{"src":"n0","dest":"c1","body":{},"type":"echo_ok"}', /the unknown field "type"/],
  ['{"src":null,"dest":"c1","body":{}}', /without a src.*\n.*init/],
  ['{"src":"n0","dest":"","body":{}}', /without a dest/],
  ['{"src":"n0","dest":"n9","body":{}}', /the unknown dest "n9"/],
  ['{"src":"n0","dest":"c1","body":"ok"}', /whose body is not an object/],
  ['x'.repeat(1_000), /: x{200}…\n/],
])('invalid line %#', (line, message) => {
  expect(() => parse(line)).toThrow(ProtocolError);
  expect(() => parse(line)).toThrow(message);
});
