import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { readCaseFile } from '../../../../src/search/cases/case-file.ts';
import { readSavedRun, runAndSave } from '../../../../src/search/cases/saved-run.ts';
import type { CheckedRun } from '../../../../src/search/plans/check-run.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { fakeLiveSystem, type FakeServer, FORGETFUL } from '../../../helpers/live/fake-runner.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

function run(server: FakeServer, directory = temporaryFolder(), timeLimitMillis = 7_000): Promise<CheckedRun> {
  const system = fakeLiveSystem(server, { timeLimitMillis });
  return runAndSave(system, drawPlan(system, { seed: 1, preset: 'default' }), { directory });
}

test('a saved run has the same result when it is read again', async () => {
  const server: FakeServer = { ...FORGETFUL, ending: { type: 'not-recovered', host: 'api', message: 'corrupt state' } };
  const saved = await run(server);
  const { directory, ...result } = saved.result;
  const read = await readSavedRun(fakeLiveSystem(), join(directory!, 'case.json'), saved.run.plan);
  expect(read.result).toEqual(result);
  expect(read.run.output).toEqual(saved.run.output);
});

test('a violation counts although the run did not finish', async () => {
  const { result } = await run({ ...FORGETFUL, ending: { type: 'failed', message: 'the clients died' } });
  expect(result.claimResult).toMatchObject({
    guarantees: [{ verdict: { verdict: 'violated' } }, { name: 'recovery', verdict: { verdict: 'unknown' } }],
    caveats: ['the clients died'],
  });
});

test('a violation shows that the faults had an effect, so the other guarantees are not vacuous', async () => {
  const { result } = await run({ ...FORGETFUL, errorOf: () => undefined });
  expect(result.claimResult.guarantees.map(({ verdict }) => verdict.verdict)).toEqual(['violated', 'holds']);
});

test('later runs never overwrite a failure, and only the last pass is kept', async () => {
  const directory = temporaryFolder();
  const history = join((await run(FORGETFUL, directory)).result.directory!, 'history.jsonl');
  const before = readFileSync(history, 'utf8');
  for (const server of [{}, FORGETFUL, {}]) await run(server, directory, 8_000);
  expect(readdirSync(join(directory, 'tally')).sort()).toEqual(['seed-1', 'seed-1.3', 'seed-1.4']);
  expect(readFileSync(history, 'utf8')).toBe(before);
});

test('concurrent runs that hold keep their files', async () => {
  const directory = temporaryFolder();
  await Promise.all([run({}, directory), run({}, directory)]);
  expect(readdirSync(join(directory, 'tally')).sort()).toEqual(['seed-1', 'seed-1.2']);
});

test('the plan is on disk before the servers start', async () => {
  let seed: number | undefined;
  await run({ onStart: (_, directory) => (seed = readCaseFile(join(directory, 'case.json')).plan.seed) });
  expect(seed).toBe(1);
});

test('a run goes to a temporary folder if its own cannot be written to', async () => {
  const [own, spare] = [temporaryFolder(), temporaryFolder()];
  const server: FakeServer = { ...FORGETFUL, onStart: (_, directory) => mkdirSync(join(directory, 'history.jsonl')) };
  vi.stubEnv('TMPDIR', spare);
  const { directory = '' } = (await run(server, own).finally(() => vi.unstubAllEnvs())).result;
  expect(directory).toContain(spare);
  for (const file of ['case.json', 'history.jsonl', 'logs/api.log'])
    expect(existsSync(join(directory, file)), file).toBe(true);
});
