// `replay` and `shrink` with a runner whose runs cannot be repeated.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { ShrinkDocument } from '../../../../src/actions/cases/shrink.ts';
import type { Plan } from '../../../../src/definition/plan.ts';
import { readCaseFile } from '../../../../src/search/cases/case-file.ts';
import { runAndSave } from '../../../../src/search/cases/saved-run.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { exportSystem, fakeLiveSystem, type FakeServer, FORGETFUL } from '../../../helpers/live/fake-runner.ts';
import { startCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

/** Two faults of each kind. */
const CHANGES = { timeLimitMillis: 19_000, faults: ['crash', 'pause', 'reset'] } as const;

/** Saves a failing run, and gives its case to a command. `onStart` gets the number of each attempt, from 1. */
async function withCase(
  [command, ...flags]: readonly [string, ...string[]],
  server: FakeServer,
  onStart?: (attempt: number, interrupt: () => void) => unknown,
) {
  const directory = temporaryFolder();
  const failing = fakeLiveSystem(FORGETFUL, CHANGES);
  const { result } = await runAndSave(failing, drawPlan(failing, { seed: 1, preset: 'default' }), { directory });
  let attempts = 0;
  const count = (): void => {
    attempts++;
    onStart?.(attempts, running.interrupt);
  };
  const file = exportSystem(fakeLiveSystem({ ...server, onStart: count }, CHANGES));
  const running = startCliHere(
    command,
    join(result.directory!, 'case.json'),
    '--module',
    file,
    '--out',
    directory,
    ...flags,
  );
  const ended = await running.ended;
  const folder = join(directory, 'attempts', 'tally');
  const verdicts = readdirSync(folder).map((name) => readCaseFile(join(folder, name, 'case.json')).verdict);
  return { ...ended, attempts, verdicts, shrunkCase: join(result.directory!, 'case.shrunk.json') };
}

describe('replay', () => {
  test('repeats a plan after a failure too, and keeps each failure', async () => {
    let attempt = 0;
    const replayed = await withCase(['replay'], { forgets: () => attempt !== 2 }, (number) => (attempt = number));
    expect(replayed).toMatchObject({ code: 1, verdicts: ['violated', 'holds', 'violated'] });
    expect(replayed.out).toContain('2 of 3 attempts violated a guarantee.');
  });

  test('passes if no attempt fails', async () => {
    expect(await withCase(['replay', '--attempts=2'], {})).toMatchObject({ code: 0, attempts: 2 });
  });

  test('does not pass if it is interrupted', async () => {
    const replayed = await withCase(['replay'], {}, (attempt, interrupt) => attempt === 2 && interrupt());
    expect(replayed).toMatchObject({ code: 130, verdicts: ['holds', 'unknown'] });
  });
});

describe('shrink', () => {
  const SHRINK = ['shrink', '--attempts=2', '--json'] as const;
  const planIn = (caseFile: string): Plan => readCaseFile(caseFile).plan;

  test('keeps the faults that the failure needs, removes the idle time, and keeps only one passing run', async () => {
    const { code, out, verdicts, shrunkCase } = await withCase(SHRINK, {
      forgets: ({ kind }, { faults }) => kind === 'crash' && faults.some((other) => other.kind === 'pause'),
    });
    const { end, page, historyFile } = JSON.parse(out) as ShrinkDocument;
    const { faults, durationMicros } = planIn(shrunkCase);
    expect([code, end, existsSync(page!), existsSync(historyFile)]).toEqual([1, 'minimal', true, true]);
    expect(faults.map(({ kind }) => kind).sort()).toEqual(['crash', 'pause']);
    expect(faults.map(({ atMicros }) => atMicros)).toEqual([1_000_000, 4_000_000]);
    expect(durationMicros).toBe(7_000_000);
    expect(verdicts.filter((verdict) => verdict !== 'violated')).toHaveLength(1);
  });

  test('finds the one fault of a failure that shows only in every second run', async () => {
    let attempt = 0;
    const server: FakeServer = { forgets: ({ id }) => id === 4 && attempt % 2 === 0 };
    const { shrunkCase, err } = await withCase(SHRINK, server, (number) => (attempt = number));
    expect(planIn(shrunkCase).faults).toMatchObject([{ id: 4 }]);
    expect(err).toMatch(/attempt 1 of 2: holds\n[^]*attempt 2 of 2: violated\n/);
  });

  test('writes nothing for a case that no longer fails', async () => {
    const { shrunkCase, ...shrunk } = await withCase(SHRINK, {});
    expect(shrunk).toMatchObject({ code: 2, attempts: 2, err: expect.stringContaining('did not violate') });
    expect(existsSync(shrunkCase)).toBe(false);
  });

  test('at its limit, saves the smallest plan that has failed', async () => {
    const { out, shrunkCase } = await withCase([...SHRINK, '--max-runs=1'], { forgets: () => true });
    expect(JSON.parse(out)).toMatchObject({ end: 'budget', verdict: 'violated' });
    expect(planIn(shrunkCase).faults).toHaveLength(3);
  });

  test('at an interruption, saves the smallest plan that has failed', async () => {
    const { code, shrunkCase } = await withCase(SHRINK, { forgets: () => true }, (n, stop) => n === 3 && stop());
    expect(code).toBe(130);
    expect(readCaseFile(shrunkCase)).toMatchObject({ verdict: 'violated', plan: { faults: { length: 3 } } });
  });
});

test.each(['replay', 'shrink'])('%s takes a test that cannot start for an error, not a pass', async (command) => {
  const { code, err } = await withCase([command], { startError: 'api exited' });
  expect(code).toBe(254);
  expect(err).toMatch(/api exited\nlogs: .*attempts/);
});
