import { canonicalText } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { groupBy } from '../../support/group-by.ts';
import { groupByCause } from './causes.ts';
import { classify, type Diagnosis } from './classify.ts';
import { placesOf, tablesOf } from './differences.ts';
import { BASELINE, type Baseline, operationsOf, TRIAL, type Trial } from './experiment.ts';
import type { AtomicityOptions } from './options.ts';
import { type Comparison, MIN_REPEATS, ordersOf, Specification } from './specification.ts';

/** A trial that is not serial. */
export interface Compared extends Comparison {
  readonly trial: Trial;
}

/** An experiment that has repeatedly ended in a state which no serial order gives. */
export interface Finding extends Compared {
  /** The observation of `trial`. */
  readonly entry: Operation;
  readonly diagnosis: Diagnosis;
  /** The number of its trials with this difference, and of all. */
  readonly repeats: number;
  readonly attempts: number;
}

/** All that the trials of a history show. */
export interface Analysis {
  readonly baseline: Baseline;
  readonly specification: Specification;
  readonly trials: readonly Trial[];
  readonly compared: readonly Compared[];
  /** The findings by cause. The first of each is the clearest. */
  readonly causes: readonly (readonly Finding[])[];
}

/** Undefined for a history without experiments. */
export function analyze(history: History, options: AtomicityOptions): Analysis | undefined {
  const baseline = history.observations(BASELINE)[0]?.value as Baseline | undefined;
  if (baseline === undefined) return undefined;
  const entries = new Map(history.observations(TRIAL).map((entry) => [entry.value as Trial, entry]));
  const trials = [...entries.keys()];
  const specification = new Specification(baseline, options);
  for (const trial of trials) specification.add(trial);
  const compared = trials.filter(isComparable).map((trial) => ({ trial, ...specification.compare(trial) }));
  const findings = [...groupBy(compared, ({ trial }) => canonicalText(trial.experiment)).values()].flatMap((all) => {
    const alike = repeatedAmong(all);
    // Only the last repetition has source lines.
    const shown = alike.findLast(({ trial }) => trial.calls !== undefined);
    if (alike.length < MIN_REPEATS || shown === undefined) return [];
    const { trial, differences } = shown;
    const orders = [...ordersOf(trial), ...trial.replies.map((request) => [request])];
    if (!orders.every((order) => specification.repeats(order))) return [];
    if (isRandom(shown, specification) || alike.every((one) => blocksWorker(one, specification))) return [];
    const alone = trial.replies.map((request) =>
      specification.stateOf(specification.outcomesOf([request])[0]![0]!, trial.experiment),
    );
    const diagnosis = classify(trial, differences, alone);
    return [{ ...shown, entry: entries.get(trial)!, diagnosis, repeats: alike.length, attempts: all.length }];
  });
  return { baseline, specification, trials, compared, causes: groupByCause(findings) };
}

/** Whether equal serial runs of its operations differ in all the same places. They may then have further outcomes. */
export function isRandom({ trial, differences }: Compared, specification: Specification): boolean {
  const names = operationsOf(trial.experiment);
  const places = specification.repetitions.flatMap(([run]) => {
    if (!run!.replies.every(({ operation }) => names.includes(operation))) return [];
    const [usual, ...others] = specification.outcomesOf(run!.replies);
    // The first run often fills a cache.
    return others.flatMap((runs) =>
      runs.at(-1) === run ? [] : placesOf(specification.differences(usual![0]!, runs[0]!)),
    );
  });
  return differences.length > 0 && placesOf(differences).every((place) => places.includes(place));
}

/** Whether an interruption has left the lock of a worker behind. Until that expires, the worker's data is not final. */
function blocksWorker({ trial, differences }: Compared, { tables }: Specification): boolean {
  const isMinor = tables.minorIn(trial.experiment, trial);
  return (
    trial.experiment.kind === 'interruption' &&
    trial.changes.some((change) => change.expires && isMinor(change) && tables.isPolled(change.table)) &&
    differences.every(({ table }) => tables.isPolled(table))
  );
}

/** A request without a reply may still be running, so the state after it is not final. */
export function isComparable({ isSerial, replies }: Trial): boolean {
  return !isSerial && replies.every(({ outcome }) => outcome !== 'timeout');
}

/** The largest set of trials that differ from all serial orders in the same tables. */
export function repeatedAmong<Item extends Comparison>(comparisons: readonly Item[]): readonly Item[] {
  const different = comparisons.filter(({ result }) => result === 'different');
  const groups = groupBy(different, ({ differences }) => tablesOf(differences).join());
  return [...groups.values()].sort((a, b) => b.length - a.length)[0] ?? [];
}
