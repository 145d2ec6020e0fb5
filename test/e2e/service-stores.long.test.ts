import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import type { CaseFile } from '../../src/search/cases/case-file.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const TEST = resolve('test/fixtures/services/redis-ids.ts');

test('a case records the engine of each store, and a replay on another is refused or flagged', async () => {
  const cwd = temporaryFolder();
  const run = await runBuiltCli(
    ['campaign', '--no-shrink', '--module', TEST, '--seeds', '1..4', '--workers', '1', '--json'],
    { cwd },
  );
  const { failures } = JSON.parse(run.out) as { failures: [{ caseFile: string }] };
  const recorded = JSON.parse(readFileSync(resolve(cwd, failures[0].caseFile), 'utf8')) as CaseFile;
  expect(recorded.engines).toEqual({ cache: 'js-redis-server 0.3.0' });

  const replayAs = (engine: string): Promise<Finished> => {
    const other = { ...recorded, engines: { cache: engine }, digest: '0'.repeat(16) };
    writeFileSync(join(cwd, 'other.json'), JSON.stringify(other));
    return runBuiltCli(['replay', 'other.json', '--module', TEST], { cwd });
  };
  const refused = await replayAs('Redis 7.0.15');
  expect(refused.err).toContain('cache was recorded with Redis 7.0.15, but is now js-redis-server 0.3.0');
  expect(refused.err).toContain('CAPCHECK_REDIS');
  expect(refused.code).toBe(254);
  const flagged = await replayAs('js-redis-server 0.2.0');
  expect(flagged.err).toContain('cache was recorded with js-redis-server 0.2.0, but is now js-redis-server 0.3.0');
  expect(flagged.code).toBe(1);
});

test('every report of a violation names the substitute, and advises the real server', async () => {
  const cwd = temporaryFolder();
  const advice = /js-redis-server, a substitute.*engine: (.{1,6})server\1/;
  const outputOf = async (...args: readonly string[]): Promise<string> =>
    (await runBuiltCli([...args, '--module', TEST], { cwd })).out;
  const search = ['campaign', '--no-shrink', '--seeds', '1..4', '--workers', '1'];
  for (const reporter of ['console', 'json', 'junit', 'github'])
    expect(await outputOf(...search, '--reporter', reporter, '--out', reporter), reporter).toMatch(advice);
  const caseFile = join('json', 'cases', readdirSync(join(cwd, 'json', 'cases'))[0]!);
  expect(await outputOf('replay', caseFile)).toMatch(advice);
  const shrunk = await outputOf('shrink', caseFile, '--max-runs', '1', '--workers', '1');
  expect(shrunk).toMatch(advice);
  const page = readFileSync(resolve(cwd, /^report: (.*)/m.exec(shrunk)![1]!), 'utf8');
  expect(/<div class="opening">.*?<dl class="card">/s.exec(page)?.[0]).toMatch(advice);
});
