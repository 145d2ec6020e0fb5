import { type ColourName, FONT, type Drawing } from './drawing.ts';

/** A rectangle, in pixels. */
interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** The height of a label. */
export const LINE = 15;
const PADDING = 2;

/** Places a diagram's labels so that they stay inside the frame and don't overlap. Labels added first take priority. */
export class Labels {
  readonly #drawing: Drawing;
  readonly #frame: Box;
  readonly #taken: Box[] = [];
  readonly #texts: { text: string; left: number; middle: number; colour: ColourName }[] = [];

  constructor(drawing: Drawing, frame: Box) {
    this.#drawing = drawing;
    this.#frame = frame;
  }

  /** The width of a text with its padding. */
  widthOf(text: string): number {
    const { context } = this.#drawing;
    context.font = FONT;
    return context.measureText(text).width + 2 * PADDING;
  }

  /** The text, shortened with an ellipsis if it is wider than `max`. */
  fit(text: string, max: number): string {
    const width = this.widthOf(text);
    if (width <= max) return text;
    let length = Math.ceil((text.length * max) / width);
    while (length > 0 && this.widthOf(`${text.slice(0, length)}…`) > max) length--;
    return `${text.slice(0, length).trimEnd()}…`;
  }

  /** The distance from a position to the right edge. */
  roomFrom(left: number): number {
    return this.#frame.right - left;
  }

  /** Keeps later labels away from a rectangle. */
  avoid(box: Box): void {
    this.#taken.push(box);
  }

  /** Reserves a rectangle if it is free and inside the frame. Returns true on success. */
  reserve(box: Box): boolean {
    const { left, top, right, bottom } = this.#frame;
    const isInside = left <= box.left && box.right <= right && top <= box.top && box.bottom <= bottom;
    if (!isInside || this.#taken.some((taken) => intersects(taken, box))) return false;
    this.#taken.push(box);
    return true;
  }

  /** Adds a label if its position is free. Returns true on success. */
  add(text: string, left: number, middle: number, colour: ColourName): boolean {
    const isFree = this.reserve({
      left,
      top: middle - LINE / 2,
      right: left + this.widthOf(text),
      bottom: middle + LINE / 2,
    });
    if (isFree) this.#texts.push({ text, left, middle, colour });
    return isFree;
  }

  /** Draws the texts. Call it last, so that no line crosses them. */
  draw(): void {
    const { context, palette } = this.#drawing;
    context.textBaseline = 'middle';
    for (const { text, left, middle, colour } of this.#texts) {
      context.fillStyle = palette.ground;
      context.globalAlpha = 0.9;
      context.fillRect(left, middle - LINE / 2 + 1, this.widthOf(text), LINE - 2);
      context.globalAlpha = 1;
      context.fillStyle = palette[colour];
      context.fillText(text, left + PADDING, middle);
    }
  }
}

function intersects(a: Box, b: Box): boolean {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}
