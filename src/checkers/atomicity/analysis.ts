import type { History } from '../../history/history.ts';
import { type Accepted, entriesOf } from './accept.ts';
import { groupByCause } from './causes.ts';
import { byExperiment, type Finding, findingOf, repeatedAmong } from './findings.ts';
import { type Comparison, Specification } from './specification.ts';
import { FIRST_TRIAL, isComparable, LAST_TRIAL, type Limits, type Scope, TRIAL, type Trial } from './trial.ts';

/** All that the trials of a history show. */
export interface Analysis extends Accepted {
  readonly scope: Scope;
  /** Undefined if the experiments did not finish. */
  readonly limits: Limits | undefined;
  readonly specification: Specification;
  /** With the index of each in the history. */
  readonly trials: ReadonlyMap<Trial, number>;
  readonly compared: readonly Comparison[];
  /** For each experiment with a difference that is not repaired, the trials that have it. */
  readonly different: readonly (readonly Comparison[])[];
  /** The findings by cause, the most harmful first. The first finding of each cause is the clearest. */
  readonly causes: readonly (readonly Finding[])[];
}

/** Undefined for a history without experiments. */
export function analyze(history: History, accepted: Accepted): Analysis | undefined {
  const scope = history.observations(FIRST_TRIAL)[0]?.value as Scope | undefined;
  if (scope === undefined) return undefined;
  const limits = history.observations(LAST_TRIAL)[0]?.value as Limits | undefined;
  const trials = new Map(history.observations(TRIAL).map(({ value, index }) => [value as Trial, index]));
  const specification = new Specification(entriesOf(accepted), scope.tickingTables);
  for (const trial of trials.keys()) specification.add(trial);
  const compared = [...trials.keys()].filter(isComparable).flatMap((trial) => specification.compare(trial) ?? []);
  const experiments = byExperiment(compared);
  const different = experiments.map(repeatedAmong).filter(({ length }) => length > 0);
  const causes = groupByCause(experiments.flatMap((all) => findingOf(all, specification) ?? []));
  return { ...accepted, scope, limits, specification, trials, compared, different, causes };
}
