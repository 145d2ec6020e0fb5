import type { ServerState } from '../faults.ts';
import { clipped } from '../../text/plain-text.ts';
import { overlaps, type Window } from '../timeline/layout.ts';
import type { Scale } from './scale.ts';
import type { Arrow, Gap, Leadership, NodeMark, SpaceTimeModel } from './space-time-model.ts';
import { type ColourName, FONT, type LabelPlaces, type Surface } from './surface.ts';

/** Coordinates of a space-time diagram. */
interface Grid {
  readonly scale: Scale;
  readonly window: Window;
  readonly top: number;
  readonly bottom: number;
  /** Left edge of the columns, beside the time axis. */
  readonly left: number;
  xOf(column: number): number;
}

export const LEADERSHIP = 7;
const LEADERSHIP_GAP = 2;
/** Minimum length of a strip with text. */
const READABLE = 26;
/** Minimum distance between columns for text. */
const NARROW = 70;

/** Edges of gaps: solid for a crashed node, dotted for a paused one, dashed for one that restarts repeatedly. */
const DASHES: Readonly<Record<ServerState, readonly number[]>> = { down: [], paused: [2, 2], intermittent: [6, 4] };

/** Draws a line for each node, with strips for leadership, gaps for downtime, and the node's clock intervals. */
export function drawNodes(surface: Surface, model: SpaceTimeModel, grid: Grid): void {
  const { context, palette } = surface;
  model.columns.forEach((_, i) => {
    context.fillStyle = palette['strong-rule'];
    context.fillRect(grid.xOf(i) - 0.75, grid.top, 1.5, grid.bottom - grid.top);
  });
  for (const leadership of model.leaderships)
    if (overlaps(leadership, grid.window)) drawLeadership(surface, model, leadership, grid);
  for (const gap of model.gaps) if (overlaps(gap, grid.window)) drawGap(surface, gap, grid);
  drawBeliefs(surface, model, grid);
}

/** Left edge of a group's strip. `x` is the position of the leader's column. */
export function leadershipLeft(model: SpaceTimeModel, { node, group }: Leadership, x: number): number {
  return x + 5 + model.groupsOf(node).indexOf(group) * (LEADERSHIP + LEADERSHIP_GAP);
}

/** Draws a leadership strip beside the column. A contested one has a ring. */
function drawLeadership(
  { context, palette }: Surface,
  model: SpaceTimeModel,
  leadership: Leadership,
  grid: Grid,
): void {
  const left = leadershipLeft(model, leadership, grid.xOf(model.columnOf(leadership.node)));
  const top = Math.max(grid.top, grid.scale.at(leadership.fromNanos));
  const tall = Math.max(3, Math.min(grid.bottom, grid.scale.at(leadership.toNanos)) - top);
  context.fillStyle = palette[leadership.isContested ? 'bad' : 'observed'];
  context.globalAlpha = leadership.isContested ? 0.45 : 0.3;
  context.fillRect(left, top, LEADERSHIP, tall);
  context.globalAlpha = 1;
  context.strokeStyle = context.fillStyle;
  context.lineWidth = leadership.isContested ? 1.5 : 1;
  context.strokeRect(left + 0.5, top + 0.5, LEADERSHIP - 1, Math.max(2, tall - 1));
  const isNarrow = grid.xOf(1) - grid.xOf(0) < NARROW;
  if (isNarrow || tall < READABLE || hasNeighbour(model, leadership)) return;
  context.save();
  context.font = FONT;
  context.textBaseline = 'alphabetic';
  context.translate(left + LEADERSHIP + 10, top + 4);
  context.rotate(Math.PI / 2);
  context.lineWidth = 3;
  context.strokeStyle = palette.ground;
  const text = `leads ${leadership.group}, ${leadership.under}`;
  const room = tall - 8;
  const shown = context.measureText(text).width <= room ? text : leadership.group;
  context.strokeText(shown, 0, 2, room);
  context.fillText(shown, 0, 2, room);
  context.restore();
}

/** Whether another strip covers the place of this one's text, or has its own text there. */
function hasNeighbour(model: SpaceTimeModel, leadership: Leadership): boolean {
  const place = (group: string): number => model.groups.indexOf(group);
  const isInTheWay = (other: Leadership): boolean =>
    place(other.group) > place(leadership.group) ||
    (other.group === leadership.group && other.fromNanos > leadership.fromNanos);
  return model.leaderships.some(
    (other) => other.node === leadership.node && isInTheWay(other) && overlaps(other, leadership),
  );
}

function drawGap({ context, palette }: Surface, gap: Gap, { scale, top, xOf }: Grid): void {
  const x = xOf(gap.column);
  const begin = Math.max(top, scale.at(gap.fromNanos));
  const tall = Math.max(3, scale.at(gap.toNanos) - begin);
  context.fillStyle = palette.ground;
  context.fillRect(x - 5, begin, 10, tall);
  context.strokeStyle = palette.process;
  context.lineWidth = 1;
  context.setLineDash([...DASHES[gap.serverState]]);
  context.strokeRect(x - 5, begin, 10, tall);
  context.setLineDash([]);
  context.fillStyle = palette.process;
  context.textBaseline = 'middle';
  context.textAlign = 'right';
  if (tall > 14) context.fillText(gap.kind, x - 9, Math.max(top + 8, begin + 8));
  context.textAlign = 'left';
}

