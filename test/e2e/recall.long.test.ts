import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RecallDocument, reproducesInNewProcess } from '../../src/actions/recall/recall-document.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

// Node cannot run the sources.
const COMMAND = new URL('../../dist/cli/main.js', import.meta.url);

describe('capcheck recall --cases', () => {
  const cwd = temporaryFolder(afterAll);
  let document: RecallDocument;

  beforeAll(async () => {
    const effort = ['--ranges', '1', '--range-size', '50', '--ops', '60', '--clean', '1', '--no-black-box'];
    const { out } = await runBuiltCli(['recall', 'dynamo', ...effort, '--sample', '5', '--cases', 'kept', '--json'], {
      cwd,
    });
    document = JSON.parse(out) as RecallDocument;
  });

  test('saves the shrunk case of every variant, and each reproduces in a separate process', () => {
    const { variants, cases, verdict } = document;
    expect(verdict).toBe('found');
    expect(cases).toEqual({ folder: 'kept', kept: variants.length, irreproducible: [] });
  });

  test('a case that fails differently does not count as reproduced', async () => {
    const [entry] = document.variants;
    const [detection] = entry?.detections ?? [];
    if (entry === undefined || detection === undefined || detection.shrunk === null)
      throw new Error('nothing was shrunk');
    const path = join(cwd, 'kept', `dynamo-${entry.variant}-${detection.seed}.case.json`);
    const { signature } = detection.shrunk;
    await expect(reproducesInNewProcess(COMMAND, path, signature)).resolves.toBe(true);
    await expect(reproducesInNewProcess(COMMAND, path, { ...signature, kind: 'another-kind' })).resolves.toBe(false);
    await expect(reproducesInNewProcess(COMMAND, path, { ...signature, guarantee: 'convergence' })).resolves.toBe(
      false,
    );
  });

  test('a file that is not a case is an error', async () => {
    await expect(
      reproducesInNewProcess(COMMAND, join(cwd, 'missing.json'), { guarantee: 'convergence', kind: 'x' }),
    ).rejects.toThrow(/missing\.json.*254.*file not found/s);
  });

  test('is rejected with --no-shrink', async () => {
    const { code, err } = await runBuiltCli(['recall', 'dynamo', '--no-shrink', '--cases', 'kept'], { cwd });
    expect(code).toBe(254);
    expect(err).toContain('--cases saves shrunk cases');
  });
});
