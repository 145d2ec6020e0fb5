import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { readColumns, readHistory } from '../../../src/history/read.ts';

const LINES = [
  { process: 'nemesis', type: 'info', f: 'heal' },
  { process: 'db', type: 'fail', f: 'lease' },
  { process: 0, type: 'invoke', f: 'read' },
].map((record) => `${JSON.stringify(record)}\n`);

test.each([readHistory, readColumns])(
  'rejects a completion before all invocations, even after an observation',
  async (read) => {
    await expect(read(Readable.from([Buffer.from(LINES.join(''))]))).rejects.toThrow(
      /line 3.*begins with a completion/,
    );
  },
);

test('recognizes a history without invocations after many entries of the nemesis', async () => {
  const text = `${LINES[0]!.repeat(40)}{"process":0,"type":"ok","f":"read","value":1}\n`;
  expect(await readHistory(Readable.from([Buffer.from(text)]))).toMatchObject({ hasRealTime: false });
});
