import type { FaultInterval } from '../../../history/fault-intervals.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import { type FaultGroup, faultGroupOf } from '../faults.ts';
import { packRows, ticksOf } from '../timeline/layout.ts';
import { LanePainter } from './lane-painter.ts';
import type { PageModel, LanePosition } from './page-model.ts';
import type { PageState } from './page-state.ts';
import { Scale } from '../timeline/scale.ts';
import { type ColourName, FONT } from './drawing.ts';
import type { Surface } from './surface.ts';

const LANE = 34;
const BAR = 11;
const BELOW_BAR = 6;
const AXIS = 24;
const WIDE_GUTTER = 104;
const NARROW_GUTTER = 56;

/** Draws the operations of all clients over time, and finds the one under the pointer. Only visible lanes are drawn. */
export class TimelinePicture {
  readonly #model: PageModel;
  readonly #state: PageState;
  readonly #faults: FaultRows;
  readonly #bands = new FaultBands();
  readonly #painter: LanePainter;
  scale: Scale;

  constructor(state: PageState) {
    this.#state = state;
    this.#model = state.model;
    this.#faults = arrangeFaults(state.model.view.faults);
    this.#painter = new LanePainter(state);
    this.scale = new Scale(state.window, 0, 1);
  }

  /** Height with all lanes, in pixels. */
  get height(): number {
    return this.#top + this.#model.lanes.length * LANE + AXIS;
  }

  /** The nearest scroll position at which a lane is visible in a viewport of `height` pixels. */
  scrollTo(lane: number, scrolled: number, height: number): number {
    const highest = (lane + 1) * LANE + this.#top + AXIS - height;
    const lowest = lane * LANE;
    return Math.min(Math.max(scrolled, highest), lowest);
  }

