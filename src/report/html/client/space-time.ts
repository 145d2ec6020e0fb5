import { clipped, countOf, instantText } from '../../../history/text/plain-text.ts';
import { overlaps, type ShownWindow, ticksOf } from '../timeline/layout.ts';
import { ArrowPainter } from './arrow-painter.ts';
import { button, element } from './dom.ts';
import { Labels, LINE } from './labels.ts';
import { type PageState, pin, zoomed } from './page-state.ts';
import { uncitedCauses } from '../case/relevant.ts';
import { ElasticScale } from '../timeline/scale.ts';
import { type Arrow, type LeaderInterval, SpaceTimeModel } from './space-time-model.ts';
import {
  drawMarks,
  drawNodes,
  labelLeaderships,
  labelOtherMarks,
  LEADERSHIP,
  leadershipLeft,
} from './space-time-painter.ts';
import { FONT } from './drawing.ts';
import { listen, Surface } from './surface.ts';
import { pinNeighbour } from './timeline.ts';
import { colourOfFault } from './timeline-picture.ts';

const SCRUB_STEPS = 1000;
const HINT = 'Hover over an arrow or a diamond for details. Click an arrow to pin the operation that caused it.';
/** Background messages, hidden by default. */
const QUIET_KINDS = new Set(['time', 'heartbeat', 'gossip', 'ping', 'ack']);

/** The space-time diagram: the time window of the timeline, from the nodes' point of view. */
export function startSpaceTime(host: HTMLElement, state: PageState): void {
  const model = new SpaceTimeModel(state.model);
  const picture = new SpaceTimePicture(state, model);
  picture.hidden = new Set(model.kinds.filter((kind) => QUIET_KINDS.has(kind)));
  const count = element('span', { class: 'quiet' });
  const hint = element('p', { class: 'hint quiet', attributes: { 'aria-hidden': 'true' } }, HINT);
  const zoom = (factor: number): void =>
    state.change({ window: zoomed(state.window, factor, state.cursorNanos, state.model.whole) });
  const scrub = element('input', {
    attributes: { type: 'range', min: '0', max: `${SCRUB_STEPS}`, 'aria-label': 'Selected time' },
  });
  scrub.addEventListener('input', () => {
    const { fromNanos, toNanos } = state.window;
    state.change({ cursorNanos: fromNanos + ((toNanos - fromNanos) * Number(scrub.value)) / SCRUB_STEPS });
  });
  const cursor = element('output', { class: 'where quiet' });
  host.append(
    element(
      'div',
      { class: 'tools' },
      button('+', 'Zoom in on the selected time', () => zoom(0.5)),
      button('−', 'Zoom out from the selected time', () => zoom(2)),
      scrub,
      cursor,
      count,
    ),
    kindList(model, picture, () => surface.redraw()),
  );
  const draw = (): void => {
    picture.draw(surface);
    const { all, oneIn } = picture.counts;
    count.textContent =
      oneIn === 1 ? countOf(all, 'message') : `${countOf(all, 'message')}, showing 1 in ${oneIn}; zoom in to see all`;
    const { fromNanos, toNanos } = state.window;
    scrub.value = `${Math.round(((state.cursorNanos - fromNanos) * SCRUB_STEPS) / (toNanos - fromNanos))}`;
    cursor.textContent = instantText(state.cursorNanos);
  };
  const surface = new Surface(
    host,
    'Space-time diagram: one column per node, time runs downwards, and arrows are messages. Up and down arrows pan, plus and minus zoom, and n and p pin operations. The panel of a pinned operation lists its messages.',
    draw,
  );
  host.append(hint);
  listen(surface.canvas, state, {
    axis: 'y',
    scale: () => picture.scale,
    onClick: (x, y) => {
      const operation = picture.arrowAt(x, y)?.message.operation ?? -1;
      if (operation >= 0) pin(state, operation, false);
      state.change({ cursorNanos: picture.scale.nanosAt(y) });
    },
    onHover: (x, y) => (hint.textContent = picture.describeAt(x, y) ?? HINT),
    onStep: (direction) => pinNeighbour(state, direction),
  });
  state.onChange(() => surface.redraw());
  surface.redraw();
}