/** Draws the nodes' intervals for the true time, if they are long enough to be visible. */
function drawBeliefs({ context, palette }: Surface, model: SpaceTimeModel, { scale, window, xOf }: Grid): void {
  context.lineWidth = 2;
  for (const { column, nanos, earliestNanos, latestNanos } of model.beliefs) {
    if (nanos < window.fromNanos || nanos > window.toNanos) continue;
    const [from, to] = [scale.at(nanos + earliestNanos), scale.at(nanos + latestNanos)];
    if (to - from < 3) continue;
    const x = xOf(column) - 8;
    context.strokeStyle = palette[earliestNanos > 0 || latestNanos < 0 ? 'bad' : 'clock'];
    context.beginPath();
    context.moveTo(x - 3, from);
    context.lineTo(x + 3, from);
    context.moveTo(x, from);
    context.lineTo(x, to);
    context.moveTo(x - 3, to);
    context.lineTo(x + 3, to);
    context.stroke();
  }
}

const HALF = 5;
const TEXT_HEIGHT = 12;
const MAX_CHARACTERS = 30;
/** Maximum number of labels, for readability. */
const MAX_LABELS = 60;

/**
 * Draws observations and annotations as diamonds, with text if there is space. Those of selected operations come first.
 */
export function drawMarks(
  surface: Surface,
  model: SpaceTimeModel,
  grid: Grid,
  chosen: ReadonlySet<number>,
  places: LabelPlaces,
): void {
  const { fromNanos, toNanos } = grid.window;
  const shown = model.marks.filter(({ nanos }) => fromNanos <= nanos && nanos <= toNanos);
  const isChosen = ({ operation }: NodeMark): boolean => chosen.has(operation);
  for (const mark of shown) drawDiamond(surface, mark, grid, isChosen(mark));
  const inTurn = [...shown.filter(isChosen), ...shown.filter((mark) => !isChosen(mark))];
  for (const mark of inTurn.slice(0, MAX_LABELS)) drawWords(surface, mark, grid, places);
}

function drawDiamond(
  { context, palette }: Surface,
  { column, nanos }: NodeMark,
  { scale, xOf }: Grid,
  isChosen: boolean,
): void {
  const [x, y] = [xOf(column), scale.at(nanos)];
  const half = isChosen ? HALF : HALF - 1.5;
  context.beginPath();
  context.moveTo(x - half, y);
  context.lineTo(x, y - half);
  context.lineTo(x + half, y);
  context.lineTo(x, y + half);
  context.closePath();
  context.fillStyle = palette.observed;
  context.fill();
  context.strokeStyle = palette.ground;
  context.lineWidth = 1;
  context.stroke();
}

/** To the left of the column, since leadership strips are on its right. */
function drawWords(
  { context, palette }: Surface,
  { column, nanos, words }: NodeMark,
  grid: Grid,
  places: LabelPlaces,
): void {
  context.font = FONT;
  context.textBaseline = 'middle';
  const text = clipped(words, MAX_CHARACTERS);
  const width = context.measureText(text).width;
  const [left, y] = [grid.xOf(column) - HALF - 4 - width, grid.scale.at(nanos)];
  if (left < grid.left || !places.take(left, y - TEXT_HEIGHT / 2, width, TEXT_HEIGHT)) return;
  context.lineWidth = 4;
  context.strokeStyle = palette.ground;
  context.strokeText(text, left, y);
  context.fillStyle = palette.observed;
  context.fillText(text, left, y);
}

const HEAD_LENGTH = 6;
const CROSS = 4;
/** The arrow of a message that the network lost ends after this share of the way. */
const LOST_SHARE = 0.45;
/** Minimum length of an arrow with a label. */
const MIN_ROOM = 30;
/** Positions along an arrow to try for its label, in order. */
const LABEL_SHARES = [0.5, 0.32, 0.68];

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
const CHOSEN: ArrowStyle = { colour: 'focus', opacity: 1, width: 2, dashes: [], hasHeads: true };

const EARLIER: Pick<ArrowStyle, 'opacity' | 'width' | 'hasHeads'> = { opacity: 0.35, width: 0.75, hasHeads: false };

/** End points of an arrow, in pixels. */
interface Line {
  readonly x: number;
  readonly y: number;
  readonly endX: number;
  readonly endY: number;
}

/** Draws messages as lines from their send event to their arrival or loss. */
export class ArrowPainter {
  readonly #surface: Surface;
  readonly #scale: Scale;
  readonly #xOf: (column: number) => number;

  constructor(surface: Surface, scale: Scale, xOf: (column: number) => number) {
    this.#surface = surface;
    this.#scale = scale;
    this.#xOf = xOf;
  }

