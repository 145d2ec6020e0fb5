import type { VNode } from 'preact';
import { countText, durationText, words } from '../../../history/text/plain-text.ts';
import { readShare } from '../../measures.ts';
import { ScrollTable, Section, TableHead, VerdictMark } from '../document.tsx';
import { systemPageName } from '../page-names.ts';
import { BarChart } from './bar-chart.tsx';
import { MeasureText, ShareBar, ShareText } from './share.tsx';
import type { SystemCost } from './system-cost.ts';

interface Column {
  readonly title: string;
  /** Whether the column is left out if no run had a partition. */
  readonly needsPartition: boolean;
  cell(cost: SystemCost): VNode;
}

const NO_DATA = <span class="quiet">no data</span>;

const COLUMNS: readonly Column[] = [
  { title: 'served when cut off', needsPartition: true, cell: ({ servedAlone }) => <ShareBar share={servedAlone} /> },
  { title: 'stale answers', needsPartition: true, cell: ({ stale }) => <MeasureText reading={stale} /> },
  {
    title: 'most frequent anomaly',
    needsPartition: true,
    cell: ({ anomaly, total: { answered } }) =>
      anomaly === undefined || answered === 0 ? (
        <span class="quiet">–</span>
      ) : (
        <span class="measure">
          {words(anomaly.name)}{' '}
          <span class="quiet">
            {countText(anomaly.observed)} in {countText(answered)} answers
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
    cell: ({ answered }) => <ShareText share={answered} />,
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
          Each choice of a system is counted by itself. Operations that make neither choice, such as reads of a
          snapshot, promise neither an answer nor fresh data. A CP answer can be stale outside the scope of its
          guarantee: as a fallback, or after a write in another region.
        </p>
      )}
      <CapChart costs={costs} />
      <ScrollTable caption="Client requests in all runs without injected bugs" class="cost stacked">
        <TableHead titles={['system', ...columns.map(({ title }) => title)]} />
        <tbody>
          {costs.map((cost) => (
            <tr key={`${cost.name} ${cost.cap}`} data-filter={cost.name}>
              <th scope="row">
                <a href={`${systemPageName(cost.name)}#profile`}>{cost.name}</a>{' '}
                {cost.cap !== undefined && <span class="cap">{cost.cap}</span>}{' '}
                {cost.isViolated && <VerdictMark verdict="violated" />}{' '}
                {cost.operations.length > 0 && <small class="quiet">{cost.operations.join(', ')}</small>}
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
        An expected rejection, such as a failed precondition, counts as an answer. For CP, only a success counts as
        served. The page of a system has its latencies and stale results, for each operation.
        {hasSplit &&
          ' For a choice, the requests that were cut off are those on which its verdict rests. ' +
            'These numbers include failovers, and other faults that coincide with a partition. ' +
            'Anomalies are those that a claim allows. They are shown only where all operations make the same choice. ' +
            'Recovery is the time from the end of the partition until a cut-off client of the system is served again, including any delay from later faults.'}
      </p>
    </Section>
  );
}

export function costTitle(costs: readonly SystemCost[]): string {
  if (!hasPartitions(costs)) return 'Availability';
  return new Set(costs.map(({ name }) => name)).size > 1 ? 'The price of each choice' : 'The price of a partition';
}

function hasPartitions(costs: readonly SystemCost[]): boolean {
  return costs.some(({ total, servedAlone }) => total.minorityOperations + servedAlone.of > 0);
}

/** What each choice served while it was cut off, beside the stale answers that its clients saw. */
function CapChart({ costs }: { readonly costs: readonly SystemCost[] }): VNode | null {
  const choices = costs.filter(({ cap }) => cap !== undefined);
  if (choices.length < 2 || !hasPartitions(choices)) return null;
  const others = costs.filter(({ cap, examined }) => cap === undefined && examined.length > 0);
  const barOf = ({ name, cap, examined }: SystemCost) => ({
    label: `${name} (${cap ?? examined.join(', ')})`,
    class: cap ?? 'neither',
  });
  return (
    <div class="bar-charts">
      <BarChart
        title="Availability"
        meaning="requests that were served when cut off"
        bars={choices.map((cost) => ({ ...barOf(cost), reading: readShare(cost.servedAlone) }))}
      />
      <BarChart
        title="Stale answers"
        meaning="out of those examined, with and without faults"
        bars={[...choices, ...others].map((cost) => ({ ...barOf(cost), reading: cost.stale }))}
      />
    </div>
  );
}
