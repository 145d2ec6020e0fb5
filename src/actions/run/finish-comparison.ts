import { join } from 'node:path';
import { systemNamed } from '../../definition/systems/look-up.ts';
import { countOf, listText } from '../../history/text/plain-text.ts';
import { compareDesigns, type ComparedDesign, type DesignComparison } from '../../report/compare-designs.ts';
import { designsPage } from '../../report/html/overview/designs-page.tsx';
import { casePageName, designsPageName } from '../../report/html/page-names.ts';
import type { ChosenReporter } from '../../report/reporters/run-reporters.ts';
import { formatTable, stackTitles, wrapLine } from '../../report/reporters/text/table.ts';
import { paintVerdict } from '../../report/reporters/text/words.ts';
import type { Terminal } from '../../report/terminal.ts';
import { writeOwnFile } from '../../support/own-files.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { keepingViolation } from '../keep-violation.ts';
import { finish, type Finished } from './finish.ts';

/** Like `finish`, for a campaign of several designs. On the console, one table replaces their scorecards. */
export async function finishComparison(
  finished: Finished,
  reporters: readonly ChosenReporter[],
  terminal: Terminal,
): ReturnType<typeof finish> {
  const { systems, results, directory } = finished;
  const onConsole = reporters.find(({ name, file }) => name === 'console' && file === undefined);
  const others = reporters.filter((reporter) => reporter !== onConsole || reporter.isVerbose);
  const { summary, code } = await finish(finished, others, terminal);
  if (summary.systems.length === 0) return { summary, code };

  const runs = [...results.outcomes()].flatMap((outcome) => ('result' in outcome ? outcome.result : []));
  // A campaign leaves its pages to `capcheck report`.
  const failures = summary.failures.map((one) => (summary.report === null ? { ...one, hasPage: false as const } : one));
  const comparison = compareDesigns(systemNamed(systems, summary.systems[0]!.system), { ...summary, failures }, runs);
  const page = await keepingViolation(summary.verdict, terminal, () => {
    const path = join(directory!, designsPageName(comparison));
    prepareDirectory(directory!);
    writeOwnFile(path, 'page', designsPage(comparison));
    return path;
  });
  const lines = [
    ...formatComparison(comparison, terminal.columns),
    ...comparison.designs.flatMap((design) => describeViolations(design, directory!)),
    '',
    `comparison: ${page ?? 'not written'}`,
  ];
  if (onConsole !== undefined) terminal.out(`${lines.join('\n')}\n`);
  return { summary, code };
}

function formatComparison(
  { method, designs, measures, notes }: DesignComparison,
  columns = Infinity,
): readonly string[] {
  const rows = designs.map(({ label, score }, row) => [
    label,
    ...measures.map(({ readings }) => readings[row]?.text ?? '-'),
    paintVerdict(score.standing),
  ]);
  const head = stackTitles(['design', ...measures.map(({ title }) => title), 'verdict']);
  return [method, '', ...formatTable([...head, ...rows]), '', ...notes.flatMap((note) => wrapLine(note, columns, 0))];
}

/** What a design breaks, with one example. */
function describeViolations({ label, violated, failures }: ComparedDesign, pages: string): readonly string[] {
  const shown = failures.find(({ shrunk, headline }) => shrunk && headline) ?? failures[0];
  if (shown === undefined) return [];
  const counts = violated.map(({ name, runs }) => `${name} in ${countOf(runs.violated, 'run')}`);
  return [
    '',
    `${label} violated ${listText(counts)}:`,
    `  ${shown.headline ?? shown.message}`,
    ...(shown.hasPage === false ? [] : [`  report: ${join(pages, casePageName(shown.fastest))}`]),
    `  reproduce: ${shown.reproduce}`,
  ];
}
