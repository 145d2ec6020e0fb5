import { OUTCOME_TEXT } from '../../../history/text/operation-text.ts';
import { isSmallRun, momentText } from '../case/case-view.ts';
import { button, element } from './dom.ts';
import { type PageModel, rowText } from './page-model.ts';
import { centred, type PageState, pin, zoomed } from './page-state.ts';
import { activePeriods } from '../timeline/active-periods.ts';
import { ElasticScale, type Scale } from '../timeline/scale.ts';
import { listen, Scroller, Surface } from './surface.ts';
import { arrangeFaults, FaultBands, paintFaults, TimelinePicture } from './timeline-picture.ts';

const ZOOM = 2;

/** The interactive timeline: buttons, the picture, and an overview of the run. */
export function startTimeline(host: HTMLElement, state: PageState): void {
  const { model } = state;
  const picture = new TimelinePicture(state);
  const where = element('span', { class: 'where quiet' });
  const showLane = (): void => {
    const place = state.pinned === undefined ? undefined : model.placeOf(state.pinned);
    if (place !== undefined) scroller.scrollTo(picture.scrollTo(place.lane, scroller.scrolled, scroller.height));
  };
  const zoom = (factor: number): void => {
    const { fromNanos, toNanos } = state.window;
    state.change({ window: zoomed(state.window, factor, (fromNanos + toNanos) / 2, model.whole) });
  };
  host.append(
    element(
      'div',
      { class: 'tools' },
      button('Violation', 'Violation', () => state.change({ window: model.start })),
      button('Whole run', 'Whole run', () => state.change({ window: model.whole })),
      button('+', 'Zoom in', () => zoom(1 / ZOOM)),
      button('−', 'Zoom out', () => zoom(ZOOM)),
      where,
    ),
  );
  let shownPin = state.pinned;
  const draw = (): void => {
    surface.resize(scroller.height);
    picture.draw(surface, scroller.scrolled);
    where.textContent = `${momentText(model.view, state.window.fromNanos)} to ${momentText(model.view, state.window.toNanos)}`;
  };
  const scroller = new Scroller(host, () => surface.redraw());
  const surface = new Surface(
    scroller.content,
    'Timeline of operations by client. Left and right arrows pan, up and down arrows scroll through clients, plus and minus zoom, 0 shows the whole run, v shows the violation, and n and p pin the next and previous operation. The history table has the same data as text.',
    draw,
  );
  const hint = element('p', { class: 'hint quiet', attributes: { 'aria-hidden': 'true' } });
  host.append(hint);
  listen(surface.canvas, state, {
    axis: 'x',
    scale: () => picture.scale,
    onClick: (x, y) => {
      const place = picture.find(x, y, scroller.scrolled);
      const item = place === undefined ? undefined : model.itemAt(place);
      state.change({ cursorNanos: picture.scale.nanosAt(x) });
      if (item !== undefined) pin(state, item.first.index, false);
    },
    onHover: (x, y) => {
      const place = picture.find(x, y, scroller.scrolled);
      const item = place === undefined ? undefined : model.itemAt(place);
      surface.canvas.classList.toggle('over', item !== undefined);
      hint.textContent =
        item === undefined ? HINT : `${item.first.index}: ${rowText(item)}${outcomeWord(item.invocation?.outcome)}`;
    },
    onStep: (direction) => pinNeighbour(state, direction),
  });
  hint.textContent = HINT;
  if (!isSmallRun(model.view)) drawOverview(host, state);
  state.onChange(() => {
    if (state.pinned !== shownPin) showLane();
    shownPin = state.pinned;
    surface.redraw();
  });
  scroller.fill(picture.height);
  surface.redraw();
}

const HINT = 'Drag to pan, Ctrl+scroll to zoom, click to pin an operation.';

function outcomeWord(outcome: keyof typeof OUTCOME_TEXT | undefined): string {
  return outcome === undefined ? '' : `, ${OUTCOME_TEXT[outcome].word}`;
}

