/** The fields of a form. */
export type FormFields = Readonly<Record<string, string | number | boolean | readonly (string | number | boolean)[]>>;

/** HTTP headers. Names are case-insensitive. */
export type HttpHeaders = Readonly<Record<string, string>>;

const FORM_TYPE = 'application/x-www-form-urlencoded';

/** Merges headers. If a name occurs more than once, the last value wins. */
export function mergeHeaders(...all: readonly (HttpHeaders | undefined)[]): HttpHeaders {
  // `Object.entries` returns nothing for a `Headers` object, so iterate over it instead.
  const entries = all.flatMap((headers = {}) => (headers instanceof Headers ? [...headers] : Object.entries(headers)));
  return Object.fromEntries(new Map(entries.map((entry) => [entry[0].toLowerCase(), entry])).values());
}

/** @param name in lower case */
export function headerOf(headers: HttpHeaders, name: string): string | undefined {
  return Object.entries(headers).find(([given]) => given.toLowerCase() === name)?.[1];
}

/** @param names in lower case */
export function withoutHeaders(headers: HttpHeaders, ...names: readonly string[]): HttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name.toLowerCase())));
}

/** See `Http.form`. */
export function encodeForm(fields: FormFields): URLSearchParams {
  const form = new URLSearchParams();
  for (const [name, values] of Object.entries(fields))
    for (const value of [values].flat()) {
      if (!['string', 'number', 'boolean'].includes(typeof value))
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
export function encodeBody(
  body: unknown,
  headers: HttpHeaders,
): { body: NonNullable<RequestInit['body']> | null; headers: HttpHeaders } {
  if (body === undefined) return { body: null, headers };
  // A form's content type overrides the client's default. For `FormData`, only `fetch` knows the boundary.
  if (body instanceof URLSearchParams || body instanceof FormData)
    return { body, headers: withoutHeaders(headers, 'content-type') };
  if (body instanceof Uint8Array) return { body: new Uint8Array(body), headers };
  if (body instanceof ArrayBuffer || body instanceof Blob) return { body, headers };
  const type = headerOf(headers, 'content-type')?.toLowerCase();
  if (type === undefined)
    return { body: JSON.stringify(body), headers: { 'content-type': 'application/json', ...headers } };
  if (typeof body === 'string') return { body, headers };
  if (/\bjson\b/.test(type)) return { body: JSON.stringify(body), headers };
  if (type.startsWith(FORM_TYPE)) return { body: encodeForm(body as FormFields), headers };
  throw new TypeError(`cannot send this body as ${type}; pass a string, bytes or a FormData`);
}
