import { join } from 'node:path';
import { describeSettings } from '../../definition/systems/designs.ts';
import type { DesignExperiment } from '../../definition/systems/experiments.ts';
import { canRerun, systemNamed } from '../../definition/systems/look-up.ts';
import { compareDesigns, type ComparedDesign } from '../../report/comparison/compare-designs.ts';
import { describeViolations, formatComparison, formatExperiment } from '../../report/comparison/comparison-text.ts';
import { type JudgedExperiment, judgeExperiment } from '../../report/comparison/judge-experiment.ts';
import { caseViewOf } from '../../report/html/case/case-view.ts';
import { comparisonPage } from '../../report/html/overview/comparison-page.tsx';
import { experimentPage, type PlottedRun } from '../../report/html/overview/experiment-page.tsx';
import { pageText } from '../../report/html/page-html.ts';
import { comparisonPageName, designsPageName } from '../../report/html/page-names.ts';
import { type ChosenReporter, runReporters } from '../../report/reporters/run-reporters.ts';
import { wrapLine } from '../../report/reporters/text/table.ts';
import { exitCodeOf, type Terminal } from '../../report/terminal.ts';
import { sidesOf } from '../../search/campaign/experiment-sides.ts';
import type { CampaignSummary } from '../../search/campaign/summary.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { runPlan } from '../../search/plans/run-plan.ts';
import { subjectKey } from '../../search/plans/setting.ts';
import { writeOwnFile } from '../../support/own-files.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { keepingViolation } from '../keep-violation.ts';
import { addToOverview } from '../overview/update-overview.ts';
import { finish, type Finished } from './finish.ts';

/** Like `finish`, for a campaign of several designs. On the console, one table replaces their scorecards. */
export async function finishComparison(
  finished: Finished,
  reporters: readonly ChosenReporter[],
  terminal: Terminal,
): ReturnType<typeof finish> {
  const { systems, directory } = finished;
  const { summary, code } = await finish({ ...finished, isSearch: false }, [], terminal);
  const designs = [...designsOf(finished, summary).values()];
  if (designs.length === 0) return { summary, code };
  const { name, claim } = systemNamed(systems, summary.systems[0]!.design.system);
  const comparison = compareDesigns(name, designs, claim.tradeoffs);
  const page = await writePage(
    finished,
    summary,
    designsPageName(comparison),
    (hasIndex) => pageText(comparisonPage(comparison, hasIndex)),
    terminal,
  );
  const lines = [
    ...formatComparison(comparison, reporters[0]!.isVerbose, terminal.columns ?? Infinity),
    ...designs.flatMap((design) => describeViolations(design, directory!)),
    '',
    `comparison: ${page ?? 'not written'}`,
  ];
  runReporters(summary, systems, reporters, terminal, { lines, comparison });
  return { summary, code };
}

/** Like `finish`, but the exit code says whether the result is the expected one. */
export async function finishExperiment(
  experiment: DesignExperiment,
  finished: Finished,
  reporters: readonly ChosenReporter[],
  terminal: Terminal,
): ReturnType<typeof finish> {
  const { systems, directory } = finished;
  const { summary, code } = await finish({ ...finished, isSearch: false }, [], terminal);
  const found = designsOf(finished, summary);
  if (found.size === 0) return { summary, code };
  const system = systemNamed(systems, summary.systems[0]!.design.system);
  const planned = sidesOf(system, experiment);
  const sides = planned.map((side) => ({ ...side, runs: found.get(subjectKey(side.subject))?.runs ?? [] }));
  const judged = judgeExperiment(experiment, sides, summary.incomplete);
  const designs = [...found].map(([key, design]) => {
    const [side, twin] = planned.filter(({ subject }) => subjectKey(subject) === key);
    return { ...design, label: twin === undefined ? side!.label : system.name };
  });
  const comparison = compareDesigns(system.name, designs, system.claim.tradeoffs);
  const render = async (hasIndex: boolean): Promise<string> => {
    const plotted = typeof experiment.faults === 'string' ? [] : await plot(finished, designs);
    return pageText(experimentPage(judged, comparison, plotted, hasIndex));
  };
  const name = comparisonPageName('experiment', system.name, experiment.name);
  const page = await writePage(finished, summary, name, render, terminal);
  const columns = terminal.columns ?? Infinity;
  const hasLatency = experiment.predictions.some((one) => 'measure' in one && /^p\d/.test(one.measure));
  const method = [comparison.method, (hasLatency && designs[0]!.score.delays) || []].flat().join(' ');
  const lines = [
    ...formatExperiment(judged, columns),
    '',
    ...(reporters[0]!.isVerbose ? formatComparison(comparison, true, columns) : wrapLine(method, columns, 0)),
    ...designs.flatMap((design) => describeViolations(design, directory!)),
    '',
    `experiment: ${page ?? 'not written'}`,
  ];
  runReporters(summary, systems, reporters, terminal, { lines, comparison, experiment: judged });
  const hasRun = summary.broken.length === 0 && summary.ended !== 'interrupted';
  return { summary, code: hasRun ? exitCodeOfExperiment(judged) : code };
}

