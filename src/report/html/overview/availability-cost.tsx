import type { VNode } from 'preact';
import { scaleLinear } from 'd3-scale';
import { countLatencies, type Latencies, percentileOf } from '../../../checkers/core/claims/latencies.ts';
import { countText, durationText, listText, words } from '../../../history/text/plain-text.ts';
import { ScrollTable, Section, TableHead, VerdictMark } from '../document.tsx';
import { round } from '../timeline/layout.ts';
import { MIN_SAMPLE, ShareBar, ShareText } from './share.tsx';
import { anomalyRate, type SystemCost } from './system-cost.ts';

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
  { title: 'minority: writes answered', needsPartition: true, cell: ({ writes }) => <ShareBar share={writes} /> },
  { title: 'minority: reads answered', needsPartition: true, cell: ({ reads }) => <ShareBar share={reads} /> },
  {
    title: 'majority: answered',
    needsPartition: true,
    cell: ({ total: { majority } }) => (majority === undefined ? NO_DATA : <ShareBar share={majority} />),
  },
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
      <ScrollTable caption="Client requests to the correct systems, in runs with faults" class="cost stacked">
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
          ' A request is in the minority if its side of a partition lacks a majority of the voters from start to end, and in the majority if its side has one. ' +
            'These numbers include failovers, and other faults that coincide with a partition. ' +
            'Anomalies are documented trade-offs, counted in the runs that cut off a client. ' +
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
  const at = (percent: number): string => durationText(Number(percentileOf(latencies, percent)!.toPrecision(2)));
  return (
    <span class="measure">
      {at(50)} <span class="quiet">{count < MIN_FOR_P99 ? `n = ${count}` : `p99 ${at(99)}`}</span>
    </span>
  );
}

/**
 * A scatter plot with one point per system: the share of writes answered while cut off from the majority, against the
 * anomaly rate. It needs at least two systems with a CAP choice that received such writes.
 */
function CapChart(props: { readonly costs: readonly SystemCost[] }): VNode | null {
  const costs = props.costs.filter(({ cap, writes }) => cap !== undefined && writes.of > 0);
  if (costs.length < 2) return null;
  // Most CP systems answer no write and show no anomaly. They share a point, where their labels would pile up.
  const points = [...Map.groupBy(costs, (cost) => (isAtOrigin(cost) ? cost.cap : cost)).values()];
  const shared = points.filter(({ length }) => length > 1);
  // Two layouts, since the text of a scaled-down picture would be illegible on a phone.
  return (
    <figure class="cap-chart">
      <Chart points={points} class="wide" width={920} height={400} />
      <Chart points={points} class="narrow" width={358} height={440} />
      <figcaption>
        <span class="cp">■</span> CP, <span class="ap">●</span> AP. In parentheses, the number of writes that were sent
        while cut off; the mark is hollow if there were fewer than {MIN_SAMPLE}.
        {shared.map((point) => ` The ${labelOf(point)} at zero are ${listText(point.map((one) => labelOf([one])))}.`)}
      </figcaption>
    </figure>
  );
}

function isAtOrigin({ writes, anomaly, isViolated }: SystemCost): boolean {
  return writes.observed === 0 && anomaly.observed === 0 && !isViolated;
}

function labelOf(point: readonly SystemCost[]): string {
  const { name, cap, writes, isViolated } = point[0]!;
  if (point.length > 1) return `${point.length} ${cap} systems`;
  return `${name} (${countText(writes.of)})${isViolated ? ' violated' : ''}`;
}

interface ChartProps {
  /** The systems of each mark. */
  readonly points: readonly (readonly SystemCost[])[];
  readonly class: string;
  readonly width: number;
  readonly height: number;
}

const MARGIN = { left: 30, right: 4, top: 28, bottom: 44 } as const;
/** Distance between the frame and the marks at the ends of an axis. */
const INSET = 16;
const RADIUS = 5;

