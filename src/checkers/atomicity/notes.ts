// Everything that the trials show or leave out without changing the verdict.
import { groupBy } from '../../support/group-by.ts';
import type { Analysis, Compared } from './analysis.ts';
import { type Difference, placesOf, tablesOf } from './differences.ts';
import { type Experiment, nameExperiment, operationsOf, type Reply, type Trial } from './experiment.ts';
import { whyNotRepeatable } from './gaps.ts';
import { appliesTo, type AtomicityOptions, covers, nameEntry } from './options.ts';

export function notesOf(
  analysis: Analysis,
  operations: readonly string[],
  options: AtomicityOptions,
): readonly string[] {
  const { compared, causes, specification, baseline } = analysis;
  const reported = new Set(causes.flat().map(({ trial }) => nameExperiment(trial.experiment)));
  const others = compared.filter(({ trial }) => !reported.has(nameExperiment(trial.experiment)));
  const explained = others.filter(({ result, trial }) => result !== 'different' && trial.experiment.kind === 'race');
  const byTable = (wanted: Compared['result']): readonly string[] => {
    const own = others.filter(({ result }) => result === wanted);
    const groups = groupBy(own, ({ differences }) => tablesOf(differences).join(' and '));
    return [...groups].map(([tables, all]) => `${tables} (${namesOf(all).join(', ')})`);
  };
  const masked = groupBy(specification.masks.paths, (path) => path.split('.')[0]!);
  return [
    ...list(
      'both requests succeeded, but the rows are those of an order that refuses one',
      namesOf(explained.filter(hasExtraSuccess)),
    ),
    ...list('errors that no serial order has', newErrorsOf(explained)),
    ...list(
      'differences only in expiring keys or write-only tables (to fail on a table, add it to "compare")',
      byTable('minor'),
    ),
    ...list('differences that could not be confirmed', byTable('different')),
    ...list('a few serial runs differ from the others in', outliersOf(analysis)),
    ...describeAccepted(analysis, options),
    ...(baseline.isCase ? [] : list('never raced', unracedOf(analysis, operations))),
    ...list('lost updates are invisible, since all changed values are masked', maskedOperationsOf(analysis)),
    ...list('not compared, since only background work changes them', specification.tables.ofBackground),
    ...list(
      'masked as generated',
      [...masked].map(([table, paths]) => `${table} (${paths.map((path) => path.slice(table.length + 1)).join(', ')})`),
    ),
  ];
}

function list(heading: string, items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [`${heading}: ${[...new Set(items)].join(', ')}`];
}

function namesOf(compared: readonly Compared[]): readonly string[] {
  return [...new Set(compared.map(({ trial }) => nameExperiment(trial.experiment)))];
}

function outcomeIn({ replies }: Trial, { caller }: Reply): Reply['outcome'] | undefined {
  return replies.find((reply) => reply.caller === caller)?.outcome;
}

function hasExtraSuccess({ trial, serial }: Compared): boolean {
  const succeeds = ({ replies }: Trial): boolean => replies.every(({ outcome }) => outcome === 'ok');
  return succeeds(trial) && !serial.some(succeeds);
}

function newErrorsOf(compared: readonly Compared[]): readonly string[] {
  const errors = compared.flatMap(({ trial, serial }) =>
    trial.replies
      .filter((reply) => reply.outcome === 'error' && serial.every((one) => outcomeIn(one, reply) !== 'error'))
      .map(({ text }) => [nameExperiment(trial.experiment), text] as const),
  );
  return [...new Map(errors)].map(([name, text]) => `${name} (${text})`);
}

function maskedOperationsOf({ specification }: Analysis): readonly string[] {
  return specification.repetitions.flatMap(([run]) => {
    const { rows } = specification.stateOf(run!, run!.experiment);
    const isMasked = rows.every(
      ({ identity, values }) =>
        identity && values && Object.values(values).every((value) => value === '<generated>' || value === '<time>'),
    );
    return run!.replies.length === 1 && rows.length > 0 && isMasked ? [run!.replies[0]!.operation] : [];
  });
}

function outliersOf({ specification }: Analysis): readonly string[] {
  return specification.repetitions.flatMap((runs) => {
    if (whyNotRepeatable(specification, runs) !== undefined) return [];
    const [usual, ...others] = specification.outcomesOf(runs[0]!.replies).map(([trial]) => trial!);
    return others.flatMap((other) => placesOf(specification.differences(usual!, other)));
  });
}

function describeAccepted(
  { compared, specification, baseline }: Analysis,
  { accept = [] }: AtomicityOptions,
): readonly string[] {
  const tolerated: (readonly [Experiment, readonly Difference[]])[] = [
    ...compared.flatMap(({ trial, result, serial: [nearest] }) =>
      result === 'equal' || nearest === undefined
        ? []
        : [[trial.experiment, specification.differences(trial, nearest, 'minor')] as const],
    ),
    ...specification.repetitions.map(
      (runs) => [runs[0]!.experiment, specification.differences(runs[0]!, runs.at(-1)!, 'minor')] as const,
    ),
  ];
  return accept.flatMap((entry) => {
    const isCovered = ({ table, columns }: Difference): boolean =>
      [undefined, ...columns].some((column) => covers(entry, table, column));
    if (tolerated.some(([experiment, differences]) => appliesTo(entry, experiment) && differences.some(isCovered)))
      return [`accepted ${nameEntry(entry)}: ${entry.reason}`];
    return baseline.isCase
      ? []
      : [`the entry ${nameEntry(entry)} of "accept" matched nothing; remove it, or check its names`];
  });
}

function unracedOf({ trials, compared, specification }: Analysis, operations: readonly string[]): readonly string[] {
  const raced = compared.flatMap(({ trial: { experiment } }) =>
    experiment.kind === 'race' ? operationsOf(experiment) : [],
  );
  return operations
    .filter((name) => !raced.includes(name))
    .map((name) => {
      const alone = trials.filter(({ replies }) => replies.length === 1 && replies[0]!.operation === name);
      const isRead = (trial: Trial): boolean =>
        trial.replies[0]!.outcome === 'ok' && specification.stateOf(trial, trial.experiment).rows.length === 0;
      return alone.every(isRead) ? `${name} (it changes nothing that is compared)` : name;
    });
}