function exitCodeOfExperiment({ result, expected }: JudgedExperiment): number {
  if (result === 'inconclusive') return exitCodeOf('unknown');
  return exitCodeOf(result === expected ? 'holds' : 'violated');
}

/** The designs that have run, by their `subjectKey`. */
function designsOf({ results }: Finished, summary: CampaignSummary): ReadonlyMap<string, ComparedDesign> {
  const all = [...results.outcomes()].flatMap((outcome) => ('result' in outcome ? outcome.result : []));
  const runs = Map.groupBy(all, subjectKey);
  // A campaign leaves its pages to `capcheck report`.
  const kept = summary.failures.map((one) => (summary.report === null ? { ...one, hasPage: false as const } : one));
  const failures = Map.groupBy(kept, ({ signature }) => subjectKey(signature));
  const hasVariants = summary.systems.some(({ variant }) => variant !== null);
  return new Map(
    summary.systems.map((one) => {
      const { design, variant, score, outsideClaim } = one;
      const key = subjectKey(one);
      const label = [...describeSettings(design), ...(hasVariants ? [`variant=${variant ?? 'none'}`] : [])].join(' ');
      return [key, { label, score, outsideClaim, runs: runs.get(key) ?? [], failures: failures.get(key) ?? [] }];
    }),
  );
}

/** Repeats one seed for all designs, to plot its history: the first in which one of them fails, if there is one. */
async function plot(
  { systems, results }: Finished,
  designs: readonly ComparedDesign[],
): Promise<readonly PlottedRun[]> {
  const all = designs.flatMap(({ runs }) => runs);
  const { seed } = all.find(({ claimResult }) => claimResult.verdict === 'violated') ?? all[0]!;
  const plotted: PlottedRun[] = [];
  for (const { label, runs } of designs) {
    const setting = results.head.settings.find((one) => subjectKey(one) === subjectKey(runs[0] ?? one))!;
    const system = systemNamed(systems, setting.system);
    if (runs.length === 0 || !canRerun(system)) return [];
    const checked = await runPlan(system, drawPlan(system, { ...setting, seed }));
    plotted.push({ label, seed, view: caseViewOf({ ...checked, caseFile: '' }, system) });
  }
  return plotted;
}

/** Writes the page, and links it from the overview, if the command has written one. */
function writePage(
  { directory, systems }: Finished,
  { verdict, report, systems: scores }: CampaignSummary,
  name: string,
  render: (hasIndex: boolean) => string | Promise<string>,
  terminal: Terminal,
): Promise<string | null> {
  return keepingViolation(verdict, terminal, async () => {
    const path = join(directory!, name);
    prepareDirectory(directory!);
    writeOwnFile(path, 'page', await render(report !== null));
    const names = scores.flatMap(({ system, design }) => [system, design.system]);
    const compared = systems.filter((system) => names.includes(system.name));
    if (report !== null) await addToOverview(path, compared, terminal);
    return path;
  });
}
