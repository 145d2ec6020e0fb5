// Decides whether trials that match no serial order amount to a finding.
import { canonicalText } from '../../../history/canonical.ts';
import { isEffect } from '../../../history/effects.ts';
import { type Classification, classify } from './classify.ts';
import { type Difference, differingTables, placesOf } from './differences.ts';
import { inOrder, isRequest } from './experiment.ts';
import { isReplyTable } from './outcome.ts';
import { type Severity, severityOf } from './severity.ts';
import type { Specification, TrialComparison } from './specification.ts';
import { repliesOf, type Trial } from './trial.ts';

/** How many of an experiment's trials must differ from every serial order before the test fails. */
export const MIN_REPEATS = 3;

/** An experiment that repeatedly produced an outcome that matches no serial order. */
export interface Finding extends TrialComparison {
  /** The serial runs that the experiment was compared with. */
  readonly specification: Specification;
  readonly diagnosis: Classification;
  readonly severity: Severity;
  /** The difference occurred in `repeats` out of `attempts` trials. */
  readonly repeats: number;
  readonly attempts: number;
}

/** Groups trials by experiment, regardless of their repair time. */
export function byExperiment(compared: readonly TrialComparison[]): readonly (readonly TrialComparison[])[] {
  return [...Map.groupBy(compared, ({ trial }) => canonicalText({ ...trial.experiment, repairMillis: 0 })).values()];
}

/** The finding that the trials of one experiment show, if any. */
export function findingOf(all: readonly TrialComparison[], specification: Specification): Finding | undefined {
  const alike = repeatedAmong(all);
  // Only the last repetition has source lines.
  const shown = alike.findLast(({ trial }) => trial.calls !== undefined);
  if (shown === undefined) return undefined;
  // A flaw of a serial run is not compared with anything, so it cannot be chance.
  const isConfirmed =
    shown.trial === shown.serial ||
    (alike.length >= MIN_REPEATS &&
      !isRandom(shown, specification) &&
      specification.ordersOf(shown.trial).every((order) => specification.repeats(order)));
  if (!isConfirmed) return undefined;
  const diagnosis = classify(shown, specification);
  const severity = severityOf(shown, diagnosis, specification);
  return {
    ...shown,
    specification,
    diagnosis,
    severity,
    repeats: alike.length,
    attempts: all.filter((one) => isImmediate(one, all)).length,
  };
}

/**
 * The largest group of trials that differ in the same tables. Empty if background work repairs those tables. Warnings
 * count only if there is nothing worse.
 */
export function repeatedAmong(all: readonly TrialComparison[]): readonly TrialComparison[] {
  const different = all.filter((one) => isImmediate(one, all) && one.differences.length > 0);
  const worse = different.filter(({ warning }) => warning === undefined);
  const groups = Map.groupBy(worse.length > 0 ? worse : different, ({ differences }) =>
    differingTables(differences).join(),
  );
  const [alike = []] = [...groups.values()].sort((a, b) => b.length - a.length);
  // Rare background work may change unrelated tables meanwhile.
  const damaged = differingTables(
    alike
      .slice(0, 1)
      .flatMap(({ differences, trial, serial }) => [...differences, ...trial.changes, ...serial.changes]),
  );
  const isRepaired = all.some(
    (one) => !isImmediate(one, all) && !one.differences.some(({ table }) => isEffect(table) || damaged.includes(table)),
  );
  return isRepaired ? [] : alike;
}

/** Whether repeated serial runs vary in every place where the trial differs, so the difference may be chance. */
export function isRandom({ trial, differences }: TrialComparison, specification: Specification): boolean {
  const varying = placesOf(serialVariation(trial, specification));
  return placesOf(differences).every((place) => varying.includes(place));
}

/** Whether repeated serial runs vary in every table where the trial differs, so more runs might match the trial. */
export function mayBeRandom({ trial, differences }: TrialComparison, specification: Specification): boolean {
  const varying = differingTables(serialVariation(trial, specification));
  return differingTables(differences).every((table) => varying.includes(table));
}

/** The differences between runs of one serial order, for the orders of a trial and for each of its requests alone. */
function serialVariation(trial: Trial, specification: Specification): readonly Difference[] {
  const alone = trial.experiment.actors.flatMap((actor) => (isRequest(actor) ? [inOrder(actor)] : []));
  return [...specification.ordersOf(trial), ...alone].flatMap((order): readonly Difference[] => {
    const [usual, ...others] = specification
      .variantsOf(order)
      .toSorted((a, b) => b.length - a.length)
      .map(([run]) => run!);
    // The first run often fills a cache, and a failed run's data says nothing about the other runs.
    const isTypical = (run: Trial): boolean =>
      run !== specification.runsOf(order)[0] && repliesOf(run).every(({ outcome }) => outcome !== 'error');
    return others.flatMap((run) => {
      const found = specification.compareWith(run, usual!).differences;
      return isTypical(run) ? found : found.filter(({ column, table }) => column === undefined && isReplyTable(table));
    });
  });
}

/** Whether a trial had no more repair time than its experiment's first trial. */
function isImmediate({ trial }: TrialComparison, [first]: readonly TrialComparison[]): boolean {
  return trial.experiment.repairMillis === first!.trial.experiment.repairMillis;
}
