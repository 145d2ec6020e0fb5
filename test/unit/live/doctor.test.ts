import { expect, test } from 'vitest';
import { examine } from '../../../src/live/doctor.ts';
import { command } from '../../../src/service/command.ts';
import { COUNTER_TEST } from '../../helpers/live/fake-runner.ts';

test("the doctor lists a test's missing requirements, how to install them, and its settings", () => {
  const requires = [
    { program: 'sh', install: 'apt-get install dash' },
    { program: 'no-such-server', install: 'apt-get install no-such-server' },
    { package: 'no-such-client', install: 'npm install no-such-client' },
  ];
  const plain = { ...COUNTER_TEST, nodes: { db: command(['server'], { requires }) } };
  const lines = examine([[plain, { ...plain, setting: 'safe', description: 'each write is synced', expect: 'holds' }]]);
  expect(lines[0]).toMatch(/^network namespaces: (yes$|no, )/);
  expect(lines.slice(-3)).toEqual([
    'tally: no, missing no-such-server (apt-get install no-such-server), package no-such-client (npm install no-such-client)',
    '  --setting default',
    '  --setting safe: each write is synced (holds)',
  ]);
});
