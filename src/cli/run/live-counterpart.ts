// A scenario that runs on real servers and on the reference system that models them.
import { join } from 'node:path';
import type { Plan } from '../../definition/plan.ts';
import type { System } from '../../definition/systems/system.ts';
import { parseDuration } from '../../nemesis/follow-script.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import type { Comparison } from '../../report/html/counterpart-page.tsx';
import {
  type ComparedGuarantee,
  countAnswers,
  counterpartPage,
  differencesOf,
} from '../../report/html/counterpart-page.tsx';
import { type Catalog, loadCatalog } from '../../runners/catalog.ts';
import { violationsOf } from '../../search/campaign/failure-groups.ts';
import type { CheckedRun } from '../../search/plans/check-run.ts';
import { drawPlan } from '../../search/plans/draw-plan.ts';
import { simulatePlan } from '../../search/plans/run-plan.ts';
import type { RunResult } from '../../search/plans/run-result.ts';
import type { ScenarioFile } from '../../search/plans/scenario-file.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import type { CommandInput } from '../command.ts';
import { readScenario } from '../options/plan-options.ts';
import type { Terminal } from '../output/terminal.ts';

const RUNS = 20;
const OPERATIONS = 1_000;
const DEFAULT_TIME_LIMIT = '25s';

/** The systems of a command, with the file of `--scenario`. */
export interface Loaded {
  readonly catalog: Catalog;
  readonly scenario: ScenarioFile | undefined;
  /** Prints the differences between a live run and its model. Returns the path of the page that shows both, if it was written. */
  readonly compare?: (checked: CheckedRun) => string | undefined;
}

/**
 * Loads the catalog and the scenario of a live run. If the scenario names a model, its times are stretched
 * until the model's faults span the whole run, since real timeouts are longer than simulated ones.
 *
 * @throws ScenarioError for an invalid file
 */
export async function loadWithCounterpart({ args, flags, load, bundled, terminal }: CommandInput): Promise<Loaded> {
  const catalog = await load();
  const { systems: models } = await loadCatalog([bundled.href]);
  const file = readScenario([...catalog.systems, ...models], flags);
  const model = models.find(({ name }) => name === file?.scenario.system);
  if (file === undefined || model === undefined) return { catalog, scenario: file };
  const variant = file.scenario.variant ?? model.liveVariants?.[flags.variant ?? args[0]?.split('/')[1] ?? ''] ?? null;
  const drawModelPlan = (seed: number): Plan => {
    const { scenario } = file;
    try {
      return drawPlan(model, { variant, scenario, operations: scenario.workload?.operations ?? OPERATIONS, seed });
    } catch (error) {
      throw file.locate(error);
    }
  };
  // A step that is impossible in the model must not wait until after the real run.
  drawModelPlan(1);
  const stretched = flags.timeLimit === undefined ? await load({ flags: { timeLimit: DEFAULT_TIME_LIMIT } }) : catalog;
  const factor = stretched.defaults[0]!.phases.healMicros / model.phases.healMicros;
  return {
    catalog: stretched,
    scenario: file.with(stretch(file.scenario, factor)),
    compare: (checked) => {
      if (checked.run.history.invocations.length === 0) return undefined;
      const plans = Array.from({ length: RUNS }, (_, i) => drawModelPlan(i + 1));
      return reportComparison(checked.result, compareWithModel(checked, model, plans), terminal);
    },
  };
}

/** The steps of a scenario at other times, without what concerns the model. */
function stretch({ format, name, description, steps }: Scenario, factor: number): Scenario {
  const scale = (time: string): string => `${Math.round(parseDuration(time) * factor)}us`;
  const scaled = steps.map((step) => {
    return {
      ...step,
      at: scale(step.at),
      for: scale(step.for),
      ...(step.every !== undefined && { every: scale(step.every) }),
    };
  });
  return { format, name, description, steps: scaled as unknown as Scenario['steps'] };
}

/** Simulates plans of one scenario, and compares their runs with a real one. */
export function compareWithModel({ run: real, result }: CheckedRun, model: System, plans: readonly Plan[]): Comparison {
  const runs = plans.map((plan) => simulatePlan(model, plan));
  const { scenario, variant } = plans[0]!;
  const guarantees = result.claimResult.guarantees.map(({ name, verdict }): ComparedGuarantee => {
    const violating = runs.filter((one) => violationsOf(one.result).some(({ guarantee }) => guarantee === name));
    return { name, real: verdict.verdict, violated: violating.length };
  });
  return {
    scenario: scenario!.name,
    description: scenario!.description,
    system: [model.name, ...(variant === null ? [] : [variant])].join(' '),
    runs: runs.length,
    guarantees,
    real: countAnswers([real.history]),
    simulated: countAnswers(runs.map(({ run }) => run.history)),
  };
}

function reportComparison(
  { system, directory }: RunResult,
  comparison: Comparison,
  terminal: Terminal,
): string | undefined {
  const differences = differencesOf(comparison);
  const lines = (differences.length === 0 ? ['no differences'] : differences).map((line) => `  ${line}\n`);
  terminal.err(`${system} and its model ${comparison.system}:\n${lines.join('')}`);
  if (directory === undefined) return undefined;
  const page = join(directory, 'counterpart.html');
  writeAtomically(page, counterpartPage(system, comparison));
  terminal.err(`side by side: ${page}\n`);
  return page;
}
