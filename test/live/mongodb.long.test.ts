import { describe, expect, test } from 'vitest';
import { runVariant } from '../helpers/run-variant.ts';
import { releaseOnly } from '../helpers/scale.ts';

const CLINIC = 'test/fixtures/services/mongodb/clinic.ts';
const needs = ['mongod'];

const BUGS = [
  /leave \+ leave: write skew in doctors/,
  /register \+ register: duplicate insert in patients/,
  /annotate \+ annotate: .* in charts/,
  /draw \+ draw: lost update in tickets/,
  /assign \+ assign: .* in beds/,
  /reserve \+ reserve: .* in rooms/,
  /reprice \+ reprice: .* in fees/,
  /visit \+ visit: .* in visits/,
  /list \+ move: wrong reply/,
  /dispense interrupted: partial write in stock/,
  /dose interrupted: repeated write in doses/,
  /sterilize interrupted: partial write in locks/,
];

describe.for(['run', ...releaseOnly(['live'])] as const)('%s', (command) => {
  test('finds each bug of the clinic', async (context) => {
    const output = await runVariant(context, CLINIC, 'buggy', { command, needs });
    for (const bug of BUGS) expect(output).toMatch(bug);
    expect(output).toMatch(/exit 1$/);
  });

  test('passes its correct twin', async (context) => {
    expect(await runVariant(context, CLINIC, 'correct', { command, needs })).toMatch(/exit 0$/);
  });
});

test.for([
  ['change-stream', 'a change stream or a tailable cursor is open on clinic.beds'],
  ['replicas', 'use mongodb({ count: 1 })'],
  ['late-index', 'the unique indexes of clinic.wards changed'],
] as const)('gives no verdict with %s', async ([variant, reason], context) => {
  const output = await runVariant(context, CLINIC, variant, { command: 'live', needs, flags: ['--faults', 'none'] });
  expect(output).toContain(reason);
  expect(output).not.toMatch(/exit [01]$/);
});

test('a snapshot reports and undoes each change', async (context) => {
  const file = 'test/fixtures/services/snapshots/mongodb.ts';
  expect(await runVariant(context, file, 'server', { needs, flags: ['--faults', 'none'] })).toMatch(/exit 0$/);
});
