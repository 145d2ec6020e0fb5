import { element } from './dom.ts';
import { COLOUR_NAMES, type ColourName, type Palette } from './drawing.ts';
import { type PageState, panned, zoomed } from './page-state.ts';
import type { Scale } from '../timeline/scale.ts';

/** A canvas at the resolution of the screen. It is redrawn when its size or the colours change. */
export class Surface {
  readonly canvas: HTMLCanvasElement;
  readonly context: CanvasRenderingContext2D;
  palette: Palette = readPalette();
  width = 0;
  height = 0;
  readonly #draw: () => void;
  readonly #host: HTMLElement;
  #isSeen = true;

  constructor(host: HTMLElement, label: string, draw: () => void) {
    this.canvas = document.createElement('canvas');
    this.canvas.tabIndex = 0;
    this.canvas.setAttribute('role', 'application');
    this.canvas.setAttribute('aria-label', label);
    const context = this.canvas.getContext('2d');
    if (context === null) throw new Error('this browser does not support canvas');
    this.context = context;
    this.#draw = draw;
    this.#host = host;
    host.append(this.canvas);
    this.width = host.clientWidth;
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
      this.palette = readPalette();
      this.redraw();
    });
    new ResizeObserver(() => this.#fit()).observe(host);
    new IntersectionObserver(([entry]) => {
      const wasSeen = this.#isSeen;
      this.#isSeen = entry?.isIntersecting ?? true;
      if (!wasSeen) this.redraw();
    }).observe(this.canvas);
    addEventListener('beforeprint', () => {
      if (this.width > 0) this.#draw();
    });
  }

  /** Sets the height in CSS pixels and clears the canvas. The width matches the parent's. */
  resize(height: number): void {
    const scale = devicePixelRatio;
    this.height = height;
    const width = Math.round(this.width * scale);
    const tall = Math.round(height * scale);
    if (this.canvas.width !== width || this.canvas.height !== tall) {
      this.canvas.width = width;
      this.canvas.height = tall;
      this.canvas.style.height = `${height}px`;
    }
    this.context.setTransform(scale, 0, 0, scale, 0, 0);
    this.context.clearRect(0, 0, this.width, height);
  }

  /** Redraws the canvas, or postpones this until it is visible. */
  redraw(): void {
    if (this.#isSeen && this.width > 0) this.#draw();
  }

  /** Cached, since reading the width in each frame would force a layout of the page. */
  #fit(): void {
    const width = this.#host.clientWidth;
    if (width === this.width) return;
    this.width = width;
    this.redraw();
  }
}

function readPalette(): Palette {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries(COLOUR_NAMES.map((name) => [name, style.getPropertyValue(`--${name}`).trim()])) as Record<
    ColourName,
    string
  >;
}

/** A scrollable picture. The canvas has the size of the visible part, and only this part is drawn. */
export class Scroller {
  /** Parent of the canvas. */
  readonly content: HTMLElement = element('div', {});
  readonly #window: HTMLElement;
  #height = 0;

