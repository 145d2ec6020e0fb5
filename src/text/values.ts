import { listText } from './plain-text.ts';

/** An object with named fields. */
export type Fields = Readonly<Record<string, unknown>>;

/** Whether a value is an object, and not an array. */
export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Texts that need no quotes, since they cannot be taken for another value. */
const PLAIN_WORD = /^(?!-?\d+(?:\.\d+)?$|(?:null|nil|true|false)$)[\w.:-]+$/;
const NUMBER = /^-?\d+$/;
const MAX_WORDS = 12;

/** A value in a sentence. Plain names have no quotes. */
export function shown(value: unknown): string {
  return typeof value === 'string' && PLAIN_WORD.test(value) ? value : valueText(value);
}

/** A key in a sentence. A number would be taken for a value: `key 3`. */
export function shownKey(key: unknown): string {
  return typeof key === 'number' ? `key ${key}` : shown(key);
}

/** Template tag for descriptions: shows each interpolated value as {@link found} does, or an object by its fields. */
export function phrase(fixed: TemplateStringsArray, ...values: readonly unknown[]): string {
  return String.raw({ raw: fixed }, ...values.map((value) => (isFields(value) ? plainValue(value) : found(value))));
}

/** Like `shown`, for the result of a read. A list of plain names or numbers has no brackets. */
export function found(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (!Array.isArray(value)) return shown(value);
  if (value.length === 0) return 'nothing';
  const isPlain = value.every(
    (item) => typeof item === 'number' || (typeof item === 'string' && PLAIN_WORD.test(item)),
  );
  return isPlain ? wordsText(value.map(String)) : shown(value);
}

/** A list of plain names. A long one ends with the number of remaining names. */
function wordsText(list: readonly string[]): string {
  if (list.length <= MAX_WORDS) return listText(list);
  return `${list.slice(0, MAX_WORDS).join(', ')} and ${list.length - MAX_WORDS} more`;
}

/**
 * A value of unknown meaning in a sentence, without brackets and quotes: `trip t12, cell stadium`; `n1: n2, n3; n2:
 * n1`.
 */
export function plainValue(value: unknown): string {
  if (value === null || value === undefined) return '';
  if (Array.isArray(value)) return value.length === 0 ? 'none' : value.map(plainValue).join(', ');
  if (typeof value === 'string') return value;
  if (!isFields(value)) return valueText(value);
  const entries = Object.entries(value).filter(([, item]) => item !== null);
  const isDeep = entries.some(([, item]) => typeof item === 'object' && item !== null);
  return entries
    .map(([name, item]) =>
      `${name}${isDeep && typeof item === 'object' ? ':' : NUMBER.test(name) ? ' =' : ''} ${plainValue(item)}`.trim(),
    )
    .join(isDeep ? '; ' : ', ');
}

const MAX_DEPTH = 16;
const PLAIN_KEY = /^[A-Za-z_][\w-]*$/;

/** A value on one line: JSON with spaces, and without quotes around plain keys. Levels deeper than 16 become `…`. */
export function valueText(value: unknown, depth = 0): string {
  if (value === null || value === undefined) return 'nil';
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'number' || typeof value === 'bigint' || typeof value === 'boolean') return String(value);
  if (typeof value !== 'object') return typeof value;
  if (depth >= MAX_DEPTH) return '…';
  if (Array.isArray(value)) return `[${value.map((item) => valueText(item, depth + 1)).join(' ')}]`;
  const fields = Object.entries(value).map(([key, item]) => `${keyText(key)} ${valueText(item, depth + 1)}`);
  return `{${fields.join(', ')}}`;
}

function keyText(key: string): string {
  return `${PLAIN_KEY.test(key) ? key : JSON.stringify(key)}:`;
}

export function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}
