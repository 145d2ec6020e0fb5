// redis-parser reads only RESP2, and current clients speak RESP3.
import type { Decoder } from '../../definition/nodes/node-implementation.ts';
import { abbreviate, MAX_LINE_LENGTH, quote } from '../../definition/calls/abbreviate.ts';

/** A value of RESP2 or RESP3. */
export interface Value {
  readonly type: string;
  /** The bytes of a scalar; undefined for a null or an aggregate. */
  readonly bytes?: Buffer;
  readonly items?: readonly Value[];
  /** Offset of the first byte after it. */
  readonly end: number;
}

/** Shows commands as they are typed in redis-cli, and replies as `OK`, `1`, `"text"`, `nil`, `[…]` or `(error) …`. */
export const decodeRedis: Decoder = (isFromServer) => {
  let rest: Buffer = Buffer.alloc(0);
  return (bytes) => {
    rest = Buffer.concat([rest, bytes]);
    const lines: string[] = [];
    for (let value = parseValue(rest, 0); value !== undefined; value = parseValue(rest, 0)) {
      const text = isFromServer ? showReply(value) : showCommand(value, rest);
      lines.push(abbreviate(text, MAX_LINE_LENGTH));
      rest = rest.subarray(value.end);
    }
    return lines;
  };
};

/** Returns undefined if the value is incomplete. */
export function parseValue(input: Buffer, start: number): Value | undefined {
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
  if (!'*~>%'.includes(type)) return { type, bytes: line, end };
  const items: Value[] = [];
  while (items.length < (type === '%' ? 2 * length : length)) {
    const item = parseValue(input, end);
    if (item === undefined) return undefined;
    items.push(item);
    end = item.end;
  }
  return { type, items, end };
}

function showCommand({ items, end }: Value, input: Buffer): string {
  if (items === undefined) return input.toString('utf8', 0, end);
  const [name = '', ...args] = items.map(({ bytes = Buffer.alloc(0) }) =>
    quote(bytes, /^[^\s"]+$/.test(bytes.toString()) ? '' : '"'),
  );
  const command = name.toUpperCase();
  if (command.startsWith('EVALSHA')) args[0] = args[0]?.slice(0, 8) ?? '';
  const words = [command, ...args];
  // Pages are shared, and a test may use a real password.
  const auth = command === 'AUTH' || command === 'HELLO' ? words.findIndex((word) => /^auth$/i.test(word)) : -1;
  return (auth < 0 ? words : [...words.slice(0, auth + 1), '…']).join(' ');
}

function showReply({ type, bytes, items }: Value): string {
  const shown = items?.map(showReply);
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
