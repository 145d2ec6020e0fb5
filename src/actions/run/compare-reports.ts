// `report --compare`: each system of two reports, compared like two designs.
import { join } from 'node:path';
import { partialScore, scoreRuns } from '../../checkers/core/claims/scorecard.ts';
import { summarizeClaim } from '../../checkers/core/claims/summary.ts';
import type { System } from '../../definition/systems/system.ts';
import { compareDesigns, type ComparedDesign } from '../../report/comparison/compare-designs.ts';
import { comparisonHeadline, comparisonPage } from '../../report/html/overview/comparison-page.tsx';
import { pageText } from '../../report/html/page-html.ts';
import { comparisonPageName } from '../../report/html/page-names.ts';
import type { OtherRuns } from '../../report/html/report-view.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import { faultsName, subjectKey } from '../../search/plans/setting.ts';
import { writeOwnFile } from '../../support/own-files.ts';
import { judgeRow, type Searches } from '../overview/rows.ts';

/** Writes a page for each system or variant that both reports have run under the same faults. */
export function compareReports(
  directory: string,
  systems: readonly System[],
  here: Searches,
  other: Searches & { readonly name: string },
): OtherRuns {
  const [own, others] = [here, other].map(({ results }) => new Set(results.map(settingOf))) as [
    Set<string>,
    Set<string>,
  ];
  const common = own.intersection(others);
  const commonRuns = ({ results }: Searches): Map<string, RunResult[]> =>
    Map.groupBy(
      results.filter((run) => common.has(settingOf(run))),
      subjectKey,
    );
  const earlier = commonRuns(other);
  const pages = [...commonRuns(here)].map(([key, runs]) => {
    const subject = subjectOf(runs[0]!);
    const designs = [
      designOf(other.name, systems, other, earlier.get(key)!),
      designOf('this report', systems, here, runs),
    ];
    const { tradeoffs } = judgeRow(systems, runs, { codeVersion: '' }).facts.claim;
    const comparison = compareDesigns(subject, designs, tradeoffs.length > 0 ? tradeoffs : designs[1]!.score.tradeoffs);
    const page = comparisonPageName('compared', subject);
    writeOwnFile(join(directory, page), 'page', pageText(comparisonPage(comparison, true)));
    return { subject, page, headline: comparisonHeadline(comparison) };
  });
  return { name: other.name, pages, onlyHere: [...own.difference(others)], onlyThere: [...others.difference(own)] };
}

/** The verdict covers only the runs that are compared, and is no better than their search was complete. */
function designOf(
  label: string,
  systems: readonly System[],
  { rows }: Searches,
  runs: readonly RunResult[],
): ComparedDesign {
  const stored = rows.find((row) => subjectKey(row) === subjectKey(runs[0]!));
  const row = judgeRow(systems, runs, stored ?? { codeVersion: '' });
  const score = summarizeClaim(row.facts.claim, partialScore(scoreRuns(runs), row.incomplete), row);
  return { label, runs, score, outsideClaim: row.outsideClaim, failures: [] };
}

/** Such as `store / last-writer-wins`. */
function subjectOf({ system, variant, outsideFaultModel }: RunResult): string {
  return [system, variant, outsideFaultModel && `outside the fault model: ${outsideFaultModel}`]
    .filter(Boolean)
    .join(' / ');
}

function settingOf(run: RunResult): string {
  return run.outsideFaultModel === null ? `${subjectOf(run)}, ${faultsName(run)}` : subjectOf(run);
}
