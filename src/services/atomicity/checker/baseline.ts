// Turns findings into accepted differences, and finds the accepted differences that no longer occur.
import { compareCanonically } from '../../../history/canonical.ts';
import {
  type AcceptedDifference,
  appliesTo,
  type Baseline,
  covers,
  type KnownDifference,
  nameEntry,
} from './accept.ts';
import type { CopyAnalysis, TestAnalysis } from './analysis.ts';
import { coveredBy } from './combinations.ts';
import { nameFinding, numberRepeats } from './describe.ts';
import type { Difference } from './differences.ts';
import { operationsOf } from './experiment.ts';
import type { Finding } from './findings.ts';
import { hiddenPlaces, varyingPlaces } from './gaps.ts';
import { circumstancesOf, knownAmong, recordedName, splitByField } from './known-damage.ts';
import { type MaskedRow, replyTableOf } from './outcome.ts';
import { riskySkipsIn } from './skipped-rows.ts';
import type { TrialComparison } from './specification.ts';
import type { Trial } from './trial.ts';

type Label = Pick<KnownDifference, 'finding' | 'reason'>;

/** Returns `accept` entries that cover all of a cause's findings and nothing else. */
export function entriesToAccept(findings: readonly Finding[]): readonly AcceptedDifference[] {
  const label = { reason: `known: ${nameFinding(findings[0]!)}` };
  const entries = findings.flatMap(({ trial, differences }) => differences.map((one) => entryOf(trial, one, label)));
  return distinct(entries.map(({ needsFault: _, needsFailure: __, ...entry }) => entry));
}

/**
 * Builds the updated baseline. It keeps old entries that may still be needed, with their reasons, and adds every
 * difference for operations that have findings. Rare differences are included, since another run may confirm them.
 */
export function nextBaseline(analysis: TestAnalysis, old: Baseline): Baseline {
  const { causes, compared } = analysis;
  const unused = unusedAmong(old.entries, analysis);
  const tested = testedAmong(old.entries, analysis);
  const whole = ({ partial: _, ...entry }: KnownDifference): KnownDifference => entry;
  const kept = old.entries
    .filter((one) => !unused.includes(one))
    .map((one) => (tested.includes(one) ? whole(one) : one));
  // Known damage may have spread to new columns. Once those columns are recorded, they need their own entries.
  const spread = compared.flatMap(({ trial, accepted }) =>
    [...knownAmong(accepted.flatMap(splitByField), trial, old)].flatMap(([one, entry]) =>
      covers(entry, one) ? [] : [entryOf(trial, one, entry)],
    ),
  );
  const names = numberRepeats(causes.map(([first]) => nameFinding(first!)));
  const pairOf = ({ trial }: TrialComparison): string => operationsOf(trial.experiment).join();
  const entriesOf = (comparisons: readonly TrialComparison[], cause: readonly Finding[]): readonly KnownDifference[] =>
    comparisons.flatMap(({ trial, differences }) =>
      differences
        .flatMap(splitByField)
        .map((one) => entryOf(trial, one, { finding: names[causes.indexOf(cause)]!, reason: 'known' })),
    );
  const confirmed = causes.flatMap((cause) => entriesOf(cause, cause));
  const rare = causes.flatMap((cause) =>
    entriesOf(
      compared.filter(
        (one) => !one.warning && !one.trial.experiment.repairMillis && cause.map(pairOf).includes(pairOf(one)),
      ),
      cause,
    ),
  );
  const keyOf = ({ finding, operations, table, column, damage }: KnownDifference): string =>
    [finding, operations, table, column, damage].join(' ');
  const entries = distinct([...kept, ...spread, ...confirmed, ...rare]).toSorted((a, b) =>
    compareCanonically(keyOf(a), keyOf(b)),
  );
  return { file: old.file, entries, columns: columnsFor(entries, analysis, old) };
}

/** Adds the findings of an interrupted run to the baseline, and changes nothing else. */
export function extendBaseline(analysis: TestAnalysis, old: Baseline): Baseline {
  const found = nextBaseline(analysis, old).entries.map((entry): KnownDifference => ({ ...entry, partial: true }));
  return { ...old, entries: distinct([...old.entries, ...found]) };
}

/** Groups entries by finding name. Format 1 has no names, so its entries are grouped by operations and reason. */
export function byFinding(entries: readonly KnownDifference[]): ReadonlyMap<string, readonly KnownDifference[]> {
  return Map.groupBy(
    entries,
    ({ finding, operations, reason }) => finding ?? `${operations?.join(' + ') ?? 'all'}: ${reason}`,
  );
}

