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
