import { channel, type Channel } from 'node:diagnostics_channel';
import { isPlainObject } from '../../../../history/canonical.ts';
import { parseJson, stringifyJson } from '../../../../history/json/exact-json.ts';
import { clipped } from '../../../../history/text/plain-text.ts';
import type { Exchange } from '../../calls/call.ts';
import { Refused } from '../client-errors.ts';
import { CookieJar } from './cookie-jar.ts';
import { fetchOnce } from './fetch-once.ts';
import { type HttpReply, sendLightly } from './light-client.ts';

/** Publishes an `Exchange` for each `http` request. A channel works even across copies of this package. */
export const EXCHANGES: Channel = channel('capcheck:http');

/** An exchange, with the key by which the service can recognize a retry of its request. */
export interface KeyedExchange extends Exchange {
  readonly idempotencyKey?: string;
}

/** The header of the IETF draft, and its usual spellings as a header or a field of the body. */
const IDEMPOTENCY_KEY = /^(x-)?idempotency[-_]?key$/i;

/** Publishes the path of a page to which a write was redirected, unless the request declares what that means. */
export const UNCLEAR_REDIRECTS: Channel = channel('capcheck:http-redirect');

const MAX_BODY_CHARACTERS = 160;

const FORM_TYPE = 'application/x-www-form-urlencoded';

/** The fields of a form. */
export type FormFields = Readonly<
  Record<string, string | number | bigint | boolean | readonly (string | number | bigint | boolean)[]>
>;

/** HTTP headers. Names are case-insensitive. */
export type HttpHeaders = Readonly<Record<string, string>>;

/** Options for a single request. */
export interface RequestOptions {
  readonly headers?: HttpHeaders;
  /**
   * Status codes that prove the request had no effect, mapped to the reason to record: `{ 402: 'card declined' }`. A
   * path matches redirects to that path: `{ '/login': 'not logged in' }`. After any other error status, or if a write
   * redirects to a page that fails, the outcome is unknown.
   */
  readonly refusals?: Readonly<Record<number | `/${string}`, string>>;
  /**
   * The pages to which a successful write redirects. `/orders` also matches `/orders/7`. After a redirect to any other
   * page, the outcome is unknown. Without this list, no violation may rest on the success of a redirected write.
   */
  readonly successes?: readonly `/${string}`[];
}

export const REQUEST_OPTIONS: readonly (keyof RequestOptions)[] = ['headers', 'refusals', 'successes'];

export interface HttpRequest extends RequestOptions {
  readonly method: string;
  readonly url: string;
  readonly body: unknown;
}

const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308];
/** The limit of the Fetch standard. */
const MAX_REDIRECTS = 20;

/**
 * Sends a request and returns the response body. Redirects are followed manually, as the Fetch standard specifies,
 * because `fetch` would hide a cookie that a login sets while redirecting.
 */
