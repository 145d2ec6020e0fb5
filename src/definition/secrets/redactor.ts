import { parseJson, stringifyJson } from '../../history/json/exact-json.ts';
import type { OutputLine } from '../../history/text/output-lines.ts';
import { attempt } from '../../support/attempt.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import { ErrorWithLogs } from '../error-with-logs.ts';
import { findKeys } from './key-formats.ts';
import { findNamedValues, findNestedValues, findRedisResults } from './named-values.ts';
import {
  isDistinctive,
  isSecret,
  isSensitive,
  looksRandom,
  mayNameSecret,
  MIN_SECRET_LENGTH,
  type NamedValue,
  normalizeName,
  UNKNOWN_COLUMN,
} from './secret-names.ts';
import type { Secrets } from './secrets.ts';

const SCHEME = /^(?:Bearer|Basic|Token) /;
const COOKIE_VALUE = /(?:^|; ?)(?!path|domain|expires|max-age)[\w.-]+=([^;]+)/gi;
/** Matches a value that is printed on several lines: a bracket with the indented lines after it, or a private key. */
const BLOCK = /^( *)(?! ).*[([{](?:\n\1 .*)+|-----BEGIN [A-Z ]*PRIVATE KEY-----(?:\n[\w+/=]+$)+/gm;
/** A table of settings has the name in one column, and the value in another. So have the rows of a Redis key. */
const NAME_COLUMN = /^(?:\(?(?:field|key)\)?|name|\w+_(?:name|key))$/;
const VALUE_COLUMN = /^(?:value|item|member|\w+_value)$/;

/** Advice such as `--map session_token=process` gives a column a meaning, not a value. */
const MAPPING_FLAG = /--map (?:'[^']*'|\S+)/g;

/** Marks the end of a truncated value. */
const ELLIPSIS = '…';
const PLACEHOLDER: RegExp = /redacted0[\da-z]{13}/;
/** The number of forms in `spellingsOf`. */
const MAX_SPELLINGS = 11;

export interface KeyedSecrets extends Secrets {
  /** Threads and commands that share this key agree on the placeholders. */
  readonly key?: string | undefined;
}

/** The replacements of one pass over some data. */
interface Pass {
  secret(value: string, name: string): string;
  /** Called with the text between secrets. */
  other(text: string): string;
  /** Cached results for strings without a secret name, since most strings occur many times. */
  readonly results: Map<string, string>;
  /** Cached results of `#isPlainText`. */
  readonly plain: Map<string, boolean>;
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
  readonly #key: string | undefined;

  constructor({ names = [], values = [], key }: KeyedSecrets) {
    this.#listed = new Set(names.map(normalizeName));
    this.#key = key;
    for (const value of values) this.#known.add(value);
  }

  /** Remembers values with secret names, so that `redact` also finds them where they appear without a name. */
  learn(data: unknown): this {
    const secret = (value: string, name: string): string => {
      const cookies = /cookie$/i.test(name) ? [...value.matchAll(COOKIE_VALUE)].map((match) => match[1]!) : [];
      for (const one of [value, ...cookies]) this.#remember(one, name);
      // A secret may hold others, as a JSON file of credentials or a connection string does.
      const items = /^[[{]/.test(value) ? findNestedValues(value, name, 0) : [];
      for (const { name: inner, start, end, isNested } of [...this.#findIn(value), ...items])
        if (this.#isSecret(inner, value.slice(start, end), isNested)) this.#remember(value.slice(start, end), inner);
      return value;
    };
    this.#map(data, '', { secret, other: (text) => text, results: new Map(), plain: new Map() });
    return this;
  }

  /** Like `learn`, for the values that are on a later line of a log than their name. */
  learnAcrossLines(output: readonly OutputLine[]): this {
    const logs = [...Map.groupBy(output, ({ node, stream }) => `${node} ${stream}`).values()];
    return this.learn(
      logs.map((lines) =>
        lines
          .map(({ text }) => text)
          .join('\n')
          .match(BLOCK),
      ),
    );
  }

  /** Returns the data with placeholders. Parts without secrets are not copied, and a second call changes nothing. */
  redact<T>(data: T): T {
    const secret = (value: string): string => {
      const known = this.#known.findAt(value, 0);
      return placeholderOf(known?.end === value.length ? known.secret : value, this.#key);
    };
    const other = (text: string): string => this.#known.replaceIn(text, this.#key);
    return this.#map(data, '', { secret, other, results: new Map(), plain: new Map() }) as T;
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
    const redacted = this.learn(texts)
      .learnAcrossLines(texts.output ?? [])
      .redact(texts);
    return redacted === texts ? error : Object.assign(error, redacted);
  }

  #remember(value: string, name: string): void {
    if ((this.found.get(value) ?? UNKNOWN_COLUMN) !== UNKNOWN_COLUMN) return;
    this.found.set(value, name);
    const start = value.endsWith(ELLIPSIS) ? value.slice(0, -1) : value;
    // Most values of a row without column names are ordinary data, which should stay readable elsewhere.
    if (isDistinctive(start) && name !== UNKNOWN_COLUMN) this.#known.add(start);
  }

  #findIn(text: string): readonly NamedValue[] {
    if (!mayNameSecret(text, this.#listed)) return findKeys(text);
    const named = findNamedValues(text, (name) => isSensitive(name, this.#listed));
    const flags = [...text.matchAll(MAPPING_FLAG)];
    const isInFlag = ({ start }: NamedValue): boolean =>
      flags.some(({ 0: flag, index }) => index < start && start < index + flag.length);
    return [...named.filter((one) => !isInFlag(one)), ...findKeys(text)];
  }

  #isSecret(name: string, value: string, isNested = false): boolean {
    return isSecret(name, value, this.#listed, isNested) && !PLACEHOLDER.test(value);
  }

  #isListed(name: string): boolean {
    return this.#listed.size > 0 && this.#listed.has(normalizeName(name));
  }

  /** @param above the nearest sensitive name further up */
  #map(data: unknown, name: string, pass: Pass, above = ''): unknown {
    if (typeof data === 'string')
      return this.#hide(data, name, pass) ?? this.#hide(data, above, pass, true) ?? this.#mapText(data, pass);
    if (typeof data === 'number' || typeof data === 'bigint')
      return this.#isListed(name) && this.#isSecret(name, String(data)) ? pass.secret(String(data), name) : data;
    if (typeof data !== 'object' || data === null) return data;
    if (above === '' && this.#isPlain(name, pass) && this.#isPlain(data, pass)) return data;
    if (!Array.isArray(data)) return this.#mapFields(data as Record<string, unknown>, name, pass, above);
    const items = data.map((item) => this.#map(item, name, pass, above));
    return items.every((item, i) => Object.is(item, data[i])) ? data : items;
  }

  /** A quick test for data that neither holds nor names a secret, as nearly all entries of a history do. */
  #isPlain(data: unknown, pass: Pass): boolean {
    if (typeof data === 'string') return pass.plain.getOrInsertComputed(data, () => this.#isPlainText(data, pass));
    if (typeof data !== 'object' || data === null) return true;
    if (Array.isArray(data)) return data.every((item) => this.#isPlain(item, pass));
    for (const field in data)
      if (!this.#isPlain(field, pass) || !this.#isPlain(Reflect.get(data, field), pass)) return false;
    return true;
  }

  #isPlainText(text: string, pass: Pass): boolean {
    const mayName = /^\w*$/.test(text) ? isSensitive(text, this.#listed) : mayNameSecret(text, this.#listed);
    // JSON may spell a secret with escapes.
    return !mayName && !text.includes('\\') && findKeys(text).length === 0 && pass.other(text) === text;
  }

  #mapFields(fields: Readonly<Record<string, unknown>>, outerName: string, pass: Pass, above: string): unknown {
    const isNamed = (name: unknown): name is string => typeof name === 'string' && isSensitive(name, this.#listed);
    const nameOf = (field: string): string => {
      if (this.#isListed(outerName)) return outerName;
      // The header of a history describes each operation under its name, such as `changePassword`.
      if (outerName === 'declarations' && typeof fields[field] === 'object') return '';
      if (!VALUE_COLUMN.test(field)) return field;
      return (
        Object.keys(fields)
          .map((other) => NAME_COLUMN.test(other) && fields[other])
          .find(isNamed) ?? field
      );
    };
    const { text, reply } = fields as { text?: unknown; reply?: { text?: unknown } | null };
    if (typeof text === 'string' && typeof reply?.text === 'string')
      for (const [name, value] of findRedisResults(text, reply.text)) this.#hide(value, name, pass, true);
    const nearest = isNamed(outerName) ? outerName : above;
    let isChanged = false;
    const entries = Object.entries(fields).map(([field, value]) => {
      // A set of tokens may be an object that has them as its fields.
      const hiddenField = nearest !== '' && looksRandom(field) ? this.#hide(field, nearest, pass, true) : undefined;
      const entry = [
        hiddenField ?? this.#mapText(field, pass),
        this.#map(value, nameOf(field), pass, nearest),
      ] as const;
      isChanged ||= entry[0] !== field || !Object.is(entry[1], value);
      return entry;
    });
    return isChanged ? Object.fromEntries(entries) : fields;
  }

  /** Returns undefined if the text is not a secret. */
  #hide(text: string, name: string, pass: Pass, isNested = false): string | undefined {
    if (name === '') return undefined;
    const value = text.replace(SCHEME, '');
    return this.#isSecret(name, value, isNested) ? text.slice(0, -value.length) + pass.secret(value, name) : undefined;
  }

  #mapText(text: string, pass: Pass): string {
    if (!pass.results.has(text)) pass.results.set(text, this.#mapJson(text, pass) ?? this.#mapFreeText(text, pass));
    return pass.results.get(text)!;
  }

  /** Applies the pass to a string that contains JSON. Returns undefined if the string is not JSON. */
  #mapJson(text: string, pass: Pass): string | undefined {
    const data = /^[[{]/.test(text) ? attempt(() => parseJson(text)) : undefined;
    if (data === undefined) return undefined;
    const mapped = this.#map(data, '', pass);
    return mapped === data ? text : stringifyJson(mapped);
  }

  #mapFreeText(text: string, pass: Pass): string {
    let result = '';
    let copied = 0;
    for (const { name, start, end, isNested } of this.#findIn(text).toSorted((a, b) => a.start - b.start)) {
      // A value without quotes seems to end at a space or a comma, but a known secret may continue there.
      const value = text.slice(start, Math.max(end, this.#known.findAt(text, start)?.end ?? 0));
      const hidden = start < copied ? undefined : this.#hide(value, name, pass, isNested);
      if (hidden === undefined) continue;
      result += pass.other(text.slice(copied, start)) + hidden;
      copied = start + value.length;
    }
    return result + pass.other(text.slice(copied));
  }
}

/** The key of placeholders for which none is given. */
let threadKey: string | undefined;

/**
 * Builds the word that replaces a secret. Without the key, nobody can test a guess against it. It always contains a
 * digit, so that checkers treat it as data rather than as a name.
 */
export function placeholderOf(secret: string, key?: string): string {
  // A static import of `node:crypto` would break the playground, which bundles this file for the browser but never
  // calls this function.
  const { createHmac, randomUUID } = process.getBuiltinModule('node:crypto');
  const hash = createHmac('sha256', key ?? (threadKey ??= randomUUID()))
    .update(secret)
    .digest()
    .readBigUInt64BE();
  return `redacted0${hash.toString(36).padStart(13, '0')}`;
}

/** Spellings that share a prefix, each mapped to its secret. */
interface Bucket {
  readonly secrets: Map<string, string>;
  readonly sorted: string[];
  /** The distinct lengths of the spellings, longest first. */
  lengths: readonly number[];
}

/** A set of values to search for in text. A run may generate thousands, so they are indexed by prefix. */
class KnownSecrets {
  readonly #buckets = new Map<string, Bucket>();

  /** @param secret has at least `MIN_SECRET_LENGTH` characters */
  add(secret: string): void {
    for (const part of partsOf(secret)) this.add(part);
    for (const spelling of spellingsOf(secret)) {
      const start = spelling.slice(0, MIN_SECRET_LENGTH);
      const bucket: Bucket = this.#buckets.get(start) ?? { secrets: new Map(), sorted: [], lengths: [] };
      // An escaped form of a secret may also have been added as a separate secret. Prefer the shorter of the two, which
      // is the original.
      const earlier = bucket.secrets.get(spelling);
      if (earlier !== undefined && earlier.length <= secret.length) continue;
      if (earlier === undefined) bucket.sorted.splice(positionAfter(bucket.sorted, spelling), 0, spelling);
      bucket.secrets.set(spelling, secret);
      bucket.lengths = [...new Set([...bucket.lengths, spelling.length])].sort((a, b) => b - a);
      this.#buckets.set(start, bucket);
    }
  }

  replaceIn(text: string, key: string | undefined): string {
    if (this.#buckets.size === 0) return text;
    let result = '';
    let copied = 0;
    for (let at = 0; at + MIN_SECRET_LENGTH <= text.length; at = Math.max(at + 1, copied)) {
      const found = this.findAt(text, at);
      if (found === undefined) continue;
      result += text.slice(copied, at) + placeholderOf(found.secret, key);
      copied = found.end;
    }
    return result + text.slice(copied);
  }

  /** The longest secret that begins at a position, whether it is whole or cut off. */
  findAt(text: string, at: number): { readonly secret: string; readonly end: number } | undefined {
    const bucket = this.#buckets.get(text.slice(at, at + MIN_SECRET_LENGTH));
    if (bucket === undefined) return undefined;
    const cut = text.slice(at, at + bucket.lengths[0]! + 1).indexOf(ELLIPSIS);
    if (cut >= MIN_SECRET_LENGTH) {
      const fragment = text.slice(at, at + cut);
      const next = positionAfter(bucket.sorted, fragment);
      const longer = bucket.sorted
        .slice(next, next + MAX_SPELLINGS + 1)
        .filter((spelling) => spelling.startsWith(fragment));
      const [whole, another] = new Set(longer.map((spelling) => bucket.secrets.get(spelling)));
      const end = at + cut + ELLIPSIS.length;
      if (whole !== undefined && another === undefined) return { secret: whole, end };
      if (whole !== undefined || bucket.secrets.has(fragment)) return { secret: fragment, end };
    }
    for (const length of bucket.lengths) {
      const spelling = text.slice(at, at + length);
      const secret = bucket.secrets.get(spelling);
      if (secret !== undefined) return { secret, end: at + spelling.length };
    }
    return undefined;
  }
}

/** The position of the first text that is greater than the given one. */
function positionAfter(sorted: readonly string[], text: string): number {
  return partitionPoint(0, sorted.length, (i) => sorted[i]! <= text);
}

/** What a program may print instead of a secret: one of its lines, or what it means in a URL. */
function partsOf(secret: string): readonly string[] {
  const lines = secret.split(/[\r\n]|\\[rn]/).map((line) => line.trim());
  const decoded = secret.replaceAll(/(?:%[\da-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll('%', ''), 'hex').toString(),
  );
  // The lines around a key, such as `-----BEGIN PRIVATE KEY-----`, tell the reader what was hidden.
  return (lines.length > 1 ? lines : [decoded]).filter(
    (part) => part !== secret && isDistinctive(part) && !/^-----[A-Z ]+-----$/.test(part),
  );
}

/**
 * The forms that a secret can take: verbatim, escaped for JSON, SQL, URLs or forms, collapsed to one line, and encoded
 * in hexadecimal or Base64.
 */
function spellingsOf(secret: string): ReadonlySet<string> {
  const inForm = new URLSearchParams({ '': secret }).toString().slice(1);
  return new Set([
    secret,
    JSON.stringify(secret).slice(1, -1),
    secret.replaceAll("'", "''"),
    // The round trip through a Buffer replaces lone surrogates, which would make `encodeURIComponent` throw.
    encodeURIComponent(Buffer.from(secret).toString()),
    inForm,
    secret.replaceAll(/\s+/g, ' '),
    Buffer.from(secret).toString('hex'),
    Buffer.from(secret).toString('base64'),
    ...innerBase64Of(secret),
  ]);
}

/**
 * What the Base64 of a longer text has of a secret. Base64 encodes groups of three bytes, so the secret's whole groups
 * begin at one of its first three bytes.
 */
function innerBase64Of(secret: string): readonly string[] {
  const bytes = Buffer.from(secret);
  return [0, 1, 2]
    .map((start) => bytes.toString('base64', start, bytes.length - ((bytes.length - start) % 3)))
    .filter((spelling) => spelling.length >= MIN_SECRET_LENGTH);
}
