import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { test } from 'vitest';
import { describeSkipped } from '../claims/claim-result.ts';
import { scoreOf } from '../live-search/live-result.ts';
import { formatLiveResult } from '../live-search/live-text.ts';
import { type LiveOptions, runLiveTest } from '../live-search/run-live-test.ts';
import { renderPaint } from '../reporters/text/paint.ts';

/**
 * Declares a test without a timeout that runs a test file against real processes, as `capcheck live FILE` does. It
 * passes if the verdict is the file's `expect`, by default `holds`. A failure names the page and the case file.
 *
 * @param source a URL, a path from the working directory, or the name of a bundled store
 */
export function testLive(source: string | URL, options: Omit<LiveOptions, 'signal'> = {}): void {
  const path = typeof source === 'string' ? source : `.${sep}${relative('.', fileURLToPath(source))}`;
  const { setting = 'default', seeds = [1, 1] } = options;
  test(`${path}, live, ${setting} setting, seeds ${seeds.join('..')}`, { timeout: 0 }, async ({ signal, annotate }) => {
    const result = await runLiveTest(path, { ...options, signal });
    const { verdict, expected } = result;
    for (const note of describeSkipped(scoreOf(result).skippedFaults)) await annotate(note, 'warning');
    if (verdict === (expected ?? 'holds')) return;
    const details = renderPaint(formatLiveResult(result), (plain) => plain);
    throw new Error(`expected the verdict ${expected ?? 'holds'}, but it is ${verdict}\n${details}`);
  });
}
