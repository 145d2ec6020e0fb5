import { keepingViolation } from '../../../actions/keep-violation.ts';
import { loadFailureCase } from '../../../actions/run/load-failure.ts';
import { printable } from '../../../history/text/plain-text.ts';
import { caseCommand } from '../../../report/command-line.ts';
import { writeCasePage } from '../../../report/html/write-report.ts';
import { type Terminal, exitCodeOf } from '../../../report/terminal.ts';
import { causeFile } from '../../../search/cases/cause-file.ts';
import type { OpenedCase } from '../../../search/cases/recorded-case.ts';
import { UsageError } from '../../../support/errors.ts';
import { analysisOf } from '../checker/atomicity.ts';
import { findingAsMarkdown } from '../page/markdown.ts';

/**
 * Replaces `shrink` and `explain` for atomicity tests. Each cause already has a minimal case, so this just prints it as
 * a Markdown bug report. Returns the exit code.
 */
export async function showExperiments(opened: OpenedCase, terminal: Terminal): Promise<number> {
  const { system, path } = opened;
  const failure = await loadFailureCase(opened);
  const { run, result } = failure;
  const analysis = analysisOf(system.claim.guarantees, run.history);
  if (result.claimResult.verdict !== 'violated') throw new UsageError(`${path} does not violate any guarantee.`);
  if (!analysis?.causes.length)
    throw new UsageError(`${path} has no race to shrink or explain; "capcheck replay" shows how its server dies.`);
  const lines = analysis.causes.flatMap(([finding], i) => [
    ...findingAsMarkdown(finding!).split('\n'),
    `reproduce this one experiment: ${caseCommand(system, 'replay', causeFile(path, run.plan, i))}`,
    '',
  ]);
  const page = await keepingViolation(result.claimResult.verdict, terminal, () => writeCasePage(path, failure, system));
  terminal.out(`${lines.map(printable).join('\n')}\nreport: ${page ?? 'not written'}\n`);
  return exitCodeOf(result.claimResult.verdict);
}
