import { serialize } from 'pg-protocol';
import { describe, expect, it } from 'vitest';
import type { Decoder } from '../../../src/definition/nodes/node-implementation.ts';
import { decodePostgres } from '../../../src/stores/postgres/decoder.ts';
import { encode } from '../../../src/stores/postgres/wire.ts';
import { decodeRedis } from '../../../src/stores/redis/decoder.ts';

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

/** Decodes a stream in one piece, and checks that single bytes give the same lines. */
function decode(decoder: Decoder, isFromServer: boolean, stream: Buffer): readonly string[] {
  const lines = decoder(isFromServer)(stream);
  const read = decoder(isFromServer);
  expect([...stream].flatMap((byte) => read(Buffer.of(byte)))).toEqual(lines);
  return lines;
}

describe('Redis', () => {
  const command = (...words: string[]): string =>
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

  it('shows commands', () => {
    const stream =
      command('set', 'key', 'two words', '', '\xff\0') + command('evalsha', 'a'.repeat(40), '0') + 'PING\r\n';
    expect(decode(decodeRedis, false, bytesOf(stream))).toEqual([
      'SET key "two words" "" <2 bytes>',
      'EVALSHA aaaaaaaa 0',
      'PING',
    ]);
  });

  it('hides passwords', () => {
    const stream = command('auth', 'secret') + command('hello', '3', 'AUTH', 'default', 'secret', 'SETNAME', 'api');
    expect(decode(decodeRedis, false, bytesOf(stream))).toEqual(['AUTH …', 'HELLO 3 AUTH …']);
  });

  it.each([
    ['+OK\r\n', 'OK'],
    ['-ERR syntax error\r\n', '(error) ERR syntax error'],
    ['*3\r\n:1\r\n$-1\r\n$4\r\na\r\nb\r\n', '[1, nil, "a b"]'],
    ['*-1\r\n', 'nil'],
    ['%2\r\n+a\r\n#t\r\n+b\r\n~2\r\n,1.5\r\n_\r\n', '{a: true, b: [1.5, nil]}'],
    ['>2\r\n+message\r\n=6\r\ntxt:hi\r\n', '[message, "hi"]'],
    [`$100\r\n${'x'.repeat(100)}\r\n`, `"${'x'.repeat(59)}…"`],
  ])('shows the reply %j', (stream, line) => {
    expect(decode(decodeRedis, true, bytesOf(stream))).toEqual([line]);
  });
});

describe('PostgreSQL', () => {
  it('shows statements with their parameters, also when they were prepared earlier', () => {
    const read = decodePostgres(false);
    const send = (...messages: Buffer[]): readonly string[] => read(Buffer.concat(messages));
    const text = 'select *\n  from accounts where id = $1 and name = $2';
    const shown = 'select * from accounts where id = $1 and name = $2';
    expect(send(serialize.requestSsl())).toEqual(['request encryption']);
    expect(send(serialize.startup({ user: 'app', database: 'shop' }))).toEqual(['connect to shop as app']);
    expect(send(serialize.query('begin'))).toEqual(['begin']);
    expect(send(serialize.parse({ name: 'find', text }), serialize.flush())).toEqual([`prepare ${shown}`]);
    expect(send(serialize.parse({ text: 'select 1' }), serialize.bind(), serialize.execute())).toEqual(['select 1']);
    expect(
      send(serialize.bind({ statement: 'find', values: ['7', null] }), serialize.execute(), serialize.sync()),
    ).toEqual([`${shown} -- $1 = '7', $2 = NULL`]);
  });

  it('shows results, errors and notifications', () => {
    const row = (digit: number): [string, string] => ['D', `\0\x02\0\0\0\x01${digit}\xff\xff\xff\xff`];
    const messages: [string, string][] = [
      ['R', '\0\0\0\0'],
      ...[1, 2, 3, 4, 5].map(row),
      ['C', 'SELECT 5\0'],
      row(6),
      ['E', 'SERROR\0C40P01\0Mdeadlock detected\0\0'],
      ['C', 'UPDATE 0\0'],
      ['A', '\0\0\0\x01jobs\0new\0'],
      ['Z', 'I'],
    ];
    const stream = encode(...messages.map(([type, body]) => ({ type, body: bytesOf(body) })));
    expect(decode(decodePostgres, true, stream)).toEqual([
      'connected',
      'SELECT 5: (1, NULL), (2, NULL), (3, NULL), …',
      'ERROR 40P01: deadlock detected',
      'UPDATE 0',
      "NOTIFY jobs, 'new'",
    ]);
  });
});
