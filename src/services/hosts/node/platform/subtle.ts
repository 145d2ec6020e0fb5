// Implements Web Crypto with the synchronous `node:crypto` functions, because Node's implementation uses the thread
// pool.
import real, { type webcrypto } from 'node:crypto';
import { types } from 'node:util';
import { outside, type ProcessContext } from '../process/context.ts';
import { invalidType } from './node-errors.ts';
import { type AnyFunction, withPromise } from './patch.ts';
import { closed, refuse } from './refusals.ts';

const SIGNATURES = ['HMAC', 'RSASSA-PKCS1-V1_5', 'RSA-PSS', 'ECDSA', 'ED25519', 'ED448'];

type Bytes = ArrayBufferView | ArrayBuffer;
type Named = string | { readonly name: string };
type Key = webcrypto.CryptoKey;

const nameOf = (algorithm: Named): string => (typeof algorithm === 'string' ? algorithm : algorithm.name).toUpperCase();
const hashOf = (algorithm: Named): string => nameOf(algorithm).replace('SHA-', 'SHA');
const copyOf = (bytes: Buffer): ArrayBuffer => new Uint8Array(bytes).buffer;

export function bytesOf(data: Bytes): Uint8Array {
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  if (!types.isAnyArrayBuffer(data)) throw invalidType('data', 'ArrayBuffer, Buffer, TypedArray, or DataView', data);
  return new Uint8Array(data);
}

/** The digest and the key of `sign` and `verify` in `node:crypto`. ECDSA takes its digest from the call, not the key. */
function parametersOf(algorithm: Named, key: Key): [digest: string | null, key: real.SignKeyObjectInput] {
  const { hash, saltLength } = { ...(algorithm as object), ...key.algorithm } as { hash?: Named; saltLength?: number };
  const name = nameOf(algorithm);
  const options = {
    key: real.KeyObject.from(key),
    ...(name === 'ECDSA' && { dsaEncoding: 'ieee-p1363' as const }),
    ...(name === 'RSA-PSS' && { padding: real.constants.RSA_PKCS1_PSS_PADDING, saltLength }),
  };
  return [name.startsWith('ED') ? null : hashOf(hash!), options];
}

function sign(algorithm: Named, key: Key, data: Bytes): Buffer {
  const [digest, options] = parametersOf(algorithm, key);
  return nameOf(algorithm) === 'HMAC'
    ? real.createHmac(digest!, options.key).update(bytesOf(data)).digest()
    : real.sign(digest, bytesOf(data), options);
}

function verify(algorithm: Named, key: Key, signature: Bytes, data: Bytes): boolean {
  if (nameOf(algorithm) === 'HMAC') return sign(algorithm, key, data).equals(bytesOf(signature));
  const [digest, options] = parametersOf(algorithm, key);
  return real.verify(digest, bytesOf(data), options, bytesOf(signature));
}

function deriveBits(algorithm: webcrypto.Pbkdf2Params, key: Key, bits: number): ArrayBuffer {
  const { salt, iterations, hash } = algorithm;
  return copyOf(real.pbkdf2Sync(real.KeyObject.from(key).export(), bytesOf(salt), iterations, bits / 8, hashOf(hash)));
}

/** Exports public and private keys synchronously, since Node would encode them in the thread pool. */
function exportKey(format: webcrypto.KeyFormat, key: Key): unknown {
  const isDer = (format === 'spki' && key.type === 'public') || (format === 'pkcs8' && key.type === 'private');
  if (!key.extractable || !(isDer || (format === 'raw' && key.type === 'public')))
    return real.subtle.exportKey(format as 'raw', key);
  const object = real.KeyObject.from(key);
  if (format !== 'raw') return copyOf(object.export({ type: format, format: 'der' }));
  const { x, y } = object.export({ format: 'jwk' });
  if (x === undefined) throw new DOMException('Unable to export the key in raw format', 'InvalidAccessError');
  const point = y === undefined ? [x] : [Buffer.of(4).toString('base64url'), x, y];
  return copyOf(Buffer.concat(point.map((part) => Buffer.from(part, 'base64url'))));
}

/** The part of Web Crypto that database clients and token libraries use: digests, signatures, keys and PBKDF2. */
export function createSubtle(process: ProcessContext): object {
  const withKey =
    (usage: webcrypto.KeyUsage, supported: readonly string[], work: AnyFunction) =>
    (algorithm: Named, key: Key, ...rest: unknown[]): unknown => {
      if (!supported.includes(nameOf(algorithm))) refuse(`crypto.subtle.${usage} with ${nameOf(algorithm)}`);
      if (nameOf(key.algorithm) !== nameOf(algorithm) || !key.usages.includes(usage))
        throw new DOMException(`Unable to use this key to ${usage}`, 'InvalidAccessError');
      if (usage === 'sign' && ['ECDSA', 'RSA-PSS'].includes(nameOf(algorithm)))
        process.machine.noteLimit('node-openssl-random');
      // Run outside the simulated process. Even synchronous crypto calls create an async resource, which would be
      // mistaken for unsimulated work.
      return outside(() => work(...([algorithm, key, ...rest] as never[])));
    };
  const operations = {
    digest: (hash: Named, data: Bytes) => copyOf(real.createHash(hashOf(hash)).update(bytesOf(data)).digest()),
    sign: withKey('sign', SIGNATURES, (...args: Parameters<typeof sign>) => copyOf(sign(...args))),
    verify: withKey('verify', SIGNATURES, verify),
    deriveBits: withKey('deriveBits', ['PBKDF2'], deriveBits),
  };
  return closed('crypto.subtle', real.subtle, {
    ...Object.fromEntries(Object.entries(operations).map(([name, work]) => [name, withPromise(process, work)])),
    importKey: real.subtle.importKey.bind(real.subtle),
    exportKey: async (format: webcrypto.KeyFormat, key: Key) => exportKey(format, key),
  });
}
