import type * as Crypto from 'node:crypto';
import { outside, type ProcessContext } from '../process/context.ts';
import { type AnyFunction, copyModule, refusals, withCallback } from './patch.ts';
import { bytesOf, createSubtle, KEY_ADVICE } from './subtle.ts';

/** Deterministic functions that have a form with a callback, and one with the suffix `Sync`. */
const DERIVATIONS = ['pbkdf2', 'scrypt', 'hkdf'] as const;
const KEY_GENERATORS = ['generateKey', 'generateKeyPair', 'generatePrime'].flatMap((name) => [name, `${name}Sync`]);

/** A uniform number in [0, 1) with 53 random bits. */
export function randomFraction({ machine }: ProcessContext): number {
  return ((machine.randomBits() >>> 5) * 2 ** 26 + (machine.randomBits() >>> 6)) / 2 ** 53;
}

/** The module `crypto` of a process: random numbers come from the seed, and nothing uses the thread pool. */
export function createCrypto(process: ProcessContext, real: typeof Crypto): object {
  const fill = <T extends ArrayBufferView | ArrayBuffer>(target: T, offset = 0, length?: number): T => {
    const unit = 'BYTES_PER_ELEMENT' in target ? Number(target.BYTES_PER_ELEMENT) : 1;
    const bytes = bytesOf(target).subarray(offset * unit, length === undefined ? undefined : (offset + length) * unit);
    for (let i = 0, bits = 0; i < bytes.length; i++, bits >>>= 8)
      bytes[i] = bits = i % 4 === 0 ? process.machine.randomBits() : bits;
    return target;
  };
  const randomUUID = (): string => {
    const bytes = fill(Buffer.alloc(16));
    bytes[6] = (bytes[6]! & 0x0f) | 0x40;
    bytes[8] = (bytes[8]! & 0x3f) | 0x80;
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  };
  const randomInt = (first: number, second?: number): number => {
    const [min, max] = second === undefined ? [0, first] : [first, second];
    if (!(min < max))
      throw Object.assign(new RangeError('"max" must be greater than "min"'), { code: 'ERR_OUT_OF_RANGE' });
    return min + Math.floor(randomFraction(process) * (max - min));
  };
  const eitherForm =
    (work: AnyFunction) =>
    (...args: unknown[]): unknown =>
      typeof args.at(-1) === 'function' ? withCallback(process, work)(...args) : work(...(args as never[]));
  // Even a synchronous job creates an asynchronous resource, which would count as real work of the process.
  const unobserved =
    (work: AnyFunction) =>
    (...args: never[]): unknown =>
      outside(() => work(...args));
  const getRandomValues = (array: ArrayBufferView): ArrayBufferView => fill(array);
  const randomBytes = eitherForm((size: number) => fill(Buffer.alloc(size)));
  const subtle = createSubtle(process);
  return copyModule(real, {
    ...Object.fromEntries(
      DERIVATIONS.flatMap((name) => [
        [name, withCallback(process, unobserved(real[`${name}Sync`]))],
        [`${name}Sync`, unobserved(real[`${name}Sync`])],
      ]),
    ),
    ...refusals(process, 'crypto', KEY_GENERATORS, KEY_ADVICE),
    sign: eitherForm(unobserved(real.sign)),
    verify: eitherForm(unobserved(real.verify)),
    randomBytes,
    pseudoRandomBytes: randomBytes,
    randomInt: eitherForm(randomInt),
    randomFill: withCallback(process, fill),
    randomFillSync: fill,
    randomUUID,
    getRandomValues,
    subtle,
    webcrypto: { getRandomValues, randomUUID, subtle },
  });
}
