import type { Outcome } from '../../../history/history.ts';
import { operationText } from '../../../history/text/operation-text.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import type { LaneItem } from '../timeline/layout.ts';
import { type FastLane, OutcomeSums } from './page-model.ts';
import type { Filter, PageState } from './page-state.ts';
import type { Scale } from '../timeline/scale.ts';
import { MONO, type Palette } from './drawing.ts';
import type { Surface } from './surface.ts';

const CHARACTER = 6.7;
const MAX_CHARACTERS = 44;
const CITED_CHARACTERS = 14;
/** Minimum length of a shortened label. */
const MIN_CHARACTERS = 8;
const FADED = 0.13;

/** Draws the operations of a lane as bars or, if there are too many, as densities. */
export class LanePainter {
  readonly #state: PageState;
  readonly #texts = new Map<number, string>();
  #filter: Filter;
  #wanted = new Map<FastLane, OutcomeSums>();

  constructor(state: PageState) {
    this.#state = state;
    this.#filter = state.filter;
  }

  draw(surface: Surface, lane: FastLane, scale: Scale, place: LanePlace): void {
    const { context, palette } = surface;
    context.fillStyle = palette.rule;
    context.fillRect(scale.start, place.centre, scale.length, 1);
    const isFull = isDense(lane, scale);
    if (isFull) this.#drawDensity(surface, lane, scale, place);
    let labelledTo = scale.start;
    for (const i of isFull ? this.#standingOut(lane, scale) : shownOf(lane, scale)) {
      const item = lane.items[i];
      if (item === undefined) continue;
      const bar = barOf(item, scale, place);
      this.#drawItem(surface, item, bar, scale);
      const next = lane.begins[i + 1];
      const until = next === undefined ? Infinity : scale.at(next);
      if (this.#state.isWanted(item.first.index)) labelledTo = this.#label(surface, item, bar, labelledTo, until);
    }
  }

  #drawDensity({ context, palette }: Surface, lane: FastLane, scale: Scale, place: LanePlace): void {
    if (!this.#state.isFiltered) return drawDensity(context, palette, lane, lane.tally, scale, place);
    context.globalAlpha = FADED;
    drawDensity(context, palette, lane, lane.tally, scale, place);
    context.globalAlpha = 1;
    drawDensity(context, palette, lane, this.#wantedOf(lane), scale, place);
  }

  /** Operations that are drawn even in a dense lane: cited ones and the pinned one. */
  #standingOut(lane: FastLane, scale: Scale): readonly number[] {
    const { pinned, model } = this.#state;
    const place = pinned === undefined ? undefined : model.placeOf(pinned);
    const isHere = place !== undefined && model.lanes[place.lane] === lane;
    const standing = isHere ? [...new Set([...lane.cited, place.position])].sort((a, b) => a - b) : lane.cited;
    return standing.filter((i) => isInWindow(lane.items[i], scale));
  }

  #wantedOf(lane: FastLane): OutcomeSums {
    if (this.#filter !== this.#state.filter) {
      this.#filter = this.#state.filter;
      this.#wanted = new Map();
    }
    const tally =
      this.#wanted.get(lane) ?? new OutcomeSums(lane.items, ({ first }) => this.#state.isWanted(first.index));
    this.#wanted.set(lane, tally);
    return tally;
  }

  #drawItem({ context, palette }: Surface, item: LaneItem, bar: OperationBar, scale: Scale): void {
    const { index } = item.first;
    const { pinned, model } = this.#state;
    context.globalAlpha = this.#state.isWanted(index) ? 1 : FADED;
    drawBar(context, palette, bar);
    const point = model.points.get(index);
    if (point !== undefined) drawPoint(context, palette, scale.at(point), bar);
    context.globalAlpha = 1;
    if (item.cited !== undefined) drawRing(context, palette.bad, bar, false);
    if (index === pinned) drawRing(context, palette.focus, bar, true);
  }

  /** Labels cited operations always, and others if the text fits before the next one. Returns the end of the label. */
  #label({ context, palette }: Surface, item: LaneItem, bar: OperationBar, from: number, until: number): number {
    const start = Math.max(from, bar.left);
    const room = Math.floor((until - start) / CHARACTER);
    const text = item.cited === undefined ? this.#plainLabel(item, room) : this.#citedLabel(item, room);
    if (text === undefined) return from;
    const baseline = bar.centre - bar.thickness / 2 - 8;
    context.textBaseline = 'alphabetic';
    context.font = item.cited === undefined ? MONO : `700 ${MONO}`;
    if (item.cited !== undefined) {
      context.lineWidth = 3;
      context.strokeStyle = palette.ground;
      context.strokeText(text, start, baseline);
    }
    context.fillStyle = item.cited === undefined ? palette.quiet : palette.bad;
    context.fillText(text, start, baseline);
    return start + (text.length + 1) * CHARACTER;
  }

  #plainLabel(item: LaneItem, room: number): string | undefined {
    // Most operations of a large run have no room for a label, and building their texts would be slower than drawing.
    if (room < 3) return undefined;
    const text = this.#textOf(item);
    return room < Math.min(MIN_CHARACTERS, text.length) ? undefined : clipped(text, Math.min(MAX_CHARACTERS, room));
  }

  #citedLabel(item: LaneItem, room: number): string {
    const text = `${item.cited?.letter ?? ''} ${this.#textOf(item)}`;
    return clipped(text, Math.min(MAX_CHARACTERS, Math.max(room, CITED_CHARACTERS)));
  }

  #textOf({ first, invocation }: LaneItem): string {
    const known = this.#texts.get(first.index);
    if (known !== undefined) return known;
    const text = invocation === undefined ? first.f : operationText(invocation);
    this.#texts.set(first.index, text);
    return text;
  }
}

