import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { http, HttpError, Refused } from 'capcheck';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { runClient } from '../../../../helpers/stores/run-client.ts';

interface Seen {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

const APP = resolve('test/fixtures/services/web-app.cjs');
const server = createServer(createRequire(import.meta.url)(APP) as RequestListener).listen(0, '127.0.0.1');
await once(server, 'listening');
afterAll(() => void server.close());
const { port } = server.address() as AddressInfo;
const [baseUrl, otherHost] = [`http://127.0.0.1:${port}`, `http://localhost:${port}`];

describe('bodies', () => {
  test.each<[unknown, Record<string, string>, unknown]>([
    [{ a: 1 }, {}, { a: 1 }],
    [{ a: 1 }, { 'Content-Type': 'application/json' }, { a: 1 }],
    [{ a: 1 }, { 'CONTENT-TYPE': 'application/merge-patch+json' }, { a: 1 }],
    ['{"a":1}', { 'Content-Type': 'application/json' }, { a: 1 }],
    [{ a: 1 }, { 'Content-Type': 'application/x-www-form-urlencoded' }, { a: '1' }],
    [http.form({ a: 'x & y', b: [1, 2] }), {}, { a: 'x & y', b: ['1', '2'] }],
    [http.form({ a: 1 }), { 'Content-Type': 'application/json' }, { a: '1' }],
    ['a,b', { 'Content-Type': 'text/csv' }, 'a,b'],
    [Buffer.from('bytes'), { 'Content-Type': 'text/plain' }, 'bytes'],
  ])('Express parses %o with the headers %o', async (sent, headers, body) => {
    for (const method of ['post', 'put', 'patch'] as const)
      expect(await http[method](baseUrl, sent, { headers })).toMatchObject({ method: method.toUpperCase(), body });
  });

  test('64-bit integers keep their digits in both directions', async () => {
    const echo = createServer((request, response) =>
      request.pipe(response.setHeader('content-type', 'application/json')),
    );
    await once(echo.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void echo.close());
    const url = `http://127.0.0.1:${(echo.address() as AddressInfo).port}`;
    const headers = { 'content-type': 'application/json' };
    const reply = await http.post<object>(url, '{"ids":[9007199254740993,-9223372036854775807,7]}', { headers });
    const ids = [2n ** 53n + 1n, 1n - 2n ** 63n, 7];
    expect(reply).toEqual({ ids });
    expect(await http.put(url, { ...reply, at: new Date(0) })).toEqual({ ids, at: '1970-01-01T00:00:00.000Z' });
    expect(String(http.form({ id: 2n ** 53n + 1n }))).toBe('id=9007199254740993');
  });

  test('data that has no encoding is refused', async () => {
    await expect(http.post(baseUrl, {}, { headers: { 'content-type': 'text/xml' } })).rejects.toThrow('as text/xml');
    expect(() => http.form({ a: undefined } as never)).toThrow('the form field "a"');
  });
});

describe('a client', () => {
  test('has a base URL, and defaults that a request can replace', async () => {
    const api = http.client({ baseUrl: `${baseUrl}/v1/`, headers: { 'X-One': 'a', 'X-Two': 'b' } });
    expect(await api.delete('/notes/1', { headers: { 'x-two': 'c' } })).toMatchObject({
      method: 'DELETE',
      url: '/v1/notes/1',
      headers: { 'x-one': 'a', 'x-two': 'c' },
    });
    await expect(http.client({ baseUrl, refusals: { 409: 'taken' } }).post('/status/409')).rejects.toEqual(
      new Refused('taken'),
    );
  });

  test('keeps the cookies of a login that redirects, on all its hosts, until they expire', async () => {
    const hosts = [otherHost, baseUrl];
    const api = http.client({ baseUrl: () => hosts.reverse()[0]!, cookies: { session: 'old' } });
    const cookieAt = async (path: string) => (await api.get<Seen>(path)).headers['cookie'];
    expect(await cookieAt('/')).toBe('session=old');
    expect(await api.post('/login', http.form({ name: 'ada' }))).toMatchObject({
      method: 'GET',
      url: '/home',
      headers: { cookie: 'session=ada' },
    });
    expect(api.cookies).toEqual({ session: 'ada', admin: 'yes' });
    expect(await cookieAt('/admin/users')).toBe('admin=yes; session=ada');
    expect(await cookieAt('/administrator')).toBe('session=ada');
    await api.post('/logout');
    expect(await cookieAt('/')).toBeUndefined();
  });

  test('refuses invalid options and URLs', async () => {
    expect(() => http.client({ baseURL: baseUrl } as never)).toThrow('Did you mean "baseUrl"?');
    expect(() => http.client({} as never)).toThrow('needs a base URL');
    await expect(http.client({ baseUrl }).get(baseUrl)).rejects.toThrow('takes a path');
    await expect(http.get('api:3000/orders')).rejects.toThrow('invalid URL "api:3000/orders"');
    await expect(http.get(baseUrl, { header: {} } as never)).rejects.toThrow('Did you mean "headers"?');
  });
});

describe('redirects', () => {
  test.each([301, 302, 303, 307, 308])('status %i is followed as by fetch', async (status) => {
    const headers = { 'content-type': 'application/json', authorization: 'token', cookie: 'a=1' };
    for (const method of ['post', 'put'] as const)
      for (const to of ['/next', `${otherHost}/next`]) {
        const url = `${baseUrl}/status/${status}?to=${to}`;
        const native: unknown = await (await fetch(url, { method, headers, body: '[1]' })).json();
        expect(await http[method](url, [1], { headers })).toEqual(native);
      }
  });

  test('the status of the page after a write does not prove that the write had no effect', async () => {
    const api = http.client({ baseUrl, refusals: { 404: 'not found' } });
    await expect(api.post('/status/303?to=/status/404')).rejects.toThrow(HttpError);
    await expect(api.post('/status/307?to=/status/404')).rejects.toThrow(Refused);
  });

  test('a redirect to a declared path is a refusal', async () => {
    const api = http.client({ baseUrl, refusals: { '/sign-in': 'not logged in' } });
    await expect(api.post('/status/303?to=/sign-in?next=1')).rejects.toEqual(new Refused('not logged in'));
    expect(await api.post('/status/303?to=/orders/1')).toMatchObject({ url: '/orders/1' });
    await expect(api.get('/', { refusals: { '4xx': 'a' } as never })).rejects.toThrow('invalid key "4xx"');
  });

  test('a write fails if it is redirected to a page that is not among its successes', async () => {
    const api = http.client({ baseUrl, successes: ['/orders'] });
    expect(await api.post('/status/303?to=/orders/1')).toMatchObject({ url: '/orders/1' });
    await expect(api.post('/status/303?to=/orders-login')).rejects.toThrow('redirected to /orders-login');
    await expect(api.post('/status/307?to=/sign-in')).rejects.toThrow('redirected to /sign-in');
  });

  test('cookies follow to another host of the test, but not to an outside service', async () => {
    const cookieAt = async (from: string, to: string) =>
      (await http.client({ baseUrl: from, cookies: { a: '1' } }).get<Seen>(`/status/307?to=${to}`)).headers['cookie'];
    expect(await cookieAt(baseUrl, otherHost)).toBe('a=1');
    expect(await cookieAt(otherHost, baseUrl)).toBeUndefined();
  });

  test('a loop ends', async () => {
    await expect(http.get(`${baseUrl}/status/302`)).rejects.toThrow('GET /status/302 returned 302');
  });
});

test('cookies and uploads work in the simulation, and repeat exactly', async () => {
  const upload = () =>
    runClient({}, async (load) => {
      (await load<{ default: { listen(port: number): void } }>(APP)).default.listen(80);
      const api = http.client({ baseUrl: 'http://app' });
      await api.post('/login', http.form({ name: 'ada' }));
      const form = new FormData();
      form.set('title', 'lamp');
      return api.post<Seen>('/uploads', form);
    });
  const first = await upload();
  expect(first.result).toMatchObject({
    headers: { cookie: 'session=ada' },
    body: expect.stringContaining('name="title"\r\n\r\nlamp'),
  });
  expect(await upload()).toEqual(first);
});

describe('after status 421', () => {
  /** Sends one request with each method, to a server that answers 421. Returns the errors, and what the server got. */
  async function misdirect({ createServer: create }: { createServer: typeof createServer }, host: string) {
    const received: string[] = [];
    const refusing = create(({ method }, response) => {
      received.push(method!);
      response.writeHead(421).end('ask n2');
    });
    await once(refusing.listen(0), 'listening');
    const url = `http://${host}:${(refusing.address() as AddressInfo).port}/`;
    const errors = [
      await http.post(url, [1, 2]).catch(String),
      await http.delete(url).catch(String),
      await http.get(url, { refusals: { 421: 'not the leader', 400: 'invalid' } }).catch(String),
    ];
    refusing.close();
    return { errors, received };
  }

  const expected = {
    errors: [
      'HttpError: POST / returned 421: ask n2',
      'HttpError: DELETE / returned 421: ask n2',
      'Refused: not the leader',
    ],
    received: ['POST', 'DELETE', 'GET'],
  };

  test('no request is sent again', async () => {
    expect(await misdirect({ createServer }, 'localhost')).toEqual(expected);
  });

  test('no request is sent again in the simulation', async () => {
    expect((await runClient({}, async (load) => misdirect(await load('node:http'), 'app'))).result).toEqual(expected);
  });
});
