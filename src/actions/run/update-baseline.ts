import { relative } from 'node:path';
import { analysisOf } from '../../checkers/atomicity/atomicity.ts';
import { nextBaseline } from '../../checkers/atomicity/baseline.ts';
import { describeGaps, whyVacuous } from '../../checkers/atomicity/gaps.ts';
import type { System } from '../../definition/systems/system.ts';
import { writeBaseline } from '../../definition/tests/baseline-file.ts';
import type { History } from '../../history/history.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { exitCodeOf, type Terminal } from '../../report/terminal.ts';

/** Writes the baseline of an atomicity test after a run, unless that run has tested too little. Returns the exit code. */
export function updateBaseline(system: System, history: History, terminal: Terminal): number {
  const analysis = analysisOf(system.claim.guarantees, history);
  const problem = analysis && (describeGaps(analysis)[0] ?? whyVacuous(analysis));
  if (analysis?.baseline === undefined || problem !== undefined) {
    terminal.err(`capcheck: the baseline was not updated: ${problem ?? 'the experiments did not start'}.\n`);
    return exitCodeOf('unknown');
  }
  const { file, entries: old } = analysis.baseline;
  const entries = nextBaseline(analysis);
  writeBaseline(file, entries);
  const kept = entries.filter((entry) => old.includes(entry)).length;
  const changes = `${entries.length - kept} new, ${old.length - kept} removed`;
  terminal.err(
    `baseline: ${relative('.', file)} accepts ${countOf(entries.length, 'difference')} (${changes}). Check it in.\n`,
  );
  return exitCodeOf('holds');
}
