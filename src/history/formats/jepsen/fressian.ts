import { utf8Of, viewOf } from '../../bytes.ts';
import { compareCanonically, narrow, setOwn } from '../../canonical.ts';
import { decimalOf, mapOf, taggedOf } from '../edn/edn-values.ts';
import { HistoryError } from '../../history-error.ts';

/** A struct without a built-in type: its tag and its fields. */
export interface Struct {
  readonly tag: string;
  readonly fields: readonly unknown[];
}

/**
 * Fressian's packed integer encodings. A code of at least `from` holds the integer's high bits, and is followed by
 * `bytes` more bytes.
 */
const PACKED: readonly (readonly [from: number, zero: number, bytes: number])[] = [
  [0x40, 0x50, 1],
  [0x60, 0x68, 2],
  [0x70, 0x72, 3],
  [0x74, 0x76, 4],
  [0x78, 0x7a, 5],
  [0x7c, 0x7e, 6],
];

/**
 * Reads values of Fressian (github.com/Datomic/fressian), Clojure's binary format, as plain data, with the same
 * conversions as `EdnParser`: keywords become strings, and sets become lists in canonical order. Caches last as long as
 * the reader.
 */
export class FressianReader {
  readonly #bytes: Uint8Array;
  readonly #takeStruct: (struct: Struct) => unknown;
  #position = 0;
  #priority: unknown[] = [];
  #structs: { readonly tag: string; readonly size: number }[] = [];

  /** @param takeStruct converts a struct to data */
  constructor(bytes: Uint8Array, takeStruct: (struct: Struct) => unknown) {
    this.#bytes = bytes;
    this.#takeStruct = takeStruct;
  }

  get isAtEnd(): boolean {
    return this.#position >= this.#bytes.length;
  }

  /** @throws HistoryError for an unknown code; RangeError if the bytes end too early */
  read(): unknown {
    const code = this.#bytes[this.#position++];
    if (code === undefined) throw new RangeError('unexpected end of data');
    if (code < 0x40) return code;
    if (code < 0x80) return this.#integer(code);
    if (code < 0xa0) return this.#priority[code - 0x80];
    if (code < 0xb0) return this.#struct(this.#structs[code - 0xa0]!);
    if (code >= 0xd0 && code < 0xd8) return hexOf(this.#take(code - 0xd0));
    if (code >= 0xda && code < 0xe2) return stringOf(this.#take(code - 0xda));
    if (code >= 0xe4 && code < 0xec) return this.#list(code - 0xe4);
    return this.#readNamed(code);
  }

  #readNamed(code: number): unknown {
    switch (code) {
      case 0xb0:
      case 0xb1:
      case 0xb2:
      case 0xb3:
      case 0xb4:
      case 0xb5:
        return this.#list(Number(this.read()));
      case 0xc0:
        return this.#map(this.read() as readonly unknown[]);
      case 0xc1:
        return (this.read() as unknown[]).sort(compareCanonically);
      case 0xc3:
        return taggedOf('uuid', String(this.read()).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'));
      case 0xc4:
        return taggedOf('regex', this.read());
      case 0xc5:
        return this.read();
      case 0xc6:
        return narrow(signed(String(this.read())));
      case 0xc7:
        return decimalOf(signed(String(this.read())), -Number(this.read()));
      case 0xc8:
        return taggedOf('inst', new Date(Number(this.read())).toISOString());
      case 0xc9:
      case 0xca: {
        const namespace = this.read() as string | null;
        const name = this.read() as string;
        return namespace === null ? name : `${namespace}/${name}`;
      }
      case 0xcc:
        return this.#priority[Number(this.read())];
      case 0xcd: {
        const place = this.#priority.push(null) - 1;
        return (this.#priority[place] = this.read());
      }
      case 0xce:
        this.read();
        return this.read();
      case 0xd8:
        return hexOf(this.#take(Number(this.read()))) + String(this.read());
      case 0xd9:
        return hexOf(this.#take(Number(this.read())));
      case 0xe2:
        return stringOf(this.#take(Number(this.read()))) + String(this.read());
      case 0xe3:
        return stringOf(this.#take(Number(this.read())));
      case 0xec:
        return this.#list(Number(this.read()));
      case 0xed:
      case 0xee:
        return this.#openList();
      case 0xef: {
        const struct = { tag: String(this.read()), size: Number(this.read()) };
        this.#structs.push(struct);
        return this.#struct(struct);
      }
      case 0xf0:
        return this.#struct(this.#structs[Number(this.read())]!);
      case 0xf5:
        return true;
      case 0xf6:
        return false;
      case 0xf7:
        return null;
      case 0xf8:
        return narrow(viewOf(this.#take(8)).getBigInt64(0));
      case 0xf9:
        return viewOf(this.#take(4)).getFloat32(0);
      case 0xfa:
        return viewOf(this.#take(8)).getFloat64(0);
      case 0xfb:
        return 0;
      case 0xfc:
        return 1;
      case 0xfe:
        this.#priority = [];
        this.#structs = [];
        return this.read();
      case 0xff:
        return -1;
      default:
        throw new HistoryError(`has a value of an unknown type (code ${code})`);
    }
  }

  #integer(code: number): number | bigint {
    const [, zero, bytes] = PACKED.findLast(([from]) => code >= from)!;
    const rest = this.#take(bytes).reduce((sum, byte) => 256 * sum + byte, 0);
    const integer = (code - zero) * 256 ** bytes + rest;
    return Number.isSafeInteger(integer) ? integer : (BigInt(code - zero) << BigInt(8 * bytes)) | BigInt(rest);
  }

  #take(length: number): Uint8Array {
    const taken = this.#bytes.subarray(this.#position, this.#position + length);
    if (taken.length < length) throw new RangeError('unexpected end of data inside a value');
    this.#position += length;
    return taken;
  }

  #list(length: number): unknown[] {
    return Array.from({ length }, () => this.read());
  }

  #openList(): unknown[] {
    const items: unknown[] = [];
    while (!this.isAtEnd && this.#bytes[this.#position] !== 0xfd) items.push(this.read());
    this.#position++;
    return items;
  }

  #map(entries: readonly unknown[]): object {
    const map = mapOf(entries);
    if (map !== undefined) return map;
    const last: Record<string, unknown> = {};
    for (let at = 0; at < entries.length; at += 2) setOwn(last, String(entries[at]), entries[at + 1]);
    return last;
  }

  #struct({ tag, size }: { readonly tag: string; readonly size: number }): unknown {
    return this.#takeStruct({ tag, fields: this.#list(size) });
  }
}

/** Fressian's strings are UTF-8, except that each half of a surrogate pair is encoded on its own, in three bytes. */
function stringOf(bytes: Uint8Array): string {
  let text = '';
  let start = 0;
  for (let at = bytes.indexOf(0xed); at >= 0; at = bytes.indexOf(0xed, start)) {
    const unit = 0xd000 | ((bytes[at + 1]! & 0x3f) << 6) | (bytes[at + 2]! & 0x3f);
    text += utf8Of(bytes.subarray(start, at)) + String.fromCharCode(unit);
    start = at + 3;
  }
  return text + utf8Of(bytes.subarray(start));
}

function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Converts the hexadecimal digits of a two's complement integer. */
function signed(digits: string): bigint {
  return BigInt.asIntN(4 * digits.length, BigInt(`0x${digits}`));
}
