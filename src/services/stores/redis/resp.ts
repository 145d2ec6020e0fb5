// redis-parser reads only RESP2, and current clients speak RESP3.
import { MAX_LINE_LENGTH, quote } from '../../definition/calls/abbreviate.ts';

/** A value of RESP2 or RESP3. */
export interface RespValue {
  readonly type: string;
  /** The bytes of a scalar; undefined for a null or an aggregate. */
  readonly bytes?: Buffer;
  readonly items?: readonly RespValue[];
  /** Offset of the first byte after it. */
  readonly end: number;
}

/** Returns undefined if the value is incomplete. */
export function parseValue(input: Buffer, start: number): RespValue | undefined {
  const lineEnd = input.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const type = input.toString('latin1', start, start + 1);
  const line = input.subarray(start + 1, lineEnd);
  const length = Number(line.toString('latin1'));
  let end = lineEnd + 2;
  if (type === '_' || ('$*'.includes(type) && length < 0)) return { type, end };
  if ('$=!'.includes(type) && Number.isInteger(length) && length >= 0)
    return input.length < end + length + 2
      ? undefined
      : { type, bytes: input.subarray(end, end + length), end: end + length + 2 };
  if (!'*~>%|'.includes(type)) return { type, bytes: line, end };
  const items: RespValue[] = [];
  while (items.length < ('%|'.includes(type) ? 2 * length : length)) {
    const item = parseValue(input, end);
    if (item === undefined) return undefined;
    items.push(item);
    end = item.end;
  }
  return { type, items, end };
}

/** Shows a reply as `OK`, `1`, `"text"`, `nil`, `[…]` or `(error) …`. Items that no line has room for are left out. */
export function showReply({ type, bytes, items }: RespValue): string {
  const shown = items?.slice(0, MAX_LINE_LENGTH / 2).map(showReply);
  if (shown !== undefined && type === '%')
    return `{${shown.flatMap((key, i) => (i % 2 === 0 ? [`${key}: ${shown[i + 1]}`] : [])).join(', ')}}`;
  if (shown !== undefined) return `[${shown.join(', ')}]`;
  if (bytes === undefined) return 'nil';
  const text = bytes.toString();
  if (type === '-' || type === '!') return `(error) ${text}`;
  if (type === '#') return String(text === 't');
  if (type === '=') return quote(bytes.subarray('txt:'.length), '"');
  return type === '$' ? quote(bytes, '"') : text;
}

/** @param words one character for each byte, as in `latin1` */
export function encodeCommand(words: readonly (string | number)[]): Buffer {
  const items = words.map((word) => `$${String(word).length}\r\n${word}\r\n`);
  return Buffer.from(`*${words.length}\r\n${items.join('')}`, 'latin1');
}
