import { clipped } from '../../../history/text/plain-text.ts';
import { type Labels, LINE } from './labels.ts';
import type { Scale } from '../timeline/scale.ts';
import type { Arrow } from './space-time-model.ts';
import type { ColourName, Drawing, Pen } from './drawing.ts';

const HEAD_LENGTH = 6;
const CROSS = 4;
/** The arrow of a message that the network lost ends after this share of the way. */
const LOST_SHARE = 0.45;
/** Minimum length of an arrow with a label. */
const MIN_ROOM = 30;
/** Positions along an arrow to try for its label, in order. */
const LABEL_SHARES = [0.5, 0.32, 0.68, 0.18, 0.82];
/** Maximum width of a request or statement. The tooltip and the request table show the full text. */
const MAX_TEXT_WIDTH = 620;
/** Distance of a text from the end of its arrow, and the number of lines by which it may move down from there. */
const ASIDE = 18;
const MAX_SHIFT = 6;

/** Style of an arrow. */
interface ArrowStyle {
  readonly colour: ColourName;
  readonly opacity: number;
  readonly width: number;
  readonly dashes: readonly number[];
  readonly hasHeads: boolean;
}

const UPKEEP: ArrowStyle = { colour: 'strong-rule', opacity: 0.4, width: 0.75, dashes: [], hasHeads: false };
const OTHERS: ArrowStyle = { colour: 'quiet', opacity: 0.4, width: 1, dashes: [], hasHeads: true };
const LOST: ArrowStyle = { colour: 'bad', opacity: 0.5, width: 1, dashes: [5, 3], hasHeads: false };
const LATE: ArrowStyle = { colour: 'info', opacity: 0.55, width: 1, dashes: [], hasHeads: true };
const DOUBLED: ArrowStyle = { colour: 'messages', opacity: 0.55, width: 1, dashes: [1, 2], hasHeads: true };
export const CHOSEN: ArrowStyle = { colour: 'focus', opacity: 1, width: 2, dashes: [], hasHeads: true };

const EARLIER: Pick<ArrowStyle, 'opacity' | 'width' | 'hasHeads'> = { opacity: 0.35, width: 0.75, hasHeads: false };

/** End points of an arrow, in pixels. */
interface Line {
  readonly x: number;
  readonly y: number;
  readonly endX: number;
  readonly endY: number;
  readonly isLost: boolean;
  /** Whether a node sends it to itself. */
  readonly isLoop: boolean;
}

/** Draws messages as lines from their send event to their arrival or loss. */
export class ArrowPainter {
  readonly #drawing: Drawing;
  readonly #scale: Scale;
  readonly #xOf: (column: number) => number;

  constructor(drawing: Drawing, scale: Scale, xOf: (column: number) => number) {
    this.#drawing = drawing;
    this.#scale = scale;
    this.#xOf = xOf;
  }

  /** Draws messages of other operations thinly, and those without an operation even fainter. */
  drawOthers(arrows: readonly Arrow[]): void {
    const byLook = new Map<ArrowStyle, Arrow[]>([UPKEEP, OTHERS, DOUBLED, LATE, LOST].map((look) => [look, []]));
    for (const arrow of arrows) byLook.get(quietLook(arrow))?.push(arrow);
    for (const [look, drawn] of byLook) this.#draw(drawn, look);
  }

  /** Draws the messages of selected operations, and emphasizes the latest ones. */
  drawChosen(earlier: readonly Arrow[], latest: readonly Arrow[]): void {
    for (const arrow of earlier) this.#draw([arrow], { ...chosenLook(arrow), ...EARLIER });
    for (const arrow of latest) this.#draw([arrow], chosenLook(arrow));
  }

