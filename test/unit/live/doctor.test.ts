import { expect, test } from 'vitest';
import { examine } from '../../../src/live/doctor.ts';
import type { Store } from '../../../src/live/store.ts';

test("the doctor lists a store's missing requirements, how to install them, and its settings", () => {
  const store: Store = {
    name: 'mine',
    electionMillis: 1,
    requires: [
      { program: 'sh', install: 'apt-get install dash' },
      { program: 'no-such-server', install: 'apt-get install no-such-server' },
      { package: 'no-such-client', install: 'npm install no-such-client' },
    ],
    settings: { safe: { description: 'each write is synced', expect: 'holds' } },
    command: () => [],
    connect: () => Promise.reject(new Error('no')),
  };
  const lines = examine([store]);
  expect(lines[0]).toMatch(/^network namespaces: (yes$|no, )/);
  expect(lines.slice(-2)).toEqual([
    'mine: no, missing no-such-server (apt-get install no-such-server), package no-such-client (npm install no-such-client)',
    '  --setting safe: each write is synced (holds)',
  ]);
});
