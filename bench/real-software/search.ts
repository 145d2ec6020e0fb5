import type { ShrinkDocument } from '../../src/cli/commands/shrink.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { runCapcheck } from '../support/run-capcheck.ts';
import type { Entry } from './entries.ts';
import type { Installation } from './install.ts';

export const SEARCH_SECONDS = 120;
const SHRINK_SECONDS = 240;

export interface Result {
  /** `untested` if a run was broken, or if some guarantee was decided in no run. */
  readonly verdict: 'violated' | 'holds' | 'untested';
  readonly runs: number;
  /** The time of the whole command, which starts the stores, and repeats and reports a failure. Absent if unknown. */
  readonly cpuSeconds?: number;
  readonly guarantee?: string;
  readonly shrunk?: { readonly faults: number; readonly operations: number };
}

/**
 * Runs seeds from 1 on under the default faults, until a violation or the end of the budget, and may shrink the violation.
 *
 * @param capcheck the absolute path of a built checkout
 * @throws Error with capcheck's message if it cannot run the test
 */
export async function search(
  entry: Entry,
  installation: Installation,
  capcheck: string,
  shrinks: boolean,
): Promise<Result> {
  const command = async (args: readonly string[], maxSeconds: number): Promise<[unknown, number]> => {
    const { document, cpuSeconds } = await runCapcheck(capcheck, args, { ...installation, maxSeconds });
    return [document, Math.ceil(cpuSeconds)];
  };

  const variant = entry.variant === undefined ? [] : ['--variant', entry.variant];
  const flags = [...variant, '--seeds', '1..100000', '--bail', '--no-shrink', '--out', '../reports'];
  const [document, cpuSeconds] = await command(['run', entry.test, ...flags], SEARCH_SECONDS);
  const { runs, failures, broken, results } = document as RunDocument;
  const cost = { runs: runs.finished, cpuSeconds };
  const [failure] = failures;
  if (failure === undefined) {
    // The budget interrupts the command, so its own verdict is always unknown.
    const guarantees = results.flatMap((result) => result.guarantees);
    for (const guarantee of guarantees) console.log(`  ${guarantee.name}: ${JSON.stringify(guarantee.runs)}`);
    if (broken.length > 0) console.log(`  broken: ${JSON.stringify(broken[0])}`);
    // Recovery is vacuous for a workload without final operations.
    const own = guarantees.filter(({ name }) => name !== 'recovery');
    const isTested =
      own.length > 0 && own.every((guarantee) => guarantee.verdict !== 'vacuous' && guarantee.runs.holds > 0);
    return { verdict: isTested && broken.length === 0 ? 'holds' : 'untested', ...cost };
  }

  console.log(`  seed ${failure.seed}: ${failure.message}`);
  if (!shrinks) return { verdict: 'violated', ...cost, guarantee: failure.guarantee };
  const [shrunk] = await command(['shrink', failure.caseFile!, '--module', entry.test], SHRINK_SECONDS);
  const { after, scenario, caseFile } = shrunk as ShrinkDocument;
  console.log([...scenario, caseFile].map((line) => `  ${line}`).join('\n'));
  const { faults, operations } = after;
  return { verdict: 'violated', ...cost, guarantee: failure.guarantee, shrunk: { faults, operations } };
}
