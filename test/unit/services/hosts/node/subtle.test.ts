import { webcrypto } from 'node:crypto';
import { expect, it } from 'vitest';
import { outputOf } from '../../../../helpers/service-run.ts';

const { subtle } = webcrypto;
const RSA = { modulusLength: 1024, publicExponent: Uint8Array.of(1, 0, 1), hash: 'SHA-256' };
const hex = (bytes: ArrayBuffer): string => Buffer.from(bytes).toString('hex');

it.each([
  { name: 'RSASSA-PKCS1-v1_5', ...RSA },
  { name: 'RSA-PSS', ...RSA, saltLength: 32 },
  { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-384' },
  { name: 'Ed25519' },
])('exchanges keys and signatures with the real Web Crypto: $name', async (algorithm) => {
  const keys = (await subtle.generateKey(algorithm, true, ['sign', 'verify'])) as webcrypto.CryptoKeyPair;
  const data = Buffer.from('text');
  const format = 'hash' in algorithm && 'modulusLength' in algorithm ? 'spki' : 'raw';
  const [signature = '', ...others] = await outputOf(`const { subtle } = crypto, data = Buffer.from('text');
    const algorithm = ${JSON.stringify(algorithm)}, hex = (bytes) => Buffer.from(bytes).toString('hex');
    const secret = await subtle.importKey('pkcs8', Buffer.from('${hex(await subtle.exportKey('pkcs8', keys.privateKey))}', 'hex'), algorithm, false, ['sign']);
    const key = await subtle.importKey('jwk', ${JSON.stringify(await subtle.exportKey('jwk', keys.publicKey))}, algorithm, true, ['verify']);
    const signature = Buffer.from('${hex(await subtle.sign(algorithm, keys.privateKey, data))}', 'hex');
    console.log(hex(await subtle.sign(algorithm, secret, data)));
    console.log(await subtle.verify(algorithm, key, signature, data), await subtle.verify(algorithm, key, signature, Buffer.from('other')));
    console.log(await subtle.sign(algorithm, key, data).catch(({ name }) => name));
    console.log(hex(await subtle.exportKey('${format}', key)));`);
  expect(await subtle.verify(algorithm, keys.publicKey, Buffer.from(signature, 'hex'), data)).toBe(true);
  expect(others).toEqual(['true false', 'InvalidAccessError', hex(await subtle.exportKey(format, keys.publicKey))]);
});
