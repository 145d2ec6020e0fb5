import type { BufferReader } from 'pg-protocol/dist/buffer-reader.js';
import { quote } from '../../definition/calls/abbreviate.ts';

const EPOCH_MILLIS = Date.UTC(2000, 0);
const DAY_MILLIS = 86_400_000;

/** The binary formats of types whose values need no quotes, by OID. */
const UNQUOTED: Readonly<Record<number, (bytes: Buffer) => unknown>> = {
  16: (bytes) => bytes[0] === 1,
  20: (bytes) => bytes.readBigInt64BE(),
  21: (bytes) => bytes.readInt16BE(),
  23: (bytes) => bytes.readInt32BE(),
  26: (bytes) => bytes.readUInt32BE(),
  700: (bytes) => Number(bytes.readFloatBE().toPrecision(7)),
  701: (bytes) => bytes.readDoubleBE(),
  1700: showNumeric,
};

/** The binary formats of date, timestamp, timestamptz, uuid and jsonb. */
const QUOTED: Readonly<Record<number, (bytes: Buffer) => string>> = {
  1082: (bytes) => showTime(bytes.readInt32BE() * DAY_MILLIS).slice(0, 10),
  1114: (bytes) => showTime(Number(bytes.readBigInt64BE() / 1000n)),
  1184: (bytes) => `${showTime(Number(bytes.readBigInt64BE() / 1000n))}+00`,
  2950: (bytes) => bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  3802: (bytes) => quote(bytes.subarray(1), ''),
};

/** Arrays of int2, int4, text, varchar, int8 and uuid. */
const ARRAYS = new Set([1005, 1007, 1009, 1015, 1016, 2951]);

/** Reads a list that follows its 16-bit length. */
export function readList<T>(reader: BufferReader, readItem: (index: number) => T): T[] {
  const items: T[] = [];
  for (let count = reader.int16() & 0xff_ff; count > 0; count--) items.push(readItem(items.length));
  return items;
}

/**
 * Reads and shows the values of a Bind or DataRow message.
 *
 * @param formats 1 for binary; a single one applies to all values
 */
export function showValues(
  reader: BufferReader,
  formats: readonly number[],
  types: readonly number[],
  mark: string,
): string[] {
  return readList(reader, (i) => {
    const length = reader.int32();
    if (length < 0) return 'NULL';
    const bytes = reader.bytes(length);
    try {
      return (formats[i] ?? formats[0]) === 1 ? showBinary(bytes, types[i] ?? 0, mark) : quote(bytes, mark);
    } catch {
      // An infinite time, or a value that the server will refuse.
      return `<${length} bytes>`;
    }
  });
}

function showBinary(bytes: Buffer, type: number, mark: string): string {
  if (type in UNQUOTED) return String(UNQUOTED[type]!(bytes));
  if (ARRAYS.has(type)) return quote(Buffer.from(showArray(bytes)), mark);
  return type in QUOTED ? mark + QUOTED[type]!(bytes) + mark : quote(bytes, mark);
}

function showArray(bytes: Buffer): string {
  const dimensions = bytes.readUInt32BE(0);
  const type = bytes.readUInt32BE(8);
  const items: string[] = [];
  for (let offset = 12 + 8 * dimensions; offset < bytes.length;) {
    const length = bytes.readInt32BE(offset);
    offset += 4;
    items.push(length < 0 ? 'NULL' : showBinary(bytes.subarray(offset, (offset += length)), type, ''));
  }
  return `{${items.join(',')}}`;
}

function showTime(millis: number): string {
  return new Date(EPOCH_MILLIS + millis)
    .toISOString()
    .replace('T', ' ')
    .replace(/(?:\.000)?Z/, '');
}

/** Formats a binary `numeric`. Its digits are base 10,000, and `weight` is the exponent of the first digit. */
function showNumeric(bytes: Buffer): string {
  const [count = 0, weight = 0, sign = 0, scale = 0] = [0, 2, 4, 6].map((offset) => bytes.readInt16BE(offset));
  if (sign < 0) throw new RangeError('not a finite number');
  const digits = (first: number, length: number): string =>
    Array.from({ length }, (_, i) => first + i)
      .map((i) => String(i >= 0 && i < count ? bytes.readInt16BE(8 + 2 * i) : 0).padStart(4, '0'))
      .join('');
  const fraction = digits(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return `${sign === 0 ? '' : '-'}${BigInt(digits(0, weight + 1))}${fraction && `.${fraction}`}`;
}
