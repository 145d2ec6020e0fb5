import type * as Crypto from 'node:crypto';
import { types } from 'node:util';
import { outside, type ProcessContext } from '../process/context.ts';
import { type AnyFunction, copyModule, noting, withCallback } from './patch.ts';
import { closed } from './refusals.ts';
import { bytesOf, createSubtle } from './subtle.ts';

/** Deterministic computations, each with a callback version and a `Sync` version. */
const COMPUTATIONS = ['argon2', 'checkPrime', 'hkdf', 'pbkdf2', 'scrypt'] as const;
const RANDOMIZED = [
  'publicEncrypt',
  'createECDH',
  'createDiffieHellman',
  'createDiffieHellmanGroup',
  'getDiffieHellman',
  'ECDH',
  'DiffieHellman',
  'DiffieHellmanGroup',
] as const;

/** A uniform number in [0, 1) with 53 random bits. */
export function randomFraction({ machine }: ProcessContext): number {
  return ((machine.randomBits() >>> 5) * 2 ** 26 + (machine.randomBits() >>> 6)) / 2 ** 53;
}

function formatUuid(bytes: Buffer, version: number): string {
  bytes[6] = (bytes[6]! & 0x0f) | (version << 4);
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Creates a simulated process's `crypto` module. Randomness comes from the seed, and nothing uses the thread pool. */
export function createCrypto(process: ProcessContext, real: typeof Crypto): object {
  const fill = <T extends ArrayBufferView | ArrayBuffer>(target: T, offset = 0, length?: number): T => {
    const unit = 'BYTES_PER_ELEMENT' in target ? Number(target.BYTES_PER_ELEMENT) : 1;
    const bytes = bytesOf(target).subarray(offset * unit, length === undefined ? undefined : (offset + length) * unit);
    for (let i = 0, bits = 0; i < bytes.length; i++, bits >>>= 8)
      bytes[i] = bits = i % 4 === 0 ? process.machine.randomBits() : bits;
    return target;
  };
  const randomUUID = (): string => formatUuid(fill(Buffer.alloc(16)), 4);
  const randomUUIDv7 = (): string => {
    const bytes = fill(Buffer.alloc(16));
    bytes.writeUIntBE(Date.now(), 0, 6);
    return formatUuid(bytes, 7);
  };
  const randomInt = (first: number, second?: number): number => {
    const [min, max] = second === undefined ? [0, first] : [first, second];
    // The real function is called only to check the arguments.
    outside(() => real.randomInt(min, max));
    return min + Math.floor(randomFraction(process) * (max - min));
  };
  const eitherForm =
    (work: AnyFunction) =>
    (...args: unknown[]): unknown =>
      typeof args.at(-1) === 'function' ? withCallback(process, work)(...args) : work(...(args as never[]));
  // Run outside the simulated process. Even synchronous crypto calls create an async resource, which would be mistaken
  // for unsimulated work.
  const unobserved =
    (work: AnyFunction) =>
    (...args: never[]): unknown =>
      outside(() => work(...args));
  const noteIfRandomized = (given: unknown): void => {
    const { key = given, padding } = given as { key?: unknown; padding?: number };
    const object = types.isCryptoKey(key)
      ? real.KeyObject.from(key)
      : types.isKeyObject(key)
        ? key
        : real.createPrivateKey(given as string);
    if (padding === real.constants.RSA_PKCS1_PSS_PADDING || !/^(rsa|ed\d+)$/.test(object.asymmetricKeyType!))
      process.machine.noteLimit('node-openssl-random');
  };
  function createSign(...args: Parameters<typeof real.createSign>): object {
    const signer = real.createSign(...args);
    const sign = signer.sign.bind(signer);
    return Object.assign(signer, {
      sign(...given: Parameters<typeof sign>) {
        const signature = sign(...given);
        noteIfRandomized(given[0]);
        return signature;
      },
    });
  }
  const getRandomValues = (array: ArrayBufferView): ArrayBufferView => fill(array);
  const randomBytes = eitherForm((size: number) => fill(Buffer.alloc(size)));
  const subtle = createSubtle(process);
  return copyModule(real, {
    ...Object.fromEntries(
      COMPUTATIONS.flatMap((name) => [
        [name, withCallback(process, unobserved(real[`${name}Sync`]))],
        [`${name}Sync`, unobserved(real[`${name}Sync`])],
      ]),
    ),
    ...noting(process, 'node-openssl-random', Object.fromEntries(RANDOMIZED.map((name) => [name, real[name]]))),
    sign: eitherForm((...args: Parameters<typeof real.sign>) => {
      const signature = outside(() => real.sign(args[0], args[1], args[2]));
      noteIfRandomized(args[2]);
      return signature;
    }),
    createSign,
    Sign: Object.assign(createSign, { prototype: real.Sign.prototype }),
    ...noting(process, 'node-openssl-random', { encapsulate: eitherForm(unobserved(real.encapsulate)) }),
    decapsulate: eitherForm(unobserved(real.decapsulate)),
    diffieHellman: eitherForm(unobserved(real.diffieHellman)),
    verify: eitherForm(unobserved(real.verify)),
    randomBytes,
    pseudoRandomBytes: randomBytes,
    prng: randomBytes,
    rng: randomBytes,
    randomInt: eitherForm(randomInt),
    randomFill: withCallback(process, fill),
    randomFillSync: fill,
    randomUUID,
    randomUUIDv7,
    getRandomValues,
    subtle,
    webcrypto: closed('crypto', real.webcrypto, { getRandomValues, randomUUID, subtle }),
  });
}
