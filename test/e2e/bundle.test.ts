// The bundle is not the code that the other tests import: scripts/lowering.ts has rewritten it.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ALL_SYSTEMS } from '../../src/models/registry.ts';
import type work from '../../src/search/batch-worker.ts';
import { runBatch } from '../../src/search/run-batch.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const DIST = new URL('../../dist/', import.meta.url);

const { default: runBundled } = (await import(new URL('search/batch-worker.js', DIST).href)) as {
  default: typeof work;
};

test.each(ALL_SYSTEMS)('$name has the digests and verdicts of its sources', ({ name: system }) => {
  const common = { system, variant: null, preset: 'everything', pastContract: null, operations: 200 } as const;
  const requests = [1, 2].map((seed) => ({ ...common, seed }));
  const outcomes = runBatch(requests);
  expect(outcomes.filter((outcome) => 'broken' in outcome)).toEqual([]);
  expect(runBundled(requests)).toEqual(outcomes);
});

test('tasks in the bundle yield their waits directly', () => {
  const folder = new URL('bundle/', DIST);
  const code = readdirSync(folder)
    .map((name) => readFileSync(new URL(name, folder), 'utf8'))
    .join('');
  expect([code.includes('yield host.sleep('), code.includes('yield* host.sleep(')]).toEqual([true, false]);
});

test('the code version that the bundle knows is that of the installed code', async () => {
  const { codeVersion } = (await import(new URL('search/code-version.js', DIST).href)) as { codeVersion(): string };
  const { out } = await runBuiltCli(['run', 'synod', '--seed', '1', '--json'], { cwd: temporaryFolder() });
  expect(JSON.parse(out)).toMatchObject({ codeVersion: codeVersion() });
});
