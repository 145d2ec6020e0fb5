import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { HistoryError } from '../../../../src/history/history-error.ts';
import { readHistory } from '../../../../src/history/read.ts';

const BYTES = readFileSync(new URL('../../../fixtures/histories/stale-read.test.jepsen', import.meta.url));

test('a store file with a flipped bit is rejected, or has the same operations', async () => {
  const read = (bytes: Buffer) => readHistory(Readable.from([bytes]), { format: 'jepsen-store' });
  const whole = await read(BYTES);
  for (const at of BYTES.keys()) {
    const damaged = Buffer.from(BYTES);
    damaged[at]! ^= 1;
    const found = await read(damaged).catch((error: unknown) => (error instanceof HistoryError ? whole : error));
    expect(found, `byte ${at}`).toEqual(whole);
  }
});