  /**
   * Labels arrows where there is space. The content of a service's message goes on its arrow or, if there is more room,
   * beside its right end, where statements of concurrent requests form one column in time order.
   *
   * @param nameOf a short name for an operation
   */
  label(arrows: readonly Arrow[], labels: Labels, nameOf: (operation: number) => string | undefined): void {
    const lines = arrows
      .filter(({ fromColumn, toColumn, message }) => fromColumn !== toColumn && message.kind !== 'reply')
      .map((arrow) => ({ message: arrow.message, line: this.#lineOf(arrow) }))
      .sort((a, b) => rightEnd(a.line).y - rightEnd(b.line).y);
    if (lines.every(({ message }) => message.text === undefined)) {
      const isShared = new Set(lines.map(({ message }) => message.operation)).size > 1;
      for (const { message, line } of lines) {
        const name = isShared ? nameOf(message.operation) : undefined;
        if (name === undefined || !labelOn(line, `${name}: ${message.kind}`, labels))
          labelOn(line, message.kind, labels);
      }
      return;
    }
    for (const { message, line } of lines) {
      const { operation, from, to, kind, text = kind } = message;
      const length = Math.abs(line.endX - line.x);
      const prefixed = (...names: readonly (string | undefined)[]): string => {
        const prefix = names.filter(Boolean).join(' ');
        return labels.fit(`${prefix}${prefix && ': '}${clipped(text, MAX_TEXT_WIDTH)}`, MAX_TEXT_WIDTH);
      };
      const direction = line.x > line.endX ? `to ${to}` : `from ${from}`;
      const aside = (): boolean => this.#labelAside(line, prefixed(nameOf(operation), direction), labels);
      const on = (): boolean => labelOn(line, labels.fit(prefixed(nameOf(operation)), length - 8), labels);
      (labels.roomFrom(rightEnd(line).x + ASIDE) > length ? [aside, on] : [on, aside]).some((place) => place());
    }
  }

  /** Horizontal distance of a point from an arrow, in pixels; undefined above and below the arrow. */
  distance(arrow: Arrow, x: number, y: number): number | undefined {
    const { x: startX, y: startY, endX, endY } = this.#lineOf(arrow);
    if (y < startY - 3 || y > endY + 3) return undefined;
    const share = Math.min(1, Math.max(0, (y - startY) / Math.max(1, endY - startY)));
    return Math.abs(startX + share * (endX - startX) - x);
  }

  #draw(arrows: readonly Arrow[], look: ArrowStyle): void {
    drawArrows(
      this.#drawing,
      arrows.map((arrow) => this.#lineOf(arrow)),
      look,
    );
  }

  #lineOf({ fromColumn, toColumn, fromNanos, toNanos, message, delivery }: Arrow): Line {
    const x = this.#xOf(fromColumn);
    const y = this.#scale.at(fromNanos);
    const endX = this.#xOf(toColumn);
    const endY = this.#scale.at(toNanos);
    const line = { x, y, endX, endY, isLost: delivery === 'lost', isLoop: fromColumn === toColumn };
    if (message.copies > 0) return line;
    return { ...line, endX: x + LOST_SHARE * (endX - x), endY: y + LOST_SHARE * (endY - y) };
  }

  #labelAside(line: Line, text: string, labels: Labels): boolean {
    const { context, palette } = this.#drawing;
    const { x, y } = rightEnd(line);
    if (labels.roomFrom(x + ASIDE) < MIN_ROOM) return false;
    const shown = labels.fit(text, labels.roomFrom(x + ASIDE));
    for (let middle = y; middle <= y + MAX_SHIFT * LINE; middle += LINE / 5) {
      if (!labels.add(shown, x + ASIDE, middle, 'ink')) continue;
      context.strokeStyle = palette.quiet;
      context.lineWidth = 1;
      context.beginPath();
      context.moveTo(x + 2, y);
      context.lineTo(x + ASIDE, middle);
      context.stroke();
      return true;
    }
    return false;
  }
}

/** Draws all arrows in one path, for speed: each frame can have thousands. */
export function drawArrows({ context, palette }: Drawing, lines: readonly Line[], look: ArrowStyle): void {
  if (lines.length === 0) return;
  context.strokeStyle = palette[look.colour];
  context.fillStyle = palette[look.colour];
  context.globalAlpha = look.opacity;
  context.lineWidth = look.width;
  context.setLineDash([...look.dashes]);
  context.beginPath();
  for (const { x, y, endX, endY, isLoop } of lines) {
    if (isLoop) addLoop(context, x, y, endY);
    else {
      context.moveTo(x, y);
      context.lineTo(endX, endY);
    }
  }
  context.stroke();
  context.setLineDash([]);
  context.beginPath();
  for (const line of lines) if (line.isLost) addCross(context, line);
  context.lineWidth = Math.max(1.25, look.width);
  context.stroke();
  context.beginPath();
  for (const line of lines) if (look.hasHeads && !line.isLost && !line.isLoop) addHead(context, line);
  context.fill();
  context.globalAlpha = 1;
}

function rightEnd({ x, y, endX, endY }: Line): { readonly x: number; readonly y: number } {
  return x > endX ? { x, y } : { x: endX, y: endY };
}

/** Puts a text on an arrow that is long enough for it. Returns whether there was a place. */
function labelOn({ x, y, endX, endY }: Line, text: string, labels: Labels): boolean {
  const width = labels.widthOf(text);
  if (Math.abs(endX - x) < Math.max(MIN_ROOM, width + 4)) return false;
  return LABEL_SHARES.some((share) =>
    labels.add(text, x + share * (endX - x) - width / 2, y + share * (endY - y), 'ink'),
  );
}

function quietLook({ delivery, isDelayed, message }: Arrow): ArrowStyle {
  if (delivery === 'lost') return LOST;
  if (isDelayed) return LATE;
  if (delivery === 'doubled') return DOUBLED;
  return message.operation < 0 ? UPKEEP : OTHERS;
}

function chosenLook(arrow: Arrow): ArrowStyle {
  if (arrow.delivery === 'delivered' && !arrow.isDelayed) return CHOSEN;
  const { colour, dashes, hasHeads } = quietLook(arrow);
  return { ...CHOSEN, colour, dashes, hasHeads };
}

/** Draws a message that a node sends to itself. */
function addLoop(context: Pen, x: number, y: number, endY: number): void {
  context.moveTo(x, y);
  context.quadraticCurveTo(x + 16, (y + endY) / 2, x, Math.max(endY, y + 6));
}

function addHead(context: Pen, { x, y, endX, endY }: Line): void {
  const angle = Math.atan2(endY - y, endX - x);
  context.moveTo(endX, endY);
  for (const side of [0.4, -0.4])
    context.lineTo(endX - HEAD_LENGTH * Math.cos(angle + side), endY - HEAD_LENGTH * Math.sin(angle + side));
}

function addCross(context: Pen, { endX, endY }: Line): void {
  context.moveTo(endX - CROSS, endY - CROSS);
  context.lineTo(endX + CROSS, endY + CROSS);
  context.moveTo(endX + CROSS, endY - CROSS);
  context.lineTo(endX - CROSS, endY + CROSS);
}
