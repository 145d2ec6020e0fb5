import { isPlainObject } from './canonical.ts';

/** The fields of an error object that may identify it: `code`, `statusCode`, `ErrorType` … */
const NAMING_FIELD = /(code|status|name|type|kind|reason|error|err|errno|message|msg|text)$/i;

/** An HTTP status at the start of a text, as in `404 Not Found` or `HTTP 412`. */
const HTTP_STATUS = /^(?:HTTP |status )?([45]\d\d)\b\s*(.*)$/is;

/** SDKs wrap their errors a few times at most. The limit also ends a cycle of causes. */
const MAX_DEPTH = 4;

/**
 * The labels by which the `error` of a completion can be selected, as they were recorded:
 *
 * - a number;
 * - a text, and each of its parts between colons, as in `etcdserver: key not found`;
 * - those of the first item of a list, as in Jepsen's `[:key-does-not-exist "…"]`;
 * - those of the naming fields of an object and of the objects in it, as in `{ Error: { Code: 'NoSuchKey' } }`.
 */
export function errorLabels(error: unknown, depth = 0): readonly string[] {
  if (typeof error === 'number' || typeof error === 'bigint') return [String(error)];
  if (typeof error === 'string') return textLabels(error);
  if (depth === MAX_DEPTH) return [];
  const parts: readonly unknown[] = Array.isArray(error)
    ? error.filter((item, i) => i === 0 || isPlainObject(item))
    : isPlainObject(error)
      ? Object.entries(error).flatMap(([name, field]) =>
          NAMING_FIELD.test(name) || isPlainObject(field) ? [field] : [],
        )
      : [];
  return parts.flatMap((part) => errorLabels(part, depth + 1));
}

function textLabels(text: string): readonly string[] {
  // Jepsen's history.txt prints the texts of a list without quotes, so that the list can't always be parsed.
  const keyword = /^\[?:([^\s\]]+)/.exec(text)?.[1];
  if (keyword !== undefined) return [keyword];
  const [first = '', ...others] = text.split(/(?<=.):\s+/s);
  // A number after a colon is a detail, such as a key, and must not be taken for an error code.
  const labels = [first, ...(HTTP_STATUS.exec(first)?.slice(1) ?? []), ...others.filter((part) => !/^\d+$/.test(part))];
  return [...new Set([...labels, text])].filter((label) => label !== '');
}

/** The {@link errorLabels} of an error, normalized by {@link errorName}. */
export function errorNames(error: unknown): readonly string[] {
  return errorLabels(error).map(errorName);
}

/** Drops case and word separators: `KeyNotFound` and `key not found` are the same name. */
export function errorName(label: string): string {
  return label.replace(/(?<=.)[\s_-]+/g, '').toLowerCase();
}
