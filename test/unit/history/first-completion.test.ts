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
