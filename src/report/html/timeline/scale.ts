import { lengthOf, type ShownWindow, totalLength } from './layout.ts';

/** A linear scale from times to pixels. The window begins at `start` and takes `length` pixels. */
export class Scale {
  readonly window: ShownWindow;
  readonly start: number;
  readonly length: number;
  readonly #pixelsPerNano: number;

  constructor(window: ShownWindow, start: number, length: number) {
    this.window = window;
    this.start = start;
    this.length = length;
    this.#pixelsPerNano = length / Math.max(1, window.toNanos - window.fromNanos);
  }

  at(nanos: number): number {
    return this.start + (nanos - this.window.fromNanos) * this.#pixelsPerNano;
  }

  nanosAt(pixel: number): number {
    return this.window.fromNanos + (pixel - this.start) / this.#pixelsPerNano;
  }
}

/** Share of the picture for all stretched intervals together. */
const STRETCHED_SHARE = 0.82;

/** A part of the picture with a linear scale. */
interface Segment extends ShownWindow {
  readonly start: number;
  readonly length: number;
  readonly isStretched: boolean;
}

/**
 * A scale that magnifies selected intervals, so that microsecond events are visible in a diagram spanning seconds. It
 * preserves order and simultaneity.
 */
export class ElasticScale extends Scale {
  /** Segments without gaps, from the start to the end of the window. */
  readonly segments: readonly Segment[];

  /** @param stretches intervals in any order, which may overlap and extend beyond the window */
  constructor(window: ShownWindow, start: number, length: number, stretches: readonly ShownWindow[]) {
    super(window, start, length);
    this.segments = segmentsOf(window, start, length, stretches);
  }

  /** The segments; a single one if the whole scale is linear. */
  parts(): readonly Segment[] {
    const { window, start, length } = this;
    return this.segments.length > 0 ? this.segments : [{ ...window, start, length, isStretched: false }];
  }

  override at(nanos: number): number {
    const segment = this.segments.find(({ toNanos }) => nanos <= toNanos) ?? this.segments.at(-1);
    if (segment === undefined) return super.at(nanos);
    return segment.start + ((nanos - segment.fromNanos) * segment.length) / lengthOf(segment);
  }

  override nanosAt(pixel: number): number {
    const segment = this.segments.find(({ start, length }) => pixel <= start + length) ?? this.segments.at(-1);
    if (segment === undefined) return super.nanosAt(pixel);
    return segment.fromNanos + ((pixel - segment.start) * lengthOf(segment)) / segment.length;
  }
}

function segmentsOf(
  window: ShownWindow,
  start: number,
  length: number,
  stretches: readonly ShownWindow[],
): readonly Segment[] {
  const inside = mergedInside(window, stretches);
  const stretchedNanos = totalLength(inside);
  const share = stretchedNanos / lengthOf(window);
  if (inside.length === 0 || share >= STRETCHED_SHARE) return [];
  const pixelsPerNano = (length * STRETCHED_SHARE) / stretchedNanos;
  const otherPixelsPerNano = (length * (1 - STRETCHED_SHARE)) / (lengthOf(window) - stretchedNanos);
  const segments: Segment[] = [];
  let at = start;
  const add = (fromNanos: number, toNanos: number, isStretched: boolean): void => {
    if (toNanos <= fromNanos) return;
    const pixels = (toNanos - fromNanos) * (isStretched ? pixelsPerNano : otherPixelsPerNano);
    segments.push({ fromNanos, toNanos, start: at, length: pixels, isStretched });
    at += pixels;
  };
  let reached = window.fromNanos;
  for (const { fromNanos, toNanos } of inside) {
    add(reached, fromNanos, false);
    add(fromNanos, toNanos, true);
    reached = toNanos;
  }
  add(reached, window.toNanos, false);
  return segments;
}

/** The intervals clipped to the window, sorted and merged. */
function mergedInside(window: ShownWindow, stretches: readonly ShownWindow[]): readonly ShownWindow[] {
  const inside = stretches
    .map(({ fromNanos, toNanos }) => ({
      fromNanos: Math.max(window.fromNanos, fromNanos),
      toNanos: Math.min(window.toNanos, toNanos),
    }))
    .filter((stretch) => lengthOf(stretch) > 0)
    .sort((a, b) => a.fromNanos - b.fromNanos);
  const merged: ShownWindow[] = [];
  for (const stretch of inside) {
    const last = merged.at(-1);
    if (last === undefined || stretch.fromNanos > last.toNanos) merged.push(stretch);
    else merged[merged.length - 1] = { ...last, toNanos: Math.max(last.toNanos, stretch.toNanos) };
  }
  return merged;
}
