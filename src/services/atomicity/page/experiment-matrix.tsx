import type { VNode } from 'preact';
import { ScrollTable } from '../../../report/html/document.tsx';
import { groupBy } from '../../../support/group-by.ts';
import type { TestAnalysis } from '../checker/analysis.ts';
import { coveredBy } from '../checker/combinations.ts';
import { operationsOf } from '../checker/experiment.ts';
import type { Trial } from '../checker/trial.ts';

/** The number of trials of each pair and of each interrupted operation, with links to the causes that they show. */
export function ExperimentMatrix({
  analysis: { copies, compared, causes },
}: {
  readonly analysis: TestAnalysis;
}): VNode {
  const names = copies[0]!.scope.operations;
  const isTested = coveredBy(copies.flatMap(({ scope, limits }) => (limits === undefined ? [] : [scope])));
  const trials = groupBy(compared, ({ trial }) => operationsOf(trial.experiment).join());
  const cellOf = (...operations: readonly string[]): VNode => {
    const isOwn = ({ trial }: { readonly trial: Trial }): boolean =>
      operationsOf(trial.experiment).join() === operations.toSorted().join();
    const numbers = causes.flatMap((findings, i) => (findings.some(isOwn) ? [i + 1] : []));
    const count = trials.get(operations.toSorted().join())?.length ?? 0;
    return (
      <td key={operations.join()} class={numbers.length > 0 ? 'heat-2' : count > 0 ? 'heat-0' : 'heat-none'}>
        {count > 0 ? count : isTested(operations) ? '–' : 'not tested'}
        {numbers.map((number) => (
          <a key={number} href={`#cause-${number}`}>
            cause {number}
          </a>
        ))}
      </td>
    );
  };
  return (
    <ScrollTable
      caption="The number of trials, including those with jobs. Schedules that cannot change the outcome are skipped."
      class="heat matrix"
    >
      <thead>
        <tr>
          {['operation', 'interrupted', ...names].map((name, i) => (
            <th key={i} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {names.map((name, i) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {cellOf(name)}
            {names.map((other, j) => (j <= i ? cellOf(name, other) : <td key={other} />))}
          </tr>
        ))}
      </tbody>
    </ScrollTable>
  );
}
