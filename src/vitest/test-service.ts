import { relative } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { test } from 'vitest';
import { describeVerdict } from '../claims/assert-holds.ts';
import { describeSkipped } from '../claims/claim-result.ts';
import { describeUnexpected } from '../claims/expected-verdict.ts';
import { type ScoredRun, scoreRuns } from '../claims/scorecard.ts';
import { noteLines } from '../reporters/text/scorecard.ts';
import { loadCatalog } from '../search/catalog.ts';
import { drawPlan } from '../search/draw-plan.ts';
import { runPlan } from '../search/run-plan.ts';
import { withSkippedFaults } from '../search/skipped-faults.ts';
import { shellWord } from '../text/plain-text.ts';

/** Options of `testService`. */
export interface TestServiceOptions {
  /** First and last seed, inclusive. Default: 1 to 30. */
  readonly seeds?: readonly [first: number, last: number];
}

/**
 * Declares a test without a timeout that runs a test file, as `capcheck run FILE` does. It fails at the first
 * violation, with the command that saves a case and a page, and also if no run tested anything. If the file has
 * `expect: 'violated'`, it passes at the first violation instead, and fails without one.
 *
 * @param file a URL, or a path from the working directory
 */
export function testService(file: string | URL, { seeds = [1, 30] }: TestServiceOptions = {}): void {
  const path = relative('.', typeof file === 'string' ? file : fileURLToPath(file));
  test(`${path}, seeds ${seeds.join('..')}`, { timeout: 0 }, async ({ annotate }) => {
    for (const caveat of await checkService(path, seeds)) await annotate(caveat, 'warning');
  });
}

/** Returns the caveats of a pass. */
async function checkService(path: string, [first, last]: readonly [number, number]): Promise<readonly string[]> {
  const [system] = (await loadCatalog([path])).systems;
  system!.tryOut?.();
  const runs: ScoredRun[] = [];
  for (let seed = first; seed <= last; seed++) {
    // A run blocks the thread, and vitest's own messages time out if they wait for too many.
    await setImmediate();
    const { result } = withSkippedFaults(system!, runPlan(system!, drawPlan(system!, { ...system!.defaults, seed })));
    const violated = result.claimResult.guarantees.find(({ verdict }) => verdict.verdict === 'violated');
    if (violated !== undefined && system!.expectedVerdict === 'violated') return [];
    if (violated !== undefined)
      throw new Error(
        [
          `seed ${seed}: ${violated.name} ${describeVerdict(violated.verdict)}`,
          ...noteLines(result.claimResult.caveats),
          `reproduce: npx capcheck run ${shellWord(path)} --seed ${seed}`,
        ].join('\n'),
      );
    runs.push(result);
  }
  const { verdict, guarantees, skippedFaults, caveats = [] } = scoreRuns(runs);
  const skipped = describeSkipped(skippedFaults);
  const unexpected = describeUnexpected(system!.expectedVerdict, verdict);
  if (verdict === 'holds' && unexpected === undefined) return [...skipped, ...caveats];
  const reasons = guarantees.flatMap(({ name, reason }) => (reason === undefined ? [] : [`${name}: ${reason}`]));
  throw new Error(
    [unexpected ?? `the verdict of ${runs.length} runs is ${verdict}`, ...reasons, ...skipped].join('\n  '),
  );
}
