import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import type { Guarantee } from '../../../src/checkers/guarantee.ts';
import type { LiveSession } from '../../../src/live-search/attempt.ts';
import { LIVE_REPORTERS } from '../../../src/live-search/live-reporters.ts';
import type { LiveResult } from '../../../src/live-search/live-result.ts';
import { formatLiveResult } from '../../../src/live-search/live-text.ts';
import { repeatPlan, runSeeds } from '../../../src/live-search/run-plans.ts';
import type { Ending } from '../../../src/live/live-run.ts';
import { planLive, type PlanOptions } from '../../../src/live/plan-live.ts';
import { readLiveCase } from '../../../src/search/case-file.ts';
import { COUNTER_TEST, type FakeServer, fakeSession } from '../../helpers/live/fake-runner.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

const FORGETFUL: FakeServer = { forgets: ({ kind }) => kind === 'crash' };
/** One crash and one pause. */
const OPTIONS = { durationMillis: 7_000, faults: ['crash', 'pause'] } as const;

function run(session: LiveSession, options: Partial<PlanOptions> = {}, last = 1): Promise<LiveResult> {
  return runSeeds(session, { first: 1, last }, (seed) => planLive(session.test, { ...OPTIONS, ...options, seed }));
}

describe('a pass', () => {
  test('names the faults that were survived and the client errors, on the console and on the page', async () => {
    const result = await run(fakeSession());
    expect(result.verdict).toBe('holds');
    for (const text of [formatLiveResult(result), readFileSync(result.runs[0]!.page!, 'utf8')]) {
      expect(text).toMatch(/survived: (1 crash and 1 pause|1 pause and 1 crash)/i);
      // Two faults of two seconds, and a request every 50 ms.
      expect(text).toMatch(/client error, 80 ×: connection refused/i);
    }
  });

  test.each<[string, FakeServer, Partial<PlanOptions>, string]>([
    ['no write succeeds', { errorOf: (f) => (f === 'add' ? 'status 404' : undefined) }, {}, 'add never succeeded'],
    ['the faults have no effect', { errorOf: () => undefined }, {}, 'clients noticed no fault'],
    [
      'a clock fault accompanies a fault without effect',
      { errorOf: () => undefined },
      { faults: ['partition', 'clock-offset'] },
      'clients noticed no fault',
    ],
    ['the run is too short for a fault', {}, { durationMillis: 2_000 }, 'no fault was injected'],
  ])('is vacuous if %s', async (_, server, options, reason) => {
    const result = await run(fakeSession(server), options);
    expect(result.verdict).toBe('vacuous');
    expect(formatLiveResult(result)).toContain(reason);
    expect(formatLiveResult(result)).not.toContain('survived');
  });

  test.each([{ faults: [] }, { faults: ['clock-offset'] }] as const)(
    'needs no client error with the faults $faults',
    async ({ faults }) => {
      expect((await run(fakeSession({ errorOf: () => undefined }), { faults })).verdict).toBe('holds');
    },
  );
});

test('a violation shows that the faults had an effect, so the other guarantees are not vacuous', async () => {
  const { runs } = await run(fakeSession({ ...FORGETFUL, errorOf: () => undefined }));
  expect(runs[0]!.guarantees.map(({ verdict }) => verdict.verdict)).toEqual(['violated', 'holds']);
});

test.each([
  ['holds', FORGETFUL, true],
  ['violated', {}, true],
  ['violated', FORGETFUL, false],
  ['holds', {}, false],
] as const)('a verdict that differs from "expect" is pointed out: %#', async (expected, server, isUnexpected) => {
  const result = await run(fakeSession(server, { ...COUNTER_TEST, expect: expected }));
  expect(formatLiveResult(result).includes(`unexpected: the test expects "${expected}"`)).toBe(isUnexpected);
});

