import type { VNode } from 'preact';
import type { TradeoffMeasure } from '../../../checkers/core/claims/claim-result.ts';
import { scoreRuns } from '../../../checkers/core/claims/scorecard.ts';
import { words } from '../../../history/text/plain-text.ts';
import { ScrollTable } from '../document.tsx';
import type { ReportView } from '../report-view.ts';
import { MIN_SAMPLE, ShareText } from './share.tsx';

/** The documented trade-offs of a system, with and without faults. They are neither a pass nor a failure. */
export function TradeoffTable({ view }: { readonly view: ReportView }): VNode | null {
  const rows = view.names.flatMap((system) => {
    const results = view.groups.correct.filter((result) => result.system === system);
    const isFaultFree = ({ faults }: (typeof results)[number]): boolean => faults.length === 0;
    const faulty = scoreRuns(results.filter((result) => !isFaultFree(result))).tradeoffs;
    const faultFree = scoreRuns(results.filter(isFaultFree)).tradeoffs;
    return scoreRuns(results).tradeoffs.map(({ name }) => ({
      system,
      name,
      faulty: faulty.find((measure) => measure.name === name),
      faultFree: faultFree.find((measure) => measure.name === name),
    }));
  });
  if (rows.length === 0) return null;
  return (
    <section aria-labelledby="tradeoffs">
      <h2 id="tradeoffs">Documented trade-offs</h2>
      <p class="quiet">
        Properties that a system gives up by design. They are measured, and never fail a run. Samples of fewer than{' '}
        {MIN_SAMPLE} have no percentage.
      </p>
      <ScrollTable caption="Trade-offs observed within the fault model" class="numbers stacked">
        <thead>
          <tr>
            <th scope="col" class="name">
              trade-off
            </th>
            <th scope="col">with faults</th>
            <th scope="col">without faults</th>
            <th scope="col" class="prose">
              what is counted
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ system, name, faulty, faultFree }) => (
            <tr key={`${system} ${name}`}>
              <th scope="row">{words(name)}</th>
              <MeasureCell label="with faults" measure={faulty} />
              <MeasureCell label="without faults" measure={faultFree} />
              <td class="prose">{view.factsOf(system)?.claim.tradeoffs.find((one) => one.name === name)?.meaning}</td>
            </tr>
          ))}
        </tbody>
      </ScrollTable>
    </section>
  );
}

function MeasureCell({
  label,
  measure,
}: {
  readonly label: string;
  readonly measure: TradeoffMeasure | undefined;
}): VNode {
  return (
    <td data-label={label}>
      {measure === undefined ? <span class="quiet">not run</span> : <ShareText share={measure} />}
    </td>
  );
}
