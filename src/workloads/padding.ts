// Small values fit in one packet and one snapshot chunk, which leaves the code for larger ones untested. A workload with
// `padding` gives its clients each value as a text, and makes these texts long in some runs. The history keeps the
// numbers, so the checkers never see the padding.
import { isPlainObject } from '../history/canonical.ts';
import { hashText, mix } from '../simulation/hash.ts';
import type { Random } from './random.ts';

const DEFAULT_MAX_BYTES = 8_192;
const MAX_BYTES = 2 ** 24;
/** Large values make a run half as dear again, and a bug that they cause would hide all others. */
const PADDED_PERCENT = 35;
const VALUE = /^v(\d+)(?:_|$)/;

/** The option of the workloads whose values can be large. */
export interface PaddingOptions<Padded extends boolean | number = boolean | number> {
  /**
   * Passes each value to the client as a text, such as `v17`, which reads must return unchanged. In about a third of
   * the runs, the texts are padded with up to this many letters and digits, or 8,192 if it is `true`. The history keeps
   * the plain numbers. Default: false.
   */
  readonly padding?: Padded;
}

/** The type of a workload's values in client functions. */
export type StoredValue<Padded> = Padded extends false ? number : string;

/** How a workload pads its values. */
export interface Padding {
  readonly maxBytes: number;
  /** Replaces the values in the argument of an operation, but not its keys. */
  readonly mapValues: (argument: unknown, replace: (value: number) => string) => unknown;
}

/**
 * The `padding` field of a workload with this option.
 *
 * @throws RangeError for an invalid option
 */
export function paddingOf(
  option: PaddingOptions['padding'] = false,
  mapValues: Padding['mapValues'] = mapNumbers,
): { readonly padding?: Padding } {
  if (option === false) return {};
  const maxBytes = option === true ? DEFAULT_MAX_BYTES : option;
  if (!Number.isInteger(maxBytes) || maxBytes < 1 || maxBytes > MAX_BYTES)
    throw new RangeError(
      `"padding" must be true, false, or a number of bytes from 1 to ${MAX_BYTES}, not ${JSON.stringify(option)}.`,
    );
  return { padding: { maxBytes, mapValues } };
}

/** Replaces every number in JSON data. */
export function mapNumbers(data: unknown, replace: (value: number) => string): unknown {
  return mapLeaves(data, (leaf) => (typeof leaf === 'number' ? replace(leaf) : leaf));
}

/** Decides whether a run pads its values. The result is the plan's `settings`. */
export function drawPadding(random: Random, padding: Padding | undefined): Readonly<Record<string, number>> {
  return padding === undefined ? {} : { paddingBytes: random.percent(PADDED_PERCENT) ? padding.maxBytes : 0 };
}

/** Converts between the values of a history and those of a client. */
export interface ValueCodec {
  encode(argument: unknown): unknown;
  /** @param argument the plain argument, which the result may repeat */
  decode(result: unknown, argument?: unknown): unknown;
}

/** The codec for a run with these settings. */
export function codecOf(
  padding: Padding | undefined,
  settings: Readonly<Record<string, number | boolean>>,
): ValueCodec {
  if (padding === undefined) return { encode: (argument) => structuredClone(argument), decode: (result) => result };
  const maxBytes = Number(settings['paddingBytes'] ?? 0);
  return {
    encode: (argument) => padding.mapValues(structuredClone(argument), (value) => textOf(value, maxBytes)),
    decode: (result, argument) => decode(result, argument, maxBytes),
  };
}

/** Each power of two is an equally likely length. The padding is random, so that a store can't compress it away. */
function textOf(value: number, maxBytes: number): string {
  if (maxBytes === 0) return `v${value}`;
  const key = hashText(`padding/${value}`);
  const length = maxBytes >> ((key >>> 0) % (32 - Math.clz32(maxBytes)));
  let padding = '';
  for (let i = 0; padding.length < length; i++) padding += (mix(key, i) >>> 0).toString(36);
  return `v${value}_${padding.slice(0, length)}`;
}

function decode(result: unknown, argument: unknown, maxBytes: number): unknown {
  if (Array.isArray(result)) return result.map((item, i) => decode(item, Object(argument)[i], maxBytes));
  return mapLeaves(result, (leaf) => (typeof leaf === 'string' ? valueOf(leaf, argument, maxBytes) : leaf));
}

/**
 * A damaged text must not pass for its number. It stays a text, which no operation has written. Only the echo of a
 * write is taken as it was sent, since a completion must repeat its invocation. Reads show the damage.
 */
function valueOf(text: string, sent: unknown, maxBytes: number): unknown {
  const [, digits] = VALUE.exec(text) ?? [];
  if (digits === undefined) return text;
  const written = textOf(Number(digits), maxBytes);
  if (text === written || Number(digits) === sent) return Number(digits);
  let intact = 0;
  while (text[intact] === written[intact]) intact++;
  return `${digits}, damaged after ${intact} of ${written.length} characters`;
}

function mapLeaves(data: unknown, replace: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(data)) return data.map((item) => mapLeaves(item, replace));
  if (!isPlainObject(data)) return replace(data);
  return Object.fromEntries(Object.entries(data).map(([name, field]) => [name, mapLeaves(field, replace)]));
}