/** Pins the next or previous operation of the lane that matches the filter. */
export function pinNeighbour(state: PageState, direction: -1 | 1): void {
  const { model, pinned } = state;
  const from = pinned === undefined ? undefined : model.placeOf(pinned);
  if (from === undefined) {
    const first = model.view.citations.cited[0]?.first ?? model.lanes[0]?.items[0]?.first;
    if (first !== undefined) pin(state, first.index, true);
    return;
  }
  const items = model.lanes[from.lane]?.items ?? [];
  for (let i = from.position + direction; i >= 0 && i < items.length; i += direction) {
    const item = items[i];
    if (item === undefined || !state.isWanted(item.first.index)) continue;
    pin(state, item.first.index, false);
    const { fromNanos, toNanos } = state.window;
    if (item.fromNanos < fromNanos || item.fromNanos > toNanos)
      state.change({ window: centred(state.window, item.fromNanos, model.whole) });
    return;
  }
}

const HEIGHT = 44;
const BARS_TOP = 6;
const COLUMN = 3;

/**
 * Draws the whole run in one strip: number of operations, faults, the violation, and a frame for the visible window.
 */
function drawOverview(host: HTMLElement, state: PageState): void {
  const { model } = state;
  const faults = arrangeFaults(model.view.faults).faults.map((fault) => ({ ...fault, row: -9 }));
  const periods = activePeriods(model.view);
  const bands = new FaultBands();
  // The counts depend only on the width, so panning doesn't recompute them.
  let counts = new Float64Array(0);
  const draw = (): void => {
    surface.resize(HEIGHT);
    const { context, palette, width } = surface;
    const scale = new ElasticScale(model.whole, 0, width, periods);
    paintFaults(surface, bands, { faults, rows: 0 }, scale, 0, HEIGHT);
    const columns = Math.max(1, Math.ceil(width / COLUMN));
    if (counts.length !== columns) counts = countsOf(model, scale, columns);
    const max = Math.max(1, ...counts);
    context.fillStyle = palette.ok;
    counts.forEach((count, at) => {
      const tall = count === 0 ? 0 : 2 + (HEIGHT - BARS_TOP - 4) * Math.sqrt(count / max);
      context.fillRect(at * COLUMN, HEIGHT - tall, COLUMN - 1, tall);
    });
    context.fillStyle = palette.bad;
    for (const { fromNanos } of model.view.citations.cited) context.fillRect(scale.at(fromNanos) - 1, 0, 3, HEIGHT);
    const left = scale.at(state.window.fromNanos);
    const right = Math.max(left + 4, scale.at(state.window.toNanos));
    context.fillStyle = palette.ground;
    context.globalAlpha = 0.6;
    context.fillRect(0, 0, left, HEIGHT);
    context.fillRect(right, 0, width - right, HEIGHT);
    context.globalAlpha = 1;
    context.strokeStyle = palette.ink;
    context.lineWidth = 1.5;
    context.strokeRect(left + 0.75, 0.75, right - left - 1.5, HEIGHT - 1.5);
  };
  const place = document.createElement('div');
  place.className = 'overview';
  host.append(place);
  const surface = new Surface(place, 'Overview of the run; the frame marks the range shown above', draw);
  // The overview needs no keyboard focus, since the timeline handles the same keys.
  surface.canvas.tabIndex = -1;
  surface.canvas.setAttribute('role', 'img');
  const move = (event: PointerEvent): void => {
    const nanos = new ElasticScale(model.whole, 0, surface.width, periods).nanosAt(event.offsetX);
    state.change({ window: centred(state.window, nanos, model.whole) });
  };
  surface.canvas.addEventListener('pointerdown', (event) => {
    surface.canvas.setPointerCapture(event.pointerId);
    move(event);
  });
  surface.canvas.addEventListener('pointermove', (event) => {
    if (event.buttons > 0) move(event);
  });
  state.onChange(() => surface.redraw());
  surface.redraw();
}

function countsOf({ lanes }: PageModel, scale: Scale, columns: number): Float64Array<ArrayBuffer> {
  const counts = new Float64Array(columns);
  for (const { begins } of lanes)
    for (const begin of begins) {
      const at = Math.min(columns - 1, Math.floor(scale.at(begin) / COLUMN));
      counts[at] = (counts[at] ?? 0) + 1;
    }
  return counts;
}
