// The part of a system's page that is measured: its profile, and the results of its experiments.
import { judgeScore } from '../../src/checkers/core/claims/judge.ts';
import { scoreRuns } from '../../src/checkers/core/claims/scorecard.ts';
import { summarizeClaim } from '../../src/checkers/core/claims/summary.ts';
import type { DesignExperiment } from '../../src/definition/systems/experiments.ts';
import { systemNamed } from '../../src/definition/systems/look-up.ts';
import type { System } from '../../src/definition/systems/system.ts';
import type { ExperimentSide, JudgedExperiment } from '../../src/report/comparison/judge-experiment.ts';
import { SITUATION_TITLES } from '../../src/report/measures.ts';
import { keptText, profileTableOf } from '../../src/report/profile-table.ts';
import { chooseSettings } from '../../src/search/campaign/choose-settings.ts';
import { settingsOfExperiment } from '../../src/search/campaign/experiment-settings.ts';
import { EXPERIMENT_RUNS, sidesOf } from '../../src/search/campaign/experiment-sides.ts';
import { drawPlan } from '../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../src/search/plans/run-plan.ts';
import type { RunResult } from '../../src/search/plans/run-result.ts';
import { type Setting, subjectKey } from '../../src/search/plans/setting.ts';

const START = '<!-- Written by `npm run measure`. -->';
const END = '<!-- End of the measurements. -->';

function catalogueOf(system: System): Parameters<typeof chooseSettings>[0] {
  return { systems: [system], defaults: [system], variants: new Map(), modules: [] };
}

function perform(system: System, settings: readonly Setting[], firstSeed: number, runs: number): readonly RunResult[] {
  return settings.flatMap((setting) => {
    const design = systemNamed([system], setting.system);
    const run = (seed: number): RunResult => simulatePlan(design, drawPlan(design, { ...setting, seed })).result;
    return Array.from({ length: runs }, (_, i) => run(firstSeed + i));
  });
}

/** The runs of `capcheck run --experiment`, in this thread and without pages. */
export function performExperiment(
  system: System,
  experiment: DesignExperiment,
  firstSeed: number,
): readonly ExperimentSide[] {
  const settings = settingsOfExperiment(catalogueOf(system), system, experiment);
  const runs = Map.groupBy(perform(system, settings, firstSeed, experiment.runs ?? EXPERIMENT_RUNS), subjectKey);
  return sidesOf(system, experiment).map((side) => ({ ...side, runs: runs.get(subjectKey(side.subject))! }));
}

/** From the faults of a comparison, which give each situation enough requests. */
export function profileTable(system: System): string {
  const settings = ['none', 'long-partition', 'everything'].flatMap((faults) =>
    chooseSettings(catalogueOf(system), [system.name], { faults }),
  );
  const score = scoreRuns(perform(system, settings, 1, EXPERIMENT_RUNS));
  const summary = summarizeClaim(system.claim, score, judgeScore(system.claim, score, { isNarrowed: true }));
  const { columns, rows } = profileTableOf(summary);
  const titles = columns.map(({ situation, measure }, i) =>
    situation === columns[i - 1]?.situation ? measure : `${SITUATION_TITLES[situation]}: ${measure}`,
  );
  return table(
    ['operation', 'CAP', ...titles, 'verdict'],
    rows.map((row) => [
      `\`${row.name}\``,
      row.cap ?? '–',
      ...row.cells.map((cell) => cell?.text ?? '–'),
      keptText(row),
    ]),
  );
}

/** An experiment's entry on the page. */
export function experimentEntry({ name, statement, result, findings }: JudgedExperiment): string {
  return `- \`${name}\`: "${statement}" **${result[0]!.toUpperCase()}${result.slice(1)}.** ${findings.map(({ text }) => text).join(' ')}`;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '-'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** Replaces the measurements of a page, or adds them at its end. */
export function withMeasurements(page: string, { name }: System, profile: string, entries: readonly string[]): string {
  const block = [
    START,
    '## Profile',
    `Simulated, [as for all systems](README.md#profiles-and-experiments).`,
    profile,
    '## Experiments',
    `Run one with \`npx capcheck run ${name} --experiment NAME\`.`,
    entries.join('\n'),
    END,
  ].join('\n\n');
  const [before, after] = page.includes(START) ? [page.split(START)[0]!, page.split(END)[1]!] : [`${page}\n`, '\n'];
  return before + block + after;
}
