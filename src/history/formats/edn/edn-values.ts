import { canonicalText, compareCanonically, setOwn } from '../../canonical.ts';
import { parseDate } from '../../dates.ts';

const SMALL_INTEGER = /^-?[1-9]\d{0,14}$/;
const INTEGER = /^[+-]?(?:0|[1-9]\d*)N?$/;
const HEXADECIMAL = /^0x[\da-f]+$/i;
const FLOAT = /^[+-]?(?:0|[1-9]\d*)(?:\.\d*)?(?:e[+-]?\d+)?$/i;
const DECIMAL = /^([+-]?(?:0|[1-9]\d*))(?:\.(\d*))?(?:e([+-]?\d+))?M$/i;
const RATIO = /^[+-]?\d+\/[1-9]\d*$/;

/** A decimal that would need more zeros than this is written with an exponent. */
const MAX_ZEROS = 100;

/** Clojure completes an instant such as `#inst "2020-03"` with the rest of this. */
const START_OF_YEAR = 'yyyy-01-01T00:00';

const namedCharacters: Readonly<Record<string, string>> = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  formfeed: '\f',
  backspace: '\b',
};

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', '"': '"', '\\': '\\' };

/**
 * Parses a number. Integers beyond 2^53 become `bigint`. Numbers without an exact representation stay text with a tag:
 * `{"#ratio": "1/3"}`, `{"#decimal": "1.5"}`.
 *
 * @returns an infinity for a number that is too large; `undefined` if the text is not a number
 */
export function parseNumber(token: string): unknown {
  if (SMALL_INTEGER.test(token)) return Number(token);
  if (INTEGER.test(token)) return parseInteger(token.endsWith('N') ? token.slice(0, -1) : token);
  if (FLOAT.test(token)) return Number(token);
  const [, whole, fraction = '', exponent = 0] = DECIMAL.exec(token) ?? [];
  if (whole !== undefined) return decimalOf(BigInt(whole + fraction), Number(exponent) - fraction.length);
  if (RATIO.test(token)) return { '#ratio': token };
  if (HEXADECIMAL.test(token)) return parseInteger(token);
  return undefined;
}

/** The decimal `unscaled` × 10^`exponent`. As in Clojure, its scale doesn't matter: 1.50M equals 1.5M. */
export function decimalOf(unscaled: bigint, exponent: number): object {
  if (unscaled === 0n) return { '#decimal': '0' };
  const sign = unscaled < 0n ? '-' : '';
  const padded = String(unscaled).slice(sign.length);
  const digits = padded.replace(/(?<!0)0+$/, '');
  const power = exponent + padded.length - digits.length;
  return { '#decimal': sign + decimalText(digits, power) };
}

function decimalText(digits: string, power: number): string {
  if (Math.abs(power) > MAX_ZEROS) return `${digits}e${power}`;
  if (power >= 0) return digits + '0'.repeat(power);
  const padded = digits.padStart(1 - power, '0');
  return `${padded.slice(0, power)}.${padded.slice(power)}`;
}

/** Converts `#tag value`. Equal instants and equal UUIDs get the same text, since EDN compares what they stand for. */
export function taggedOf(tag: string, value: unknown): object {
  if (tag === 'uuid' && typeof value === 'string') return { '#uuid': value.toLowerCase() };
  if (tag === 'inst' && typeof value === 'string') return { '#inst': inUtc(value) };
  return { [`#${tag}`]: value };
}

function inUtc(instant: string): string {
  const date = parseDate(instant + START_OF_YEAR.slice(instant.length));
  if (date === undefined) return instant;
  const fraction = date.fraction.replace(/(?<!0)0+$/, '').padEnd(3, '0');
  return new Date(1000 * date.seconds).toISOString().replace(/000Z$/, `${fraction}Z`);
}

function parseInteger(digits: string): number | bigint {
  const number = Number(digits);
  if (Number.isSafeInteger(number)) return number === 0 ? 0 : number;
  return BigInt(digits);
}

/** Parses `##Inf`, `##-Inf` or `##NaN`, without the number signs. JSON has none of them, so they stay text. */
export function parseSymbolicNumber(token: string): unknown {
  if (token === 'NaN') return { '#number': 'NaN' };
  if (token === 'Inf') return { '#number': 'Infinity' };
  return token === '-Inf' ? { '#number': '-Infinity' } : undefined;
}

/** Parses a character (`\a`, `\newline`, `\u03A9`, `\o101`) into a string, from the text after the backslash. */
export function parseCharacter(token: string): string | undefined {
  if (/^.$/su.test(token)) return token;
  if (/^u[\da-f]{4}$/i.test(token)) return String.fromCharCode(parseInt(token.slice(1), 16));
  if (/^o[0-3]?[0-7]{1,2}$/.test(token)) return String.fromCharCode(parseInt(token.slice(1), 8));
  return namedCharacters[token];
}

/** Unescapes the content of a string; `undefined` for an escape sequence that EDN does not have. */
export function parseString(content: string): string | undefined {
  let valid = true;
  const text = content.replaceAll(/\\(u[\da-fA-F]{4}|[0-3]?[0-7]{1,2}|.|$)/gs, (_, escape: string) => {
    if (/^u./.test(escape)) return String.fromCharCode(parseInt(escape.slice(1), 16));
    if (/^[0-7]/.test(escape)) return String.fromCharCode(parseInt(escape, 8));
    const character = escapes[escape];
    valid &&= character !== undefined;
    return character ?? '';
  });
  return valid ? text : undefined;
}

/**
 * Converts an EDN map: to an object if each key is a keyword, symbol, string or integer, otherwise to `{"#map": [[key,
 * value], …]}` in canonical order.
 *
 * @param entries alternating keys and values
 * @returns undefined if a key is repeated
 */
export function mapOf(entries: readonly unknown[]): object | undefined {
  const object: Record<string, unknown> = {};
  let size = 0;
  for (let position = 0; position < entries.length; position += 2) {
    const key = entries[position];
    if (typeof key !== 'string' && typeof key !== 'number') return compositeMapOf(entries);
    if (typeof key === 'number' && !Number.isSafeInteger(key)) return compositeMapOf(entries);
    const name = String(key);
    if (Object.hasOwn(object, name)) return compositeMapOf(entries);
    setOwn(object, name, entries[position + 1]);
    size++;
  }
  return size * 2 === entries.length ? object : undefined;
}

function compositeMapOf(entries: readonly unknown[]): object | undefined {
  const pairs = new Map<string, [key: unknown, value: unknown]>();
  for (let position = 0; position < entries.length; position += 2) {
    const text = canonicalText(entries[position]);
    if (pairs.has(text)) return undefined;
    pairs.set(text, [entries[position], entries[position + 1]]);
  }
  return { '#map': [...pairs.values()].sort(([a], [b]) => compareCanonically(a, b)) };
}

/** Converts the keys of `#:ns{…}`: adds the namespace to those without one. */
export function qualifyKeys(map: object, namespace: string): object {
  return Object.fromEntries(
    Object.entries(map).map(([key, value]) => [key.includes('/') ? key : `${namespace}/${key}`, value as unknown]),
  );
}
