// Coverage gaps: reasons why a run without findings still does not demonstrate atomicity.
import { canonicalText } from '../../../history/canonical.ts';
import { covers } from './accept.ts';
import type { CopyAnalysis, TestAnalysis } from './analysis.ts';
import { combinationsOf } from './combinations.ts';
import { describeIdleOperations, describeUnraced } from './coverage.ts';
import { placesOf } from './differences.ts';
import { awaitsRetry } from './exceptions.ts';
import { nameExperiment, operationsOf, type Experiment, waitMillisOf } from './experiment.ts';
import { isRandom } from './findings.ts';
import { knownAmong, splitByField } from './known-damage.ts';
import { type Cell, isTime } from './masks.ts';
import type { MaskedRow } from './outcome.ts';
import type { Specification, TrialComparison } from './specification.ts';
import { repliesOf, type Trial } from './trial.ts';

const HIDDEN_STATE = 'If the service keeps state in memory, disable that state or clear it in "reset"';
const ONE_THREAD =
  'the service handled one request at a time, so requests could not race. Give it more threads or connections, or set "count" to 2 and use pick()';

/** A value that a serial order changed or returned. */
export interface ChangedValue {
  readonly order: Experiment;
  readonly table: string;
  readonly column: string;
  readonly damage: 'wrong-value';
  readonly cell: Cell;
}

/** Returns a message for each operation or pair that could not be judged. */
export function describeGaps({ copies }: TestAnalysis): readonly string[] {
  const overlaps = copies.flatMap(({ limits }) => limits?.isConcurrent ?? []);
  return [...(overlaps.length > 0 && !overlaps.includes(true) ? [ONE_THREAD] : []), ...new Set(copies.flatMap(gapsIn))];
}

function gapsIn(analysis: CopyAnalysis): readonly string[] {
  const { limits, position, specification, accept } = analysis;
  if (limits === undefined)
    return [
      `the experiments did not finish${position ? ` ${position.phase} (${position.done} of ${position.total} done)` : ''}`,
    ];
  const isOpen = (place: ChangedValue): boolean => !accept.some((entry) => !entry.operations && covers(entry, place));
  const varying = varyingPlaces(specification).filter(isOpen);
  const hidden = hiddenPlaces(specification).filter(isOpen);
  return [
    ...limits.gaps,
    ...describeFailures(analysis),
    ...describeUnordered(analysis),
    ...describeKnownCase(analysis),
    ...describeUnstable(specification),
    ...varying.map(({ order, table, column }) => `${nameExperiment(order)} ${describeVariation(`${table}.${column}`)}`),
    ...hidden.map(
      ({ order, table, column }) =>
        `${nameExperiment(order)} writes only generated values, so a lost update would go unnoticed. Return the data in its reply, or add ${table}.${column} to "accept"`,
    ),
    ...describeUnconfirmed(analysis),
    ...describeAwaitedRetries(analysis),
    ...describeIdleOperations(analysis),
    ...describeUnraced(analysis),
  ];
}

export function whyNothingTested({ compared, copies }: TestAnalysis): string | undefined {
  const { shard: _, ...scope } = copies[0]!.scope;
  const count = copies.flatMap((copy) => combinationsOf(copy.scope)).length;
  if (count === 0) return 'this shard has nothing to test; use fewer shards';
  const usesData = (trial: Trial): boolean =>
    trial.changes.length > 0 || (trial.reads.length > 0 && repliesOf(trial).some(({ body }) => !hasNoData(body)));
  if (compared.some(({ trial }) => (scope.isCase || trial.experiment.kind === 'race') && usesData(trial)))
    return undefined;
  // A shard's pairs may share no data, in which case they need no race.
  if (count < combinationsOf(scope).length && copies.some(({ trials }) => [...trials.keys()].some(usesData)))
    return undefined;
  return 'no two requests that change or return data were raced';
}

function describeFailures({ scope, trials }: CopyAnalysis): readonly string[] {
  const replies = [...trials.keys()].flatMap(repliesOf);
  const failing = scope.operations.flatMap((name) => {
    const own = replies.filter(({ operation }) => operation === name);
    if (own.some(({ outcome }) => outcome === 'ok')) return [];
    return [`${name} never succeeded, alone or after another operation: ${String(own[0]?.body)}`];
  });
  const unanswered = [...trials.keys()]
    .filter((trial) => repliesOf(trial).some(({ outcome }) => outcome === 'timeout'))
    .map(({ experiment }) => `${nameExperiment(experiment)}: a request got no reply within "timeoutMillis"`);
  return [...failing, ...unanswered];
}

/** An operation that could never run serially has no specification, so it is not raced at all. */
function describeUnordered({ trials, specification }: CopyAnalysis): readonly string[] {
  const interleaved = [...trials.keys()].flatMap(({ experiment, isInterleaved }) =>
    isInterleaved ? [experiment] : [],
  );
  return interleaved
    .filter((order) => order.actors.length === 1 && !order.repairMillis && !specification.repeats(order))
    .map(
      (order) =>
        `${nameExperiment(order)} was not tested: its jobs share a connection, so they cannot run one at a time. Give each job its own connection or, if the jobs only do a queue's bookkeeping, declare the queue in "queues"`,
    );
}

/** A replay checks whether a bug is fixed, so it must not pass just because the baseline accepts the bug. */
function describeKnownCase({ scope, compared, baseline }: CopyAnalysis): readonly string[] {
  const isKnown = ({ trial, accepted }: TrialComparison): boolean =>
    knownAmong(accepted.flatMap(splitByField), trial, baseline).size > 0;
  const names = (scope.isCase ? compared.filter(isKnown) : []).map(({ trial }) => nameExperiment(trial.experiment));
  return names.map(
    (name) =>
      `${name} is still not atomic, but the baseline accepts this finding. Remove its baseline entry to see the details`,
  );
}

