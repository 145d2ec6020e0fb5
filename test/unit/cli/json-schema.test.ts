import { expect, test } from 'vitest';
import { parseResult } from '../../helpers/parse-result.ts';
import { runCliHere } from '../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

test.for(['run', 'replay'] as const)('the JSON of %s follows its schema', async (command) => {
  const flags = ['--seed', '1', '--ops', '20', '--json', '--out', temporaryFolder()];
  const { out } = await runCliHere(command, 'dynamo', ...flags);
  expect(parseResult(command, out)).toHaveProperty('results.0.system', 'dynamo');
});
