import type { Claim } from '../../definition/systems/claim.ts';
import { defineSystem } from '../../definition/systems/define-system.ts';
import type { Experiments } from '../../definition/systems/experiments.ts';
import type { Runner, System } from '../../definition/systems/system.ts';
import { DEFAULT_PRESET } from '../../nemesis/fault-names.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { noUnexpectedExit } from '../definition/servers/no-unexpected-exit.ts';
import { describeTest, SERVER_OBSERVATIONS } from '../definition/tests/describe-test.ts';
import type { ServiceTest } from '../definition/tests/test.ts';
import { analysisOf } from './checker/atomicity.ts';
import { type Experiment, faultOf, operationsOf } from './checker/experiment.ts';
import { type Trial, TRIAL } from './checker/trial.ts';
import { resultsByCombination } from './combination-results.ts';
import { type RunCopy, runCopies } from './experiments/copies.ts';

/** Builds the system for an atomicity test. Plans have no operations or faults, since runs derive their experiments. */
export function atomicSystem(
  test: ServiceTest,
  runner: Omit<Runner, 'supports' | 'run'> & { readonly run: RunCopy },
): System {
  const system = defineSystem({
    ...describeTest({ ...test, clients: 2 }),
    defaults: { preset: DEFAULT_PRESET, operations: 0 },
    workload: {
      ...test.workload,
      observations: { ...test.workload.observations, ...SERVER_OBSERVATIONS },
      guarantees: [...test.workload.guarantees, noUnexpectedExit(test)],
    },
    runner: {
      ...runner,
      capabilities: {
        ...runner.capabilities,
        isSlow: true,
        mayBlock: runner.replay === 'exact',
        runsExperiments: true,
      },
      run: (plan, options) => runCopies(test, plan, options, runner.run),
      supports: () => 'an atomicity test injects only its own interruptions, which `--faults none` turns off',
    },
  });
  return { ...system, drawOperations: () => [], experiments: describeExperiments(system.claim) };
}

/** Tells the harness how to validate, save and report the experiments of a test with this claim. */
export function describeExperiments({ operations, guarantees }: Claim): Experiments {
  return {
    whyInvalid(given) {
      const experiments = given as readonly Experiment[];
      const flaw = experiments.map(whyInvalid).find(Boolean);
      if (flaw !== undefined) return flaw;
      for (const name of experiments.flatMap(operationsOf)) parseName('operation', name, Object.keys(operations));
      return undefined;
    },
    behind({ cause, operations: [first] }, history) {
      const entry = history.observations(TRIAL).find(({ index }) => index === first);
      return cause === undefined ? undefined : (entry?.value as Trial | undefined)?.experiment;
    },
    resultsOf(history) {
      const analysis = analysisOf(guarantees, history);
      return analysis && resultsByCombination(analysis);
    },
  };
}

function whyInvalid(experiment: Experiment): string | undefined {
  const { kind, actors, subjects, steps } = experiment;
  if ([...subjects, ...steps.map(({ actor }) => actor)].some((position) => position >= actors.length))
    return `field "plan.experiments" refers to an actor beyond the ${actors.length} that it lists.`;
  if (kind !== 'serial' && subjects.length === 0) return `a ${kind} in "plan.experiments" needs "subjects".`;
  if (kind === 'interruption' && faultOf(experiment) === undefined)
    return 'an interruption in "plan.experiments" needs a step with "loses" or "delayMillis".';
  return undefined;
}