function describeUnstable(specification: Specification): readonly string[] {
  const unstable = new Map<string, string>();
  // The waits for an expiry add up, and may outlast a session from `setup`. The search reports that as untested.
  for (const order of specification.orders.filter((one) => waitMillisOf(one) === 0)) {
    const reason = whyNotRepeatable(specification, order);
    if (reason !== undefined && !operationsOf(order).some((name) => unstable.has(name)))
      unstable.set(nameExperiment(order), `${nameExperiment(order)} ${reason}`);
  }
  return [...unstable.values()];
}

function describeUnconfirmed({ different, findings, specification }: CopyAnalysis): readonly string[] {
  const reported = new Set(findings.flatMap(({ trial, warning }) => (warning ? [] : nameExperiment(trial.experiment))));
  return different.flatMap(([one, again]) => {
    const name = nameExperiment(one!.trial.experiment);
    if (one!.warning || reported.has(name)) return [];
    if (waitMillisOf(one!.trial.experiment) > 0)
      return [
        `${name} differed from all serial orders, but could not be confirmed. The waits add up, so let sessions from "setup" last a day`,
      ];
    const places = placesOf((again ?? one!).differences).join(', ');
    if (again !== undefined && isRandom(again, specification)) return [`${name} ${describeVariation(places)}`];
    return [
      `${name} differed from all serial orders in ${places}, but too rarely to confirm a finding. Try another seed`,
    ];
  });
}

function describeAwaitedRetries({ compared }: CopyAnalysis): readonly string[] {
  const faultIn = ({ experiment }: Trial): string => canonicalText([experiment.actors, experiment.steps]);
  const waitedFor = new Set(
    compared.flatMap(({ trial }) => (trial.experiment.checksOnlyRepeats ? faultIn(trial) : [])),
  );
  return compared
    .filter(({ trial }) => trial.experiment.checksOnlyRepeats ?? !waitedFor.has(faultIn(trial)))
    .filter(({ trial, serial }) => awaitsRetry(trial, serial))
    .map(
      ({ trial }) =>
        `${nameExperiment(trial.experiment)}: the job caused an effect that its retry may repeat, but the retry did not run. Set "repairMillis" higher than its delay`,
    );
}

/** Why the runs of a serial order cannot serve as a specification; undefined if they can. */
export function whyNotRepeatable(specification: Specification, order: Experiment): string | undefined {
  const [last, other] = specification.variantsOf(order).map(([run]) => run!);
  if (last === undefined || other === undefined) return undefined;
  const first = specification.runsOf(order)[0]!;
  const failure = repliesOf(last).find(({ outcome }, i) => outcome !== 'ok' && repliesOf(first)[i]!.outcome === 'ok');
  if (failure !== undefined)
    return `worked at first, but not after the data was restored (${String(failure.body)}). ${HIDDEN_STATE}`;
  if (first.changes.length > 0 && last.changes.length === 0)
    return `changed data at first, but not after the data was restored. ${HIDDEN_STATE}`;
  if (specification.repeats(order)) return undefined;
  return describeVariation(placesOf(specification.compareWith(last, other).differences).join(', '));
}

/** Columns whose numbers never repeat. Only large differences in them can be detected. */
export function varyingPlaces(specification: Specification): readonly ChangedValue[] {
  const places = specification.orders.flatMap((order) => {
    const { rows, replies } = specification.outcomeOf(specification.runsOf(order).at(-1)!);
    return placesIn(order, [...rows, ...replies.values()]);
  });
  const varying = places.filter(({ cell }) => cell.measures.some(({ kind }) => kind === 'measure'));
  return [...new Map(varying.toReversed().map((place) => [`${place.table}.${place.column}`, place])).values()];
}

/** The columns written by operations that return nothing and store only random-looking text, such as ciphertext. */
export function hiddenPlaces(specification: Specification): readonly ChangedValue[] {
  return specification.orders.flatMap((order) => {
    const run = specification.runsOf(order).at(-1)!;
    const { rows } = specification.outcomeOf(run);
    const isCounted = ({ cells, change: { before, key } }: MaskedRow): boolean =>
      cells === null || (before === null && (key.length === 0 || key.some((one) => cells.get(one)?.generated.length)));
    if (order.actors.length > 1 || rows.some(isCounted) || !repliesOf(run).every(({ body }) => hasNoData(body)))
      return [];
    const places = rows.flatMap((row) =>
      placesIn(order, [row]).filter(({ column, cell }) => !row.change.key.includes(column) && !isTime(cell)),
    );
    // Text with spaces contains words that can be compared. A fixed prefix, as in a hash, reveals nothing.
    const isRandomText = ({ cell }: ChangedValue): boolean =>
      cell.generated.some(({ kind }) => kind === 'text') && !/[ []/.test(cell.shape);
    const values = places.flatMap(({ cell }) => cell.generated.map(({ value }) => value));
    const hasReferences = new Set(values).size < values.length;
    return places.every(isRandomText) && !hasReferences ? places : [];
  });
}

function placesIn(order: Experiment, rows: readonly MaskedRow[]): readonly ChangedValue[] {
  return rows.flatMap(({ change: { table }, cells }) =>
    [...(cells ?? [])].map(([column, cell]): ChangedValue => ({ order, table, column, damage: 'wrong-value', cell })),
  );
}

function describeVariation(places: string): string {
  return `is not repeatable: identical runs differ in ${places}. ${HIDDEN_STATE}. If a value is random or measured, add it to "accept"`;
}

function hasNoData(body: unknown): boolean {
  if (typeof body === 'object' && body !== null) return Object.values(body).every(hasNoData);
  return body === null || body === '' || body === true;
}
