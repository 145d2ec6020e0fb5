import { serialize } from 'pg-protocol';
import { describe, expect, it } from 'vitest';
import { httpProtocol } from '../../../../src/services/definition/calls/http-protocol.ts';
import type { Protocol } from '../../../../src/services/definition/calls/protocol.ts';
import { Transcript } from '../../../../src/services/definition/calls/transcript.ts';
import { postgresProtocol } from '../../../../src/services/stores/postgres/protocol.ts';
import { encode } from '../../../../src/services/stores/postgres/wire.ts';
import { redisProtocol } from '../../../../src/services/stores/redis/protocol.ts';

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

/** Decodes a stream in one piece, and checks that single bytes give the same lines. */
function decode(
  protocol: Protocol,
  isFromServer: boolean,
  stream: Buffer,
  requests: Buffer = bytesOf(''),
): readonly string[] {
  const [whole, split] = [new Transcript(protocol), new Transcript(protocol)];
  for (const transcript of [whole, split]) transcript.read(requests, false);
  const lines = whole.read(stream, isFromServer);
  expect([...stream].flatMap((byte) => split.read(Buffer.of(byte), isFromServer))).toEqual(lines);
  return lines;
}

describe('Redis', () => {
  const command = (...words: string[]): string =>
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

  it('shows commands', () => {
    const stream =
      command('set', 'key', 'two words', '', '\xff\0') + command('evalsha', 'a'.repeat(40), '0') + 'PING\r\n';
    expect(decode(redisProtocol, false, bytesOf(stream))).toEqual([
      'SET key "two words" "" <2 bytes>',
      'EVALSHA aaaaaaaa 0',
      'PING',
    ]);
  });

  it('hides passwords', () => {
    const stream = command('auth', 'secret') + command('hello', '3', 'AUTH', 'default', 'secret', 'SETNAME', 'api');
    expect(decode(redisProtocol, false, bytesOf(stream))).toEqual(['AUTH …', 'HELLO 3 AUTH …']);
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
    expect(decode(redisProtocol, true, bytesOf(stream))).toEqual([line]);
  });
});

describe('PostgreSQL', () => {
  it('shows statements with their parameters, also when they were prepared earlier', () => {
    const transcript = new Transcript(postgresProtocol);
    const send = (...messages: Buffer[]): readonly string[] => transcript.read(Buffer.concat(messages), false);
    const text = 'select *\n  from accounts where id = $1 and name = $2';
    const shown = 'select * from accounts where id = $1 and name = $2';
    expect(send(serialize.requestSsl())).toEqual(['request encryption']);
    expect(transcript.read(bytesOf('N'), true)).toEqual(['no encryption']);
    expect(send(serialize.startup({ user: 'app', database: 'shop' }))).toEqual(['connect to shop as app']);
    expect(send(serialize.query('begin'))).toEqual(['begin']);
    expect(send(serialize.parse({ name: 'find', text }), serialize.flush())).toEqual([`prepare ${shown}`]);
    expect(
      send(serialize.parse({ text: 'select 1' }), serialize.bind(), serialize.execute(), serialize.flush()),
    ).toEqual(['select 1']);
    expect(
      send(serialize.bind({ statement: 'find', values: ['7', null] }), serialize.execute(), serialize.sync()),
    ).toEqual(["select * from accounts where id = '7' and name = NULL"]);
  });

  it('shows results, errors and notifications', () => {
    const row = (digit: number): [string, string] => ['D', `\0\x02\0\0\0\x01${digit}\xff\xff\xff\xff`];
    const messages: [string, string][] = [
      ['R', '\0\0\0\0'],
      ['Z', 'I'],
      ...[1, 2, 3, 4, 5].map(row),
      ['C', 'SELECT 5\0'],
      row(6),
      ['E', 'SERROR\0C40P01\0Mdeadlock detected\0\0'],
      ['Z', 'I'],
      ['C', 'UPDATE 0\0'],
      ['A', '\0\0\0\x01jobs\0new\0'],
      ['Z', 'I'],
    ];
    const stream = encode(...messages.map(([type, body]) => ({ type, body: bytesOf(body) })));
    const requests = [
      serialize.startup({ user: 'app' }),
      serialize.query('table a; table b'),
      serialize.query('update a set n = 1'),
    ];
    expect(decode(postgresProtocol, true, stream, Buffer.concat(requests))).toEqual([
      'connected',
      'SELECT 5: (1, NULL), (2, NULL), (3, NULL), …',
      'ERROR 40P01: deadlock detected',
      'UPDATE 0',
      "NOTIFY jobs, 'new'",
    ]);
  });
});

it.each([
  [['GET /a?b=1 HTTP/1.1\r\nhost: api\r\n\r\n'], ['GET /a?b=1']],
  [['POST /a HTTP/1.1\r\nauthorization: secret\r\ncontent-length: 10\r\n\r\n{"a":"é"}'], ['POST /a {"a":"é"}']],
  [['HTTP/1.1 404 Not Found\r\n\r\n<p>\n  no</p>'], ['404 Not Found <p> no</p>']],
  [
    ['HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n', '1\r\nd\r\n', '0\r\n\r\n'],
    ['200 OK abc', 'd', 'end of body'],
  ],
  [['\u0001\u0002\u0003'], ['(3 bytes)']],
])('HTTP %j reads as %j', (segments, lines) => {
  const transcript = new Transcript(httpProtocol);
  const isFromServer = segments[0]!.startsWith('HTTP');
  expect(segments.flatMap((segment) => transcript.read(Buffer.from(segment), isFromServer))).toEqual(lines);
});