  /** Draws messages of other operations thinly, and those without an operation even fainter. */
  drawOthers(arrows: readonly Arrow[]): void {
    const byLook = new Map<ArrowStyle, Arrow[]>([UPKEEP, OTHERS, DOUBLED, LATE, LOST].map((look) => [look, []]));
    for (const arrow of arrows) byLook.get(quietLook(arrow))?.push(arrow);
    for (const [look, drawn] of byLook) this.#draw(drawn, look);
  }

  /** Draws the messages of selected operations. The latest ones are labelled with their kind if there is space. */
  drawChosen(earlier: readonly Arrow[], latest: readonly Arrow[], places: LabelPlaces): void {
    for (const arrow of earlier) this.#draw([arrow], { ...chosenLook(arrow), ...EARLIER });
    for (const arrow of latest) this.#draw([arrow], chosenLook(arrow));
    for (const arrow of latest) this.#label(arrow, places);
  }

  /** Horizontal distance of a point from an arrow, in pixels; undefined above and below the arrow. */
  distance(arrow: Arrow, x: number, y: number): number | undefined {
    const { x: startX, y: startY, endX, endY } = this.#lineOf(arrow);
    if (y < startY - 3 || y > endY + 3) return undefined;
    const share = Math.min(1, Math.max(0, (y - startY) / Math.max(1, endY - startY)));
    return Math.abs(startX + share * (endX - startX) - x);
  }

  /** Draws all arrows in one path, for speed: each frame can have thousands. */
  #draw(arrows: readonly Arrow[], look: ArrowStyle): void {
    if (arrows.length === 0) return;
    const { context, palette } = this.#surface;
    context.strokeStyle = palette[look.colour];
    context.fillStyle = palette[look.colour];
    context.globalAlpha = look.opacity;
    context.lineWidth = look.width;
    context.setLineDash([...look.dashes]);
    context.beginPath();
    for (const arrow of arrows) {
      const { x, y, endX, endY } = this.#lineOf(arrow);
      if (arrow.fromColumn === arrow.toColumn) addLoop(context, x, y, endY);
      else {
        context.moveTo(x, y);
        context.lineTo(endX, endY);
      }
    }
    context.stroke();
    context.setLineDash([]);
    context.beginPath();
    for (const arrow of arrows) if (arrow.delivery === 'lost') addCross(context, this.#lineOf(arrow));
    context.lineWidth = Math.max(1.25, look.width);
    context.stroke();
    context.beginPath();
    for (const arrow of arrows)
      if (look.hasHeads && arrow.delivery !== 'lost' && arrow.fromColumn !== arrow.toColumn)
        addHead(context, this.#lineOf(arrow));
    context.fill();
    context.globalAlpha = 1;
  }

  #lineOf({ fromColumn, toColumn, fromNanos, toNanos, message }: Arrow): Line {
    const [x, y] = [this.#xOf(fromColumn), this.#scale.at(fromNanos)];
    const [endX, endY] = [this.#xOf(toColumn), this.#scale.at(toNanos)];
    if (message.copies > 0) return { x, y, endX, endY };
    return { x, y, endX: x + LOST_SHARE * (endX - x), endY: y + LOST_SHARE * (endY - y) };
  }

  #label(arrow: Arrow, places: LabelPlaces): void {
    const { kind, text } = arrow.message;
    if (arrow.fromColumn === arrow.toColumn || kind === 'reply') return;
    const { context, palette } = this.#surface;
    const { x, y, endX, endY } = this.#lineOf(arrow);
    context.font = FONT;
    context.textBaseline = 'middle';
    const room = Math.floor(Math.abs(endX - x) / context.measureText('0').width) - 1;
    const label = text === undefined ? kind : clipped(text, Math.max(2, room));
    const width = context.measureText(label).width;
    if (Math.abs(endX - x) < Math.max(MIN_ROOM, width + 8)) return;
    for (const share of LABEL_SHARES) {
      const [left, middle] = [x + share * (endX - x) - width / 2, y + share * (endY - y)];
      if (!places.take(left - 2, middle - TEXT_HEIGHT / 2, width + 4, TEXT_HEIGHT)) continue;
      context.lineWidth = 4;
      context.strokeStyle = palette.ground;
      context.strokeText(label, left, middle);
      context.fillStyle = palette.ink;
      context.fillText(label, left, middle);
      return;
    }
  }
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

/** Draws a message of a node to itself. */
function addLoop(context: CanvasRenderingContext2D, x: number, y: number, endY: number): void {
  context.moveTo(x, y);
  context.quadraticCurveTo(x + 16, (y + endY) / 2, x, Math.max(endY, y + 6));
}

function addHead(context: CanvasRenderingContext2D, { x, y, endX, endY }: Line): void {
  const angle = Math.atan2(endY - y, endX - x);
  context.moveTo(endX, endY);
  for (const side of [0.4, -0.4])
    context.lineTo(endX - HEAD_LENGTH * Math.cos(angle + side), endY - HEAD_LENGTH * Math.sin(angle + side));
}

function addCross(context: CanvasRenderingContext2D, { endX, endY }: Line): void {
  context.moveTo(endX - CROSS, endY - CROSS);
  context.lineTo(endX + CROSS, endY + CROSS);
  context.moveTo(endX + CROSS, endY - CROSS);
  context.lineTo(endX - CROSS, endY + CROSS);
}