function Chart({ points, class: name, width, height }: ChartProps): VNode {
  const costs = points.map((point) => point.toSorted((a, b) => b.writes.of - a.writes.of)[0]!);
  const frame = { left: MARGIN.left, right: width - MARGIN.right, top: MARGIN.top, bottom: height - MARGIN.bottom };
  const x = scaleLinear([0, 100], [frame.left + INSET, frame.right - INSET]);
  const y = scaleLinear([0, Math.max(1, ...costs.map(anomalyRate))], [frame.bottom - INSET, frame.top + INSET]).nice(5);
  const marks = costs.map((cost, i) => ({
    cost,
    x: round(x((100 * cost.writes.observed) / cost.writes.of)),
    y: round(y(anomalyRate(cost))),
    text: labelOf(points[i]!),
  }));
  const labelled = placeLabels(marks, frame);
  return (
    <svg
      class={name}
      viewBox={`0 0 ${width} ${height}`}
      role="img"
      aria-label="Writes answered while cut off versus anomalies, for each system. The table below has the numbers."
    >
      <text class="axis" x={0} y={14}>
        ↑ anomalies per 1,000 answered requests
      </text>
      {y.ticks(5).map((rate) => (
        <g key={rate}>
          <line class="grid" x1={frame.left} x2={frame.right} y1={round(y(rate))} y2={round(y(rate))} />
          <text class="tick" x={frame.left - 6} y={round(y(rate) + 4)} text-anchor="end">
            {rate}
          </text>
        </g>
      ))}
      {[0, 25, 50, 75, 100].map((percent) => (
        <g key={percent}>
          <line class="grid" x1={round(x(percent))} x2={round(x(percent))} y1={frame.top} y2={frame.bottom} />
          <text class="tick" x={round(x(percent))} y={frame.bottom + 15} text-anchor="middle">
            {percent} %
          </text>
        </g>
      ))}
      <text class="axis" x={width} y={height - 6} text-anchor="end">
        writes answered while cut off from the majority →
      </text>
      {labelled.map(({ cost, x, y, label }) => (
        <line key={cost.name} class="leader" x1={x} y1={y} x2={label.x} y2={label.y} />
      ))}
      {labelled.map(({ cost: { name: system, cap, writes, isViolated }, x, y, text, label }) => (
        <g key={system} class={`system ${cap === 'AP' ? 'ap' : 'cp'}${writes.of < MIN_SAMPLE ? ' few' : ''}`}>
          {cap === 'AP' ? (
            <circle cx={x} cy={y} r={RADIUS + 0.5} />
          ) : (
            <rect x={round(x - RADIUS)} y={round(y - RADIUS)} width={2 * RADIUS} height={2 * RADIUS} />
          )}
          <text
            class={isViolated ? 'violated' : undefined}
            x={label.x}
            y={round(label.y + 4)}
            text-anchor={label.anchor}
          >
            {text}
          </text>
        </g>
      ))}
    </svg>
  );
}

/** A rectangle, in pixels. */
interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

interface Mark {
  readonly x: number;
  readonly y: number;
  readonly text: string;
}

/** The end of a label that faces its mark. `y` is the middle of the line. */
interface Label {
  readonly x: number;
  readonly y: number;
  readonly anchor: 'start' | 'end';
}

/** An upper bound on character width in 12px text. Font metrics aren't available when the page is generated. */
const CHARACTER_WIDTH = 7.2;
const LINE = 16;
const MARK_RADIUS = 6;
const GAP = 10;

/**
 * Places each mark's label at the nearest position in the frame that covers no mark or earlier label. If no position is
 * free, the label goes right beside its mark.
 */
export function placeLabels<T extends Mark>(
  marks: readonly T[],
  frame: Box,
): readonly (T & { readonly label: Label })[] {
  const taken: Box[] = marks.map(({ x, y }) => ({
    left: x - MARK_RADIUS,
    right: x + MARK_RADIUS,
    top: y - MARK_RADIUS,
    bottom: y + MARK_RADIUS,
  }));
  // From the bottom up, so that displaced labels keep the order of their marks.
  return marks
    .toSorted((a, b) => b.y - a.y)
    .map((mark) => {
      const labels = candidates(mark, frame);
      const isFree = (box: Box): boolean => contains(frame, box) && !taken.some((other) => intersects(box, other));
      const label = labels.find((one) => isFree(boxOf(one, mark.text))) ?? labels[0]!;
      taken.push(boxOf(label, mark.text));
      return { ...mark, label };
    });
}

/** Positions by increasing distance: beside the mark, then a line higher, a line lower, and so on. */
function candidates({ x, y }: Mark, frame: Box): readonly Label[] {
  const lines = Math.ceil((frame.bottom - frame.top) / LINE);
  const shifts = Array.from({ length: 2 * lines }, (_, i) => (i % 2 === 0 ? i / 2 : -(i + 1) / 2));
  return shifts.flatMap((shift): readonly Label[] => [
    { x: x + GAP, y: y + shift * LINE, anchor: 'start' },
    { x: x - GAP, y: y + shift * LINE, anchor: 'end' },
  ]);
}

function boxOf({ x, y, anchor }: Label, text: string): Box {
  const width = text.length * CHARACTER_WIDTH;
  const left = anchor === 'start' ? x : x - width;
  // Slightly less than a line, so that rounding does not make adjacent lines collide.
  return { left, right: left + width, top: y - LINE / 2 + 0.5, bottom: y + LINE / 2 - 0.5 };
}

function contains(outer: Box, inner: Box): boolean {
  return (
    outer.left <= inner.left && inner.right <= outer.right && outer.top <= inner.top && inner.bottom <= outer.bottom
  );
}

function intersects(a: Box, b: Box): boolean {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}
