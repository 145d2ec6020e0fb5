import { expect, test } from 'vitest';
import { runVariant } from '../helpers/run-variant.ts';

test.for([
  ['correct', /exit 0$/],
  ['expiring', /redirected to \/enter and \/total.*exit 2$/s],
  ['declared', /exit 0$/],
  ['lossy', /exit 1$/],
] as const)('a form that redirects its writes: %s', async ([variant, expected], context) => {
  const output = await runVariant(context, 'test/fixtures/services/forms.ts', variant, { flags: ['--faults', 'none'] });
  expect(output).toMatch(expected);
});
