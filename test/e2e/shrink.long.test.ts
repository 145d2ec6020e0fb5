import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ReplayDocument } from '../../src/actions/cases/replay.ts';
import type { ShrinkDocument } from '../../src/actions/cases/shrink.ts';
import type { CaseFile } from '../../src/search/cases/case-file.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const CASE = 'reports/cases/spanner-no-read-locks-none-4.json';
const EXPLAINED = fileURLToPath(new URL('../../histories/spanner/no-commit-wait.case.json', import.meta.url));
const SHRUNK = 'reports/cases/spanner-no-read-locks-none-4.shrunk.json';

/** The first anomaly of strict serializability in the text of a case file. */
function kindIn(text: string): string {
  const { guarantees } = JSON.parse(text) as Required<CaseFile>;
  return guarantees.find(({ name }) => name === 'strict-serializability')!.anomalies[0]!.kind;
}

describe('capcheck shrink', () => {
  const cwd = temporaryFolder(afterAll);
  let document: ShrinkDocument;
  let shrunkText: string;

  beforeAll(async () => {
    await runBuiltCli(['run', '--no-shrink', 'spanner', '--variant', 'no-read-locks', '--seed', '4'], { cwd });
    const { out } = await runBuiltCli(['shrink', CASE, '--json', '--workers', '2'], { cwd });
    document = JSON.parse(out) as ShrinkDocument;
    shrunkText = readFileSync(join(cwd, SHRUNK), 'utf8');
  });

  test('leaves a case, a scenario and a history of a few operations', () => {
    expect(document).toMatchObject({
      verdict: 'violated',
      format: 'capcheck-shrunk/1',
      signature: { guarantee: 'strict-serializability', kind: kindIn(readFileSync(join(cwd, CASE), 'utf8')) },
      end: 'minimal',
      caseFile: SHRUNK,
      reproduce: `npx capcheck replay ${SHRUNK}`,
    });
    expect(document.before.operations).toBeGreaterThan(200);
    expect(document.after.operations).toBeLessThanOrEqual(4);
    expect(document.after.faults).toBe(0);
    expect(readFileSync(join(cwd, document.scenarioFile), 'utf8')).toBe(`${document.scenario.join('\n')}\n`);
    expect(readFileSync(join(cwd, document.historyFile), 'utf8').split('\n').length).toBeGreaterThan(4);
    expect(existsSync(join(cwd, SHRUNK.replace('.json', '.journal')))).toBe(false);
  });

  test('which replays identically and fails the same way in a fresh process', async () => {
    const { code, out } = await runBuiltCli(['replay', SHRUNK, '--json'], { cwd });
    expect(code).toBe(1);
    const { isSameRun, results } = JSON.parse(out) as ReplayDocument;
    expect(isSameRun).toBe(true);
    const broken = results[0]?.guarantees.find(({ name }) => name === 'strict-serializability');
    expect(broken?.verdict).toBe('violated');
    const { shrunk } = JSON.parse(shrunkText) as Required<CaseFile>;
    expect(shrunk.after).toEqual(document.after);
    expect(kindIn(shrunkText)).toBe(document.signature.kind);
  });

  test('keeps the best case when interrupted, and resumes to the same result', async () => {
    const { code, err } = await runBuiltCli(['shrink', CASE, '--case', 'again.json', '--workers', '1'], {
      cwd,
      onError: (text, interrupt) => {
        // Later lines of progress come only if shrinking lasts for seconds.
        if (text.includes('1 run: ')) interrupt();
      },
    });
    expect(code).toBe(130);
    expect(err).toContain('run the same command to resume');
    const kept = JSON.parse(readFileSync(join(cwd, 'again.json'), 'utf8')) as Required<CaseFile>;
    expect(kept.shrunk?.end).toBe('interrupted');
    expect(existsSync(join(cwd, 'again.journal'))).toBe(true);
    const { code: finished } = await runBuiltCli(['shrink', CASE, '--case', 'again.json', '--workers', '1'], { cwd });
    expect(finished).toBe(1);
    expect(readFileSync(join(cwd, 'again.json'), 'utf8')).toBe(shrunkText);
  });

  test('a case that passes, or fails differently, is invalid input', async () => {
    const { code, err } = await runBuiltCli(['shrink', CASE, '--guarantee', 'lease-disjointness'], { cwd });
    expect([code, err]).toEqual([254, `capcheck: ${CASE} violates other guarantees, but not lease-disjointness.\n`]);
    const system = await runBuiltCli(['shrink', 'spanner'], { cwd });
    expect([system.code, system.err]).toEqual([
      254,
      'capcheck: spanner is a system; expected a case file, which `capcheck run spanner` writes for each failure.\n',
    ]);
  });
});

test('Ctrl-C ends an explanation at once and leaves nothing', async () => {
  const cwd = temporaryFolder();
  const { code } = await runBuiltCli(['explain', EXPLAINED, '--futures', '1000', '--explanation', 'why.json'], {
    cwd,
    onError: (text, interrupt) => {
      if (text.includes('100 runs')) interrupt();
    },
  });
  expect(code).toBeNull();
  expect(readdirSync(cwd)).toEqual([]);
});
