// `capcheck run SYSTEM --experiment NAME`, without threads and files.
import { summarizeRuns } from '../../src/checkers/core/claims/summary.ts';
import { DEFAULT_OPERATIONS } from '../../src/definition/plan.ts';
import { type DesignExperiment, faultsNameOf } from '../../src/definition/systems/experiments.ts';
import { findNamed, incidentsOf, systemNamed, whyUncovered } from '../../src/definition/systems/look-up.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { type ComparedDesign, compareDesigns } from '../../src/report/comparison/compare-designs.ts';
import { judgeExperiment } from '../../src/report/comparison/judge-experiment.ts';
import { caseViewOf } from '../../src/report/html/case/case-view.ts';
import { experimentPage, type PlottedRun } from '../../src/report/html/overview/experiment-page.tsx';
import { isViolated } from '../../src/report/html/report-view.ts';
import { EXPERIMENT_RUNS, sidesOf } from '../../src/search/campaign/experiment-sides.ts';
import { LONG_PARTITION, underLongPartition } from '../../src/search/campaign/long-partition.ts';
import { drawPlan } from '../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../src/search/plans/run-plan.ts';
import { type Setting, subjectKey } from '../../src/search/plans/setting.ts';
import type { ExperimentRequest } from '../link.ts';
import type { ExperimentOutcome, JobProgress } from '../messages.ts';
import { htmlOf } from './page.ts';

interface TriedDesign extends ComparedDesign {
  readonly system: System;
  readonly setting: Setting;
}

/** @throws UnknownNameError for an unknown system or experiment */
export async function conductExperiment(
  systems: readonly System[],
  request: ExperimentRequest,
  report: (progress: JobProgress) => void,
): Promise<ExperimentOutcome> {
  const base = findNamed('system', systems, request.system);
  const experiment = findNamed(`${base.name} experiment`, base.experiments ?? [], request.experiment);
  const seeds = Array.from({ length: experiment.runs ?? EXPERIMENT_RUNS }, (_, i) => i + 1);
  const sides = sidesOf(base, experiment);
  // Sides that differ only in their requests share their runs.
  const groups = [...Map.groupBy(sides, ({ subject }) => subjectKey(subject)).values()];
  const total = groups.length * seeds.length;

  const designs = groups.map(([side, twin], i): TriedDesign => {
    const label = twin === undefined ? side!.label : base.name;
    const setting = { ...commonSetting(base, experiment), ...side!.subject };
    const system = systemNamed(systems, setting.system);
    const plans = seeds.map((seed) => drawPlan(system, { ...setting, seed }));
    const runs = plans.map((plan, done) => {
      report({ text: `Running seed ${plan.seed} of ${label}`, share: (i * seeds.length + done) / total });
      return simulatePlan(system, plan).result;
    });
    const outsideClaim = plans.map((plan) => whyUncovered(system, plan)).find(Boolean);
    return { system, setting, label, runs, score: summarizeRuns(system.claim, runs), outsideClaim, failures: [] };
  });
  const judged = judgeExperiment(
    experiment,
    sides.map((side) => ({ ...side, runs: designs[groups.findIndex((group) => group.includes(side))]!.runs })),
  );
  const comparison = compareDesigns(base.name, designs, base.claim.tradeoffs);
  const plotted = typeof experiment.faults === 'string' ? [] : plot(designs);
  return {
    result: judged.result,
    runs: total,
    violations: designs.flatMap(({ label, setting, runs }) => {
      const seed = runs.find(isViolated)?.seed;
      if (seed === undefined || setting.scenario !== undefined) return [];
      return { label, request: { ...setting, seed, removed: [], added: [] } };
    }),
    html: await htmlOf(experimentPage(judged, comparison, plotted, false)),
    name: `experiment-${base.name}-${experiment.name}`,
  };
}

/** What the designs of an experiment share. The command's `settingsOfFaults` also reads scenario files, and needs Node. */
export function commonSetting(system: System, experiment: DesignExperiment): Setting {
  const preset = faultsNameOf(experiment);
  const incident = incidentsOf(system).find(({ name }) => name === preset);
  const operations =
    experiment.operations ?? incident?.workload?.operations ?? system.defaults?.operations ?? DEFAULT_OPERATIONS;
  const setting = { system: system.name, variant: null, preset, outsideFaultModel: null, operations };
  return preset === LONG_PARTITION ? underLongPartition(system, setting)[0]! : setting;
}

/** One seed of all designs: the first in which one of them fails, if there is one. */
function plot(designs: readonly TriedDesign[]): readonly PlottedRun[] {
  const seed = designs.flatMap(({ runs }) => runs).find(isViolated)?.seed ?? 1;
  return designs.map(({ label, system, setting }) => {
    const checked = simulatePlan(system, drawPlan(system, { ...setting, seed }));
    return { label, seed, view: caseViewOf({ ...checked, caseFile: '' }, system) };
  });
}
