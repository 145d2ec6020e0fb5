import type { Invocation } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { countText } from '../../../history/text/plain-text.ts';
import { type CaseView, momentText, NANOS_PER_LINE } from '../case/case-view.ts';
import type { Cited } from '../case/citations.ts';

/** An item of a lane: a client operation, or an observation of a server. */
export interface LaneItem {
  readonly first: Operation;
  readonly invocation: Invocation | undefined;
  readonly cited: Cited | undefined;
  readonly fromNanos: number;
  readonly toNanos: number;
}

/** One row of a timeline. */
export interface Lane {
  readonly name: string;
  /** The local server of a client or, in a history without a topology, the next client in the lane. */
  readonly detail: string;
  readonly items: readonly LaneItem[];
}

/**
 * Returns a lane for each client, and for each server with a cited observation. A client keeps its lane when its
 * process number changes after an unknown outcome.
 */
export function lanesOf(view: CaseView): readonly Lane[] {
  return [...clientLanes(view), ...serverLanes(view)];
}

/** The number of a process's client. */
export function clientNumberOf({ clients }: CaseView, process: number): number {
  return process % clients;
}

function clientLanes(view: CaseView): readonly Lane[] {
  const items = new Map<number, LaneItem[]>();
  view.topology?.clients.forEach((_, client) => items.set(client, []));
  for (const invocation of view.history.invocations) {
    const client = clientNumberOf(view, Number(invocation.invoke.process));
    const lane = items.get(client) ?? [];
    items.set(client, lane);
    lane.push(itemOf(view, invocation));
  }
  return [...items]
    .sort(([a], [b]) => a - b)
    .map(([client, laneItems]) => {
      const planned = view.topology?.clients[client];
      if (planned !== undefined) return { name: planned.name, detail: placeOf(view, client), items: laneItems };
      const [name = '', next, ...more] = new Set(laneItems.map(({ first }) => view.wording.client(first.process)));
      const detail = next === undefined ? '' : `then ${next}${more.length > 0 ? ' …' : ''}`;
      return { name, detail, items: laneItems };
    });
}

function itemOf(view: CaseView, invocation: Invocation): LaneItem {
  const { invoke, completion } = invocation;
  const toNanos = completion?.time ?? view.endNanos;
  return { first: invoke, invocation, cited: view.citations.of(invoke), fromNanos: invoke.time, toNanos };
}

function serverLanes({ citations }: CaseView): readonly Lane[] {
  const lanes = new Map<string, LaneItem[]>();
  for (const cited of citations.cited) {
    if (cited.invocation !== undefined) continue;
    const name = String(cited.first.process);
    lanes.set(name, [...(lanes.get(name) ?? []), { ...cited, cited }]);
  }
  return [...lanes]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, items]) => ({ name: name, detail: /^c\d+$/.test(name) ? 'client' : 'server', items }));
}

/** The client of a process with its local server, such as `c3 (at n3)`. */
export function clientName(view: CaseView, process: number): string {
  const place = placeOf(view, clientNumberOf(view, process));
  return `${view.wording.client(process)}${place === '' ? '' : ` (${place})`}`;
}

/**
 * Describes a client's home server, as in `at n3`. Empty in service tests, where clients may send requests to any node.
 */
function placeOf({ topology }: CaseView, client: number): string {
  const home = topology?.clients[client]?.home;
  return home !== undefined && topology?.servers.some(({ votes }) => votes) === true ? `at ${home}` : '';
}

const MILLI = 1_000_000;
/** Padding of a window, as a share of the longest cited operation. */
const PADDING_SHARE = 0.6;
const MIN_PADDING_NANOS = 20 * MILLI;
const MAX_PADDING_NANOS = 400 * MILLI;
/** Pauses shorter than this share of the visible time are not skipped. */
const SHOWN_PAUSE_SHARE = 0.5;

/** An interval of virtual time, in nanoseconds since the start of the run. */
export interface ShownWindow {
  readonly fromNanos: number;
  readonly toNanos: number;
}

/** At most `max` disjoint time windows, sorted, that contain the cited intervals with some padding. */
export function windowsAround(cited: readonly ShownWindow[], max = 4): readonly ShownWindow[] {
  const longest = Math.max(0, ...cited.map(lengthOf));
  const padding = Math.min(MAX_PADDING_NANOS, Math.max(MIN_PADDING_NANOS, longest * PADDING_SHARE));
  const padded = cited
    .map(({ fromNanos, toNanos }) => ({
      fromNanos: Math.max(0, fromNanos - padding),
      toNanos: toNanos + padding,
    }))
    .sort((a, b) => a.fromNanos - b.fromNanos);
  let windows = mergeCloserThan(padded, totalLength(padded) * SHOWN_PAUSE_SHARE);
  while (windows.length > max) windows = mergeCloserThan(windows, smallestPause(windows));
  return windows;
}

