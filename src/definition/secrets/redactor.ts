import { parseJson, stringifyJson } from '../../history/json/exact-json.ts';
import { ErrorWithLogs } from '../tests/error-with-logs.ts';
import { ELLIPSIS, KnownSecrets, PLACEHOLDER, placeholderOf } from './known-secrets.ts';
import { findNamedValues } from './named-values.ts';
import { isDistinctive, isSecret, mayNameSecret, normalizeName } from './secret-names.ts';
import type { Secrets } from './secrets.ts';

const SCHEME = /^(?:Bearer|Basic|Token) /;
const COOKIE_VALUE = /(?:^|; ?)(?!path|domain|expires|max-age)[\w.-]+=([^;]+)/gi;

/** The replacements of one pass over some data. */
interface Pass {
  secret(value: string, name: string): string;
  /** Called with the text between secrets. */
  other(text: string): string;
  /** Cached results for strings without a secret name, since most strings occur many times. */
  readonly results: Map<string, string>;
}

/**
 * Redacts secrets in plain data. A value is redacted if its name suggests a secret, or if it is already known to be
 * one.
 */
export class Redactor {
  /** Maps each secret that `learn` has found to the name under which it first appeared. */
  readonly found: Map<string, string> = new Map();
  readonly #known = new KnownSecrets();
  readonly #listed: ReadonlySet<string>;
  readonly #spared: ReadonlySet<string>;

  /** @param spared values that stay as they are */
  constructor({ names = [], values = [] }: Secrets, spared: ReadonlySet<string> = new Set()) {
    this.#listed = new Set(names.map(normalizeName));
    this.#spared = spared;
    for (const value of values) if (!spared.has(value)) this.#known.add(value);
  }

  /** Remembers values with secret names, so that `redact` also finds them where they appear without a name. */
  learn(data: unknown): this {
    const secret = (value: string, name: string): string => {
      const cookies = /cookie$/i.test(name) ? [...value.matchAll(COOKIE_VALUE)].map((match) => match[1]!) : [];
      for (const one of [value, ...cookies]) {
        if (this.found.has(one) || this.#spared.has(one)) continue;
        this.found.set(one, name);
        const start = one.endsWith(ELLIPSIS) ? one.slice(0, -1) : one;
        if (isDistinctive(start)) this.#known.add(start);
      }
      return value;
    };
    this.#map(data, '', { secret, other: (text) => text, results: new Map() });
    return this;
  }

  /** Returns the data with placeholders. Parts without secrets are not copied, and a second call changes nothing. */
  redact<T>(data: T): T {
    const secret = (value: string): string => {
      const known = this.#known.findAt(value, 0);
      return placeholderOf(known?.end === value.length ? known.secret : value);
    };
    return this.#map(data, '', { secret, other: (text) => this.#known.replaceIn(text), results: new Map() }) as T;
  }

  /**
   * Redacts an error and its logs. The error is modified in place to keep its class, which determines the exit code.
   */
  redactError(error: unknown): unknown {
    if (!(error instanceof Error)) return error;
    const texts = {
      message: error.message,
      stack: error.stack,
      ...(error instanceof ErrorWithLogs && { output: error.output }),
    };
    const redacted = this.learn(texts).redact(texts);
    return redacted === texts ? error : Object.assign(error, redacted);
  }

  #isSecret(name: string, value: string): boolean {
    return isSecret(name, value, this.#listed) && !this.#spared.has(value) && !PLACEHOLDER.test(value);
  }

  #isListed(name: string): boolean {
    return this.#listed.size > 0 && this.#listed.has(normalizeName(name));
  }

  #map(data: unknown, name: string, pass: Pass): unknown {
    if (typeof data === 'string') return this.#mapString(data, name, pass);
    if (typeof data === 'number' || typeof data === 'bigint')
      return this.#isListed(name) && this.#isSecret(name, String(data)) ? pass.secret(String(data), name) : data;
    if (typeof data !== 'object' || data === null) return data;
    if (!Array.isArray(data)) return this.#mapFields(data as Record<string, unknown>, name, pass);
    const items = data.map((item) => this.#map(item, name, pass));
    return items.every((item, i) => Object.is(item, data[i])) ? data : items;
  }

  #mapFields(fields: Readonly<Record<string, unknown>>, outerName: string, pass: Pass): unknown {
    // A table of settings has the name in one column, and the value in another.
    const label = fields['field'] ?? fields['name'] ?? fields['key'];
    const nameOf = (field: string): string => {
      if (this.#isListed(outerName)) return outerName;
      return field === 'value' && typeof label === 'string' ? label : field;
    };
    let isChanged = false;
    const entries = Object.entries(fields).map(([field, value]) => {
      const entry = [this.#mapText(field, pass), this.#map(value, nameOf(field), pass)] as const;
      isChanged ||= entry[0] !== field || !Object.is(entry[1], value);
      return entry;
    });
    return isChanged ? Object.fromEntries(entries) : fields;
  }

  #mapString(text: string, name: string, pass: Pass): string {
    const value = text.replace(SCHEME, '');
    if (this.#isSecret(name, value)) return text.slice(0, -value.length) + pass.secret(value, name);
    return this.#mapText(text, pass);
  }

  #mapText(text: string, pass: Pass): string {
    if (!pass.results.has(text)) pass.results.set(text, this.#mapJson(text, pass) ?? this.#mapFreeText(text, pass));
    return pass.results.get(text)!;
  }

  /** Applies the pass to a string that contains JSON. Returns undefined if the string is not JSON. */
  #mapJson(text: string, pass: Pass): string | undefined {
    if (!/^[[{]/.test(text)) return undefined;
    let data: unknown;
    try {
      data = parseJson(text);
    } catch {
      return undefined;
    }
    const mapped = this.#map(data, '', pass);
    return mapped === data ? text : stringifyJson(mapped);
  }

  #mapFreeText(text: string, pass: Pass): string {
    const named = mayNameSecret(text, this.#listed) ? findNamedValues(text) : [];
    let result = '';
    let copied = 0;
    for (const { name, start, end } of named.toSorted((a, b) => a.start - b.start)) {
      // A value without quotes seems to end at a space or a comma, but a known secret may continue there.
      const value = text.slice(start, Math.max(end, this.#known.findAt(text, start)?.end ?? 0));
      if (start < copied || !this.#isSecret(name, value)) continue;
      result += pass.other(text.slice(copied, start)) + this.#mapString(value, name, pass);
      copied = start + value.length;
    }
    return result + pass.other(text.slice(copied));
  }
}