  /** `onMove` is called when the visible part changes. */
  constructor(host: HTMLElement, onMove: () => void) {
    this.#window = element('div', { class: 'lanes' }, this.content);
    host.append(this.#window);
    this.#window.addEventListener('scroll', onMove);
    new ResizeObserver(() => {
      if (this.#window.clientHeight === this.#height) return;
      this.#height = this.#window.clientHeight;
      onMove();
    }).observe(this.#window);
  }

  /** Sets the height of the whole picture, in pixels. */
  fill(height: number): void {
    this.content.style.height = `${height}px`;
    this.#height = this.#window.clientHeight;
  }

  /** Height of the visible part, in pixels. */
  get height(): number {
    return this.#height;
  }

  get scrolled(): number {
    return this.#window.scrollTop;
  }

  scrollTo(pixels: number): void {
    this.#window.scrollTop = pixels;
  }
}

const STEP = 0.15;
const ZOOM = 1.5;
const CLICK_PIXELS = 4;

interface PictureInput {
  /** Axis of time. */
  readonly axis: 'x' | 'y';
  scale(): Scale;
  onClick(x: number, y: number): void;
  onHover(x: number, y: number): void;
  onStep(direction: -1 | 1): void;
}

/**
 * Handles input on a picture: dragging pans, pinching or ctrl + wheel zooms, a click selects, and keys do the same. A
 * wheel without ctrl scrolls the page.
 */
export function listen(canvas: HTMLCanvasElement, state: PageState, input: PictureInput): void {
  const held = new Map<number, { x: number; y: number }>();
  let moved = 0;
  const along = (point: { x: number; y: number }): number => (input.axis === 'x' ? point.x : point.y);
  const pan = (pixels: number): void =>
    state.change({ window: panned(state.window, -pixels / input.scale().length, state.model.whole) });
  const zoom = (factor: number, anchor: number): void =>
    state.change({ window: zoomed(state.window, factor, input.scale().nanosAt(anchor), state.model.whole) });
  const pointOf = (event: MouseEvent): { x: number; y: number } => ({ x: event.offsetX, y: event.offsetY });

  canvas.addEventListener('pointerdown', (event) => {
    held.set(event.pointerId, pointOf(event));
    canvas.setPointerCapture(event.pointerId);
    moved = 0;
  });
  canvas.addEventListener('pointermove', (event) => {
    const before = held.get(event.pointerId);
    const point = pointOf(event);
    if (before === undefined) return input.onHover(point.x, point.y);
    const other = [...held].find(([id]) => id !== event.pointerId)?.[1];
    const distance = along(point) - along(before);
    moved += Math.abs(distance);
    held.set(event.pointerId, point);
    if (other === undefined) return pan(distance);
    const [apart, wasApart] = [point, before].map((end) => Math.max(12, Math.abs(along(end) - along(other))));
    zoom((wasApart ?? 1) / (apart ?? 1), along(other));
  });
  canvas.addEventListener('pointerup', (event) => {
    const isClick = held.has(event.pointerId) && held.size === 1 && moved < CLICK_PIXELS;
    held.delete(event.pointerId);
    if (isClick) input.onClick(event.offsetX, event.offsetY);
  });
  canvas.addEventListener('pointercancel', (event) => held.delete(event.pointerId));
  canvas.addEventListener('dblclick', (event) => zoom(1 / (ZOOM * ZOOM), along(pointOf(event))));
  canvas.addEventListener(
    'wheel',
    (event) => {
      const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) && input.axis === 'x';
      if (!event.ctrlKey && !event.metaKey && !isSideways) return;
      event.preventDefault();
      if (isSideways) pan(-event.deltaX);
      else zoom(Math.exp(event.deltaY / 300), along(pointOf(event)));
    },
    { passive: false },
  );
  canvas.addEventListener('keydown', (event) => {
    const middle = input.scale().start + input.scale().length / 2;
    const [back, forth] = input.axis === 'x' ? ['ArrowLeft', 'ArrowRight'] : ['ArrowUp', 'ArrowDown'];
    const actions: Readonly<Record<string, () => void>> = {
      [back ?? '']: () => state.change({ window: panned(state.window, -STEP, state.model.whole) }),
      [forth ?? '']: () => state.change({ window: panned(state.window, STEP, state.model.whole) }),
      '+': () => zoom(1 / ZOOM, middle),
      '=': () => zoom(1 / ZOOM, middle),
      '-': () => zoom(ZOOM, middle),
      '0': () => state.change({ window: state.model.whole }),
      v: () => state.change({ window: state.model.start }),
      n: () => input.onStep(1),
      p: () => input.onStep(-1),
      Escape: () => state.unpin(),
    };
    const action = actions[event.key];
    if (action === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  });
}
