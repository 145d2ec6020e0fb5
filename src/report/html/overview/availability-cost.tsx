import type { VNode } from 'preact';
import { minorityShares, type SampledShare } from '../../../checkers/core/claims/claim-result.ts';
import { countText, durationText, words } from '../../../history/text/plain-text.ts';
import { readShare } from '../../measures.ts';
import { ScrollTable, Section, TableHead, VerdictMark } from '../document.tsx';
import { systemPageName } from '../page-names.ts';
import { BarChart } from './bar-chart.tsx';
import { ShareBar, ShareText } from './share.tsx';
import type { SystemCost } from './system-cost.ts';

interface Column {
  readonly title: string;
  /** Whether the column is left out if no run had a partition. */
  readonly needsPartition: boolean;
  cell(cost: SystemCost): VNode;
}

const NO_DATA = <span class="quiet">no data</span>;

const COLUMNS: readonly Column[] = [
  ...(['writes', 'reads'] as const).map((access): Column => ({
    title: `cut off: ${access} answered`,
    needsPartition: true,
    cell: ({ total }) => <ShareBar share={minorityShares(total)[access]} />,
  })),
  {
    title: 'most frequent anomaly',
    needsPartition: true,
    cell: ({ anomaly: { name, observed, of } }) =>
      of === 0 ? (
        NO_DATA
      ) : (
        <span class="measure">
          {name === undefined ? 'none' : words(name)}{' '}
          <span class="quiet">
            {countText(observed)} in {countText(of)} answers
          </span>
        </span>
      ),
  },
  {
    title: 'slowest recovery',
    needsPartition: true,
    cell: ({ total: { serveAgainMicros } }) =>
      serveAgainMicros === undefined ? NO_DATA : <span class="measure">{durationText(serveAgainMicros)}</span>,
  },
  {
    title: 'answered overall',
    needsPartition: false,
    cell: ({ total }) => <ShareText share={{ observed: total.answered, of: total.operations }} />,
  },
];

/** The availability of systems during a partition, against their anomalies. */
export function CostSection({ costs }: { readonly costs: readonly SystemCost[] }): VNode | null {
  if (costs.length === 0) return null;
  const hasSplit = hasPartitions(costs);
  const columns = COLUMNS.filter(({ needsPartition }) => hasSplit || !needsPartition);
  return (
    <Section id="availability" title={costTitle(costs)}>
      {hasSplit && (
        <p class="quiet">
          These numbers count all requests, including those that the CAP choice does not cover. A CP system may buffer
          writes, serve historical reads, or keep answering until its leader's lease expires. An AP system may need a
          majority within one region.
        </p>
      )}
      <CapChart costs={costs} />
      <ScrollTable caption="Client requests in all runs without injected bugs" class="cost stacked">
        <TableHead titles={['system', ...columns.map(({ title }) => title)]} />
        <tbody>
          {costs.map((cost) => (
            <tr key={cost.name} data-filter={cost.name}>
              <th scope="row">
                <a href={`${systemPageName(cost.name)}#profile`}>{cost.name}</a>{' '}
                {cost.cap !== undefined && <span class="cap">{cost.cap}</span>}{' '}
                {cost.isViolated && <VerdictMark verdict="violated" />}
              </th>
              {columns.map((column) => (
                <td key={column.title} data-label={column.title}>
                  {column.cell(cost)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </ScrollTable>
      <p class="quiet">
        An expected rejection, such as a failed precondition, counts as an answer. The page of a system has its
        latencies and stale results, for each operation.
        {hasSplit &&
          ' A request is cut off if its side of a partition lacks a majority of the voters from start to end. ' +
            'These numbers include failovers, and other faults that coincide with a partition. ' +
            'Anomalies are those that a claim allows, counted with and without a partition. ' +
            'Recovery is the time from the end of the partition until a cut-off client is served again, including any delay from later faults.'}
      </p>
    </Section>
  );
}

export function costTitle(costs: readonly SystemCost[]): string {
  if (!hasPartitions(costs)) return 'Availability';
  return costs.length > 1 ? 'The price of each choice' : 'The price of a partition';
}

function hasPartitions(costs: readonly SystemCost[]): boolean {
  return costs.some(({ total }) => total.minorityOperations > 0);
}

/** What each system answered while it was cut off, beside the anomalies that its clients saw. */
function CapChart(props: { readonly costs: readonly SystemCost[] }): VNode | null {
  const costs = props.costs.filter(({ cap }) => cap !== undefined);
  if (costs.length < 2 || !hasPartitions(costs)) return null;
  const barsOf = (share: (cost: SystemCost) => SampledShare) =>
    costs.map((cost) => ({ label: `${cost.name} (${cost.cap})`, reading: readShare(share(cost)), class: cost.cap! }));
  return (
    <div class="bar-charts">
      <BarChart
        title="Availability"
        meaning="answered writes, out of those sent while cut off from the majority"
        bars={barsOf(({ writes }) => writes)}
      />
      <BarChart
        title="Anomalies"
        meaning="the most frequent one, as a share of all answers"
        bars={barsOf(({ anomaly }) => anomaly)}
      />
    </div>
  );
}
