import { appendFileSync, existsSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startBuilt } from '../helpers/campaign/built-process.ts';
import { FAILING } from '../helpers/campaign/campaign-tests.ts';
import { copyInstallation } from '../helpers/campaign/copy-installation.ts';
import { runCliIn } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

describe('campaign usage errors', () => {
  const cwd = temporaryFolder(afterAll);

  beforeAll(async () => {
    await runCliIn(cwd, ['campaign', ...FAILING, '--no-shrink', '--seeds', '1']);
  });

  test('existing results, unless --resume is given', async () => {
    expect(await runCliIn(cwd, ['campaign', ...FAILING])).toEqual({
      code: 254,
      out: '',
      err: 'capcheck: reports/campaign.jsonl already has results; continue with --resume, or use a different --out.\n',
    });
    const other = await runCliIn(cwd, ['campaign', ...FAILING, '--seeds', '1..13', '--resume']);
    expect(other).toEqual({
      code: 254,
      out: '',
      err: 'capcheck: reports/campaign.jsonl belongs to a campaign with different seeds. Omit the campaign options, or use a different --out.\n',
    });
  });

  test('results from another code version', async () => {
    const path = join(cwd, 'reports/campaign.jsonl');
    const [head = '', ...lines] = readFileSync(path, 'utf8').split('\n');
    const version = (JSON.parse(head) as { codeVersion: string }).codeVersion;
    truncateSync(path, 0);
    appendFileSync(path, [head.replace(version, '99.0.0+other'), ...lines].join('\n'));
    for (const args of [
      ['campaign', '--resume'],
      ['merge', 'reports', '--out', 'merged'],
    ]) {
      const { code, err } = await runCliIn(cwd, args);
      expect(code).toBe(254);
      expect(err).toContain(`has results from code version 99.0.0+other, but this is ${version}`);
    }
    expect(existsSync(join(cwd, 'merged'))).toBe(false);
  });
});

test('where BullMQ is not installed, the message says what to install', async () => {
  const main = copyInstallation({ without: ['bullmq', 'ioredis'] });
  const worker = startBuilt(['worker', '--queue', 'redis://:secret@127.0.0.1:1'], temporaryFolder(), main);
  expect(await worker.ended).toBe(254);
  expect(worker.err()).toBe(
    'capcheck: campaigns over Redis require two packages that are not installed: npm install bullmq ioredis\n',
  );
});