describe('evidence', () => {
  test.each<[Ending, string]>([
    [{ type: 'stopped' }, 'unknown'],
    [{ type: 'failed', message: 'the clients died' }, 'unknown'],
    [{ type: 'failed-to-start', message: 'api exited' }, 'unknown'],
    [{ type: 'not-recovered', host: 'api', message: 'corrupt state' }, 'violated'],
  ])('is saved after the ending %j', async (ending, verdict) => {
    const result = await run(fakeSession({ ending }));
    const { directory, page, caseFile } = result.runs[0]!;
    expect(result.verdict).toBe(verdict);
    expect(readFileSync(join(directory!, 'history.jsonl'), 'utf8').includes('"add"')).toBe(
      ending.type !== 'failed-to-start',
    );
    expect(readFileSync(page!, 'utf8')).toMatch(/Server output.*listening/s);
    expect(readLiveCase(caseFile!)?.plan.faults).toHaveLength(2);
    if ('message' in ending) expect(formatLiveResult(result)).toContain(ending.message);
  });

  test('a violation counts although the run did not finish', async () => {
    const { runs } = await run(fakeSession({ ...FORGETFUL, ending: { type: 'failed', message: 'the clients died' } }));
    expect(runs[0]!.guarantees).toMatchObject([
      { verdict: { verdict: 'violated' } },
      { name: 'recovery', verdict: { verdict: 'unknown' } },
    ]);
  });

  test('a checker that throws gives unknown, and the page is written', async () => {
    const check = (): never => {
      throw new TypeError('no such field');
    };
    const broken: Guarantee = { name: 'mine', promise: '', evidence: 'black-box', anomalies: {}, check };
    const result = await run(fakeSession({}, { ...COUNTER_TEST, guarantees: [broken] }));
    expect(result.verdict).toBe('unknown');
    expect(readFileSync(result.runs[0]!.page!, 'utf8')).toContain('no such field');
  });

  test('later runs never overwrite a failure, and only the last pass is kept', async () => {
    const failing = fakeSession(FORGETFUL);
    const passing = { ...fakeSession(), directory: failing.directory };
    const history = join((await run(failing)).runs[0]!.directory!, 'history.jsonl');
    const before = readFileSync(history, 'utf8');
    for (const session of [passing, failing, passing]) await run(session, { durationMillis: 8_000 });
    expect(readdirSync(failing.directory).sort()).toEqual(['seed-1', 'seed-1.3', 'seed-1.4']);
    expect(readFileSync(history, 'utf8')).toBe(before);
  });

  test('concurrent runs that hold keep their files', async () => {
    const session = fakeSession();
    const results = await Promise.all([run(session), run(session)]);
    expect(new Set(results.map(({ runs }) => runs[0]!.page).filter((page) => existsSync(page!))).size).toBe(2);
  });

  test('the plan is on disk before the servers start', async () => {
    let seed: number | undefined;
    await run(
      fakeSession({ onStart: (_, directory) => (seed = readLiveCase(join(directory, 'case.json'))?.plan.seed) }),
    );
    expect(seed).toBe(1);
  });

  test('goes to a temporary folder if its own cannot be written to', async () => {
    const spare = temporaryFolder();
    const session = fakeSession({
      ...FORGETFUL,
      onStart: (_, directory) => mkdirSync(join(directory, 'history.jsonl')),
    });
    vi.stubEnv('TMPDIR', spare);
    const { directory, page } = (await run(session).finally(() => vi.unstubAllEnvs())).runs[0]!;
    expect(directory).toContain(spare);
    for (const file of [page!, join(directory!, 'history.jsonl'), join(directory!, 'logs', 'api.log')])
      expect(existsSync(file), file).toBe(true);
  });

  test('the verdict is reported even if nothing can be written', async () => {
    const session = fakeSession({ ...FORGETFUL, onStart: (_, directory) => rmSync(directory, { recursive: true }) });
    vi.stubEnv('TMPDIR', join(session.directory, 'missing'));
    const result = await run(session).finally(() => vi.unstubAllEnvs());
    expect(result.runs).toMatchObject([{ verdict: 'violated', page: null }]);
    expect(formatLiveResult(result)).toContain('reproduce: npx capcheck live ./tally.ts --setting default --seed 1');
  });
});

describe('seeds', () => {
  test('run until the first violation', async () => {
    const { runs } = await run(fakeSession({ forgets: (_, { seed }) => seed >= 3 }), {}, 10);
    expect(runs.map(({ verdict }) => verdict)).toEqual(['holds', 'holds', 'violated']);
    expect(runs.map(({ page }) => page && existsSync(page))).toEqual([null, true, true]);
    expect(runs[2]!.reproduce).toBe(`npx capcheck replay ${runs[2]!.caseFile} --module ./tally.ts`);
  });

  test('stop at a test that cannot start', async () => {
    const { runs } = await run(fakeSession({ ending: { type: 'failed-to-start', message: '' } }), {}, 10);
    expect(runs).toHaveLength(1);
  });

  test('stop at an interruption, and the run in progress is not a pass', async () => {
    const controller = new AbortController();
    const session = fakeSession({ onStart: ({ seed }) => seed === 2 && controller.abort() });
    const result = await run({ ...session, signal: controller.signal }, {}, 10);
    expect(result).toMatchObject({ interrupted: true, runs: [{ verdict: 'holds' }, { verdict: 'unknown' }] });
  });
});

test('a long run stops at its first violation, and the console shows the times of the history', async () => {
  const lines: string[] = [];
  const session = { ...fakeSession(FORGETFUL), onProgress: (line: string) => lines.push(line.trim()) };
  const result = await run(session, { durationMillis: 3_600_000, faults: ['crash'] });
  expect(result.runs).toMatchObject([{ verdict: 'violated', ending: { type: 'stopped' }, faults: [{ count: 1 }] }]);
  expect(lines).toContainEqual(expect.stringMatching(/^1\.000 s .*api/));
  expect(lines).toContainEqual(expect.stringMatching(/^3\.050 s +\S+ is violated; stopping$/));
});

test('a plan is repeated after a failure too, and each failure is kept', async () => {
  let attempts = 0;
  const session = fakeSession({ onStart: () => attempts++, forgets: () => attempts !== 2 });
  const { runs } = await repeatPlan(session, planLive(COUNTER_TEST, { ...OPTIONS, seed: 1 }), 3);
  expect(runs.map(({ verdict }) => verdict)).toEqual(['violated', 'holds', 'violated']);
  expect(runs[0]!.directory).not.toBe(runs[2]!.directory);
});

test('JUnit and GitHub report a violation with its case file', async () => {
  const result = await run(fakeSession({ forgets: (_, { seed }) => seed === 2 }), {}, 5);
  const { caseFile, reproduce } = result.runs[1]!;
  const junit = LIVE_REPORTERS.junit(result);
  expect(junit).toContain('<testsuite name="tally under live faults" tests="2" failures="1" errors="0"');
  expect(junit).toContain(`reproduce: ${reproduce}`);
  expect(LIVE_REPORTERS.github(result)).toContain(`::error file=${caseFile},title=tally under live faults`);
  expect(LIVE_REPORTERS.github(result)).toContain('violated: 2 of 5 runs done');
});
