import { test } from 'vitest';
import { describeSkipped } from '../../checkers/core/claims/claim-result.ts';
import { describeClientView } from '../../report/html/faults.ts';
import { pathOfTest, runTest, type TestOptions } from '../run/run-test.ts';

/**
 * Declares a Vitest test that runs a test file, like `capcheck run FILE` (or `capcheck live FILE` with `live`). It prints
 * its progress, has no time limit unless `maxTimeMillis` is set, and passes if every verdict matches its test's `expect` (default: `holds`). The failure message contains
 * the CLI output, with paths to the failure report and the case. Skipped faults and other caveats become annotations.
 *
 * @param source a URL, a path relative to the working directory, or the name of a bundled store
 *
 * @example
 * ```ts
 * import { testFile } from 'capcheck/vitest';
 *
 * testFile('./shop.ts', { seeds: [1, 50] });
 * ```
 */
export function testFile(source: string | URL, options: Omit<TestOptions, 'signal'> = {}): void {
  const { variant, live, seeds } = options;
  const details = [variant, live && 'live', seeds && `seeds ${seeds.join('..')}`].filter(Boolean);
  const [path, suffix] = [pathOfTest(source), details.map((detail) => `, ${detail}`).join('')];
  // Vitest shows the output of `console` only in blocks, each with a heading.
  const onProgress = (line: string): void => void process.stderr.write(`${path}${suffix}: ${line}\n`);
  test(`${path}${suffix}`, { timeout: 0 }, async ({ signal, annotate }) => {
    const { tests, results, text } = await runTest(source, { onProgress, ...options, signal });
    for (const { skippedFaults, caveats = [], errorsWithoutFaults = [] } of results)
      for (const note of [
        ...describeSkipped(skippedFaults),
        ...caveats,
        ...describeClientView({ errorsWithoutFaults }),
      ])
        await annotate(note, 'warning');
    for (const { name, notTested } of tests)
      if (notTested.length > 0) await annotate(`${name}: not tested: ${notTested.join(', ')}`, 'warning');
    const wrong = tests
      .filter(({ verdict, expected }) => verdict !== (expected ?? 'holds'))
      .map(
        ({ name, verdict, expected }) => `${name}: expected the verdict ${expected ?? 'holds'}, but it is ${verdict}`,
      );
    if (wrong.length > 0 || tests.length === 0) throw new Error([...wrong, text].join('\n'));
  });
}