function kindList(model: SpaceTimeModel, picture: SpaceTimePicture, redraw: () => void): HTMLElement {
  const boxes = model.kinds.map((kind) => {
    const box = element('input', { attributes: { type: 'checkbox' } });
    box.checked = !picture.hidden.has(kind);
    box.addEventListener('change', () => {
      const hidden = new Set(picture.hidden);
      if (box.checked) hidden.delete(kind);
      else hidden.add(kind);
      picture.hidden = hidden;
      redraw();
    });
    return element('label', {}, box, kind);
  });
  return element('details', { class: 'kinds' }, element('summary', {}, 'Message types'), ...boxes);
}

const MIN_HEIGHT = 560;
/** Height for each message with content, which needs a line of text and some space around it. */
const ROW = 32;
const HEAD = 26;
const GUTTER = 62;
/** Maximum number of messages outside the selected operations. More would cover the picture. */
const MAX_OTHERS = 1200;
/** Messages that took longer than this multiple of the usual delay don't stretch the time scale. */
const USUAL_TIMES = 4;
/**
 * Maximum number of messages that stretch the time scale. For an operation with retries, the last ones are the most
 * relevant.
 */
const MAX_STRETCHED = 32;
/**
 * For service runs with up to this many messages, show every operation. The violation may cite only a read, and not the
 * writes that raced.
 */
const MAX_WHOLE_RUN = 56;

/** Draws nodes as columns, time downwards, and messages as arrows. */
class SpaceTimePicture {
  readonly #state: PageState;
  readonly #model: SpaceTimeModel;
  hidden: ReadonlySet<string> = new Set();
  scale: ElasticScale;
  /** Number of messages in the window, and the sampling rate of those outside the selected operations. */
  counts: { readonly all: number; readonly oneIn: number } = { all: 0, oneIn: 1 };
  readonly #height: number;
  /** The selected operations while none is pinned. */
  readonly #unpinned: ReadonlySet<number>;
  readonly #maxStretched: number;
  #width = 0;
  #painter: ArrowPainter | undefined;

