import { relative } from 'node:path';
import { analysisOf } from '../../checkers/atomicity/atomicity.ts';
import { byFinding, nextBaseline } from '../../checkers/atomicity/baseline.ts';
import { describeGaps, whyVacuous } from '../../checkers/atomicity/gaps.ts';
import { NO_UNEXPECTED_EXIT } from '../../definition/servers/no-unexpected-exit.ts';
import { systemNamed } from '../../definition/systems/look-up.ts';
import { writeBaseline } from '../../definition/tests/baseline-file.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { listCauses } from '../../report/reporters/console.ts';
import type { ChosenReporter } from '../../report/reporters/run-reporters.ts';
import { exitCodeOf, type Terminal } from '../../report/terminal.ts';
import { finish, type Finished } from './finish.ts';

/**
 * Like `finish`, but adds an atomicity test's findings to its baseline, and lists them instead of failing. If the run
 * tested too little, the baseline is left unchanged.
 */
export async function updateBaseline(
  finished: Finished,
  reporters: readonly ChosenReporter[],
  terminal: Terminal,
): ReturnType<typeof finish> {
  const run = finished.lastRun?.run;
  const analysis = run && analysisOf(systemNamed(finished.systems, run.plan.system).claim.guarantees, run.history);
  const hasDied = finished.lastRun?.result.claimResult.guarantees.some(({ name }) => name === NO_UNEXPECTED_EXIT);
  const problem = hasDied ? 'a server died' : analysis && (describeGaps(analysis)[0] ?? whyVacuous(analysis));
  if (analysis?.baseline === undefined || problem !== undefined || finished.ended !== 'complete') {
    const { summary, code } = await finish(finished, reporters, terminal);
    terminal.err(`capcheck: the baseline was not updated: ${problem ?? 'the experiments did not finish'}.\n`);
    return { summary, code: hasDied ? code : Math.max(code, exitCodeOf('unknown')) };
  }
  const baseline = nextBaseline(analysis, analysis.baseline);
  writeBaseline(baseline);
  const others = reporters.filter(({ name, file }) => name !== 'console' || file !== undefined);
  const { summary } = await finish(finished, others, terminal);
  if (others.length < reporters.length)
    terminal.out([...listCauses(summary.failures), `report: ${summary.lastRun?.page ?? 'not written'}\n`].join('\n'));
  const [before, after] = [byFinding(analysis.baseline.entries), byFinding(baseline.entries)];
  const kept = [...after.keys()].filter((name) => before.has(name)).length;
  const changes = `${after.size - kept} new, ${before.size - kept} removed`;
  terminal.err(
    `baseline: ${relative('.', baseline.file)} accepts ${countOf(after.size, 'finding')} (${changes}). Commit this file.\n`,
  );
  return { summary, code: exitCodeOf('holds') };
}
