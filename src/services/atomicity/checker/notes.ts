// Builds a result's notes: which differences were accepted, and what was not tested.
import { countOf } from '../../../history/text/plain-text.ts';
import { covers, nameEntry } from './accept.ts';
import type { TestAnalysis } from './analysis.ts';
import { byFinding, unusedAmong } from './baseline.ts';
import { combinationsOf } from './combinations.ts';
import { placesOf } from './differences.ts';
import { nameExperiment } from './experiment.ts';
import { describeGaps } from './gaps.ts';
import { knownAmong, splitByField } from './known-damage.ts';

export function analysisNotes(analysis: TestAnalysis): readonly string[] {
  const { accept, compared, copies } = analysis;
  const unused = unusedAmong(accept, analysis);
  const used = compared.flatMap(({ differences, exceptions }) => (differences.length === 0 ? exceptions : []));
  const uses = [...Map.groupBy(used, (name) => name)].map(([name, all]) => `${name} (${countOf(all.length, 'trial')})`);
  return [
    ...suggestQueues(analysis),
    ...accept.map((entry) =>
      unused.includes(entry)
        ? `the "accept" entry (${nameEntry(entry)}) matched nothing. Remove it, or check its spelling`
        : `accepted ${nameEntry(entry)}: ${entry.reason}`,
    ),
    ...describeBaseline(analysis),
    ...list('allowed by an exception', uses),
    ...list('invariants checked after every trial', copies[0]!.scope.invariants ?? []),
    ...suggestInvariant(analysis),
    ...list('safeguards that no race contested, so their removal might go unnoticed', uncontestedSafeguards(analysis)),
    ...list('not tested', describeUntested(analysis)),
  ];
}

function describeBaseline(analysis: TestAnalysis): readonly string[] {
  const { baseline, compared } = analysis;
  const unused = unusedAmong(baseline?.entries ?? [], analysis);
  const known = byFinding(baseline?.entries ?? []);
  const fixed = [...known].flatMap(([name, entries]) => (entries.every((one) => unused.includes(one)) ? [name] : []));
  const spread = (analysis.causes.length > 0 ? [] : compared).flatMap(({ trial, accepted }) =>
    [...knownAmong(accepted.flatMap(splitByField), trial, baseline)].flatMap(([one, entry]) =>
      covers(entry, one) ? [] : [one],
    ),
  );
  return [
    ...(known.size > fixed.length
      ? [`the baseline accepts ${countOf(known.size - fixed.length, 'known finding')}`]
      : []),
    ...list('known findings also affect these new columns and fields', placesOf(spread)),
    ...list('fixed since the baseline (remove them with --update-baseline)', fixed),
  ];
}

/** Serial orders count as correct. One that takes a number below zero often is not, but only an invariant can say so. */
function suggestInvariant({ copies }: TestAnalysis): readonly string[] {
  const runs = copies.flatMap(({ scope, specification }) => (scope.invariants?.length ? [] : specification.plainRuns));
  const negative = runs.flatMap(({ experiment, changes }) =>
    changes.flatMap(({ table, before, after }) =>
      Object.entries(after ?? {})
        .filter(([column, value]) => Number(value) < 0 && Number(before?.[column] ?? NaN) >= 0)
        .map(([column, value]) => `${nameExperiment(experiment)} leaves ${table}.${column} at ${String(value)}`),
    ),
  );
  return negative
    .slice(0, 1)
    .map((text) => `${text}. Serial orders count as correct; if this one is not, add an invariant`);
}

function uncontestedSafeguards({ copies, causes }: TestAnalysis): readonly string[] {
  const all = causes.length > 0 ? [] : copies.flatMap(({ limits }) => Object.entries(limits?.safeguards ?? {}));
  return [...Map.groupBy(all, ([name]) => name)].flatMap(([name, own]) =>
    own.some(([, isContested]) => isContested) ? [] : [name],
  );
}

function describeUntested({ copies, untestedTimers = [] }: TestAnalysis): readonly string[] {
  const { shard: _, ...scope } = copies[0]!.scope;
  const { operations, omitted, touching = operations, hasInterruptions, hasSlowCalls } = scope;
  const untouched = operations.filter((name) => !touching.includes(name));
  const selected = combinationsOf(scope).length;
  const elsewhere = selected - copies.flatMap((copy) => combinationsOf(copy.scope)).length;
  const limits = copies.flatMap((copy) => copy.limits ?? []);
  const skipped = limits.reduce((sum, own) => sum + own.skipped, 0);
  const rare = new Set(limits.flatMap(({ rareJobs }) => rareJobs.map(({ job }) => job))).size;
  return [
    ...(omitted.length > 0 ? [`the operations ${omitted.join(', ')}`] : []),
    ...(untouched.length > 0 ? [`${untouched.join(', ')}, except in races with ${touching.join(', ')}`] : []),
    ...(elsewhere > 0 ? [`${elsewhere} of the ${selected} combinations, which belong to other shards`] : []),
    ...(hasInterruptions ? [] : ['lost and slow calls']),
    ...(hasInterruptions && !hasSlowCalls ? ['slow calls (use `capcheck run`, or add --exhaustive)'] : []),
    ...limits.flatMap(({ untested }) => untested),
    ...(skipped > 0 ? [`${countOf(skipped, 'schedule')} beyond the budget (add --exhaustive)`] : []),
    ...(untestedTimers.length > 0 ? [`infrequent timers that write to ${untestedTimers.join(', ')}`] : []),
    ...(rare > 0 ? [`${countOf(rare, 'kind')} of infrequent background work`] : []),
    `in-memory races between threads, files, SQLite, and ${scope.invariants?.length ? 'other ' : ''}bugs that also occur without concurrency`,
  ];
}

function suggestQueues(analysis: TestAnalysis): readonly string[] {
  const gaps = describeGaps(analysis).join();
  const queues = analysis.copies
    .flatMap(({ limits }) => limits?.suspectedQueues ?? [])
    .filter(({ names, hasFinding }) => hasFinding || names.some((name) => gaps.includes(name)));
  return [...Map.groupBy(queues, ({ names }) => names[0])].map(
    ([stem, [queue]]) =>
      `${stem} looks like a job queue. If the following declaration covers none of your own data, add it to the workloads.atomic() options: queues: [${queue!.declaration}]`,
  );
}

function list(heading: string, items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [`${heading}: ${[...new Set(items)].join('; ')}`];
}
