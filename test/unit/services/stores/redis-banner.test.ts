import { expect, test } from 'vitest';
import { parseBanner } from '../../../../src/services/stores/redis/server.ts';

test.each([
  ['Redis server v=7.0.15 sha=00000000:0', { product: 'Redis', version: '7.0.15' }],
  ['Valkey server v=9.1.0 sha=00000000:0', { product: 'Valkey', version: '9.1.0' }],
  ['KeyDB server v=6.3.4 sha=00000000:0', { version: '0' }],
])('identifies %s', (banner, expected) => {
  expect(parseBanner(banner)).toMatchObject(expected);
});
