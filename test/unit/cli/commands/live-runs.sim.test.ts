// Searches with a runner whose runs cannot be repeated.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import type { Guarantee } from '../../../../src/checkers/core/guarantee.ts';
import type { RunDocument } from '../../../../src/report/reporters/json.ts';
import { readCaseFile } from '../../../../src/search/cases/case-file.ts';
import type { TestDefinition } from '../../../../src/services/definition/tests/test-definition.ts';
import { exportSystem, fakeLiveSystem, type FakeServer, FORGETFUL } from '../../../helpers/live/fake-runner.ts';
import { runCliHere, startCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

type Changes = Partial<TestDefinition>;

/** Starts `capcheck live`. `read` returns a file of its reports. */
function start(server: FakeServer, changes: Changes = {}, ...flags: readonly string[]) {
  const [file, folder] = [exportSystem(fakeLiveSystem(server, changes)), temporaryFolder()];
  const files = ['json', 'junit', 'github'].map((name) => `--reporter=${name}=${join(folder, name)}`);
  const { ended, interrupt } = startCliHere('live', file, '--out', folder, '--reporter=console', ...files, ...flags);
  const read = (path: string): string => readFileSync(join(folder, path), 'utf8');
  const finished = ended.then((result) => {
    expect(existsSync(join(folder, 'json')), result.err).toBe(true);
    return { ...result, ...(JSON.parse(read('json')) as RunDocument), file, folder, read };
  });
  return { finished, interrupt };
}

const live = (...args: Parameters<typeof start>) => start(...args).finished;

const FIRST = 'runs/tally/seed-1';
const UNAFFECTED: FakeServer = { errorOf: () => undefined };

describe('a pass', () => {
  test('names the faults and the client errors, on the console and on the page', async () => {
    const { code, out, read } = await live({});
    expect(code).toBe(0);
    for (const text of [out, read(`${FIRST}/case.html`)]) {
      expect(text).toMatch(/injected (1 crash and 1 pause|1 pause and 1 crash)/i);
      // Two faults of two seconds, and a request every 50 ms.
      expect(text).toMatch(/client error, 80 ×: connection refused/i);
    }
  });

  test.each<[string, FakeServer, Changes, string]>([
    ['no write succeeds', { errorOf: (f) => (f === 'add' ? 'status 404' : undefined) }, {}, 'add never succeeded'],
    ['the faults have no effect', UNAFFECTED, {}, 'clients noticed no fault'],
    [
      'a clock fault accompanies a fault without effect',
      UNAFFECTED,
      { faults: ['partition', 'clock-offset'] },
      'clients noticed no fault',
    ],
    ['the run is too short for a fault', {}, { timeLimitMillis: 2_000 }, 'the time limit is too short'],
  ])('is vacuous if %s', async (_, server, changes, reason) => {
    const { verdict, code, out } = await live(server, changes);
    expect([verdict, code]).toEqual(['vacuous', 2]);
    expect(out).toContain(reason);
  });

  test.each<Changes>([{ faults: [] }, { faults: ['clock-offset'] }])(
    'needs no client error with the faults $faults',
    async (changes) => {
      expect((await live(UNAFFECTED, changes)).verdict).toBe('holds');
    },
  );

  test('names the faults that only the simulation has, and those that do not fit into the run', async () => {
    const { results, out, read } = await live(
      {},
      { faults: ['crash', 'pause', 'lying-fsync'], timeLimitMillis: 4_000 },
    );
    const { faultEffects, skippedFaults } = results[0]!;
    expect(skippedFaults).toEqual([
      { kind: faultEffects![0]!.kind === 'crash' ? 'pause' : 'crash', reason: expect.stringContaining('too short') },
      { kind: 'lying-fsync', reason: 'available only in the simulation' },
    ]);
    for (const text of [out, ...[`${FIRST}/case.html`, 'junit', 'github'].map(read)])
      expect(text).toContain('available only in the simulation');
  });
});

test.each([
  ['holds', FORGETFUL, true, 1],
  ['violated', {}, true, 2],
  ['violated', FORGETFUL, false, 1],
  ['holds', {}, false, 0],
] as const)('a verdict that differs from "expect" is pointed out: %#', async (expected, server, isUnexpected, exit) => {
  const { out, code } = await live(server, { expect: expected });
  expect(out.includes(`unexpected: the test expects "${expected}"`)).toBe(isUnexpected);
  expect(code).toBe(exit);
});

describe('evidence', () => {
  test.each<[FakeServer, string, number, string]>([
    [{ ending: { type: 'stopped' } }, 'unknown', 2, 'the run was stopped'],
    [{ ending: { type: 'failed', message: 'the clients died' } }, 'unknown', 254, 'the clients died'],
    [{ startError: 'api exited' }, 'unknown', 254, 'api exited'],
    [{ ending: { type: 'not-recovered', host: 'api', message: 'corrupt state' } }, 'violated', 1, 'corrupt state'],
  ])('is saved for %j', async (server, expected, exit, message) => {
    const { verdict, code, out, err, folder, read } = await live(server);
    expect([verdict, code]).toEqual([expected, exit]);
    expect(out + err).toContain(message);
    expect(out).toContain(`history and logs: ${join(folder, FIRST)}\n`);
    expect(out).toMatch(/^(last run's )?report: .*\.html$/m);
    expect(read(`${FIRST}/history.jsonl`).includes('"add"')).toBe(server.startError === undefined);
    expect(read(`${FIRST}/case.html`)).toMatch(/Server output.*listening/s);
    expect(readCaseFile(join(folder, FIRST, 'case.json')).plan.faults).toHaveLength(2);
  });

  test('a checker that throws gives unknown, and the page is written', async () => {
    const check = (): never => {
      throw new TypeError('no such field');
    };
    const broken: Guarantee = { name: 'mine', promise: '', evidence: 'black-box', anomalies: {}, check };
    const { verdict, read } = await live({}, { guarantees: [broken] });
    expect(verdict).toBe('unknown');
    expect(read(`${FIRST}/case.html`)).toContain('no such field');
  });

  test('the verdict is reported even if the run cannot be saved', async () => {
    const onStart: FakeServer['onStart'] = (_, directory) => {
      rmSync(directory, { recursive: true });
      vi.stubEnv('TMPDIR', join(directory, 'missing'));
    };
    const { code, out, err, file } = await live({ ...FORGETFUL, onStart });
    expect(code).toBe(1);
    expect(err).toContain('could not save the run');
    expect(out).toMatch(new RegExp(`^reproduce: npx capcheck replay .*--seed 1 .*${file}`, 'm'));
  });

  test('every failing run is saved, and the report is made from their files', async () => {
    const { failures, report, folder } = await live(FORGETFUL, {}, '--seeds=1..2', '--bail=2');
    const cases = [1, 2].map((seed) => join(folder, `runs/tally/seed-${seed}/case.json`));
    expect(cases.map((caseFile) => readCaseFile(caseFile).verdict)).toEqual(['violated', 'violated']);
    expect(cases).toContain(failures[0]!.caseFile);
    expect(existsSync(report!)).toBe(true);
  });
});

describe('seeds', () => {
  test('run until the first violation', async () => {
    const { runs, failures, folder, file } = await live({ forgets: (_, { seed }) => seed >= 3 }, {}, '--seeds=1..10');
    const caseOf = (seed: number): string => join(folder, `runs/tally/seed-${seed}/case.json`);
    expect(runs.finished).toBe(3);
    expect([1, 2, 3].map((seed) => existsSync(caseOf(seed)))).toEqual([false, true, true]);
    expect(failures[0]!.reproduce).toBe(`npx capcheck replay ${caseOf(3)} --module ${file}`);
  });

  test('of a run without a verdict can be replayed with the printed command', async () => {
    const { err, folder } = await live({ startError: 'api exited' });
    const argv = /^reproduce: npx capcheck (.*)$/m.exec(err)![1]!.split(' ');
    expect((await runCliHere(...argv, '--out', folder)).err).toContain('capcheck: api exited');
  });

  test('of a command are not resumed, since its code may have changed', async () => {
    let runs = 0;
    const file = exportSystem(fakeLiveSystem({ onStart: () => runs++ }));
    const argv = ['campaign', file, '--live', '--seeds=1..2', '--resume', '--out', temporaryFolder()];
    expect(await runCliHere(...argv)).toMatchObject({ code: 0 });
    expect((await runCliHere(...argv)).err).toContain('whose programs may have changed');
    expect(runs).toBe(2);
  });

  test('stop at a test that cannot start', async () => {
    expect((await live({ startError: 'api exited' }, {}, '--seeds=1..10', '--bail=5')).runs.finished).toBe(1);
  });

  test('stop at an interruption, and the run in progress is not a pass', async () => {
    const { finished, interrupt } = start({ onStart: ({ seed }) => seed === 2 && interrupt() }, {}, '--seeds=1..10');
    const { code, interrupted, verdict, results } = await finished;
    expect([code, interrupted, verdict]).toEqual([130, true, 'unknown']);
    expect(results[0]!.guarantees[0]!.runs).toMatchObject({ holds: 1, unknown: 1 });
  });
});

test('a long run stops at its first violation, and the console shows the times of the history', async () => {
  const { verdict, results, err } = await live(FORGETFUL, { timeLimitMillis: 3_600_000, faults: ['crash'] });
  expect(verdict).toBe('violated');
  expect(results[0]!.faultEffects).toMatchObject([{ count: 1 }]);
  expect(err).toMatch(/^ +1\.000 s .*api/m);
  expect(err).toMatch(/^ +3\.050 s +\S+ is violated; stopping$/m);
});

test('JUnit and GitHub report a violation with its case file', async () => {
  const { failures, read } = await live({ forgets: (_, { seed }) => seed === 2 }, {}, '--seeds=1..5');
  const { caseFile, reproduce } = failures[0]!;
  expect(read('junit')).toMatch(/<testsuite name="tally.* failures="1"/);
  expect(read('junit')).toContain(`reproduce: ${reproduce}`);
  expect(read('github')).toContain(`::error file=${caseFile},title=tally`);
  expect(read('github')).toContain('violated: 2 of 5 runs done');
});
