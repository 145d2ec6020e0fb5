import type { VNode } from 'preact';
import type { Outcome } from '../../../history/history.ts';
import { clipped, millisText, printable } from '../../../history/text/plain-text.ts';
import type { CaseView } from '../case/case-view.ts';
import { indicesText, rowText } from '../case/rows.ts';
import { itemLabel, type Lane, type LaneItem } from './lanes.ts';
import { round } from './layout.ts';
import type { Scale } from './scale.ts';

/** Height of a lane, in pixels. */
export const LANE = 40;
const BAR = 11;
const CENTRE = 29;
/** Length over which an unknown outcome fades out. */
const FADE = 24;
/** An operation with less room than this, up to the next one, is drawn as part of a crowd. */
const MIN_ROOM = 16;
const CHARACTER_WIDTH = 6.7;
const LABEL_GAP = 10;
/** Bounds on the length of a shortened label. */
const SHORTEST_LABEL = 16;
export const LONGEST_LABEL = 64;
const TITLE_LENGTH = 240;

/** What the lanes of a timeline show. */
export interface Viewport {
  readonly view: CaseView;
  readonly scale: Scale;
  readonly width: number;
  /** Linearization points, by the index of the invocation. */
  readonly points: ReadonlyMap<number, number>;
  /** Index of the pinned entry. */
  readonly pinned?: number | undefined;
  /** Indices of the entries that match the filter, if there is one. The others are faded. */
  readonly wanted?: ReadonlySet<number> | undefined;
}

/** An item, and the ends of its bar in pixels. They are cut off just beyond the edges of the picture. */
export interface Bar {
  readonly item: LaneItem;
  readonly left: number;
  readonly right: number;
}

/** The visible bars of a lane. */
export function laneBars({ items }: Lane, { scale, width }: Pick<Viewport, 'scale' | 'width'>): readonly Bar[] {
  const fromNanos = scale.nanosAt(0);
  const toNanos = scale.nanosAt(width);
  return items
    .filter((item) => item.fromNanos <= toNanos && item.toNanos >= fromNanos)
    .map((item) => ({
      item,
      left: Math.max(-BAR, scale.at(item.fromNanos)),
      right: Math.min(width + BAR, scale.at(item.toNanos)),
    }));
}

/** The pixels that a label needs, with the gap after it. */
export function widthOfLabel(text: string): number {
  return Math.ceil(text.length * CHARACTER_WIDTH) + LABEL_GAP + 1;
}

/** The operations of one client. The number of elements depends on the width, not on the number of operations. */
export function LaneView({ lane, viewport }: { readonly lane: Lane; readonly viewport: Viewport }): VNode {
  const { view, scale, width, points, pinned, wanted } = viewport;
  const bars = laneBars(lane, viewport);
  const standsOut = ({ item }: Bar): boolean => item.cited !== undefined || item.first.index === pinned;
  const isFaded = ({ item }: Bar): boolean => wanted?.has(item.first.index) === false;
  const single: (Bar & { readonly until: number })[] = [];
  const crowd: Bar[] = [];
  bars.forEach((bar, i) => {
    const until = bars[i + 1]?.left ?? width;
    if (standsOut(bar) || until - bar.left >= MIN_ROOM) single.push({ ...bar, until });
    else crowd.push(bar);
  });
  return (
    <>
      <line class="lane" x1={0} x2={width} y1={CENTRE} y2={CENTRE} />
      <Crowd bars={crowd.filter(isFaded)} class="faded" />
      <Crowd bars={crowd.filter((bar) => !isFaded(bar))} />
      {single.map((bar, i) => {
        const { first, invocation, cited } = bar.item;
        const start = Math.max(1, bar.left);
        const until = standsOut(bar) ? (single[i + 1]?.left ?? width) : bar.until;
        const label = fitted(itemLabel(view, lane, bar.item), until - start) ?? cited?.letter;
        const point = points.get(first.index);
        const mark = (
          <g key={first.index} class={first.index === pinned ? 'pinned' : isFaded(bar) ? 'faded' : undefined}>
            <title>{titleOf(view, bar.item)}</title>
            <OperationMark outcome={invocation?.outcome} hasRing={standsOut(bar)} {...bar} centre={CENTRE} />
            {point !== undefined && <circle class="point" cx={round(scale.at(point))} cy={CENTRE} r={3} />}
            {label !== undefined && (
              <text class={cited === undefined ? 'label' : 'label cited'} x={round(start)} y={CENTRE - 14}>
                {label}
              </text>
            )}
          </g>
        );
        if (cited === undefined) return mark;
        return (
          <a key={first.index} href={`#near-${first.index}`} data-cited={cited.letter}>
            {mark}
          </a>
        );
      })}
    </>
  );
}

