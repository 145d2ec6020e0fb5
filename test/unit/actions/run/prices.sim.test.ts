import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { finish } from '../../../../src/actions/run/finish.ts';
import { performRuns } from '../../../../src/actions/run/perform-runs.ts';
import type { System } from '../../../../src/definition/systems/system.ts';
import { composeHead } from '../../../../src/search/campaign/compose-head.ts';
import { underLongPartition } from '../../../../src/search/campaign/long-partition.ts';
import { MemoryResults } from '../../../../src/search/campaign/memory-results.ts';
import { readCaseFile } from '../../../../src/search/cases/case-file.ts';
import { systemNamed } from '../../../helpers/bundled.ts';
import { gossipStore, quorumStore } from '../../../helpers/cap-designs.ts';
import { deadLinksIn } from '../../../helpers/report/dead-links.ts';
import { between, everyMatch, rowsOf, textOf } from '../../../helpers/report/html.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const CALM = { system: 'dynamo', variant: null, preset: 'none', outsideFaultModel: null, operations: 200 };

/** Runs a system that is not bundled, with a report. Returns the exit code and the cells of its row. */
async function report(system: System, out: string, isPartitioned: boolean, last = 5) {
  const catalogue = { systems: [system], defaults: [system], variants: new Map(), modules: [] };
  const calm = { ...CALM, system: system.name };
  const settings = isPartitioned ? underLongPartition(system, calm) : [calm];
  const results = new MemoryResults(composeHead(catalogue, settings, { first: 1, last }));
  const ignore = () => undefined;
  const { signal } = new AbortController();
  const terminal = { out: ignore, err: ignore, annotate: ignore, isInteractive: false, signal };
  const { code } = await finish(await performRuns(catalogue, results, { out, workers: 1 }, terminal), [], terminal);
  const index = readFileSync(join(out, 'index.html'), 'utf8');
  const [[, , answers, linearizability, ...others] = []] = rowsOf(between(index, '<tbody', '</tbody>'));
  return { code, index, answers, linearizability, others };
}

test.each([
  ['CP', quorumStore({}), 'refusal', 'answers'],
  ['AP', gossipStore({}), 'stale-reads', 'linearizability'],
] as const)('%s gets a shrunk case and a page of its price from the claim alone', async (cap, system, price, cell) => {
  const out = temporaryFolder();
  const row = await report(system, out, true);
  expect(row.code).toBe(0);
  expect(row[cell]).toMatch(/^given up .*\(see an example\)$/);
  expect(row.others).not.toContain('');
  expect(row.index).toContain('No guarantee was violated in 5 runs');

  const { plan, expected } = readCaseFile(join(out, 'cases', `design+${price}.json`));
  expect(expected?.kind).toMatch(/-in-partition$/);
  expect(plan.faults.map(({ kind }) => kind)).toEqual(['partition']);
  expect(plan.operations.length).toBeLessThanOrEqual(3);
  const page = /href="([^"]*)">given up/.exec(row.index)![1]!;
  const html = readFileSync(join(out, page), 'utf8');
  expect(textOf(between(html, '<header', '</header>'))).toMatch(
    new RegExp(`the price of ${cap} design chooses .*, and pays .* This is not a bug`),
  );
  expect(textOf(html)).not.toMatch(/violat/);
  expect(deadLinksIn(out)).toEqual([]);
});

test.each([
  [20, false],
  [100, true],
])('whether %d runs of real code pay for an example: %s', async (runs, isSaved) => {
  const model = gossipStore({});
  const runner = { ...model.runner, capabilities: { ...model.runner.capabilities, isFast: false } };
  const out = temporaryFolder();
  await report({ ...model, runner }, out, true, runs);
  expect(existsSync(join(out, 'cases', 'design+stale-reads.json'))).toBe(isSaved);
});

test('a price that no run has paid is not seen, and has no page', async () => {
  const out = temporaryFolder();
  expect((await report(quorumStore({}), out, false)).answers).toMatch(/^not seen/);
  expect(readdirSync(out).filter((name) => name.startsWith('case'))).toEqual([]);
});

test('replaying or shrinking a price exits with 0, and no command makes it a failure', async () => {
  const out = temporaryFolder();
  const [{ scenario } = {}] = underLongPartition(systemNamed('dynamo'), CALM);
  await runCliHere(
    'run',
    'dynamo',
    '--scenario',
    JSON.stringify(scenario),
    '--seeds',
    '1..3',
    '--workers',
    '1',
    '--out',
    out,
  );
  const replayed = await runCliHere('replay', join(out, 'cases/dynamo+stale-reads.json'), '--out', out);
  expect(replayed).toMatchObject({ code: 0, out: expect.stringContaining('This is no failure') });
  expect(replayed.out).not.toContain('violated');
  const shrunk = await runCliHere(
    'shrink',
    join(out, 'cases/dynamo+stale-reads.json'),
    '--max-runs',
    '5',
    '--workers',
    '1',
  );
  expect(shrunk.code).toBe(0);
  expect((await runCliHere('report', out)).code).toBe(0);
  const index = readFileSync(join(out, 'index.html'), 'utf8');
  expect(index).toContain('No guarantee was violated in 3 runs');
  expect(index).toContain('(see an example)');
  expect(rowsOf(between(index, '<tbody', '</tbody>'))).toHaveLength(1);
});

test('the pages of a folder link to each other after runs of other systems, a comparison and an experiment', async () => {
  const out = temporaryFolder();
  const run = (line: string) => runCliHere('run', ...line.split(' '), '--workers', '1', '--out', out);
  const read = (page: string): string => readFileSync(join(out, page), 'utf8');
  await run('dynamo --faults long-partition --seeds 1..2');
  await run('dynamo --set readQuorum=1,2 --faults none --ops 20 --seeds 1..2');
  await run('spanner --experiment commit-wait --seeds 1..1');
  for (const [system, page] of [
    ['dynamo', 'designs-dynamo-readquorum.html'],
    ['spanner', 'experiment-spanner-commit-wait.html'],
  ] as const) {
    expect(between(read('index.html'), 'id="comparisons"', '</section>')).toContain(`href="${page}"`);
    expect(between(read(page), '<header', '</header>')).toContain('href="index.html"');
    const [own] = everyMatch(read(page), new RegExp(`href="(system-${system}[^"]*)"`, 'g'));
    expect(read(own!)).toContain(`href="${page}"`);
  }
  // A page is written from the stored outline if its system is not among those that ran.
  rmSync(join(out, 'system-dynamo.html'));
  await run('synod --faults none --ops 5 --seeds 1..1');
  expect(read('system-dynamo.html')).toContain('Run the system again');
  expect(deadLinksIn(out)).toEqual([]);
});

test('a price is not something to search for', async () => {
  expect(await runCliHere('run', 'dynamo+stale-reads')).toMatchObject({ code: 254 });
});
