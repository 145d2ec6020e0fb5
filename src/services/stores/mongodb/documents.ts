// BSON documents as plain data and as text.
import { createRequire } from 'node:module';
import type * as Bson from 'bson';
import { isPlainObject } from '../../../history/canonical.ts';
import { abbreviate, MAX_VALUE_LENGTH } from '../../definition/calls/abbreviate.ts';
import { isIdentifier } from '../../definition/calls/identifiers.ts';

export type Document = Readonly<Record<string, unknown>>;

let library: typeof Bson | undefined;

/** Loaded on first use, since most tests do not need it. */
export const bson = (): typeof Bson => (library ??= createRequire(import.meta.url)('bson') as typeof Bson);

/** Decodes a document into JSON values. Ids and dates look as they do in an HTTP reply, so that the checker can match them. */
export function decode(bytes: Uint8Array): Document {
  return plain(bson().deserialize(bytes, { bsonRegExp: true, validation: { utf8: false } })) as Document;
}

function plain(value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (typeof value !== 'object' || value === null) return value ?? null;
  if (Array.isArray(value)) return value.map(plain);
  if (isPlainObject(value)) return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, plain(item)]));
  const { BSONRegExp, Decimal128, EJSON, Long } = bson();
  if (value instanceof Long || value instanceof Decimal128) return value.toString();
  if (value instanceof BSONRegExp) return `/${value.pattern}/${value.options}`;
  return plain((value as { toJSON?(): unknown }).toJSON?.() ?? EJSON.serialize(value));
}

/** A decoded value in the notation of MongoDB's shell. */
export function shellText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(shellText).join(', ')}]`;
  if (!isPlainObject(value))
    return JSON.stringify(typeof value === 'string' ? abbreviate(value, MAX_VALUE_LENGTH) : value);
  const fields = Object.entries(value).map(([name, item]) => `${name}: ${shellText(item)}`);
  return `{${fields.join(', ')}}`;
}

/**
 * Formats a filter or update with its values masked, so that the text is the same in every run. Ids in field names, as
 * in `votes.17`, are masked too.
 */
export function shapeOf(value: unknown): string {
  if (Array.isArray(value)) return value.some(isPlainObject) ? `[${[...new Set(value.map(shapeOf))].join(', ')}]` : '?';
  if (!isPlainObject(value)) return '?';
  const mask = (path: string): string => path.replaceAll(/[^.$[\]]+/g, (part) => (isIdentifier(part) ? '*' : part));
  const fields = Object.entries(value).map(([path, item]) => `${mask(path)}: ${shapeOf(item)}`);
  // Sort the fields, because Go clients serialise maps in random order.
  return `{${[...new Set(fields)].sort().join(', ')}}`;
}
