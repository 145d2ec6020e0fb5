import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Random } from '../../src/workloads/random.ts';
import { BUILT_MAIN, startBuilt } from '../helpers/campaign/built-process.ts';
import {
  CAMPAIGN,
  correct,
  FAILING,
  failing,
  NO_SHRINK,
  SETTING,
  testCampaigns,
} from '../helpers/campaign/campaign-tests.ts';
import { survive } from '../helpers/campaign/kill-campaign.ts';
import { readResults } from '../helpers/campaign/read-results.ts';
import { writeProject } from '../helpers/project.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

describe('a campaign over local threads', () => {
  testCampaigns(
    (args, cwd) => runBuiltCli(['campaign', ...args, '--workers', '2', '--out', 'whole', '--json'], { cwd }),
    () => ['--workers', '2'],
  );
});

async function runInShards(args: readonly string[], cwd: string): Promise<Finished> {
  const shards = ['1/3', '2/3', '3/3'];
  const run = async (shard: string): Promise<Finished> =>
    runBuiltCli(['campaign', ...args, NO_SHRINK, '--workers', '1', '--shard', shard, '--out', shard.slice(0, 1)], {
      cwd,
    });
  const finished = await Promise.all(shards.map(run));
  // Four runs may be too few to exercise every guarantee. The merge has them all.
  for (const { code } of finished) expect([0, 1, 2]).toContain(code);
  return runBuiltCli(['merge', '3', '1/campaign.jsonl', '2', '--out', 'whole', '--json'], { cwd });
}

describe('a campaign over three shards', () => {
  testCampaigns(runInShards, () => ['--workers', '1']);
});

test('a campaign that is killed at random moments and resumed reaches the same results', async () => {
  const kills = 3;
  const cwd = temporaryFolder();
  const args = [...CAMPAIGN, '--workers', '2'];
  const { hits, merged } = await survive({ args, cwd, random: new Random('kills') }, { kills, fullDisks: 0, cuts: 0 });
  expect(hits.kills).toHaveLength(kills);
  for (const folder of merged) expect(readResults(folder).lines).toEqual((await correct()).lines);
});

test('a torn last line is detected and dropped, and its run repeated', async () => {
  const cwd = temporaryFolder();
  const path = join(cwd, 'reports/campaign.jsonl');
  await runBuiltCli(['campaign', ...FAILING, NO_SHRINK], { cwd });
  truncateSync(path, readFileSync(path).length - 100);
  const { code, err } = await runBuiltCli(['campaign', '--resume', NO_SHRINK], { cwd });
  expect(code).toBe(1);
  expect(err).toContain('the last line of reports/campaign.jsonl was truncated; its run will be repeated.');
  expect(readResults(join(cwd, 'reports')).lines).toEqual((await failing()).lines);
});

test('an undetected canary: exit 255', async () => {
  // Counting in twos gives unique ids too, so no seed can reveal this variant.
  const model = readFileSync(new URL('../fixtures/tickets.ts', import.meta.url), 'utf8').replace('step: 0', 'step: 2');
  const cwd = writeProject({ 'model.ts': model });
  const few = ['model.ts', '--faults', 'none', '--seeds', '1..2', '--ops', '20'];
  const { code, err } = await runBuiltCli(['campaign', ...few, '--canary', 'stands-still'], { cwd });
  expect(err).toMatch(/the canary tickets\/stands-still under \S+ was not detected in 2 runs, so other failures/);
  expect(code).toBe(255);
});

test('a merge with a missing shard exits with 2, and can be resumed', async () => {
  const cwd = temporaryFolder();
  await runBuiltCli(['campaign', ...SETTING, '--shard', '1/2', '--out', 'half'], { cwd });
  const { code, err } = await runBuiltCli(['merge', 'half', '--out', 'whole'], { cwd });
  expect(code).toBe(2);
  expect(err).toContain('found results for only 6 of 12 runs.');
  expect((await runBuiltCli(['campaign', '--resume', '--out', 'whole'], { cwd })).code).toBe(0);
  expect(readResults(join(cwd, 'whole')).lines).toHaveLength(12);
});

test('a full disk stops a campaign with a clear error; results are kept, and it can be resumed', async () => {
  const cwd = temporaryFolder();
  const args = [BUILT_MAIN, 'campaign', ...FAILING, NO_SHRINK, '--workers', '2', '--out', 'whole']
    .map((word) => `'${word}'`)
    .join(' ');
  // In blocks of 1,024 bytes: the head of the file, some results, and a part of the next one.
  const limited = spawnSync('bash', ['-c', `ulimit -f 16; exec '${process.execPath}' ${args}`], {
    cwd,
    encoding: 'utf8',
  });
  expect(limited.status).toBe(254);
  expect(limited.stderr).toContain(
    'capcheck: whole/campaign.jsonl: cannot write a result: the file is too large. Earlier results are kept; free some space and continue with --resume.\n',
  );
  expect(readFileSync(join(cwd, 'whole/campaign.jsonl'))).toHaveLength(16 * 1024);
  const resumed = await runBuiltCli(['campaign', '--resume', NO_SHRINK, '--out', 'whole'], { cwd });
  expect(resumed.err).toContain('the last line of whole/campaign.jsonl was truncated; its run will be repeated.');
  expect(readResults(join(cwd, 'whole')).lines).toEqual((await failing()).lines);
});

test('a second campaign on the same results is rejected, and the first is not disturbed', async () => {
  const cwd = temporaryFolder();
  const args = ['dynamo', '--faults', 'everything', '--seeds', '1..64', '--ops', '60', '--workers', '1'];
  const first = startBuilt(['campaign', ...args], cwd);
  await first.says(' of 64 runs');
  // Stopped, it cannot finish before the second one has started.
  first.child.kill('SIGSTOP');
  const second = await runBuiltCli(['campaign', '--resume'], { cwd });
  first.child.kill('SIGCONT');
  expect(second.code).toBe(254);
  expect(second.err).toContain(`reports/campaign.jsonl: in use by process ${first.child.pid} on `);
  expect(await first.ended).toBe(0);
  expect(readResults(join(cwd, 'reports')).lines).toHaveLength(64);
  expect(existsSync(join(cwd, 'reports/campaign.jsonl.lock'))).toBe(false);
});

test('shards that overlap, and one that is given twice, count each run once', async () => {
  const cwd = temporaryFolder();
  for (const shard of ['1/2', '2/3', '2/2'])
    await runBuiltCli(['campaign', ...FAILING, NO_SHRINK, '--shard', shard, '--out', shard.replace('/', '-')], { cwd });
  const merged = await runBuiltCli(['merge', '1-2', '2-3', '2-2', '2-3', NO_SHRINK, '--out', 'whole'], { cwd });
  expect(merged.code).toBe(1);
  expect(readResults(join(cwd, 'whole')).lines).toEqual((await failing()).lines);
  await runBuiltCli(['campaign', ...SETTING, '--shard', '2/2', '--out', 'other'], { cwd });
  const mixed = await runBuiltCli(['merge', '1-2', 'other', '--out', 'mixed'], { cwd });
  expect([mixed.code, mixed.err]).toEqual([
    254,
    'capcheck: other/campaign.jsonl: it belongs to a different campaign than 1-2/campaign.jsonl.\n',
  ]);
  expect(existsSync(join(cwd, 'mixed/campaign.jsonl'))).toBe(false);
});