/** The text, shortened to fit into `room` pixels; undefined if too little of it would remain. */
function fitted(text: string, room: number): string | undefined {
  const length = Math.min(LONGEST_LABEL, Math.floor((room - LABEL_GAP) / CHARACTER_WIDTH));
  return length < Math.min(text.length, SHORTEST_LABEL) ? undefined : clipped(printable(text), length);
}

function titleOf(view: CaseView, item: LaneItem): string {
  const { isTimed, wording } = view;
  const { first, invocation } = item;
  const facts = [`${indicesText(item)}: ${wording.client(first.process)}`, clipped(rowText(view, item), TITLE_LENGTH)];
  if (invocation !== undefined) facts.push(invocation.outcome);
  const times = [first, invocation?.completion ?? []].flat().map(({ time }) => millisText(time));
  if (isTimed) facts.push(`${times.join(' to ')} ms`);
  return printable(facts.join(', '));
}

/** The top and the height of each outcome in a crowd. They differ in position, and not only in colour. */
const CROWD_ROWS: readonly (readonly [Outcome, number, number])[] = [
  ['info', CENTRE - 10, 4],
  ['ok', CENTRE - 5, 10],
  ['fail', CENTRE + 6, 4],
];

/** Bars that are too close for marks of their own. Those that touch are joined. */
function Crowd({ bars, class: className }: { readonly bars: readonly Bar[]; readonly class?: string }): VNode | null {
  if (bars.length === 0) return null;
  const pathOf = (outcome: Outcome, top: number, height: number): string => {
    const runs: { from: number; to: number }[] = [];
    for (const { item, left, right } of bars) {
      if (item.invocation?.outcome !== outcome) continue;
      const last = runs.at(-1);
      const to = Math.max(left + 2, right);
      if (last !== undefined && left - last.to < 1) last.to = Math.max(last.to, to);
      else runs.push({ from: left, to });
    }
    return runs.map(({ from, to }) => `M${round(from)} ${top}v${height}H${round(to)}V${top}z`).join('');
  };
  return (
    <g class={className}>
      {CROWD_ROWS.map(([outcome, top, height]) => (
        <path key={outcome} class={`layer ${outcome}`} d={pathOf(outcome, top, height)} />
      ))}
    </g>
  );
}

interface MarkProps {
  /** Undefined for an observation of a server. */
  readonly outcome: Outcome | undefined;
  readonly hasRing: boolean;
  readonly left: number;
  readonly right: number;
  readonly centre: number;
}

/**
 * An operation as a bar. Outcomes differ in shape and in colour: `ok` is solid, `fail` is hollow with a cross, `info`
 * is hatched and fades out. An observation of a server is a diamond.
 */
function OperationMark({ outcome, hasRing, left, right, centre }: MarkProps): VNode {
  const width = round(Math.max(3, right - left));
  const top = centre - BAR / 2;
  const [ringLeft, ringWidth] = outcome === undefined ? [left - BAR / 2, BAR] : [left, width];
  return (
    <g class={`op ${outcome ?? 'observed'}`}>
      {hasRing && (
        <rect class="ring" x={round(ringLeft - 3)} y={top - 3} width={ringWidth + 6} height={BAR + 6} rx={3} />
      )}
      {outcome === 'info' && <rect class="fade" x={round(left + width)} y={top} width={FADE} height={BAR} />}
      {outcome === undefined ? (
        <path class="bar" d={`M${round(left)} ${top}l5.5 5.5-5.5 5.5-5.5-5.5z`} />
      ) : (
        <rect class="bar" x={round(left)} y={top} width={width} height={BAR} />
      )}
      {outcome === 'fail' && <path class="cross" d={`M${round(left + width - 5.5)} ${top}l11 11m-11 0l11-11`} />}
    </g>
  );
}

const SAMPLES: readonly (Pick<MarkProps, 'outcome' | 'hasRing'> & { readonly meaning: string })[] = [
  { outcome: 'ok', hasRing: false, meaning: 'ok' },
  { outcome: 'fail', hasRing: false, meaning: 'fail: no effect' },
  { outcome: 'info', hasRing: false, meaning: 'info: may still take effect' },
  { outcome: undefined, hasRing: false, meaning: 'observation' },
  { outcome: 'ok', hasRing: true, meaning: 'cited on this page' },
];

/** Legend of the marks in a timeline. */
export function Legend(): VNode {
  return (
    <ul class="legend">
      {SAMPLES.map(({ meaning, ...mark }) => (
        <li key={meaning}>
          <svg width={mark.outcome === 'info' ? 52 : 34} height={20} aria-hidden="true" class="plot">
            <OperationMark {...mark} left={mark.outcome === undefined ? 22 : 5} right={27} centre={10} />
          </svg>
          {meaning}
        </li>
      ))}
    </ul>
  );
}
