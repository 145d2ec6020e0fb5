// The forms of arguments that the functions of `fs` accept.
import { isUtf8 } from 'node:buffer';
import { constants } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { types } from 'node:util';
import { runningProcess } from '../../process/context.ts';
import { checkSignal, checkType, integerOf, invalidArgumentValue, invalidType } from '../node-errors.ts';

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = constants;
const MAX_INT32 = 2 ** 31 - 1;
const MAX_UINT32 = 2 ** 32 - 1;
const FLAGS = /^(?:[rwa]|[ra]s|s[ra]|[wa]x|x[wa])\+?$/;

export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null;
  readonly signal?: AbortSignal;
  readonly [name: string]: unknown;
}

export function optionsOf(given: unknown): Options {
  if (given === undefined || given === null || typeof given === 'function') return {};
  if (typeof given !== 'string' && typeof given !== 'object') throw invalidType('options', 'string or object', given);
  const options = (typeof given === 'string' ? { encoding: given } : given) as Options;
  const { encoding } = options;
  if (encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding))
    throw invalidArgumentValue('encoding', encoding, 'is invalid encoding');
  checkSignal(options.signal);
  return options;
}

export function booleanOf(options: Options, name: string, fallback = false): boolean {
  const value = options[name] ?? fallback;
  checkType(`options.${name}`, value, 'boolean');
  return value as boolean;
}

/** A name or a path in the encoding that the caller wants. */
export function encoded(text: string, { encoding }: Options): string | Buffer {
  if (!encoding) return text;
  return encoding === 'buffer' ? Buffer.from(text) : Buffer.from(text).toString(encoding);
}

export function pathOf(given: unknown, name = 'path'): string {
  let path = given;
  if (types.isUint8Array(given)) {
    if (!isUtf8(given)) runningProcess().abort('a file name that is not UTF-8 cannot be simulated');
    path = bufferOf(given).toString();
  } else if (typeof given === 'object' && given !== null && 'href' in given) path = fileURLToPath(given as URL);
  if (typeof path !== 'string') throw invalidType(name, 'string or an instance of Buffer or URL', given);
  if (path.includes('\0'))
    throw invalidArgumentValue(name, path, 'must be a string, Uint8Array, or URL without null bytes');
  return path;
}

export function descriptorOf(given: unknown): number {
  return integerOf('fd', given, 0, MAX_INT32);
}

export function flagsOf(given: unknown): number {
  const flags = given ?? 'r';
  if (typeof flags === 'number') return integerOf('flags', flags, -MAX_INT32 - 1, MAX_INT32);
  if (typeof flags !== 'string' || !FLAGS.test(flags)) throw invalidArgumentValue('flags', flags);
  const flagIf = (letter: string, flag: number): number => (flags.includes(letter) ? flag : 0);
  const access = flagIf('+', O_RDWR) || (flags.includes('r') ? 0 : O_WRONLY);
  return (
    access |
    flagIf('w', O_CREAT | O_TRUNC) |
    flagIf('a', O_CREAT | O_APPEND) |
    flagIf('x', O_EXCL) |
    flagIf('s', O_SYNC)
  );
}

export function modeOf(given: unknown): number {
  if (typeof given !== 'string') return integerOf('mode', given, 0, MAX_UINT32);
  if (!/^[0-7]+$/.test(given))
    throw invalidArgumentValue('mode', given, 'must be a 32-bit unsigned integer or an octal string');
  return modeOf(Number.parseInt(given, 8));
}

/** Converts a `utimes` argument (seconds or a Date) to microseconds. */
export function fileTimeMicros(time: unknown): number {
  if (types.isDate(time)) return 1000 * time.getTime();
  if ((typeof time !== 'string' && typeof time !== 'number') || !Number.isFinite(Number(time)))
    throw invalidType('time', 'Date or Time in seconds', time);
  return typeof time === 'number' && time < 0 ? 1000 * Date.now() : Math.round(1_000_000 * Number(time));
}

/** Wraps a typed array or DataView in a Buffer without copying. */
export function bufferOf(view: unknown, name = 'buffer'): Buffer {
  if (!ArrayBuffer.isView(view)) throw invalidType(name, 'Buffer, TypedArray, or DataView', view);
  return Buffer.from(view.buffer, view.byteOffset, view.byteLength);
}

export function buffersOf(views: unknown): Buffer[] {
  if (!Array.isArray(views)) throw invalidType('buffers', 'ArrayBufferView[]', views);
  return views.map((view) => bufferOf(view));
}

export function dataAsBuffer(data: unknown, encoding: unknown): Buffer {
  if (typeof data !== 'string') return bufferOf(data, 'data');
  return Buffer.from(data, typeof encoding === 'string' && Buffer.isEncoding(encoding) ? encoding : 'utf8');
}

/** Parses a file position argument. Returns undefined to mean the current position. */
export function filePositionOf(given: unknown): number | undefined {
  return Number.isSafeInteger(given) && Number(given) >= 0 ? Number(given) : undefined;
}

/** Parses the remaining arguments of `read` or `write` into a buffer range and a file position. */
export function bufferRangeOf(
  view: unknown,
  [first, second, third]: readonly unknown[],
): [part: Buffer, position: unknown] {
  const buffer = bufferOf(view);
  const isObject = typeof first === 'object' && first !== null;
  const { offset, length, position } = isObject
    ? (first as Options)
    : { offset: first, length: second, position: third };
  const start = integerOf('offset', offset ?? 0, 0, buffer.length);
  const count = integerOf('length', length ?? buffer.length - start, 0, buffer.length - start);
  return [buffer.subarray(start, start + count), position];
}
