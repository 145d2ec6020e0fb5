import { clipped } from '../../history/text/plain-text.ts';
import { checkOptions } from '../../support/unknown-name-error.ts';
import { Refused } from './client-errors.ts';

const MAX_BODY_CHARACTERS = 160;

/** Options of the HTTP helpers. */
export interface RequestOptions {
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * The status codes that prove that the request had no effect, each with the reason for the history, as in
   * `{ 402: 'card declined' }`. After any other error status, the outcome is unknown.
   */
  readonly refusals?: Readonly<Record<number, string>>;
}

/** Thrown for a response whose status is neither a success nor a declared refusal. */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly status: number;

  /** @param body that of the response. For a status below 500, which usually blames the request, the message has its start. */
  constructor(method: string, url: string, status: number, body = '') {
    const reason =
      status >= 500 || body.startsWith('<') ? '' : clipped(body.replaceAll(/\s+/g, ' ').trim(), MAX_BODY_CHARACTERS);
    super(`${method} ${new URL(url).pathname} returned ${status}${reason && `: ${reason}`}`);
    this.status = status;
  }
}

/**
 * Sends a GET request with `fetch`. Returns the body: parsed if it is JSON, otherwise as text; undefined if it is empty.
 *
 * @throws Refused for a status in `refusals`; HttpError for any other status outside 200 to 299
 */
export function get<Body = unknown>(url: string, options?: RequestOptions): Promise<Body> {
  return send('GET', url, undefined, options);
}

/** Like {@link get}, for a POST request with a JSON body. */
export function post<Body = unknown>(url: string, body?: unknown, options?: RequestOptions): Promise<Body> {
  return send('POST', url, body, options);
}

/** Like {@link get}, for a PUT request with a JSON body. */
export function put<Body = unknown>(url: string, body?: unknown, options?: RequestOptions): Promise<Body> {
  return send('PUT', url, body, options);
}

/** Like {@link get}, for a DELETE request. */
export function del<Body = unknown>(url: string, options?: RequestOptions): Promise<Body> {
  return send('DELETE', url, undefined, options);
}

async function send<Body>(method: string, url: string, body: unknown, options: RequestOptions = {}): Promise<Body> {
  checkOptions(method === 'DELETE' ? 'del' : method.toLowerCase(), options, {
    headers: undefined,
    refusals: undefined,
  });
  const { headers: given, refusals } = options;
  const headers = { ...(body !== undefined && { 'content-type': 'application/json' }), ...given };
  const response = await fetch(url, { method, headers, body: body === undefined ? null : JSON.stringify(body) });
  const text = await response.text();
  const reason = refusals?.[response.status];
  if (reason !== undefined) throw new Refused(reason);
  if (!response.ok) throw new HttpError(method, url, response.status, text);
  if (text === '') return undefined as Body;
  return (/\bjson\b/.test(response.headers.get('content-type') ?? '') ? JSON.parse(text) : text) as Body;
}
