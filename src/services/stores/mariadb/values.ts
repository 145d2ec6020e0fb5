import { quote } from '../../definition/calls/abbreviate.ts';
import type { Column } from '../sql/reply.ts';
import type { Packet } from './wire.ts';

const TYPE = { decimal: 246, float: 4, double: 5, null: 6, timestamp: 7, date: 10, time: 11, datetime: 12 } as const;
/** The sizes of the types TINY, SHORT, LONG, LONGLONG, INT24 and YEAR. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const UNSIGNED_PARAMETER = 0x80_00;
const UNSIGNED_COLUMN = 0x20;

/** Reads the definition of a column. Its type gets the same bit for UNSIGNED as the type of a parameter. */
export function columnOf(packet: Packet): Column {
  // The catalog, the schema, the table's alias and name, and the column's alias and name.
  const [, , , , alias, name] = Array.from({ length: 6 }, () => packet.bytes(packet.count()).toString());
  const { payload } = packet;
  // Read the type from the end of the packet, because the fields before it vary between servers.
  return { name: name || alias!, type: payload.at(-6)! | (payload.at(-5)! & UNSIGNED_COLUMN ? UNSIGNED_PARAMETER : 0) };
}

export function hasBit(bitmap: Buffer, index: number): boolean {
  return (bitmap[index >> 3]! & (1 << (index % 8))) !== 0;
}

export function showRow(packet: Packet, columns: readonly Column[], isBinary: boolean): string[] {
  if (!isBinary) return columns.map(() => showString(packet, ''));
  // The first two bits are reserved.
  const nulls = packet.skip(1).bytes(Math.ceil((columns.length + 2) / 8));
  return columns.map(({ type }, i) => (hasBit(nulls, i + 2) ? 'NULL' : showBinary(packet, type, '')));
}

/** Reads and shows a value of the binary protocol. */
export function showBinary(packet: Packet, typeWithSign: number, mark: string): string {
  const type = typeWithSign & 0xff;
  const size = INTEGER_BYTES[type];
  if (size !== undefined) {
    const value = size === 8 ? packet.bytes(size).readBigUInt64LE() : BigInt(packet.integer(size));
    return String(typeWithSign & UNSIGNED_PARAMETER ? value : BigInt.asIntN(8 * size, value));
  }
  switch (type) {
    case TYPE.null:
      return 'NULL';
    case TYPE.float:
      return String(Number(packet.bytes(4).readFloatLE().toPrecision(7)));
    case TYPE.double:
      return String(packet.bytes(8).readDoubleLE());
    case TYPE.timestamp:
    case TYPE.date:
    case TYPE.time:
    case TYPE.datetime:
      // The protocol omits trailing fields that are zero, so pad the value to its full length.
      return mark + showTime(Buffer.concat([packet.bytes(packet.count())], 8), type) + mark;
    default:
      return showString(packet, type === TYPE.decimal ? '' : mark);
  }
}

function showString(packet: Packet, mark: string): string {
  const bytes = packet.string();
  return bytes === undefined ? 'NULL' : quote(bytes, mark);
}

function showTime(bytes: Buffer, type: number): string {
  const join = (separator: string, ...fields: number[]): string =>
    fields.map((field) => String(field).padStart(2, '0')).join(separator);
  if (type === TYPE.time)
    return (bytes[0] ? '-' : '') + join(':', 24 * bytes.readUInt32LE(1) + bytes[5]!, ...bytes.subarray(6));
  const date = join('-', bytes.readUInt16LE(), ...bytes.subarray(2, 4));
  return type === TYPE.date ? date : `${date} ${join(':', ...bytes.subarray(4, 7))}`;
}
