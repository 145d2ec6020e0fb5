import { expect, test } from 'vitest';
import { defineSystem } from '../../../../src/definition/systems/define-system.ts';
import { microsText, parseMicros } from '../../../../src/support/units.ts';
import { REGISTER } from '../../../helpers/register-system.ts';

const LATENCY = { measure: 'p50', operation: 'read', is: 'higher' };
const VALID = { name: 'x', statement: 'So they say.', designs: [{}, {}], faults: 'none', predictions: [LATENCY] };

test.each([
  [{ predictions: [] }, '"predictions" of experiment x must be a list such as'],
  [{ expect: 'refuted' }, 'Did you mean "expected"?'],
  [{ name: 'Commit wait' }, 'invalid experiment name'],
  [{ designs: [{}, {}, {}] }, 'needs two designs'],
  [{ designs: [{}] }, 'needs a control to compare with'],
  [{ predictions: [{ ...LATENCY, operation: undefined }] }, 'needs an "operation"'],
  [{ predictions: [{ ...LATENCY, by: [4, 10] }] }, "needs limits with units, such as '5ms'"],
  [{ predictions: [{ ...LATENCY, by: ['10ms', '4ms'] }] }, 'a lower and an upper limit'],
  [{ predictions: [{ ...LATENCY, is: 'same', by: ['4ms', '10ms'] }] }, 'has "by", which needs'],
  [{ predictions: [{ ...LATENCY, measure: 'lost-updates' }] }, 'a price counts whole runs'],
  [{ predictions: [{ guarantee: 'liveness', is: 'higher' }] }, 'kept'],
])('an experiment with %j is refused', (changes, message) => {
  expect(() => defineSystem({ ...REGISTER.definition, experiments: [{ ...VALID, ...changes }] })).toThrow(message);
});

test('a derived system loads without the variant of an experiment that it inherits', () => {
  const experiments = [{ ...VALID, designs: [{}, { variant: 'unsynced-write' }] }];
  expect(defineSystem({ ...REGISTER.definition, experiments, variants: [] }).experiments).toEqual(experiments);
});

test('a duration is shown as it can be typed', () => {
  const micros = [250, 120_000, 1_500_000, 6e7, 24 * 3.6e9];
  expect(micros.map(microsText)).toEqual(['250us', '120ms', '1500ms', '1min', '24h']);
  expect(micros.map(microsText).map(parseMicros)).toEqual(micros);
});
