import { checkOptionNames } from '../../../support/unknown-name-error.ts';
import { CookieJar } from './cookie-jar.ts';
import { encodeForm, type FormFields, mergeHeaders } from './request-body.ts';
import { type HttpRequest, REQUEST_OPTIONS, type RequestOptions, send } from './send.ts';

/** One function for each HTTP method. */
export interface HttpMethods {
  /**
   * Sends a GET request with `fetch`, and follows redirects. Returns the body: parsed if it is JSON, otherwise as text;
   * undefined if it is empty. The type argument is the type of the body, and is not checked.
   *
   * @throws Refused for a status in `refusals`; HttpError for any other status outside 200 to 299
   *
   * @example
   * ```ts
   * import { http } from 'capcheck';
   *
   * const orders = await http.get<{ id: number }[]>('http://api:3000/orders');
   * ```
   */
  readonly get: <Body = unknown>(url: string, options?: RequestOptions) => Promise<Body>;
  /**
   * Like `get`, for a POST request. The body is sent as JSON, unless it is a form (`http.form()`, `FormData`), bytes, or
   * a string with a `Content-Type` header.
   *
   * @example
   * ```ts
   * import { http } from 'capcheck';
   *
   * await http.post('http://api:3000/orders', { item: 'lamp' }, { refusals: { 409: 'sold out' } });
   * ```
   */
  readonly post: <Body = unknown>(url: string, body?: unknown, options?: RequestOptions) => Promise<Body>;
  /**
   * Like `post`, for a PUT request.
   *
   * @example
   * ```ts
   * import { http } from 'capcheck';
   *
   * await http.put('http://api:3000/notes/7', 'Buy milk', { headers: { 'content-type': 'text/plain' } });
   * ```
   */
  readonly put: HttpMethods['post'];
  /**
   * Like `post`, for a PATCH request.
   *
   * @example
   * ```ts
   * import { http } from 'capcheck';
   *
   * await http.patch('http://api:3000/orders/7', { quantity: 2 });
   * ```
   */
  readonly patch: HttpMethods['post'];
  /**
   * Like `get`, for a DELETE request.
   *
   * @example
   * ```ts
   * import { http } from 'capcheck';
   *
   * await http.delete('http://api:3000/orders/7', { refusals: { 404: 'not found' } });
   * ```
   */
  readonly delete: HttpMethods['get'];
}

/** Options of `http.client`. Its `headers` and `refusals` are defaults, to which a request can add. */
export interface HttpClientOptions extends RequestOptions {
  /** The start of each URL, such as `http://api:3000/v1`. A function is called for each request, so it can `pick` a host. */
  readonly baseUrl: string | (() => string);
  /** The cookies at the start, such as the `cookies` of the client that has logged in during `setup`. */
  readonly cookies?: Readonly<Record<string, string>>;
}

/** A session with one application. Its methods take paths. */
export interface HttpClient extends HttpMethods {
  /** The current cookies by name, with their values as the application sent them. */
  readonly cookies: Readonly<Record<string, string>>;
}

/** The type of `http`. */
export interface Http extends HttpMethods {
  /**
   * Creates a client that keeps cookies. All hosts of its `baseUrl` share them, as behind a load balancer that ends TLS.
   *
   * @throws TypeError without a `baseUrl`; UnknownNameError for an unknown option
   *
   * @example
   * ```ts
   * import { http } from 'capcheck';
   *
   * const api = http.client({ baseUrl: 'http://api:3000' });
   * await api.post('/login', { name: 'ada', password: 'example' });
   * const orders = await api.get('/orders');
   * ```
   */
  readonly client: (options: HttpClientOptions) => HttpClient;
  /**
   * A body of the type `application/x-www-form-urlencoded`. A list repeats its name.
   *
   * @throws TypeError for any other value than those of `FormFields`
   *
   * @example
   * ```ts
   * import { http } from 'capcheck';
   *
   * await http.post('http://api:3000/posts', http.form({ title: 'Hello', tag: ['news', 'short'] }));
   * ```
   */
  readonly form: (fields: FormFields) => URLSearchParams;
}

/**
 * HTTP requests for the `setup` and the client functions of a test.
 *
 * @example
 * ```ts
 * import { http } from 'capcheck';
 *
 * const { id } = await http.post<{ id: number }>('http://api:3000/orders', { item: 'lamp' });
 * const order = await http.get(`http://api:3000/orders/${id}`);
 * ```
 */
export const http: Http = {
  ...methodsOf((request) => send(request, new CookieJar())),
  form: encodeForm,
  client(options) {
    checkOptionNames('http.client()', Object(options), ['baseUrl', 'cookies', ...REQUEST_OPTIONS]);
    if (!['string', 'function'].includes(typeof options?.baseUrl))
      throw new TypeError(`http.client() needs a base URL, as in { baseUrl: 'http://api:3000' }.`);
    const { baseUrl, cookies, headers, refusals } = options;
    const jar = new CookieJar(cookies);
    const methods = methodsOf((request) => {
      const url = joinUrl(typeof baseUrl === 'string' ? baseUrl : baseUrl(), request.url);
      const merged = {
        headers: mergeHeaders(headers, request.headers),
        refusals: { ...refusals, ...request.refusals },
      };
      return send({ ...request, ...merged, url }, jar);
    });
    return {
      ...methods,
      get cookies() {
        return jar.values();
      },
    };
  },
};

function methodsOf(perform: (request: HttpRequest) => Promise<unknown>): HttpMethods {
  const withBody =
    (method: string) =>
    async <Body>(url: string, body?: unknown, options: RequestOptions = {}): Promise<Body> => {
      checkOptionNames(`http.${method.toLowerCase()}()`, options, REQUEST_OPTIONS);
      return (await perform({ ...options, method, url, body })) as Body;
    };
  return {
    get: (url, options) => withBody('GET')(url, undefined, options),
    post: withBody('POST'),
    put: withBody('PUT'),
    patch: withBody('PATCH'),
    delete: (url, options) => withBody('DELETE')(url, undefined, options),
  };
}

function joinUrl(base: string, path: string): string {
  if (/^https?:\/\//i.test(path))
    throw new TypeError(`a client created by http.client() takes a path, such as '/orders', not the URL ${path}`);
  return path === '' || path.startsWith('?') ? base + path : `${base.replace(/\/$/, '')}/${path.replace(/^\//, '')}`;
}
