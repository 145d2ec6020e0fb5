// The notes of a result: the accepted differences, and the parts that were not tested.
import { countOf } from '../../history/text/plain-text.ts';
import { groupBy } from '../../support/group-by.ts';
import { nameEntry } from './accept.ts';
import type { Analysis } from './analysis.ts';
import { unusedAmong } from './baseline.ts';
import { tablesOf } from './differences.ts';
import { nameExperiment } from './experiment.ts';

export function notesOf(analysis: Analysis): readonly string[] {
  const { accept, baseline, scope, limits, compared, different, causes } = analysis;
  const known = baseline?.entries ?? [];
  const unused = unusedAmong(accept, analysis);
  const fixed = unusedAmong(known, analysis);
  const reported = new Set(causes.flat().map(({ trial }) => nameExperiment(trial.experiment)));
  const once = different.flatMap(([one, again]) => {
    const name = nameExperiment(one!.trial.experiment);
    return again !== undefined || reported.has(name) ? [] : [`${name} in ${tablesOf(one!.differences).join(', ')}`];
  });
  const used = compared.flatMap(({ differences, exceptions }) => (differences.length === 0 ? exceptions : []));
  const uses = [...groupBy(used, (name) => name)].map(([name, all]) => `${name} (${countOf(all.length, 'trial')})`);
  const rare = limits!.rareJobs.length;
  return [
    ...accept.map((entry) =>
      unused.includes(entry)
        ? `the entry ${nameEntry(entry)} of "accept" matched nothing; remove it, or check its names`
        : `accepted ${nameEntry(entry)}: ${entry.reason}`,
    ),
    ...(known.length > fixed.length
      ? [`the baseline accepts ${countOf(known.length - fixed.length, 'known difference')}`]
      : []),
    ...list('fixed since the baseline (remove them with --update-baseline)', fixed.map(nameEntry)),
    ...list('differed once, but not when repeated', once),
    ...list('allowed by an exception', uses),
    ...list('not tested', [
      ...(scope.omitted.length > 0 ? [`the operations ${scope.omitted.join(', ')}`] : []),
      ...(scope.hasInterruptions ? [] : ['lost and slow calls']),
      ...limits!.untested,
      ...(rare > 0 ? [`${countOf(rare, 'kind')} of rare background work`] : []),
      'threads in memory, files, SQLite, and bugs that serial requests share',
    ]),
  ];
}

function list(heading: string, items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [`${heading}: ${[...new Set(items)].join('; ')}`];
}
