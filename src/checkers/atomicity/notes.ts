// The notes of a result: the accepted differences, and the parts that were not tested.
import { countOf } from '../../history/text/plain-text.ts';
import { nameEntry } from './accept.ts';
import type { Analysis } from './analysis.ts';
import { unusedAmong } from './baseline.ts';
import { tablesOf } from './differences.ts';
import { nameExperiment } from './experiment.ts';

export function notesOf(analysis: Analysis): readonly string[] {
  const { accept, baseline, scope, limits, different, causes } = analysis;
  const known = baseline?.entries ?? [];
  const unused = unusedAmong(accept, analysis);
  const fixed = unusedAmong(known, analysis);
  const reported = new Set(causes.flat().map(({ trial }) => nameExperiment(trial.experiment)));
  const once = different.flatMap(([one, again]) => {
    const name = nameExperiment(one!.trial.experiment);
    return again !== undefined || reported.has(name) ? [] : [`${name} in ${tablesOf(one!.differences).join(', ')}`];
  });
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
    ...list('not tested', [
      ...(scope.omitted.length > 0 ? [`the operations ${scope.omitted.join(', ')}`] : []),
      ...(scope.hasInterruptions ? [] : ['interruptions']),
      ...limits!.untested,
      'races of three requests, between threads in memory, or on files',
    ]),
  ];
}

function list(heading: string, items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [`${heading}: ${[...new Set(items)].join('; ')}`];
}