export function lengthOf({ fromNanos, toNanos }: ShownWindow): number {
  return toNanos - fromNanos;
}

export function totalLength(windows: readonly ShownWindow[]): number {
  return windows.reduce((sum, window) => sum + lengthOf(window), 0);
}

export function overlaps(a: ShownWindow, b: ShownWindow): boolean {
  return a.fromNanos <= b.toNanos && b.fromNanos <= a.toNanos;
}

function mergeCloserThan(windows: readonly ShownWindow[], pauseNanos: number): readonly ShownWindow[] {
  const merged: ShownWindow[] = [];
  for (const window of windows) {
    const last = merged.at(-1);
    if (last === undefined || window.fromNanos - last.toNanos > pauseNanos) merged.push(window);
    else merged[merged.length - 1] = { ...last, toNanos: Math.max(last.toNanos, window.toNanos) };
  }
  return merged;
}

function smallestPause(windows: readonly ShownWindow[]): number {
  const pauses = windows.slice(1).map((window, i) => window.fromNanos - (windows[i]?.toNanos ?? 0));
  return Math.min(...pauses);
}

/** The part of a picture for one time window: `left` and `width` are in pixels. */
export interface Panel extends ShownWindow {
  readonly left: number;
  readonly width: number;
}

/** A window that is shorter than this share of the longest one is magnified, since it would be too narrow to read. */
const MIN_PANEL_SHARE = 0.3;

/** Arranges windows side by side, with gaps of `gap` pixels. All but the magnified ones have a common scale. */
export function panelsOf(windows: readonly ShownWindow[], width: number, gap: number): readonly Panel[] {
  const shortest = Math.max(1, ...windows.map((window) => lengthOf(window) * MIN_PANEL_SHARE));
  const total = windows.reduce((sum, window) => sum + Math.max(shortest, lengthOf(window)), 0);
  const available = width - gap * (windows.length - 1);
  let left = 0;
  return windows.map((window) => {
    const panel = {
      ...window,
      left: round(left),
      width: round((available * Math.max(shortest, lengthOf(window))) / total),
    };
    left += panel.width + gap;
    return panel;
  });
}

/** Position of a time in its panel, in pixels from the left edge. Times outside have positions beyond the edges. */
export function positionIn(panel: Panel, nanos: number): number {
  return round(((nanos - panel.fromNanos) * panel.width) / Math.max(1, lengthOf(panel)));
}

/** Rounds to two decimals, which are precise enough and keep the file small. */
export function round(pixels: number): number {
  return Math.round(pixels * 100) / 100;
}

const MIN_DISTANCE = 96;
const FINEST_STEP_NANOS = 1000;

/** A mark on the time axis. */
interface Tick {
  readonly nanos: number;
  readonly label: string;
}

/** Marks at round times, at least `distance` pixels apart. Without times, the marks are positions in the history. */
export function ticksOf(panel: Panel, isTimed = true, distance: number = MIN_DISTANCE): readonly Tick[] {
  const step = roundStep(Math.max(isTimed ? 0 : NANOS_PER_LINE, (lengthOf(panel) * distance) / panel.width));
  const ticks: Tick[] = [];
  for (let i = Math.ceil(panel.fromNanos / step); i * step <= panel.toNanos; i++)
    ticks.push({
      nanos: i * step,
      label: isTimed ? tickLabel(i * step, step) : momentText({ isTimed }, i * step),
    });
  return ticks;
}

/** The smallest of 1, 2, 5, 10, 20 … that is at least the given length. */
function roundStep(minNanos: number): number {
  for (let decade = FINEST_STEP_NANOS; ; decade *= 10)
    for (const factor of [1, 2, 5]) if (decade * factor >= minNanos) return decade * factor;
}

function tickLabel(nanos: number, step: number): string {
  if (step >= 100 * MILLI) return `${trimmed(nanos / (1000 * MILLI), step >= 1000 * MILLI ? 0 : 1)} s`;
  return `${trimmed(nanos / MILLI, step >= MILLI ? 0 : 3)} ms`;
}

function trimmed(value: number, digits: number): string {
  const [whole = '0', fraction] = value.toFixed(digits).split('.');
  return fraction === undefined ? countText(Number(whole)) : `${countText(Number(whole))}.${fraction}`;
}

/**
 * Assigns intervals to as few rows as possible without overlap. Returns the row of each interval, in the given order.
 */
export function packRows(intervals: readonly ShownWindow[]): readonly number[] {
  const ends: number[] = [];
  const rows = new Array<number>(intervals.length).fill(0);
  const order = intervals.map((interval, index) => ({ interval, index }));
  order.sort((a, b) => a.interval.fromNanos - b.interval.fromNanos || a.index - b.index);
  for (const { interval, index } of order) {
    const free = ends.findIndex((end) => end <= interval.fromNanos);
    const row = free < 0 ? ends.length : free;
    ends[row] = interval.toNanos;
    rows[index] = row;
  }
  return rows;
}
