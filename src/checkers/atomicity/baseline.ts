// Turns findings into accepted differences, and finds the accepted differences that no longer occur.
import { compareCanonically } from '../../history/canonical.ts';
import { words } from '../../history/text/plain-text.ts';
import { type AcceptedDifference, appliesTo, covers, nameEntry } from './accept.ts';
import type { Analysis } from './analysis.ts';
import { operationsOf } from './experiment.ts';
import type { Finding } from './findings.ts';
import { hiddenPlaces, varyingPlaces } from './gaps.ts';
import type { Comparison } from './specification.ts';

/** The entries that accept all findings of a cause, and no other damage. */
export function entriesFor(findings: readonly Finding[]): readonly AcceptedDifference[] {
  return distinct(findings.flatMap((finding) => entriesOfTrial(finding, findings[0]!)));
}

/**
 * The entries of a baseline after a run: the old ones that may still be needed, with their reasons, and one for each
 * difference of the operations with findings. Rare differences are included, since another run may confirm them.
 */
export function nextBaseline(analysis: Analysis): readonly AcceptedDifference[] {
  const { baseline, causes, compared } = analysis;
  const pairOf = ({ trial }: Comparison): string => operationsOf(trial.experiment).join();
  const rare = compared.flatMap((comparison) => {
    const finding = causes.flat().find((one) => pairOf(one) === pairOf(comparison));
    return finding === undefined || comparison.trial.experiment.repairMillis ? [] : entriesOfTrial(comparison, finding);
  });
  const old = baseline?.entries ?? [];
  const unused = unusedAmong(old, analysis);
  const all = distinct([...old.filter((entry) => !unused.includes(entry)), ...causes.flatMap(entriesFor), ...rare]);
  const keyOf = ({ operations, table, column, damage }: AcceptedDifference): string =>
    [operations, table, column, damage].join(' ');
  return all.toSorted((a, b) => compareCanonically(keyOf(a), keyOf(b)));
}

/** The entries that have matched nothing, although all experiments to which they apply have run. */
export function unusedAmong(entries: readonly AcceptedDifference[], analysis: Analysis): readonly AcceptedDifference[] {
  const { scope, limits, compared, specification } = analysis;
  if (entries.length === 0 || scope.isCase || limits === undefined) return [];
  const serial = specification.orders.flatMap((order) =>
    specification.runsOf(order).map((run, _, [first]) => specification.compareWith(run, first!)),
  );
  const places = [...varyingPlaces(specification), ...hiddenPlaces(specification)];
  const isUsed = (entry: AcceptedDifference): boolean =>
    (entry.operations === undefined && places.some((place) => covers(entry, place))) ||
    [...compared, ...serial].some(
      ({ trial, accepted }) => accepted.some((one) => covers(entry, one)) && appliesTo(entry, trial.experiment),
    );
  const isTested = ({ operations }: AcceptedDifference): boolean =>
    (scope.hasInterruptions || (operations?.length ?? 0) > 1) &&
    !scope.omitted.some((name) => operations?.includes(name) ?? true);
  return entries.filter((entry) => isTested(entry) && !isUsed(entry));
}

function entriesOfTrial({ trial, differences }: Comparison, { diagnosis }: Finding): readonly AcceptedDifference[] {
  const operations = operationsOf(trial.experiment) as NonNullable<AcceptedDifference['operations']>;
  const reason = `known: ${words(diagnosis.kind)}`;
  return differences.map(({ table, column, damage }) => ({
    operations,
    table,
    ...(column && { column }),
    damage,
    reason,
  }));
}

function distinct(entries: readonly AcceptedDifference[]): readonly AcceptedDifference[] {
  const names = entries.map(nameEntry);
  return entries.filter((_, i) => names.indexOf(names[i]!) === i);
}
