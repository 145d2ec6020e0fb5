import { expect, test } from 'vitest';
import { httpProtocol } from '../../../../src/services/definition/calls/http-protocol.ts';
import type { StreamPart } from '../../../../src/services/definition/calls/protocol.ts';
import { tracedSteps } from '../../../../src/report/html/sequence/traced-steps.ts';
import { describeTraffic } from '../../../../src/services/simulated/describe-traffic.ts';
import type { TracedMessage } from '../../../../src/simulation/trace.ts';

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

test("the server's protocol reads each segment once", () => {
  const messages = [
    segment({ kind: 'syn' }),
    segment({ data: 'a', source: '/shop/src/db.ts:3:1' }),
    segment({ data: 'a' }),
    segment({ data: 'b', sequence: 2 }),
    segment({ data: 'c', isFromServer: true }),
  ];
  const numbering = (server: string) => () => {
    let count = 0;
    const read = (bytes: Buffer): StreamPart => ({
      length: bytes.length,
      text: `${server} ${++count} ${bytes.toString()}`,
    });
    return { readClient: read, readServer: read };
  };
  expect(describeTraffic(messages, numbering, '/shop').map(({ kind, text, source }) => [kind, text, source])).toEqual([
    ['connect', undefined, undefined],
    ['request', 'db 1 a', 'src/db.ts:3'],
    ['retransmission', 'db 1 a', undefined],
    ['request', 'db 2 b', undefined],
    ['response', 'db 3 c', undefined],
  ]);
});

test('each message of a WebSocket is one of the trace, even the one whose loss reset the connection', () => {
  const upgrade = 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n';
  const messages = [
    segment({ isFromServer: true, data: `${upgrade}\x82\x03\x00\x01\x02\x89\x00` }),
    segment({ isFromServer: true, kind: 'rst', sequence: -1, lostData: '\x82\x01\x07' }),
  ];
  const nameFrame = (bytes: Buffer) => (bytes[0] === 7 ? 'update' : undefined);
  const described = describeTraffic(messages, () => httpProtocol, '/shop', undefined, nameFrame);
  expect(described.map(({ kind, text, copies }) => [kind, text, copies])).toEqual([
    ['response', '101 Switching Protocols', 1],
    ['frame', 'binary frame 00 01… (3 bytes)', 1],
    ['keep-alive', 'ping', 1],
    ['frame', 'update (1 byte)', 0],
    ['reset', undefined, 1],
  ]);
});

/** The labels that a page begins with. A write that begins with `<` is the server's. */
function labelsOf(writes: readonly string[], nameFrame?: (bytes: Buffer) => string | undefined): readonly string[] {
  const segments = writes.map((data, id) => ({
    ...segment({ data: data.replace(/^</, ''), isFromServer: data.startsWith('<'), sequence: id }),
    id,
    arrivals: [{ micros: id, isLost: false }],
  }));
  const messages = describeTraffic(segments, () => httpProtocol, '/', undefined, nameFrame);
  const steps = tracedSteps({ messages, annotations: [] }, Infinity).map(({ step }) => step);
  const requestOf = (id: number | undefined): string => steps.find((step) => step.id === id)!.text;
  return steps.map(({ text, replyTo }) => (replyTo === undefined ? text : `${requestOf(replyTo)} → ${text}`));
}

test('a page names a message by its outermost type, its event, or the name that the test gives it', () => {
  expect(labelsOf(['{"entry":{"type":"write"},"type":"append"}'])).toEqual(['append']);
  expect(labelsOf(['\x01\0'], () => 'vote')).toEqual(['vote (2 bytes)']);
  const upgrade = 'GET /?EIO=4 HTTP/1.1\r\nUpgrade: websocket\r\n\r\n';
  expect(labelsOf([upgrade, '\x81\x0c42["chat",1]', '\x81\x013']).slice(1)).toEqual(['chat', 'pong']);
});

test('a page pairs each reply of HTTP/2 with its own request, also if they share a write', () => {
  // The fields are entries of HPACK's static table: GET with / or /index.html, and the statuses 200 and 404.
  const headers = (stream: number, fields: string): string =>
    `\0\0${String.fromCharCode(fields.length)}\x01\x05\0\0\0${String.fromCharCode(stream)}${fields}`;
  const settings = '\0\0\0\x04\0\0\0\0\0';
  const requests = `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${settings}${headers(1, '\x82\x84')}${headers(3, '\x82\x85')}`;
  expect(labelsOf([`<${settings}`, requests, `<${headers(3, '\x8d')}${headers(1, '\x88')}`])).toEqual([
    'SETTINGS',
    'GET /',
    'GET /index.html',
    'GET /index.html → 404',
    'GET / → 200',
  ]);
});

test('a request keeps its headers, except credentials and those of the transport', () => {
  const headers = 'Host: db\r\nAuthorization: a\r\nCookie: b\r\nX-Api-Key: c\r\nIdempotency-Key: k1\r\nIf-Match: 3';
  const [request] = describeTraffic(
    [segment({ data: `PUT /a HTTP/1.1\r\n${headers}\r\n\r\n` })],
    () => httpProtocol,
    '/',
  );
  expect(request!.headers).toEqual({ 'idempotency-key': 'k1', 'if-match': '3' });
});
