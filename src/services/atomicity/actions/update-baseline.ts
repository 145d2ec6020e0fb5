import { relative } from 'node:path';
import { finish, type Finished } from '../../../actions/run/finish.ts';
import type { Score } from '../../../checkers/core/claims/scorecard.ts';
import { systemNamed } from '../../../definition/systems/look-up.ts';
import { countOf } from '../../../history/text/plain-text.ts';
import { listCauses } from '../../../report/reporters/console.ts';
import type { ChosenReporter } from '../../../report/reporters/run-reporters.ts';
import { notesOf } from '../../../report/reporters/text/scorecard.ts';
import { EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../../../report/terminal.ts';
import { NO_UNEXPECTED_EXIT } from '../../definition/servers/no-unexpected-exit.ts';
import { writeBaseline } from '../baseline-file.ts';
import type { TestAnalysis } from '../checker/analysis.ts';
import { analysisOf } from '../checker/atomicity.ts';
import { byFinding, extendBaseline, nextBaseline } from '../checker/baseline.ts';
import { describeGaps, whyNothingTested } from '../checker/gaps.ts';
import { analysisNotes } from '../checker/notes.ts';

/**
 * Like `finish`, but adds an atomicity test's findings to its baseline, and lists them instead of failing. If the run
 * tested too little, the baseline is left unchanged. A run that was stopped early adds what it has found.
 */
export async function updateBaseline(
  finished: Finished,
  reporters: readonly ChosenReporter[],
  terminal: Terminal,
): ReturnType<typeof finish> {
  const run = finished.lastRun?.run;
  const analysis = run && analysisOf(systemNamed(finished.systems, run.plan.system).claim.guarantees, run.history);
  const hasDied = finished.lastRun?.result.claimResult.guarantees.some(({ name }) => name === NO_UNEXPECTED_EXIT);
  const { ended } = finished;
  const isPartial = (ended === 'interrupted' || ended === 'time-limit') && (analysis?.causes.length ?? 0) > 0;
  const lacksSecrets = run?.realVerdicts && 'its findings depend on secrets; set "secrets: false" for the update';
  const problem = hasDied ? 'a server died' : (lacksSecrets ?? (analysis && whyUnusable(analysis, isPartial)));
  if (analysis?.baseline === undefined || problem !== undefined || (ended !== 'complete' && !isPartial)) {
    const { summary, code } = await finish(finished, reporters, terminal);
    terminal.err(`capcheck: the baseline was not updated: ${problem ?? 'the experiments did not finish'}.\n`);
    return { summary, code: hasDied ? code : Math.max(code, exitCodeOf('unknown')) };
  }
  const baseline = (isPartial ? extendBaseline : nextBaseline)(analysis, analysis.baseline);
  writeBaseline(baseline);
  const others = reporters.filter(({ name, file }) => name !== 'console' || file !== undefined);
  const { summary } = await finish(finished, others, terminal);
  if (others.length < reporters.length) {
    const notes = summary.systems.flatMap(({ score }) => notesAfterUpdate(score, analysis));
    const report = `report: ${summary.lastRun?.page ?? 'not written'}\n`;
    terminal.out([...listCauses(summary.failures), ...notes, report].join('\n'));
  }
  const [before, after] = [byFinding(analysis.baseline.entries), byFinding(baseline.entries)];
  const kept = [...after.keys()].filter((name) => before.has(name)).length;
  const changes = `${after.size - kept} new, ${before.size - kept} removed`;
  const advice = baseline.entries.some(({ partial }) => partial)
    ? 'It is partial, since a run was stopped early. To complete it, run --update-baseline on the whole test.'
    : 'Commit this file.';
  terminal.err(
    `baseline: ${relative('.', baseline.file)} accepts ${countOf(after.size, 'finding')} (${changes}). ${advice}\n`,
  );
  return { summary, code: ended === 'interrupted' ? EXIT_INTERRUPTED : exitCodeOf(isPartial ? 'unknown' : 'holds') };
}

function whyUnusable(analysis: TestAnalysis, isPartial: boolean): string | undefined {
  if (!isPartial) return describeGaps(analysis)[0] ?? whyNothingTested(analysis);
  return describeGaps({ ...analysis, copies: analysis.copies.filter(({ limits }) => limits !== undefined) })[0];
}

/** The result's notes, except for those about the baseline that has just been replaced. */
function notesAfterUpdate(score: Score, analysis: TestAnalysis): readonly string[] {
  const { baseline: _, ...withoutBaseline } = analysis;
  const lasting = analysisNotes(withoutBaseline);
  const stale = analysisNotes(analysis).filter((note) => !lasting.includes(note));
  return notesOf({ ...score, caveats: (score.caveats ?? []).filter((note) => !stale.includes(note)) });
}
