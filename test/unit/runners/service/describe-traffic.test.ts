import { expect, test } from 'vitest';
import { decodeHttp } from '../../../../src/runners/service/decode-http.ts';
import { describeTraffic } from '../../../../src/runners/service/describe-traffic.ts';
import type { TracedMessage } from '../../../../src/simulation/trace.ts';

const CHUNKED = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';

test.each([
  [['GET /a?b=1 HTTP/1.1\r\nhost: api\r\n\r\n'], ['GET /a?b=1']],
  [['POST /a HTTP/1.1\r\nauthorization: secret\r\ncontent-length: 10\r\n\r\n{"a":"é"}'], ['POST /a {"a":"é"}']],
  [['HTTP/1.1 404 Not Found\r\n\r\n<p>\n  no</p>'], ['404 Not Found <p> no</p>']],
  [
    [`${CHUNKED}2\r\nab\r\n1\r\nc\r\n`, '1\r\nd\r\n', '0\r\n\r\n'],
    ['200 OK abc', 'd', 'end of body'],
  ],
  [['\u0001\u0002\u0003'], ['(3 bytes)']],
])('HTTP %j reads as %j', (segments, lines) => {
  const decode = decodeHttp(false);
  expect(segments.flatMap((segment) => decode(Buffer.from(segment)))).toEqual(lines);
});

function segment(fields: Partial<NonNullable<TracedMessage['segment']>>): TracedMessage {
  const [from, to] = fields.isFromServer === true ? ['db', 'api'] : ['api', 'db'];
  const defaults = {
    kind: 'data',
    connection: 'api:1',
    route: { from: { address: '10.0.0.2', port: 32768 }, to: { address: '10.0.0.1', port: 80 } },
    isFromServer: false,
    sequence: 1,
    data: '',
  } as const;
  const message = { sentMicros: 0, from, to, kind: 'tcp', operation: -1, copies: 1, arrivals: [] };
  return { ...message, segment: { ...defaults, ...fields } };
}

test("the server's decoder reads each segment once, and each direction separately", () => {
  const messages = [
    segment({ kind: 'syn' }),
    segment({ data: 'a', source: '/shop/src/db.ts:3:1' }),
    segment({ data: 'a' }),
    segment({ data: 'b', sequence: 2 }),
    segment({ data: 'c', isFromServer: true }),
  ];
  const numbering = (server: string) => () => {
    let count = 0;
    return (bytes: Buffer) => [`${server} ${++count} ${bytes.toString()}`];
  };
  expect(describeTraffic(messages, numbering, '/shop').map(({ kind, text, source }) => [kind, text, source])).toEqual([
    ['connect', undefined, undefined],
    ['request', 'db 1 a', 'src/db.ts:3'],
    ['retransmission', 'db 1 a', undefined],
    ['request', 'db 2 b', undefined],
    ['response', 'db 1 c', undefined],
  ]);
});
