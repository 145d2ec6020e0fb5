// The reasons for which trials without a violation are no evidence of atomicity.
import { canonicalText } from '../../history/canonical.ts';
import { groupBy } from '../../support/group-by.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { type Analysis, isRandom, repeatedAmong } from './analysis.ts';
import { placesOf } from './differences.ts';
import { nameExperiment, type Trial } from './experiment.ts';
import type { AtomicityOptions } from './options.ts';
import { MIN_REPEATS, type Specification } from './specification.ts';

const HIDDEN_STATE = 'If the service keeps state in memory, turn that off or clear it in "reset"';

/** One sentence for each operation or pair about which nothing can be said. */
export function describeGaps(
  analysis: Analysis,
  operations: readonly string[],
  options: AtomicityOptions,
): readonly string[] {
  const { trials, specification } = analysis;
  const replies = trials.flatMap((trial) => trial.replies);
  const failing = operations.flatMap((name) => {
    const own = replies.filter(({ operation }) => operation === name);
    if (own.some(({ outcome }) => outcome === 'ok')) return [];
    return [`${name} never succeeded, alone or after another operation: ${own[0]?.text ?? 'it was not run'}`];
  });
  const unstable = new Map<string, string>();
  for (const runs of specification.repetitions) {
    const { experiment } = runs[0]!;
    const reason = whyNotRepeatable(specification, runs);
    if (reason !== undefined && !experiment.requests.some(({ operation }) => unstable.has(operation)))
      unstable.set(nameExperiment(experiment), `${nameExperiment(experiment)} ${reason}`);
  }
  const varying = [...specification.varying.found].map(
    ([place, order]) => `${nameExperiment(order)} ${describeVariation(`${place}, which was therefore not compared`)}`,
  );
  const random = [...groupBy(analysis.compared, ({ trial }) => canonicalText(trial.experiment)).values()]
    .flatMap((all) => repeatedAmong(all).slice(MIN_REPEATS - 1))
    .filter((one) => isRandom(one, specification))
    .map(
      ({ trial, differences }) =>
        `${nameExperiment(trial.experiment)} ${describeVariation(placesOf(differences).join(', '))}`,
    );
  const unanswered = trials
    .filter((trial) => trial.replies.some(({ outcome }) => outcome === 'timeout'))
    .map(({ experiment }) => `${nameExperiment(experiment)}: a request had no reply within "timeoutMillis"`);
  const { changed } = specification.tables;
  const unknown = (options.compare ?? [])
    .filter((table) => !changed.includes(table))
    .map((table) => `"compare": ${new UnknownNameError('changed table', table, changed).message}`);
  return [
    ...failing,
    ...unstable.values(),
    ...varying,
    ...new Set([...random, ...unanswered]),
    ...describeEarlyReplies(analysis, operations),
    ...unknown,
  ];
}

/** If a request replies before it reads and writes, each of its races is a serial order, and explains itself. */
function describeEarlyReplies({ trials }: Analysis, operations: readonly string[]): readonly string[] {
  const updates = ({ reads, changes }: Trial): boolean =>
    changes.some(({ table }) => reads.includes(table.toLowerCase()));
  return operations.flatMap((name) => {
    const races = trials.filter(({ experiment }) => nameExperiment(experiment) === `${name} + ${name}`);
    if (!races.some(updates) || races.some(({ isSerial }) => !isSerial)) return [];
    return [
      `${name} could not be raced, since it returns before its work is done; let the operation wait for the result`,
    ];
  });
}

/** Why the runs of a serial order cannot serve as a specification; undefined if they can. */
export function whyNotRepeatable(specification: Specification, runs: readonly Trial[]): string | undefined {
  const [first, last] = [runs[0]!, runs.at(-1)!];
  const [usual, other] = specification.outcomesOf(first.replies).map(([trial]) => trial!);
  if (other === undefined) return undefined;
  const failure = last.replies.find(({ outcome }, i) => outcome !== 'ok' && first.replies[i]!.outcome === 'ok');
  if (failure !== undefined)
    return `worked at first, but not after the data was restored (${failure.text}). ${HIDDEN_STATE}`;
  const changes = (trial: Trial): boolean => specification.stateOf(trial, trial.experiment).rows.length > 0;
  if (changes(first) && !changes(last))
    return `changed data at first, but not after the data was restored. ${HIDDEN_STATE}`;
  if (specification.repeats(first.replies)) return undefined;
  return describeVariation(placesOf(specification.differences(usual!, other)).join(', ') || 'the replies');
}

function describeVariation(places: string): string {
  return `does not repeat: equal runs differ in ${places}. ${HIDDEN_STATE}; if a value is random or measured, add it to "accept"`;
}