export async function send(request: HttpRequest, jar: CookieJar): Promise<unknown> {
  let { method, refusals } = request;
  const invalid = Object.keys(refusals ?? {}).find((key) => !/^(\d{3}|\/[^?#]*)$/.test(key));
  if (invalid !== undefined) throw new TypeError(`invalid key "${invalid}" in refusals: expected a status or a path`);
  let { body, headers } = encodeBody(request.body, mergeHeaders(request.headers));
  let url = parseUrl(request.url);
  const first = url;
  const { hostname } = url;
  const idempotencyKey = idempotencyKeyIn(headers) ?? idempotencyKeyIn(request.body);
  for (let redirects = 0; ; redirects++) {
    // The test's own hosts have no dot in their names. A redirect to any other host leads to an external service, which
    // must not receive the cookies.
    const cookies = url.hostname === hostname || !url.hostname.includes('.') ? jar : new CookieJar();
    const sent = typeof body === 'string' || body instanceof URLSearchParams ? String(body) : '(binary)';
    const exchange: KeyedExchange = {
      method,
      url: url.href,
      ...(body !== null && { body: sent }),
      ...(idempotencyKey && { idempotencyKey }),
    };
    EXCHANGES.publish(exchange);
    const init = { method, headers: withCookies(headers, cookies.pairsFor(url)), body, redirect: 'manual' } as const;
    const response = await (sendLightly(url, method, init.headers, body) ?? fetchOnce(url, init));
    const { status } = response;
    cookies.store(url, response);
    const text = await response.text();
    exchange.response = { status, body: text };
    const reason = refusals?.[status];
    if (reason !== undefined) throw new Refused(reason);
    if (status >= 200 && status < 300) {
      if (request.method !== 'GET' && asFolder(url.pathname) !== asFolder(first.pathname))
        checkRedirect(request, url.pathname);
      return parseBody(text, response);
    }
    const location = response.headers.get('location');
    if (!REDIRECTS.includes(status) || location === null || redirects === MAX_REDIRECTS)
      throw new HttpError(method, url.href, status, text);
    const next = new URL(location, url);
    const refusal = refusals?.[next.pathname as `/${string}`];
    if (refusal !== undefined) throw new Refused(refusal);
    // Only 307 and 308 mean that the write was not performed. After other redirects, it may have taken effect.
    if (method !== 'GET' && status < 307) refusals = undefined;
    if (status === 303 || (method === 'POST' && status < 303))
      [method, body, headers] = [
        'GET',
        null,
        withoutHeaders(headers, 'content-type', 'content-length', 'content-encoding'),
      ];
    if (next.origin !== url.origin) headers = withoutHeaders(headers, 'authorization', 'proxy-authorization', 'cookie');
    url = next;
  }
}

function idempotencyKeyIn(fields: unknown): string | undefined {
  const entries = fields instanceof URLSearchParams ? [...fields] : isPlainObject(fields) ? Object.entries(fields) : [];
  return entries.find(([name]) => IDEMPOTENCY_KEY.test(name))?.[1]?.toString();
}

/** A page that loads may be the result of the write, or a login form. @throws Error if the page is not a listed one */
function checkRedirect({ method, url, successes }: HttpRequest, path: string): void {
  if (successes === undefined) return UNCLEAR_REDIRECTS.publish(path);
  const matches = (listed: string): boolean =>
    listed === '/' ? path === '/' : asFolder(path).startsWith(asFolder(listed));
  if (!successes.some(matches))
    throw new Error(`${method} ${new URL(url).pathname} was redirected to ${path}, which is not in "successes"`);
}

function asFolder(path: string): string {
  return path.replace(/\/?$/, '/');
}

function parseUrl(url: string): URL {
  if (/^https?:/i.test(url) && URL.canParse(url)) return new URL(url);
  throw new TypeError(`invalid URL "${url}": expected a URL such as http://api:3000/orders`);
}

/** A cookie in the headers overrides a stored cookie with the same name. */
function withCookies(headers: HttpHeaders, stored: readonly string[]): HttpHeaders {
  if (stored.length === 0) return headers;
  const given = headerOf(headers, 'cookie')?.split(/;\s*/) ?? [];
  const others = stored.filter((pair) => !given.some((one) => one.split('=')[0] === pair.split('=')[0]));
  return mergeHeaders(headers, { cookie: [...given, ...others].join('; ') });
}

function parseBody(text: string, { headers }: HttpReply): unknown {
  if (text === '') return undefined;
  return /\bjson\b/i.test(headers.get('content-type') ?? '') ? parseJson(text) : text;
}

/** `JSON.stringify`, except that a `bigint` is written as a number, so that an id from a response can be sent back. */
function encodeJson(body: unknown): string {
  let hasBigint = false;
  const text = JSON.stringify(body, (_key, value: unknown) => {
    hasBigint ||= typeof value === 'bigint';
    return hasBigint ? null : value;
  });
  return hasBigint ? stringifyJson(body) : text;
}

/** Merges headers. If a name occurs more than once, the last value wins. */
export function mergeHeaders(...all: readonly (HttpHeaders | undefined)[]): HttpHeaders {
  // `Object.entries` returns nothing for a `Headers` object, so iterate over it instead.
  const entries = all.flatMap((one = {}) =>
    Symbol.iterator in one ? [...(one as never as Headers)] : Object.entries(one),
  );
  return Object.fromEntries(new Map(entries.map((entry) => [entry[0].toLowerCase(), entry])).values());
}

/** @param name in lower case */
function headerOf(headers: HttpHeaders, name: string): string | undefined {
  return Object.entries(headers).find(([given]) => given.toLowerCase() === name)?.[1];
}

/** @param names in lower case */
function withoutHeaders(headers: HttpHeaders, ...names: readonly string[]): HttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name.toLowerCase())));
}

/** See `Http.form`. */
export function encodeForm(fields: FormFields): URLSearchParams {
  const form = new URLSearchParams();
  for (const [name, values] of Object.entries(fields))
    for (const value of [values].flat()) {
      if (!['string', 'number', 'bigint', 'boolean'].includes(typeof value))
        throw new TypeError(
          `the form field "${name}" must be a string, a number or a boolean, not ${JSON.stringify(value)}`,
        );
      form.append(name, String(value));
    }
  return form;
}

/**
 * Encodes a body for `fetch`, and adjusts the `Content-Type` header to match.
 * @throws TypeError for data that cannot be sent with the given `Content-Type`
 */
function encodeBody(
  body: unknown,
  headers: HttpHeaders,
): { body: NonNullable<RequestInit['body']> | null; headers: HttpHeaders } {
  if (body === undefined) return { body: null, headers };
  // A form's content type overrides the client's default. For `FormData`, only `fetch` knows the boundary.
  // Naming that class would make a simulated process load `fetch`.
  if (body instanceof URLSearchParams || Object.prototype.toString.call(body) === '[object FormData]')
    return { body: body as FormData, headers: withoutHeaders(headers, 'content-type') };
  if (body instanceof Uint8Array) return { body: new Uint8Array(body), headers };
  if (body instanceof ArrayBuffer || body instanceof Blob) return { body, headers };
  const type = headerOf(headers, 'content-type')?.toLowerCase();
  if (type === undefined)
    return { body: encodeJson(body), headers: { 'content-type': 'application/json', ...headers } };
  if (typeof body === 'string') return { body, headers };
  if (/\bjson\b/.test(type)) return { body: encodeJson(body), headers };
  if (type.startsWith(FORM_TYPE)) return { body: encodeForm(body as FormFields), headers };
  throw new TypeError(`cannot send this body as ${type}; pass a string, bytes or a FormData`);
}

/**
 * Thrown when a response's status is neither 2xx nor listed in `refusals`.
 *
 * @example
 * ```ts
 * import { http, HttpError } from 'capcheck';
 *
 * const value = await http.get('http://api:3000/keys/x').catch((error) => {
 *   if (error instanceof HttpError && error.status === 404) return null;
 *   throw error;
 * });
 * ```
 */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly status: number;

  /** @param body the response body. Its start is quoted for statuses below 500, which usually mean a bad request. */
  constructor(method: string, url: string, status: number, body = '') {
    const reason =
      status >= 500 || body.startsWith('<') ? '' : clipped(body.replaceAll(/\s+/g, ' ').trim(), MAX_BODY_CHARACTERS);
    super(`${method} ${new URL(url).pathname} returned ${status}${reason && `: ${reason}`}`);
    this.status = status;
  }
}
