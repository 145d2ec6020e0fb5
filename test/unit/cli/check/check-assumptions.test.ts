import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

test('the page of a history with a gap in its indices has the assumption that the console prints', async () => {
  const [file, pages] = [join(temporaryFolder(), 'gap.jsonl'), temporaryFolder()];
  const read = { process: 0, f: 'read', value: null };
  const records = [
    { ...read, index: 0, type: 'invoke' },
    { ...read, index: 5, type: 'ok' },
  ];
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
  const { out } = await runCliHere('check', file, '--spec', 'register', '--out', pages);
  const [, assumption] = /assumed: (.*)/.exec(out)!;
  const page = readdirSync(pages).find((name) => name.endsWith('.html'))!;
  expect(readFileSync(join(pages, page), 'utf8')).toContain(`Assumed: ${assumption}.`);
});
