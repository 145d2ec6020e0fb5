import { partitionPoint } from '../../support/binary-search.ts';
import { isDistinctive, MIN_SECRET_LENGTH } from './secret-names.ts';

/** Marks the end of a truncated value. */
export const ELLIPSIS = '…';
export const PLACEHOLDER: RegExp = /redacted0[\da-z]{13}/;
/** The number of forms in `spellingsOf`. */
const MAX_SPELLINGS = 8;

/**
 * Builds the word that replaces a secret. It depends only on the secret, so all threads and runs agree on it. It always
 * contains a digit, so that checkers treat it as data rather than as a name.
 */
export function placeholderOf(secret: string): string {
  // A static import of `node:crypto` would break the playground, which bundles this file for the browser but never
  // calls this function.
  const { createHash } = process.getBuiltinModule('node:crypto');
  const hash = createHash('sha256').update(secret).digest().readBigUInt64BE();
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
export class KnownSecrets {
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

  replaceIn(text: string): string {
    if (this.#buckets.size === 0) return text;
    let result = '';
    let copied = 0;
    for (let at = 0; at + MIN_SECRET_LENGTH <= text.length; at = Math.max(at + 1, copied)) {
      const found = this.findAt(text, at);
      if (found === undefined) continue;
      result += text.slice(copied, at) + placeholderOf(found.secret);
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
  ]);
}
