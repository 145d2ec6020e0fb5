import type { VNode } from 'preact';
import type { Outcome } from '../../../history/history.ts';
import { operationText, OUTCOME_TEXT } from '../../../history/text/operation-text.ts';
import { clipped, millisText } from '../../../history/text/plain-text.ts';
import { type Lane, type LaneItem, overlaps, type Panel, positionIn, round } from './layout.ts';

/** Heights of the rows, in pixels. */
export interface RowSizes {
  readonly lane: number;
  readonly bar: number;
}

const FADE = 72;
const CHARACTER_WIDTH = 6.7;
const LABEL_GAP = 8;
/** Minimum length of a shortened label. */
const SHORTEST_LABEL = 20;
const LONGEST_LABEL = 48;
const TITLE_LENGTH = 240;

interface LaneProps {
  readonly lane: Lane;
  readonly panel: Panel;
  readonly sizes: RowSizes;
  readonly top: number;
  readonly hasLabels: boolean;
  readonly isTimed: boolean;
}

/** One client's operations in one time window. */
export function LaneView({ lane, panel, sizes, top, hasLabels, isTimed }: LaneProps): VNode {
  const centre = top + sizes.lane - sizes.bar / 2 - 5;
  const shown = lane.items.filter((item) => overlaps(panel, visibleSpan(panel, item)));
  let labelledUpTo = 0;
  return (
    <g>
      <line class="lane" x1={0} x2={panel.width} y1={centre} y2={centre} />
      {shown.map((item, i) => {
        const next = shown[i + 1];
        const left = positionIn(panel, item.fromNanos);
        const until = next === undefined ? panel.width : positionIn(panel, next.fromNanos);
        const label = hasLabels ? labelOf(item, left, labelledUpTo, until, panel.width) : undefined;
        if (label !== undefined) labelledUpTo = label.right;
        return (
          <a key={item.first.index} {...linkOf(item)}>
            <title>{titleOf(item, isTimed)}</title>
            <OperationMark
              outcome={item.invocation?.outcome}
              letter={item.cited?.letter}
              left={left}
              right={positionIn(panel, item.toNanos)}
              fade={FADE}
              centre={centre}
              bar={sizes.bar}
            />
            {label !== undefined && (
              <text
                class={item.cited === undefined ? 'label' : 'label cited'}
                x={label.left}
                y={round(centre - sizes.bar / 2 - 9)}
              >
                {label.text}
              </text>
            )}
          </a>
        );
      })}
    </g>
  );
}

/** Links an operation to its table row. Only cited ones can be reached by the tab key. */
function linkOf({ first, cited }: LaneItem): { href: string; tabindex?: number; 'data-cited'?: string } {
  if (cited === undefined) return { href: `#op-${first.index}`, tabindex: -1 };
  return { href: `#near-${first.index}`, 'data-cited': cited.letter };
}

/** The visible interval of an operation. With an unknown outcome, it fades out after its client gave up. */
function visibleSpan(
  panel: Panel,
  { fromNanos, toNanos, invocation }: LaneItem,
): LaneItem | Pick<LaneItem, 'fromNanos' | 'toNanos'> {
  const fadeNanos = invocation?.outcome === 'info' ? (FADE * (panel.toNanos - panel.fromNanos)) / panel.width : 0;
  return { fromNanos, toNanos: toNanos + fadeNanos };
}

interface Label {
  readonly text: string;
  readonly left: number;
  readonly right: number;
}

/**
 * Lays out an operation's label. A cited operation is always labelled, even if only its letter fits. Other operations
 * are labelled only if the text fits before the next operation.
 */
function labelOf(item: LaneItem, left: number, from: number, until: number, width: number): Label | undefined {
  const start = Math.max(from, left, 1);
  if (item.cited === undefined) {
    const text = clipped(textOf(item), LONGEST_LABEL);
    return start + widthOf(text) <= until ? placed(text, start) : undefined;
  }
  const text = `${item.cited.letter}  ${textOf(item)}`;
  const max = Math.floor((width - start) / CHARACTER_WIDTH);
  if (max >= Math.min(text.length, SHORTEST_LABEL)) return placed(clipped(text, Math.min(max, LONGEST_LABEL)), start);
  const short = clipped(text, SHORTEST_LABEL);
  const pulled = width - widthOf(short);
  return pulled >= from ? placed(short, pulled) : placed(item.cited.letter, start);
}