  constructor(state: PageState, model: SpaceTimeModel) {
    this.#state = state;
    this.#model = model;
    const all = model.arrows.map(({ message }) => message).filter(({ operation }) => operation >= 0);
    const isWhole = all.length <= MAX_WHOLE_RUN && all.some(({ text }) => text !== undefined);
    const cited = state.model.view.citations.cited.map(({ first }) => first.index);
    const causes = uncitedCauses(state.model.view).map(({ invoke }) => invoke.index);
    this.#unpinned = new Set(isWhole ? all.map(({ operation }) => operation) : [...cited, ...causes]);
    this.#maxStretched = isWhole ? MAX_WHOLE_RUN : MAX_STRETCHED;
    const own = [...this.#chosen()].flatMap((operation) => model.ofOperation(operation));
    const withContent = own.filter(({ message }) => message.text !== undefined).length;
    this.#height = Math.max(MIN_HEIGHT, ROW * Math.min(this.#maxStretched, withContent));
    this.scale = new ElasticScale(state.window, HEAD, this.#height - HEAD, []);
  }

  draw(surface: Surface): void {
    surface.resize(this.#height);
    this.#width = surface.width;
    const { window } = this.#state;
    const chosen = this.#chosen();
    const own = [...chosen]
      .flatMap((operation) => this.#model.ofOperation(operation))
      .filter((arrow) => overlaps(arrow, window))
      .sort((a, b) => a.fromNanos - b.fromNanos);
    const { all, oneIn, arrows } = this.#model.within(window, MAX_OTHERS);
    this.counts = { all, oneIn };
    const others = arrows.filter(({ message }) => !this.hidden.has(message.kind) && !chosen.has(message.operation));
    const latest = own.slice(-this.#maxStretched);
    this.scale = new ElasticScale(window, HEAD, this.#height - HEAD - 4, stretchesOf(latest));
    const painter = new ArrowPainter(surface, this.scale, (column) => this.#xOf(column));
    this.#painter = painter;
    const labels = new Labels(surface, { left: GUTTER, top: HEAD, right: this.#width, bottom: this.#height });
    this.#drawFaults(surface, labels);
    this.#drawTime(surface);
    const { context } = surface;
    context.save();
    context.beginPath();
    context.rect(0, HEAD, this.#width, this.#height);
    context.clip();
    painter.drawOthers(others);
    const grid = {
      scale: this.scale,
      window,
      top: HEAD,
      bottom: this.#height,
      labels,
      xOf: (column: number): number => this.#xOf(column),
      nameOf: (operation: number) => this.#nameOf(operation),
    };
    drawNodes(surface, this.#model, grid);
    painter.drawChosen(own.slice(0, -this.#maxStretched), latest);
    // The content of a message says more than a mark, and a mark says more than the kind of a message.
    const hasContent = latest.some(({ message }) => message.text !== undefined);
    if (hasContent) painter.label(latest, labels, grid.nameOf);
    drawMarks(surface, this.#model, grid, chosen);
    if (!hasContent) painter.label(latest, labels, grid.nameOf);
    labelLeaderships(surface, this.#model, grid);
    labelOtherMarks(this.#model, grid, chosen);
    labels.draw();
    context.restore();
    this.#drawHeads(surface);
  }

  /** The selected operations: the pinned one, or else the violation's causes, or every operation in a small run. */
  #chosen(): ReadonlySet<number> {
    const { pinned } = this.#state;
    return pinned === undefined ? this.#unpinned : new Set([pinned]);
  }

  /**
   * Labels an operation by its letter if cited, or else by its client, to tell concurrent requests' statements apart.
   */
  #nameOf(operation: number): string | undefined {
    const { citations, history, wording } = this.#state.model.view;
    const letter = citations.cited.find(({ first }) => first.index === operation)?.letter;
    const process = history.operations[operation]?.process;
    return letter ?? (process === undefined ? undefined : `[${wording.client(process)}]`);
  }

  /** Describes the mark at a point, or the nearest arrow. */
  describeAt(x: number, y: number): string | undefined {
    const nanos = this.scale.nanosAt(y);
    const reach = this.scale.nanosAt(y + 5) - nanos;
    const column = this.#model.columns.findIndex((_, i) => Math.abs(this.#xOf(i) - x) < 7);
    const mark = this.#model.marks.find((one) => one.column === column && Math.abs(one.nanos - nanos) < reach);
    if (mark !== undefined) return `${this.#model.columns[column] ?? ''} ${mark.text}`;
    const leadership = this.#model.leaderships.find((one) => this.#isInside(one, x, nanos));
    if (leadership !== undefined) return `${leadership.node} leads ${leadership.group}, ${leadership.under}`;
    const arrow = this.arrowAt(x, y);
    if (arrow === undefined) return undefined;
    const { from, to, kind, text = kind, source, operation } = arrow.message;
    const took = ((arrow.toNanos - arrow.fromNanos) / 1e6).toFixed(3);
    const delivery =
      arrow.delivery === 'lost' ? 'lost' : `after ${took} ms${arrow.delivery === 'doubled' ? ', duplicated' : ''}`;
    const sender = source === undefined ? '' : `, sent by ${source}`;
    return `${text} ${from} → ${to}, ${delivery}${sender}${operation >= 0 ? `, for operation ${operation}` : ''}`;
  }

  #isInside(leadership: LeaderInterval, x: number, nanos: number): boolean {
    const left = leadershipLeft(this.#model, leadership, this.#xOf(this.#model.columnOf(leadership.node)));
    return leadership.fromNanos <= nanos && nanos <= leadership.toNanos && left <= x && x <= left + LEADERSHIP;
  }

  arrowAt(x: number, y: number): Arrow | undefined {
    const reach = this.scale.nanosAt(y + 3) - this.scale.nanosAt(y);
    const nanos = this.scale.nanosAt(y);
    const { arrows } = this.#model.within({ fromNanos: nanos - reach, toNanos: nanos + reach }, Infinity);
    const chosen = this.#chosen();
    return arrows
      .filter(({ message }) => chosen.has(message.operation) || !this.hidden.has(message.kind))
      .map((arrow) => ({ arrow, distance: this.#painter?.distance(arrow, x, y) ?? Infinity }))
      .filter(({ distance }) => distance < 6)
      .sort((a, b) => a.distance - b.distance)[0]?.arrow;
  }

  #xOf(column: number): number {
    const room = (this.#width - GUTTER) / Math.max(1, this.#model.columns.length);
    return GUTTER + room * (column + 0.5);
  }

  /** Draws faults as faint bands with their numbers. */
  #drawFaults({ context, palette }: Surface, labels: Labels): void {
    for (const { fromNanos, toNanos, number, kind } of this.#state.model.view.faults) {
      const top = Math.max(HEAD, this.scale.at(fromNanos));
      const bottom = Math.min(this.#height, this.scale.at(toNanos));
      if (bottom < HEAD || top > this.#height) continue;
      context.fillStyle = palette[colourOfFault(kind)];
      context.globalAlpha = 0.08;
      context.fillRect(GUTTER, top, this.#width - GUTTER, Math.max(2, bottom - top));
      context.globalAlpha = 1;
      const text = `fault ${number} ${kind}`;
      if (bottom - top >= LINE)
        labels.add(text, this.#width - 2 - labels.widthOf(text), top + LINE / 2, colourOfFault(kind));
    }
  }

  /** Draws ticks at round times. Stretched intervals have more ticks and a line beside them. */
  #drawTime({ context, palette }: Surface): void {
    context.font = FONT;
    context.textBaseline = 'middle';
    let reached = HEAD - LINE;
    for (const { start, length, isStretched, ...window } of this.scale.parts()) {
      if (isStretched) {
        context.fillStyle = palette.focus;
        context.globalAlpha = 0.35;
        context.fillRect(GUTTER - 3, start, 3, length);
        context.globalAlpha = 1;
      }
      for (const { nanos, label } of ticksOf({ ...window, left: 0, width: 2 * length })) {
        const y = Math.round(this.scale.at(nanos)) + 0.5;
        if (y < reached + LINE || y > this.#height - LINE / 2) continue;
        reached = y;
        context.fillStyle = palette.rule;
        context.fillRect(GUTTER, y, this.#width - GUTTER, 1);
        context.fillStyle = palette.quiet;
        context.fillText(label, 0, y, GUTTER - 6);
      }
    }
    const y = this.scale.at(this.#state.cursorNanos);
    context.strokeStyle = palette.focus;
    context.setLineDash([5, 4]);
    context.beginPath();
    context.moveTo(GUTTER, y);
    context.lineTo(this.#width, y);
    context.stroke();
    context.setLineDash([]);
  }

  #drawHeads({ context, palette }: Surface): void {
    context.font = `600 ${FONT}`;
    context.fillStyle = palette.ink;
    context.textAlign = 'center';
    context.textBaseline = 'middle';
    const room = (this.#width - GUTTER) / Math.max(1, this.#model.columns.length);
    this.#model.columns.forEach((name, i) =>
      context.fillText(clipped(name, Math.max(6, Math.floor(room / 6))), this.#xOf(i), HEAD / 2, room - 4),
    );
    context.textAlign = 'left';
  }
}

/** The intervals of the given messages, with margins. */
function stretchesOf(arrows: readonly Arrow[]): readonly ShownWindow[] {
  const lengths = arrows.map(({ fromNanos, toNanos }) => toNanos - fromNanos).sort((a, b) => a - b);
  const usual = Math.max(1, lengths[lengths.length >> 1] ?? 1);
  const around = (fromNanos: number, toNanos: number): ShownWindow => ({
    fromNanos: fromNanos - usual / 4,
    toNanos: toNanos + usual / 4,
  });
  return arrows.flatMap(({ fromNanos, toNanos }) =>
    toNanos - fromNanos <= USUAL_TIMES * usual
      ? [around(fromNanos, toNanos)]
      : [around(fromNanos, fromNanos), around(toNanos, toNanos)],
  );
}
