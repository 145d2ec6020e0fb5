import { clipped } from '../../../history/text/plain-text.ts';
import type { ServerState } from '../faults.ts';
import { overlaps, type Window } from '../timeline/layout.ts';
import { type Labels, LINE } from './labels.ts';
import type { Scale } from '../timeline/scale.ts';
import type { Gap, Leadership, NodeMark, SpaceTimeModel } from './space-time-model.ts';
import { FONT } from './drawing.ts';
import type { Surface } from './surface.ts';

/** Coordinates of a space-time diagram. */
interface Grid {
  readonly scale: Scale;
  readonly window: Window;
  readonly top: number;
  readonly bottom: number;
  readonly labels: Labels;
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
  const text = `leads ${leadership.group}, ${leadership.under}`;
  const shown = grid.labels.widthOf(text) <= tall - 8 ? text : grid.labels.fit(leadership.group, tall - 8);
  const box = {
    left: left + LEADERSHIP,
    right: left + LEADERSHIP + 20,
    top,
    bottom: top + 4 + grid.labels.widthOf(shown),
  };
  if (!grid.labels.reserve(box)) return;
  context.save();
  context.font = FONT;
  context.textBaseline = 'alphabetic';
  context.translate(left + LEADERSHIP + 8, top + 4);
  context.rotate(Math.PI / 2);
  context.lineWidth = 3;
  context.strokeStyle = palette.ground;
  context.strokeText(shown, 0, 2);
  context.fillText(shown, 0, 2);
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

function drawGap({ context, palette }: Surface, gap: Gap, { scale, top, xOf, labels }: Grid): void {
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
  if (tall > LINE) labels.add(gap.kind, x - 7 - labels.widthOf(gap.kind), begin + LINE / 2, 'process');
}

/** Draws the nodes' intervals for the true time, if they are long enough to be visible. */
function drawBeliefs({ context, palette }: Surface, model: SpaceTimeModel, { scale, window, xOf }: Grid): void {
  context.lineWidth = 2;
  for (const { column, nanos, earliestNanos, latestNanos } of model.beliefs) {
    if (nanos < window.fromNanos || nanos > window.toNanos) continue;
    const from = scale.at(nanos + earliestNanos);
    const to = scale.at(nanos + latestNanos);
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
const MAX_CHARACTERS = 30;
/** Maximum number of labels, for readability. */
const MAX_LABELS = 60;

/** Draws observations and annotations as diamonds, labelled if there is room. Selected operations get priority. */
export function drawMarks(surface: Surface, model: SpaceTimeModel, grid: Grid, chosen: ReadonlySet<number>): void {
  const { fromNanos, toNanos } = grid.window;
  const shown = model.marks.filter(({ nanos }) => fromNanos <= nanos && nanos <= toNanos);
  const isChosen = ({ operation }: NodeMark): boolean => chosen.has(operation);
  for (const mark of shown) drawDiamond(surface, mark, grid, isChosen(mark));
  const inTurn = [...shown.filter(isChosen), ...shown.filter((mark) => !isChosen(mark))];
  for (const mark of inTurn.slice(0, MAX_LABELS)) addWords(mark, grid);
}

function drawDiamond(
  { context, palette }: Surface,
  { column, nanos }: NodeMark,
  { scale, xOf }: Grid,
  isChosen: boolean,
): void {
  const x = xOf(column);
  const y = scale.at(nanos);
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
function addWords({ column, nanos, words }: NodeMark, { labels, scale, xOf }: Grid): void {
  const text = clipped(words, MAX_CHARACTERS);
  labels.add(text, xOf(column) - HALF - 2 - labels.widthOf(text), scale.at(nanos), 'observed');
}
