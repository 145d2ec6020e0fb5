import type { VNode } from 'preact';
import type { SampledShare } from '../../../checkers/core/claims/claim-result.ts';
import { countLatencies, type Latencies } from '../../../checkers/core/claims/latencies.ts';
import { countText, durationText, words } from '../../../history/text/plain-text.ts';
import { readLatency, readShare, SIDE_SHARES } from '../../measures.ts';
import { ScrollTable, Section, TableHead, VerdictMark } from '../document.tsx';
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
/** With fewer requests, the 99th percentile is just the slowest one. */
const MIN_FOR_P99 = 100;

const COLUMNS: readonly Column[] = [
  ...SIDE_SHARES.map(({ title, shareOf }): Column => ({
    title,
    needsPartition: true,
    cell: ({ total }) => <ShareBar share={shareOf(total)} />,
  })),
  { title: 'latency when healthy', needsPartition: false, cell: ({ total }) => latencyText(total.healthyLatencies) },
  { title: 'latency in a partition', needsPartition: true, cell: ({ total }) => latencyText(total.partitionLatencies) },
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

/** Availability and latency with and without a partition, against anomalies. */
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
                {cost.name} {cost.cap !== undefined && <span class="cap">{cost.cap}</span>}{' '}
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
        An expected rejection, such as a failed precondition, counts as an answer. Latency is the median time to an
        answer, to within about 10 %. A cluster is healthy while no server or link is down or impaired.
        {hasSplit &&
          ' A request is cut off if its side of a partition lacks a majority of the voters from start to end, and in the majority if its side has one. ' +
            'These numbers include failovers, and other faults that coincide with a partition. ' +
            'Anomalies are documented trade-offs, counted with and without a partition. ' +
            'Recovery is the time from the end of the partition until a cut-off client is served again, including any delay from later faults.'}
      </p>
    </Section>
  );
}

export function costTitle(costs: readonly SystemCost[]): string {
  if (!hasPartitions(costs)) return 'Availability';
  return costs.length > 1 ? 'The cost of each choice' : 'The cost of a partition';
}

function hasPartitions(costs: readonly SystemCost[]): boolean {
  return costs.some(({ total }) => total.minorityOperations + countLatencies(total.partitionLatencies ?? {}) > 0);
}

function latencyText(latencies: Latencies = {}): VNode {
  const count = countLatencies(latencies);
  if (count === 0) return NO_DATA;
  const at = (percent: number): string => readLatency(latencies, percent)!.text;
  return (
    <span class="measure">
      {at(50)} <span class="quiet">{count < MIN_FOR_P99 ? `n = ${count}` : `p99 ${at(99)}`}</span>
    </span>
  );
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
