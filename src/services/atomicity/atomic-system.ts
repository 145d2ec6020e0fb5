import type { Claim } from '../../definition/systems/claim.ts';
import { defineSystem } from '../../definition/systems/define-system.ts';
import type { PartResult, Runner, System } from '../../definition/systems/system.ts';
import { DEFAULT_PRESET } from '../../nemesis/fault-names.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { noUnexpectedExit } from '../definition/servers/no-unexpected-exit.ts';
import { describeTest, SERVER_OBSERVATIONS } from '../definition/tests/describe-test.ts';
import type { ServiceTest } from '../definition/tests/test.ts';
import { nameEntry } from './checker/accept.ts';
import type { TestAnalysis } from './checker/analysis.ts';
import { analysisOf } from './checker/atomicity.ts';
import { byFinding } from './checker/baseline.ts';
import { type Combination, combinationsOf, coveredBy, nameCombination } from './checker/combinations.ts';
import { anomaliesOf } from './checker/describe.ts';
import { type Experiment, faultOf, operationsOf } from './checker/experiment.ts';
import { describeGaps } from './checker/gaps.ts';
import { knownAmong, splitByField } from './checker/known-damage.ts';
import type { TrialComparison } from './checker/specification.ts';
import { TRIAL, type Trial } from './checker/trial.ts';
import { runCopies, type RunCopy } from './experiments/copies.ts';
import { findingAsMarkdown } from './page/markdown.ts';
import { type AtomicPlan, checkAtomicityFlags } from './plan.ts';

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
        isLong: true,
        interruptsRequests: true,
      },
      run: (plan, options) => runCopies(test, plan, options, runner.run),
      supports: () => 'an atomicity test injects only its own interruptions, which `--faults none` turns off',
    },
  });
  return { ...system, drawOperations: () => [], runner: { ...system.runner, ...experimentMethods(system.claim) } };
}

/** The methods with which a runner validates, divides and reports the experiments of a test with this claim. */
export function experimentMethods({ operations, guarantees }: Claim): Partial<Runner> {
  const known = Object.keys(operations);
  return {
    checkFlags: (flags) => checkAtomicityFlags(flags, known),
    whyInvalid(plan: AtomicPlan) {
      const { experiments = [] } = plan;
      if (plan.operations.length > 0) return 'field "plan.operations" must be empty in an atomicity test.';
      const flaw = experiments.map(whyInvalid).find(Boolean);
      if (flaw !== undefined) return flaw;
      const unknown = experiments.flatMap(operationsOf).find((name) => !known.includes(name));
      return unknown && `field "plan.experiments": ${new UnknownNameError('operation', unknown, known).message}`;
    },
    divide: (plan, { shard, workers }) => ({
      ...plan,
      ...(shard && { shard }),
      ...(workers > 1 && { copies: workers }),
    }),
    narrow({ plan, history }, { cause, operations: [first] }) {
      const { experiments, shard: _, copies: __, ...undivided }: AtomicPlan = plan;
      if (experiments !== undefined || cause === undefined) return undefined;
      const trial = history.observations(TRIAL).find(({ index }) => index === first)?.value as Trial | undefined;
      return trial && { ...undivided, experiments: [trial.experiment] };
    },
    describeCauses: ({ history }) =>
      analysisOf(guarantees, history)?.causes.map(([finding]) => findingAsMarkdown(finding!)) ?? [],
    partsOf({ history }) {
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

/** Returns a result for each combination not left to another shard, and each three-request race with a finding. */
function resultsByCombination(analysis: TestAnalysis): readonly PartResult[] {
  const { copies, compared, causes, baseline } = analysis;
  const anomalies = anomaliesOf(analysis);
  const { shard: _, ...selection } = copies[0]!.scope;
  const isSelected = coveredBy([selection]);
  const isOwn = coveredBy(copies.map(({ scope }) => scope));
  const isFinished = coveredBy(describeGaps(analysis).length === 0 ? copies.map(({ scope }) => scope) : []);
  const nameOf = ({ trial }: TrialComparison): string => nameCombination(operationsOf(trial.experiment));
  const byName = Map.groupBy(compared, nameOf);
  const acceptedIn = ({ trial, accepted }: TrialComparison): readonly string[] => {
    const parts = accepted.flatMap(splitByField);
    const known = knownAmong(parts, trial, baseline);
    return [...byFinding([...known.values()]).keys(), ...parts.filter((one) => !known.has(one)).map(nameEntry)];
  };
  const listed: readonly Combination[] = [
    ...combinationsOf({ operations: selection.operations }).filter((names) => isOwn(names) || !isSelected(names)),
    ...causes.flat().map(({ trial }) => operationsOf(trial.experiment)),
  ];
  return [...Map.groupBy(listed, nameCombination)].map(([name, [names]]) => ({
    name,
    isTested: isFinished(names!),
    trials: byName.get(name)?.length ?? 0,
    causes: causes.flatMap((findings, i) => (findings.map(nameOf).includes(name) ? [anomalies[i]!.cause!] : [])),
    accepted: [...new Set(byName.get(name)?.flatMap(acceptedIn))],
  }));
}
