import type { History } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { Accepted } from './accept.ts';
import { groupByCause } from './causes.ts';
import { byExperiment, type Finding, findingOf, repeatedAmong } from './findings.ts';
import { Specification, type TrialComparison } from './specification.ts';
import {
  FIRST_TRIAL,
  isComparable,
  LAST_TRIAL,
  type Position,
  POSITION,
  type TestScope,
  TRIAL,
  type Trial,
  type TrialLimits,
} from './trial.ts';

/** The analysis of one service copy's trials. Each copy has its own `setup`, and so its own specification. */
export interface CopyAnalysis extends Accepted {
  readonly scope: TestScope;
  /** Undefined if the experiments did not finish. */
  readonly limits: TrialLimits | undefined;
  /** How far the experiments got. */
  readonly position: Position | undefined;
  readonly specification: Specification;
  /** Maps each trial to its index in the history. */
  readonly trials: ReadonlyMap<Trial, number>;
  readonly compared: readonly TrialComparison[];
  /** The differing trials of each experiment, unless background work repairs the difference. */
  readonly different: readonly (readonly TrialComparison[])[];
  /** Includes warnings. */
  readonly findings: readonly Finding[];
}

/** The analysis of a whole history. With workers or merged shards, it covers several service copies in sequence. */
export interface TestAnalysis extends Accepted {
  /** Never empty. */
  readonly copies: readonly CopyAnalysis[];
  readonly compared: readonly TrialComparison[];
  /** Findings grouped by cause, most harmful first. Each group starts with its clearest finding. */
  readonly causes: readonly (readonly Finding[])[];
  /** The findings that do not fail the test. They are not among the causes. */
  readonly warnings: readonly Finding[];
}

/** Analyses a history's trials. Returns undefined if the history has no experiments. */
export function analyze(history: History, accepted: Accepted): TestAnalysis | undefined {
  const starts = history.observations(FIRST_TRIAL).map(({ index }) => index);
  if (starts.length === 0) return undefined;
  const copies = starts.map((start, i) => {
    const isOwn = ({ index }: Operation): boolean => start <= index && index < (starts[i + 1] ?? Infinity);
    return analyzeCopy((f) => history.observations(f).filter(isOwn), accepted);
  });
  const all = copies.flatMap(({ findings }) => findings);
  const causes = groupByCause(all.filter(({ warning }) => warning === undefined));
  const warnings = all.filter(({ warning }) => warning !== undefined);
  return { ...accepted, copies, causes, warnings, compared: copies.flatMap(({ compared }) => compared) };
}

function analyzeCopy(observations: (f: string) => readonly Operation[], accepted: Accepted): CopyAnalysis {
  const scope = observations(FIRST_TRIAL)[0]!.value as TestScope;
  const limits = observations(LAST_TRIAL)[0]?.value as TrialLimits | undefined;
  const position = observations(POSITION).at(-1)?.value as Position | undefined;
  const trials = new Map(observations(TRIAL).map(({ value, index }) => [value as Trial, index]));
  const specification = new Specification(accepted, scope.tablesChangedWhileIdle);
  for (const trial of trials.keys()) specification.add(trial);
  const serial = [...trials.keys()].filter(({ experiment }) => experiment.kind === 'serial');
  const flawed = byExperiment(serial.map((run) => specification.judge(run))).filter((runs) =>
    runs.some((one) => one.differences.length + one.accepted.length > 0),
  );
  const others = [...trials.keys()].filter(isComparable).flatMap((trial) => specification.compare(trial) ?? []);
  const compared = [...flawed.flat(), ...others];
  const experiments = byExperiment(compared);
  const different = experiments.map(repeatedAmong).filter(({ length }) => length > 0);
  const findings = experiments.flatMap((all) => findingOf(all, specification) ?? []);
  return { ...accepted, scope, limits, position, specification, trials, compared, different, findings };
}
