import { expect, test } from 'vitest';
import { runVariant } from '../helpers/run-variant.ts';

test('races within an upsert and between transactions are found', async (context) => {
  const flags = ['--select', 'leave,register', '--faults', 'none'];
  const file = 'test/fixtures/services/mongodb/clinic.ts';
  const output = await runVariant(context, file, 'buggy', { command: 'live', needs: ['mongod'], flags });
  expect(output).toContain('leave + leave: write skew in doctors');
  expect(output).toContain('register + register: duplicate insert in patients');
  expect(output).toMatch(/exit 1$/);
});
