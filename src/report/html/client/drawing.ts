export const FONT = '11px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif';
export const MONO = '11px ui-monospace, "SF Mono", Menlo, Consolas, "Liberation Mono", monospace';

export const COLOUR_NAMES = [
  'ground',
  'raised',
  'ink',
  'quiet',
  'rule',
  'strong-rule',
  'focus',
  'ok',
  'fail',
  'info',
  'observed',
  'bad',
  'network',
  'process',
  'clock',
  'messages',
] as const;

export type ColourName = (typeof COLOUR_NAMES)[number];

/** The page's current colours, which depend on the light or dark mode. */
export type Palette = Readonly<Record<ColourName, string>>;

/**
 * The subset of the canvas API needed to draw arrows and labels. The documentation's diagrams implement it with SVG.
 */
export interface Pen {
  strokeStyle: unknown;
  fillStyle: unknown;
  globalAlpha: number;
  lineWidth: number;
  font: string;
  textBaseline: string;
  setLineDash(dashes: number[]): void;
  beginPath(): void;
  moveTo(x: number, y: number): void;
  lineTo(x: number, y: number): void;
  quadraticCurveTo(controlX: number, controlY: number, x: number, y: number): void;
  stroke(): void;
  fill(): void;
  fillRect(x: number, y: number, width: number, height: number): void;
  fillText(text: string, x: number, y: number): void;
  measureText(text: string): { readonly width: number };
}

/** A target for arrows and labels. */
export interface Drawing {
  readonly context: Pen;
  readonly palette: Palette;
}
