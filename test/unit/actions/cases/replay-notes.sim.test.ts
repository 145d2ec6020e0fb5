// What the console and the page say about the same run.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { between, textOf } from '../../../helpers/report/html.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

async function perform(...argv: readonly string[]) {
  const { code, out } = await runCliHere(...argv, '--out', temporaryFolder());
  const page = readFileSync(/^report: (.*)$/m.exec(out)![1]!, 'utf8');
  return { code, out, page: textOf(page), headline: textOf(between(page, '<h1', '</h1>')) };
}

test.each([
  ['misses its AP choice', ['dynamo', '--faults', 'chaos-monkey', '--seed', '1'], 0],
  ['misses its CP choice', ['spanner', '--faults', 'none', '--seed', '1'], 0],
])('the headline of a run that %s says what it does not test', async (_, argv, exitCode) => {
  const { code, headline } = await perform('replay', ...argv);
  expect(code).toBe(exitCode);
  expect(headline).toMatch(/^No violation in \d+ operations, but they do not test the [AC]P choice/);
});

test('the headline of a run that tests everything says so', async () => {
  const { code, headline } = await perform('replay', 'dynamo', '--faults', 'split-brain', '--seed', '3');
  expect([code, headline]).toEqual([0, expect.stringMatching(/all \d+ guarantees hold/)]);
});

test.each([['run', '--no-shrink', '--workers', '1'], ['replay']])(
  '%s says that a server stayed down, and so does the page',
  async (command, ...flags) => {
    const failing = ['dynamo', '--variant', 'hash-per-process', '--seed', '1', '--ops', '20', ...flags];
    const { out, page } = await perform(command, ...failing, '--faults', 'crash,permanent');
    for (const text of [out, page]) expect(text).toMatch(/n\d stayed down until the end of the run/);
    expect((await perform(command, ...failing, '--faults', 'crash,lasting')).page).not.toContain('stayed down');
  },
);

test('the case of a fixed bug gets no advice on how to search', async () => {
  const stored = JSON.parse(readFileSync('histories/dynamo/last-writer-wins.case.json', 'utf8'));
  const fixed = join(temporaryFolder(), 'fixed.json');
  writeFileSync(fixed, JSON.stringify({ ...stored, plan: { ...stored.plan, variant: null } }));
  const { code, out } = await perform('replay', fixed);
  expect([code, out]).toEqual([0, expect.stringContaining('not tested: the AP choice, total-availability')]);
  expect(out).not.toMatch(/more seeds|--guarantee/);
});