/** Positions of the visible items, in order. */
function shownOf(lane: FastLane, scale: Scale): readonly number[] {
  const { first, end } = lane.beginningIn(scale.window);
  const fadeNanos = scale.nanosAt(FADE) - scale.nanosAt(0);
  const begun = lane.reachingInto(scale.window, fadeNanos);
  return [...begun, ...Array.from({ length: end - first }, (_, i) => first + i)];
}

function isInWindow(item: LaneItem | undefined, { window }: Scale): boolean {
  return item !== undefined && item.fromNanos <= window.toNanos && item.toNanos >= window.fromNanos;
}

function barOf(
  { fromNanos, toNanos, invocation }: LaneItem,
  scale: Scale,
  { centre, thickness }: LanePlace,
): OperationBar {
  return { outcome: invocation?.outcome, left: scale.at(fromNanos), right: scale.at(toNanos), centre, thickness };
}

/** Width of a density column, in pixels. */
const COLUMN = 3;

/** Numbers of operations that begin in one column, by outcome. */
interface Column {
  readonly x: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

const NONE: Column = { x: 0, ok: 0, fail: 0, info: 0 };

/** Vertical position of a lane's bars. */
interface LanePlace {
  readonly centre: number;
  readonly thickness: number;
}

/** Whether too many operations begin in the window for separate bars. */
function isDense(lane: FastLane, scale: Scale): boolean {
  const { first, end } = lane.beginningIn(scale.window);
  return (end - first) * 2 * COLUMN > scale.length;
}

/**
 * Draws the density of a lane with too many operations for bars: the height of a column is the number of `ok`
 * operations, a dot above it means unknown outcomes, and a dot below it failed ones.
 */
function drawDensity(
  context: CanvasRenderingContext2D,
  palette: Palette,
  lane: FastLane,
  tally: OutcomeSums,
  scale: Scale,
  { centre, thickness }: LanePlace,
): void {
  const columns = columnsOf(lane, tally, scale);
  const full = fullHeight(columns);
  const bottom = centre + thickness / 2;
  const heightOf = ({ ok }: Column): number => (ok === 0 ? 0 : Math.max(2, Math.round((ok / full) * thickness)));
  context.fillStyle = palette.ok;
  for (let i = 0, end = 0; i < columns.length; i = end) {
    // Merges neighbouring columns of equal height into one rectangle, since a dense lane has hundreds of columns.
    const tall = heightOf(columns[i] ?? NONE);
    for (end = i + 1; end < columns.length && heightOf(columns[end] ?? NONE) === tall;) end++;
    const x = columns[i]?.x ?? 0;
    const endX = (columns[end - 1]?.x ?? 0) + COLUMN;
    context.fillRect(x, bottom - tall, endX - x, tall);
  }
  context.fillStyle = palette.info;
  for (const { x, info } of columns) if (info > 0) context.fillRect(x, bottom - thickness - COLUMN - 1, COLUMN, COLUMN);
  context.fillStyle = palette.fail;
  for (const { x, fail } of columns) if (fail > 0) context.fillRect(x, bottom + 1, COLUMN, COLUMN);
}

/**
 * Columns are aligned to multiples of their duration, not to the edge of the picture, so that they keep their shape
 * during panning.
 */
function columnsOf(lane: FastLane, tally: OutcomeSums, scale: Scale): readonly Column[] {
  const length = scale.nanosAt(COLUMN) - scale.nanosAt(0);
  const columns: Column[] = [];
  let i = Math.floor(scale.window.fromNanos / length);
  let first = lane.firstFrom(i * length);
  for (; i * length < scale.window.toNanos; i++) {
    const end = lane.firstFrom((i + 1) * length);
    const count = (outcome: 'ok' | 'fail' | 'info'): number => tally.count(outcome, first, end);
    columns.push({ x: Math.round(scale.at(i * length)), ok: count('ok'), fail: count('fail'), info: count('info') });
    first = end;
  }
  return columns;
}

/** The count that has full height. It is a power of two, so that heights don't change with every new operation. */
function fullHeight(columns: readonly Column[]): number {
  const max = columns.reduce((sofar, { ok }) => Math.max(sofar, ok), 1);
  return 2 ** Math.ceil(Math.log2(max));
}

/** The bar of an operation, in pixels. */
export interface OperationBar {
  readonly outcome: Outcome | undefined;
  readonly left: number;
  readonly right: number;
  readonly centre: number;
  readonly thickness: number;
}

/** Length over which an operation with unknown outcome fades out, in pixels. */
const FADE = 64;
const NARROWEST = 2.5;
const HATCH = 5;

/**
 * Draws `ok` as a solid bar, `fail` hollow with a cross, `info` hatched and fading, and a server's observation as a
 * diamond.
 */
function drawBar(context: CanvasRenderingContext2D, palette: Palette, bar: OperationBar): void {
  const { outcome, left, centre, thickness } = bar;
  const width = Math.max(NARROWEST, bar.right - left);
  const top = centre - thickness / 2;
  if (outcome === 'ok') {
    context.fillStyle = palette.ok;
    context.fillRect(left, top, width, thickness);
  } else if (outcome === 'fail') drawFailed(context, palette, left, width, centre, thickness);
  else if (outcome === 'info') drawUnknown(context, palette, left, width, top, thickness);
  else drawDiamond(context, palette.observed, left, centre, thickness / 2);
}

/** Draws a ring around a cited or pinned operation. */
function drawRing(context: CanvasRenderingContext2D, colour: string, bar: OperationBar, isDashed: boolean): void {
  const { outcome, left, right, centre, thickness } = bar;
  const end = outcome === 'info' ? right + FADE : Math.max(left + NARROWEST, right);
  const reach = outcome === undefined ? thickness / 2 : 0;
  context.strokeStyle = colour;
  context.lineWidth = 2;
  context.setLineDash(isDashed ? [4, 3] : []);
  context.strokeRect(left - reach - 4, centre - thickness / 2 - 4, end - left + 2 * reach + 8, thickness + 8);
  context.setLineDash([]);
}

/** Draws a pin at the linearization point of an operation. */
function drawPoint(context: CanvasRenderingContext2D, palette: Palette, x: number, bar: OperationBar): void {
  const half = bar.thickness / 2;
  context.fillStyle = palette.ink;
  context.fillRect(x - 1, bar.centre - half - 3, 2, bar.thickness + 6);
  context.beginPath();
  context.arc(x, bar.centre - half - 4, 3, 0, 2 * Math.PI);
  context.fill();
}

function drawFailed(
  context: CanvasRenderingContext2D,
  palette: Palette,
  left: number,
  width: number,
  centre: number,
  thickness: number,
): void {
  const half = thickness / 2;
  const end = left + width;
  context.strokeStyle = palette.fail;
  context.lineWidth = 1.5;
  context.strokeRect(left + 0.75, centre - half + 0.75, Math.max(1, width - 1.5), thickness - 1.5);
  context.beginPath();
  context.moveTo(end - half, centre - half);
  context.lineTo(end + half, centre + half);
  context.moveTo(end - half, centre + half);
  context.lineTo(end + half, centre - half);
  context.stroke();
}

function drawUnknown(
  context: CanvasRenderingContext2D,
  palette: Palette,
  left: number,
  width: number,
  top: number,
  thickness: number,
): void {
  const end = left + width;
  const fading = context.createLinearGradient(end, 0, end + FADE, 0);
  fading.addColorStop(0, palette.info);
  fading.addColorStop(1, 'transparent');
  context.globalAlpha *= 0.55;
  context.fillStyle = fading;
  context.fillRect(end, top, FADE, thickness);
  context.globalAlpha /= 0.55;
  context.save();
  context.beginPath();
  context.rect(left, top, width, thickness);
  context.clip();
  context.strokeStyle = palette.info;
  context.lineWidth = 2;
  context.beginPath();
  const first = Math.max(left, -FADE);
  const last = Math.min(end, context.canvas.width) + thickness;
  for (let x = first; x < last; x += HATCH) {
    context.moveTo(x, top);
    context.lineTo(x - thickness, top + thickness);
  }
  context.stroke();
  context.restore();
  context.strokeStyle = palette.info;
  context.lineWidth = 1;
  context.strokeRect(left + 0.5, top + 0.5, Math.max(1, width - 1), thickness - 1);
}

function drawDiamond(context: CanvasRenderingContext2D, colour: string, x: number, y: number, half: number): void {
  context.fillStyle = colour;
  context.beginPath();
  context.moveTo(x - half, y);
  context.lineTo(x, y - half);
  context.lineTo(x + half, y);
  context.lineTo(x, y + half);
  context.fill();
}
