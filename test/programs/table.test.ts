import { expect, test } from 'vitest';
import { runVariant } from '../helpers/run-variant.ts';
import { MAIN_CELLS, testCells } from '../helpers/table.ts';

const SHORT = ['--ops', '40'];

testCells(MAIN_CELLS, () => 1, SHORT);

test.for([
  ['client-without-timestamps', /txn returned no \w+Timestamp; return withTimestamps.*exit 254/s],
  ['replies-without-timestamps', /external-consistency +vacuous.*exit 2$/s],
  ['reversed-timestamps', /external-consistency violated.*exit 1$/s],
] as const)('%s does not pass', async ([variant, output], context) => {
  const flags = [...SHORT, '--workers', '1'];
  expect(await runVariant(context, 'test/fixtures/table/tests.ts', variant, { flags })).toMatch(output);
});