  draw(surface: Surface, scrolled: number): void {
    const { context, palette, width, height } = surface;
    const top = this.#top;
    const bottom = height - AXIS;
    const gutter = width < 640 ? NARROW_GUTTER : WIDE_GUTTER;
    this.scale = new Scale(this.#state.window, gutter, width - gutter);
    context.save();
    clip(context, gutter, 0, width - gutter, height);
    paintFaults(surface, this.#bands, this.#faults, this.scale, top, bottom);
    this.#drawAxis(surface, top, bottom);
    context.restore();
    const seen = this.#model.lanes
      .map((lane, i) => ({ lane, laneTop: top + i * LANE - scrolled }))
      .filter(({ laneTop }) => laneTop + LANE > top && laneTop < bottom);
    context.save();
    clip(context, gutter, top, width - gutter, bottom - top);
    for (const { lane, laneTop } of seen)
      this.#painter.draw(surface, lane, this.scale, { centre: laneTop + LANE - BAR / 2 - BELOW_BAR, thickness: BAR });
    context.restore();
    context.save();
    clip(context, gutter, 0, width - gutter, bottom);
    this.#drawMoments(surface, bottom);
    context.restore();
    context.save();
    clip(context, 0, top, gutter, bottom - top);
    for (const { lane, laneTop } of seen) drawName(surface, lane, gutter, laneTop + LANE - 8);
    context.restore();
    if (this.#faults.rows === 0) return;
    context.font = FONT;
    context.fillStyle = palette.quiet;
    context.fillText('faults', 0, 11);
  }

  /** The operation at a point, or the nearest one within a few pixels. */
  find(x: number, y: number, scrolled: number): LanePosition | undefined {
    const lane = y < this.#top ? -1 : Math.floor((y - this.#top + scrolled) / LANE);
    const found = this.#model.lanes[lane];
    if (found === undefined) return undefined;
    const nanos = this.scale.nanosAt(x);
    const reach = this.scale.nanosAt(x + 5) - nanos;
    const next = found.firstFrom(nanos);
    const candidates = [next - 1, next, next - 2].map((position) => ({ position, item: found.items[position] }));
    const hit = candidates.find(
      ({ item }) => item !== undefined && item.fromNanos - reach <= nanos && nanos <= item.toNanos + reach,
    );
    return hit === undefined ? undefined : { lane, position: hit.position };
  }

  /** Top of the lanes, below the strips of the faults. */
  get #top(): number {
    return this.#faults.rows * STRIP + 6;
  }

  #drawAxis({ context, palette }: Surface, top: number, bottom: number): void {
    context.font = FONT;
    context.textBaseline = 'alphabetic';
    context.textAlign = 'center';
    const { window, length } = this.scale;
    for (const { nanos, label } of ticksOf({ ...window, left: 0, width: length }, this.#model.view.isTimed)) {
      const x = Math.round(this.scale.at(nanos)) + 0.5;
      context.fillStyle = palette.rule;
      context.fillRect(x, top, 1, bottom - top + 4);
      context.fillStyle = palette.quiet;
      // Labels at the edges would be cut off.
      const half = context.measureText(label).width / 2;
      const centre = Math.min(Math.max(x, this.scale.start + half), this.scale.start + length - half);
      context.fillText(label, centre, bottom + 17);
    }
    context.textAlign = 'left';
  }

  /** Draws the heal, and the chosen time for pictures of a state. */
  #drawMoments({ context, palette }: Surface, bottom: number): void {
    const { healNanos } = this.#model.view;
    const moments = [
      { nanos: healNanos, colour: palette.observed, text: 'heal' },
      { nanos: this.#state.cursorNanos, colour: palette.focus, text: '' },
    ];
    for (const { nanos, colour, text } of moments) {
      if (nanos === undefined) continue;
      const x = this.scale.at(nanos);
      context.strokeStyle = colour;
      context.lineWidth = 1.5;
      context.setLineDash([5, 4]);
      context.beginPath();
      context.moveTo(x, 0);
      context.lineTo(x, bottom);
      context.stroke();
      context.setLineDash([]);
      context.fillStyle = colour;
      context.font = FONT;
      context.fillText(text, x + 4, bottom - 4);
    }
  }
}

function drawName(
  { context, palette }: Surface,
  { name, detail }: { readonly name: string; readonly detail: string },
  gutter: number,
  y: number,
): void {
  context.textBaseline = 'alphabetic';
  context.font = `600 ${FONT}`;
  context.fillStyle = palette.ink;
  context.fillText(clipped(name, 14), 0, y, gutter - 4);
  const left = context.measureText(clipped(name, 14)).width + 5;
  if (gutter - left < 30) return;
  context.font = FONT;
  context.fillStyle = palette.quiet;
  context.fillText(clipped(detail, 12), left, y, gutter - left - 4);
}

function clip(context: CanvasRenderingContext2D, left: number, top: number, width: number, height: number): void {
  context.beginPath();
  context.rect(left, top, width, height);
  context.clip();
}

const STRIP = 16;
const MAX_ROWS = 9;

const COLOURS: Readonly<Record<FaultGroup, ColourName>> = {
  network: 'network',
  process: 'process',
  clock: 'clock',
  messages: 'messages',
  waiting: 'quiet',
};

export function colourOfFault(kind: string): ColourName {
  return COLOURS[faultGroupOf(kind)];
}

/** Faults in as few rows as possible. */
interface FaultRows {
  readonly faults: readonly (FaultInterval & { readonly row: number })[];
  readonly rows: number;
}

export function arrangeFaults(faults: readonly FaultInterval[]): FaultRows {
  const rows = packRows(faults).map((row) => Math.min(row, MAX_ROWS - 1));
  return {
    faults: faults.map((fault, i) => ({ ...fault, row: rows[i] ?? 0 })),
    rows: Math.max(0, ...rows.map((row) => row + 1)),
  };
}

/** The band of a fault, in pixels. */
interface Band {
  readonly left: number;
  readonly width: number;
  readonly colour: string;
}

/**
 * Faint bands behind the events during a fault. They are mixed on a line of one pixel, which is then stretched to the
 * height of the picture. Mixing them at full height would be much slower.
 */
export class FaultBands {
  readonly #line: CanvasRenderingContext2D;

  constructor() {
    const line = document.createElement('canvas').getContext('2d');
    if (line === null) throw new Error('this browser does not support canvas');
    this.#line = line;
  }

  draw(context: CanvasRenderingContext2D, bands: readonly Band[], top: number, bottom: number): void {
    const { canvas } = this.#line;
    const width = context.canvas.width / devicePixelRatio;
    // A hidden timeline has no width, and `drawImage` throws for an empty canvas.
    if (width === 0) return;
    if (canvas.width !== context.canvas.width) canvas.width = context.canvas.width;
    canvas.height = 1;
    this.#line.setTransform(devicePixelRatio, 0, 0, 1, 0, 0);
    this.#line.globalAlpha = 0.06;
    for (const { left, width: wide, colour } of bands) {
      this.#line.fillStyle = colour;
      this.#line.fillRect(left, 0, wide, 1);
    }
    context.imageSmoothingEnabled = false;
    context.drawImage(canvas, 0, top, width, bottom - top);
  }
}

/** Draws faults as numbered strips at the top, with bands below them. */
export function paintFaults(
  { context, palette }: Surface,
  bands: FaultBands,
  { faults }: FaultRows,
  scale: Scale,
  top: number,
  bottom: number,
): void {
  const end = scale.start + scale.length;
  const shown = faults.flatMap((fault) => {
    const left = Math.max(scale.start, scale.at(fault.fromNanos));
    const right = Math.min(end, scale.at(fault.toNanos));
    if (right < scale.start || left > end) return [];
    return [{ ...fault, left, width: Math.max(2, right - left), colour: palette[colourOfFault(fault.kind)] }];
  });
  bands.draw(context, shown, top, bottom);
  context.font = FONT;
  context.textBaseline = 'middle';
  for (const { left, width, colour, number, kind, row } of shown) {
    const y = row * STRIP;
    context.fillStyle = colour;
    context.globalAlpha = 0.22;
    context.fillRect(left, y, width, STRIP - 2);
    context.globalAlpha = 1;
    context.fillStyle = palette.ink;
    const text = width > 90 ? `${number} ${kind}` : `${number}`;
    if (width > 12) context.fillText(text, left + 4, y + STRIP / 2 - 1, width - 6);
  }
}
