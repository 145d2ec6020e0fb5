import { causesOf } from '../case/case-view.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import type { OperationRow } from '../case/rows.ts';
import type { ShownWindow } from '../timeline/layout.ts';
import { type PageModel, rowText } from './page-model.ts';

/**
 * The reader's current selection: time window, pinned operation, time cursor and filter. Every diagram is drawn from
 * this state.
 */
export class PageState {
  readonly model: PageModel;
  window: ShownWindow;
  /** Index of the pinned entry. */
  pinned: number | undefined = undefined;
  /** The time cursor: the instant at which state, such as replica values, is shown. */
  cursorNanos: number;
  filter: Filter = NO_FILTER;
  readonly #listeners: (() => void)[] = [];
  #known: Wanted | undefined;
  #isScheduled = false;

  constructor(model: PageModel) {
    this.model = model;
    this.window = model.start;
    const [cited] = causesOf(model.view).slice(-1);
    this.cursorNanos = cited?.toNanos ?? model.view.endNanos;
  }

  /** Calls `listener` on the next animation frame after a change. Changes within one frame are batched. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  change(changes: Partial<Pick<PageState, 'window' | 'pinned' | 'cursorNanos' | 'filter'>>): void {
    Object.assign(this, changes);
    if (changes.filter !== undefined) this.#known = undefined;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    requestAnimationFrame(() => {
      this.#isScheduled = false;
      for (const listener of this.#listeners) listener();
    });
  }

  unpin(): void {
    this.pinned = undefined;
    this.change({});
  }

  get isFiltered(): boolean {
    return this.filter !== NO_FILTER;
  }

  /** The rows that match the filter. */
  get wantedRows(): readonly OperationRow[] {
    return this.#wanted.rows;
  }

  /** Whether an operation matches the filter, by the index of its first entry. */
  isWanted(index: number): boolean {
    return !this.isFiltered || this.#wanted.indices.has(index);
  }

  /** Computed on demand, since the filter changes with each typed character. */
  get #wanted(): Wanted {
    this.#known ??= wantedOf(this.model, this.filter);
    return this.#known;
  }
}

/** Conditions on operations. An empty text matches all. */
export interface Filter {
  readonly text: string;
  readonly key: string;
  readonly client: string;
  readonly f: string;
  readonly outcomes: ReadonlySet<string>;
}

export const NO_FILTER: Filter = { text: '', key: '', client: '', f: '', outcomes: new Set(['ok', 'fail', 'info']) };

/** The rows that match a filter, and the indices of their first entries. */
interface Wanted {
  readonly rows: readonly OperationRow[];
  readonly indices: ReadonlySet<number>;
}

function wantedOf(model: PageModel, filter: Filter): Wanted {
  if (filter === NO_FILTER) return { rows: model.rows, indices: new Set() };
  const rows = model.rows.filter((row) => matches(model, filter, row));
  return { rows, indices: new Set(rows.map(({ first }) => first.index)) };
}

function matches(model: PageModel, { text, key, client, f, outcomes }: Filter, row: OperationRow): boolean {
  const { first, invocation } = row;
  if (f !== '' && first.f !== f) return false;
  if (invocation !== undefined && !outcomes.has(invocation.outcome)) return false;
  if (client !== '' && laneName(model, first.index) !== client) return false;
  if (key !== '' && (invocation === undefined || !model.view.wording.keys(invocation).includes(key))) return false;
  if (text === '') return true;
  const searchable = `${first.index} ${String(first.process)} ${rowText(row)} ${stringifyJson(invocation?.completion ?? first)}`;
  return searchable.toLowerCase().includes(text.toLowerCase());
}

function laneName(model: PageModel, index: number): string | undefined {
  const place = model.placeOf(index);
  return place === undefined ? undefined : model.lanes[place.lane]?.name;
}

/** An operation counts as clearly visible if it spans more than 1/60 of the window. */
const SMALLEST_SHARE = 60;
const CLOSE_UP = 8;
const MIN_NANOS = 40_000_000;

/** Pins an entry's row, and centres the pictures on it if `isCentred`. */
export function pin(state: PageState, index: number, isCentred: boolean): void {
  const row = state.model.rowOf(index);
  if (row === undefined) return;
  const { first, invocation } = row;
  const endNanos = invocation?.completion?.time ?? first.time;
  state.change({
    pinned: first.index,
    cursorNanos: endNanos,
    ...(isCentred ? { window: closeUp(state, first.time, endNanos) } : {}),
  });
}

/** The current window if the operation is clearly visible in it, otherwise a window around the operation. */
function closeUp({ window, model }: PageState, beginNanos: number, endNanos: number): ShownWindow {
  const { fromNanos, toNanos } = window;
  const isSeen = fromNanos <= beginNanos && endNanos <= toNanos;
  if (isSeen && (endNanos - beginNanos) * SMALLEST_SHARE > toNanos - fromNanos) return window;
  const length = Math.min(toNanos - fromNanos, Math.max(MIN_NANOS, (endNanos - beginNanos) * CLOSE_UP));
  const middle = (beginNanos + endNanos) / 2;
  return centred({ fromNanos: middle - length / 2, toNanos: middle + length / 2 }, middle, model.whole);
}

/** Minimum length of a window. */
const SHORTEST_NANOS = 20_000;

/** Moves a window by a share of its length, within the run. */
export function panned(window: ShownWindow, share: number, whole: ShownWindow): ShownWindow {
  return within(shifted(window, (window.toNanos - window.fromNanos) * share), whole);
}

/** Zooms in (`factor` below 1) or out, keeping `anchorNanos` at the same screen position. */
export function zoomed(window: ShownWindow, factor: number, anchorNanos: number, whole: ShownWindow): ShownWindow {
  const length = window.toNanos - window.fromNanos;
  const wanted = Math.min(Math.max(length * factor, SHORTEST_NANOS), whole.toNanos - whole.fromNanos);
  const fromNanos = anchorNanos - ((anchorNanos - window.fromNanos) * wanted) / length;
  return within({ fromNanos, toNanos: fromNanos + wanted }, whole);
}

/** A window of the same length around a time. */
export function centred(window: ShownWindow, nanos: number, whole: ShownWindow): ShownWindow {
  return within(shifted(window, nanos - (window.fromNanos + window.toNanos) / 2), whole);
}

function shifted({ fromNanos, toNanos }: ShownWindow, nanos: number): ShownWindow {
  return { fromNanos: fromNanos + nanos, toNanos: toNanos + nanos };
}

/** Moves a window into the run. Shortens it only if it is longer than the run. */
function within(window: ShownWindow, whole: ShownWindow): ShownWindow {
  const length = Math.min(window.toNanos - window.fromNanos, whole.toNanos - whole.fromNanos);
  const fromNanos = Math.min(Math.max(window.fromNanos, whole.fromNanos), whole.toNanos - length);
  return { fromNanos, toNanos: fromNanos + length };
}