function placed(text: string, left: number): Label {
  return { text, left: round(left), right: left + widthOf(text) + LABEL_GAP };
}

function widthOf(text: string): number {
  return text.length * CHARACTER_WIDTH;
}

function textOf({ first, invocation }: LaneItem): string {
  return invocation === undefined ? first.f : operationText(invocation);
}

function titleOf(item: LaneItem, isTimed: boolean): string {
  const { first, invocation } = item;
  const what = clipped(textOf(item), TITLE_LENGTH);
  if (invocation === undefined) return `${first.index}: ${what}${isTimed ? ` at ${millisText(first.time)} ms` : ''}`;
  const { completion, outcome } = invocation;
  const interval = `, ${millisText(item.fromNanos)} to ${millisText(item.toNanos)} ms`;
  const lines = completion === undefined ? String(first.index) : `${first.index}–${completion.index}`;
  return `${lines}: ${what}, ${OUTCOME_TEXT[outcome].word}${isTimed ? interval : ''}`;
}

interface MarkProps {
  /** Undefined for an observation of a server. */
  readonly outcome: Outcome | undefined;
  /** Undefined for an operation that is not cited. */
  readonly letter: string | undefined;
  readonly left: number;
  readonly right: number;
  /** Length over which an unknown outcome fades out, in pixels. */
  readonly fade: number;
  readonly centre: number;
  readonly bar: number;
}

/**
 * An operation as a bar. Outcomes differ in shape and in colour: `ok` is solid, `fail` is hollow with a cross, `info`
 * is hatched and fades out. An observation of a server is a diamond.
 */
function OperationMark(props: MarkProps): VNode {
  const { outcome, letter, left, right, fade, centre, bar } = props;
  const width = round(Math.max(3, right - left));
  const top = round(centre - bar / 2);
  const isCited = letter !== undefined;
  const ringWidth = outcome === 'info' ? width + fade : outcome === undefined ? bar : width;
  return (
    <g class={`op ${outcome ?? 'observed'}`}>
      {isCited && (
        <rect
          class="ring"
          x={round((outcome === undefined ? left - bar / 2 : left) - 3.5)}
          y={round(top - 3.5)}
          width={round(ringWidth + 7)}
          height={bar + 7}
          rx={3}
        />
      )}
      {outcome === 'info' && <rect class="fade" x={round(left + width)} y={top} width={fade} height={bar} />}
      {outcome === undefined ? (
        <path class="bar" d={diamond(left, centre, bar / 2)} />
      ) : (
        <rect class="bar" x={left} y={top} width={width} height={bar} />
      )}
      {outcome === 'fail' && <path class="cross" d={cross(left + width, centre, bar / 2)} />}
    </g>
  );
}

function diamond(x: number, y: number, half: number): string {
  return `M${round(x - half)} ${round(y)}L${round(x)} ${round(y - half)}L${round(x + half)} ${round(y)}L${round(x)} ${round(y + half)}Z`;
}

function cross(x: number, y: number, half: number): string {
  const left = round(x - half);
  const right = round(x + half);
  const top = round(y - half);
  const bottom = round(y + half);
  return `M${left} ${top}L${right} ${bottom}M${left} ${bottom}L${right} ${top}`;
}

const SAMPLES: readonly {
  readonly outcome: Outcome | undefined;
  readonly letter?: string;
  readonly meaning: string;
}[] = [
  { outcome: 'ok', meaning: 'ok: it took effect' },
  { outcome: 'fail', meaning: 'fail: it did not take effect, and never will' },
  { outcome: 'info', meaning: 'info: unknown; it may take effect at any later time' },
  { outcome: undefined, meaning: 'recorded by a server' },
  { outcome: 'ok', letter: 'A', meaning: 'part of the violation' },
];

/** Legend of the marks in a timeline. */
export function Legend(): VNode {
  return (
    <ul class="legend">
      {SAMPLES.map(({ outcome, letter, meaning }) => (
        <li key={meaning}>
          <svg width={outcome === 'info' ? 52 : 34} height={18} aria-hidden="true" class="plot">
            <SampleMark outcome={outcome} letter={letter} />
          </svg>
          {meaning}
        </li>
      ))}
    </ul>
  );
}

function SampleMark({ outcome, letter }: { outcome: Outcome | undefined; letter: string | undefined }): VNode {
  const left = outcome === undefined ? 17 : 5;
  return <OperationMark outcome={outcome} letter={letter} left={left} right={27} fade={22} centre={9} bar={9} />;
}
