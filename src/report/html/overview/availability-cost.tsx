import type { VNode } from 'preact';
import { countText, durationText, words } from '../../../history/text/plain-text.ts';
import { VerdictMark } from '../document.tsx';
import type { ReportView } from '../report-view.ts';
import { ShareBar, ShareText } from './share.tsx';
import { costsOf, type SystemCost } from './system-cost.ts';

/** Availability during partitions against anomalies. */
export function CostSection({ view }: { readonly view: ReportView }): VNode | null {
  const costs = costsOf(view);
  if (costs.length === 0) return null;
  const hasSplit = costs.some(({ total }) => total.minorityOperations > 0);
  return (
    <section aria-labelledby="availability">
      <h2 id="availability">{hasSplit ? 'Availability versus anomalies' : 'Availability'}</h2>
      {hasSplit && (
        <p class="quiet">
          These numbers count all requests, including those that the CAP choice does not cover. A CP system may buffer
          writes, serve historical reads, or keep answering until its leader's lease expires. An AP system may need a
          majority within one region.
        </p>
      )}
      <table class="cost stacked">
        <caption>Client requests to the correct systems, in runs with faults</caption>
        <thead>
          <tr>
            <th scope="col">system</th>
            {hasSplit &&
              SPLIT_COLUMNS.map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
            <th scope="col">answered overall</th>
          </tr>
        </thead>
        <tbody>
          {costs.map((cost) => (
            <tr key={cost.name}>
              <th scope="row">
                {cost.name} {cost.isViolated && <VerdictMark verdict="violated" />}
              </th>
              {hasSplit && <SplitCells cost={cost} />}
              <td data-label="overall">
                <ShareText share={{ observed: cost.total.answered, of: cost.total.operations }} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="quiet">
        An expected rejection, such as a failed precondition, counts as an answer.
        {hasSplit &&
          ' A client is cut off if its side of a partition lacks a majority of the voters for the whole request. ' +
            'Anomalies are documented trade-offs, counted in the runs that cut off a client. ' +
            'Recovery is the time from the end of the partition until a cut-off client is served again, including any delay from later faults.'}
      </p>
    </section>
  );
}

const SPLIT_COLUMNS = [
  'writes answered while cut off',
  'reads answered while cut off',
  'most frequent anomaly',
  'slowest recovery',
] as const;

function SplitCells({ cost }: { readonly cost: SystemCost }): VNode {
  const { writes, reads, anomaly, total } = cost;
  if (total.minorityOperations === 0)
    return (
      <td colSpan={SPLIT_COLUMNS.length} class="quiet">
        never cut off
      </td>
    );
  const counts = `${countText(anomaly.observed)} in ${countText(anomaly.of)} answers`;
  return (
    <>
      <td data-label="writes, cut off">
        <ShareBar share={writes} />
      </td>
      <td data-label="reads, cut off">
        <ShareBar share={reads} />
      </td>
      <td data-label="anomaly">
        <span class="measure">
          {anomaly.name === undefined ? 'none' : words(anomaly.name)} <span class="quiet">{counts}</span>
        </span>
      </td>
      <td data-label="recovery">
        {total.serveAgainMicros === undefined ? (
          <span class="quiet">no data</span>
        ) : (
          durationText(total.serveAgainMicros)
        )}
      </td>
    </>
  );
}
