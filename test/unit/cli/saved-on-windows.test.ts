import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageFile } from '../../../src/support/package-files.ts';
import { runCliHere } from '../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

const CASE = readFileSync(packageFile('histories/synod/ignores-accepted.case.json'), 'utf8');
const SCENARIO = JSON.stringify(
  {
    format: 'capcheck-scenario/1',
    name: 'outage',
    description: 'café',
    steps: [{ at: '1s', fault: 'crash', for: '1s' }],
  },
  null,
  2,
);

test.each([
  ['a case', CASE, ['replay'], 1],
  ['a scenario', SCENARIO, ['run', 'synod', '--seed', '1', '--workers', '1', '--scenario'], 0],
])('%s may have a byte order mark, and another encoding is named', async (_, text, command, code) => {
  const folder = temporaryFolder();
  const file = join(folder, 'saved.json');
  const open = (encoding: BufferEncoding) => {
    writeFileSync(file, `\uFEFF${text.replaceAll('\n', '\r\n')}`, encoding);
    return runCliHere(...command, file, '--out', folder);
  };
  expect(await open('utf8')).toMatchObject({ code });
  expect(await open('utf16le')).toMatchObject({ code: 254, err: expect.stringContaining('is not UTF-8') as unknown });
});