/** Returns the entries that matched nothing, even though every experiment they apply to was run. */
export function unusedAmong(entries: readonly KnownDifference[], analysis: TestAnalysis): readonly KnownDifference[] {
  return analysis.copies.reduce(unmatchedIn, testedAmong(entries, analysis));
}

function testedAmong(entries: readonly KnownDifference[], { copies }: TestAnalysis): readonly KnownDifference[] {
  const { scope } = copies[0]!;
  if (scope.isCase) return [];
  const all = [...scope.operations, ...scope.omitted];
  const isCovered = coveredBy(copies.flatMap((copy) => (copy.limits === undefined ? [] : [copy.scope])));
  const isWhole = all.every((one) => isCovered([one]) && all.every((other) => isCovered([one, other])));
  return entries.filter(({ operations, needsFault }) => {
    // Entries for an operation that was removed from the test can never match again.
    if (operations?.some((name) => !all.includes(name))) return true;
    // A run that skipped slow calls may have skipped restarts and expiries too.
    if (needsFault !== undefined && needsFault !== 'lost' && !scope.hasSlowCalls) return false;
    if (!scope.hasInterruptions && (operations?.length ?? 0) < 2) return false;
    return operations === undefined ? isWhole : isCovered(operations);
  });
}

function unmatchedIn(entries: readonly KnownDifference[], copy: CopyAnalysis): readonly KnownDifference[] {
  const { compared, specification } = copy;
  if (entries.length === 0) return [];
  const serial = specification.orders.flatMap((order) =>
    specification.runsOf(order).map((run, _, [first]) => specification.compareWith(run, first!)),
  );
  const places = [...varyingPlaces(specification), ...hiddenPlaces(specification)];
  const isUsed = (entry: AcceptedDifference): boolean =>
    (entry.operations === undefined && places.some((place) => covers(entry, place))) ||
    compared.some(({ trial }) => riskySkipsIn(trial, [entry]).length < riskySkipsIn(trial).length) ||
    [...compared, ...serial].some(
      ({ trial, accepted }) =>
        appliesTo(entry, trial.experiment) && accepted.flatMap(splitByField).some((one) => covers(entry, one)),
    );
  return entries.filter((entry) => !isUsed(entry));
}

/** Lists the columns of each table that known damage could spread in. Untested entries keep their old lists. */
function columnsFor(
  entries: readonly KnownDifference[],
  analysis: TestAnalysis,
  { entries: oldEntries, columns: old = {} }: Baseline,
): Record<string, readonly string[]> {
  const tablesOf = ({ operations, table, column }: KnownDifference): readonly string[] => [
    ...(operations ?? []).map(replyTableOf),
    ...(table !== undefined && column !== undefined ? [table] : []),
  ];
  const tested = testedAmong(oldEntries, analysis);
  const frozen = oldEntries.filter((entry) => !tested.includes(entry)).flatMap(tablesOf);
  const outcomes = analysis.copies.flatMap(({ trials, specification }) =>
    [...trials.keys()].map((trial) => specification.outcomeOf(trial)),
  );
  const rows = Map.groupBy(
    outcomes.flatMap((outcome) => [...outcome.rows, ...outcome.replies.values()]),
    ({ change }) => change.table,
  );
  const fieldsOf = (row: MaskedRow): readonly string[] =>
    row.columns.flatMap((column) => [column, ...row.fieldsIn(column).keys()]);
  const listOf = (table: string): readonly string[] => {
    const seen = frozen.includes(table) ? [] : (rows.get(table) ?? []).flatMap(fieldsOf);
    return [...new Set([...(old[table] ?? []), ...seen.map((column) => recordedName(table, column))])].sort();
  };
  const lists = [...new Set(entries.flatMap(tablesOf))].sort().map((table) => [table, listOf(table)] as const);
  return Object.fromEntries(lists.filter(([, list]) => list.length > 0));
}

function entryOf(trial: Trial, { table, column, damage }: Difference, { finding, reason }: Label): KnownDifference {
  const operations = operationsOf(trial.experiment);
  return {
    ...(finding && { finding }),
    ...(operations.length > 0 && { operations: operations as NonNullable<AcceptedDifference['operations']> }),
    ...circumstancesOf(trial),
    table,
    ...(column && { column }),
    damage,
    reason,
  };
}

function distinct(entries: readonly KnownDifference[]): readonly KnownDifference[] {
  return [
    ...Map.groupBy(entries, (entry) => `${nameEntry(entry)} ${entry.needsFault} ${entry.needsFailure}`).values(),
  ].map(([first]) => first!);
}
