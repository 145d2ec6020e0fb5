import { stringifyJson } from '../../../history/json/exact-json.ts';
import { type CaseView, caseViewOf } from '../case/case-view.ts';
import { allRows, type OperationRow, rowText } from '../case/rows.ts';
import type { PageSubject } from '../page-data.ts';
import type { Viewport } from '../timeline/lane-view.tsx';
import { type Lane, lanesOf } from '../timeline/lanes.ts';
import { openingOf, wholeScale } from '../timeline/opening.ts';
import type { Movement, Scale } from '../timeline/scale.ts';

/** Conditions on operations. An empty text matches all. */
export interface Filter {
  readonly text: string;
  readonly key: string;
  readonly f: string;
  readonly lane: Lane | undefined;
  readonly outcomes: readonly string[];
}

/** Zooming in ends when the picture shows less time than this. */
const SHORTEST_NANOS = 20_000;
/** A pinned operation is magnified to this many pixels if it has less than a quarter of them. */
const PINNED_WIDTH = 96;

/** The run of a page, and what the reader has chosen to see of it. */
export class PageState implements Viewport {
  readonly subject: PageSubject;
  readonly view: CaseView;
  readonly lanes: readonly Lane[];
  readonly rows: readonly OperationRow[];
  readonly points: ReadonlyMap<number, number>;
  /** In pixels. A folded timeline has no width until it is opened. */
  width = 300;
  pinned: number | undefined;
  wanted: ReadonlySet<number> | undefined;
  /** The rows that match the filter. */
  wantedRows: readonly OperationRow[];
  #opening: ReturnType<typeof openingOf> | undefined;
  /** Undefined until the reader pans or zooms. */
  #moved: Scale | undefined;
  readonly #listeners: (() => void)[] = [];
  #isScheduled = false;

  constructor(subject: PageSubject) {
    this.subject = subject;
    this.view = caseViewOf(subject.checked, subject.system);
    this.lanes = lanesOf(this.view);
    this.rows = allRows(this.view);
    this.wantedRows = this.rows;
    this.points = new Map(subject.points.map(({ index, nanos }) => [index, nanos]));
  }

  get scale(): Scale {
    if (this.#moved !== undefined) return this.#moved;
    const { scale, width } = (this.#opening ??= openingOf(this.view, this.lanes, this.width));
    // The violation comes last, so a story that is too wide loses its beginning.
    return width > this.width ? scale.moved({ shift: this.width - width }, this.width) : scale;
  }

  /** Whether the story begins beyond the left edge. */
  get isCutOff(): boolean {
    return this.#moved === undefined && (this.#opening?.width ?? 0) > this.width;
  }

  get pinnedRow(): OperationRow | undefined {
    return this.pinned === undefined ? undefined : this.rows.find(({ first }) => first.index === this.pinned);
  }

  /** Calls `listener` now, and in the animation frame after each change. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
    listener();
  }

  resize(width: number): void {
    if (width === this.width || width <= 0) return;
    this.#moved = this.#moved?.moved({}, width);
    this.#opening = undefined;
    this.width = width;
    this.#changed();
  }

  move(movement: Movement): void {
    const { scale, width } = this;
    if ((movement.factor ?? 1) > 1 && scale.nanosAt(width) - scale.nanosAt(0) < SHORTEST_NANOS) return;
    this.#moved = scale.moved(movement, width);
    this.#changed();
  }

  show(part: 'opening' | 'whole'): void {
    this.#moved = part === 'whole' ? wholeScale(this.view, this.width) : undefined;
    this.#changed();
  }

  /** Pins the row that contains an entry, or nothing. */
  pin(index: number | undefined): void {
    this.pinned = index === undefined ? undefined : this.view.citations.firstIndexOf(index);
    this.#changed();
  }

  /** Pins a row, and zooms and pans as far as it takes to see it clearly. */
  pinAndShow(index: number): void {
    this.pin(index);
    const row = this.pinnedRow;
    if (row === undefined) return;
    const left = this.scale.at(row.first.time);
    const length = this.scale.at(row.invocation?.completion?.time ?? row.first.time) - left;
    const factor = length > 0 && length < PINNED_WIDTH / 4 ? PINNED_WIDTH / length : 1;
    const isInside = left >= 0 && left + Math.min(length, PINNED_WIDTH) <= this.width;
    if (factor === 1 && isInside) return;
    this.#moved = this.scale.moved({ factor, anchor: left, shift: this.width / 3 - left }, this.width);
  }

  /** Pins the next or previous item of any lane that matches the filter. It begins at the violation. */
  step(direction: -1 | 1): void {
    const { pinned, view } = this;
    const rows = this.wantedRows.filter((row) => row.invocation !== undefined || view.citations.of(row.first));
    let next: OperationRow | undefined;
    if (pinned === undefined) next = rows.find(({ first }) => view.citations.of(first)) ?? rows[0];
    else if (direction > 0) next = rows.find(({ first }) => first.index > pinned);
    else next = rows.findLast(({ first }) => first.index < pinned);
    if (next !== undefined) this.pinAndShow(next.first.index);
  }

  filter(filter: Filter): void {
    const candidates = filter.lane?.items ?? this.rows;
    this.wantedRows = candidates.filter((row) => matches(this.view, filter, row));
    const isAll = this.wantedRows.length === this.rows.length;
    this.wanted = isAll ? undefined : new Set(this.wantedRows.map(({ first }) => first.index));
    this.#changed();
  }

  #changed(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    requestAnimationFrame(() => {
      this.#isScheduled = false;
      for (const listener of this.#listeners) listener();
    });
  }
}

function matches(view: CaseView, { text, key, f, outcomes }: Filter, row: OperationRow): boolean {
  const { first, invocation } = row;
  if (f !== '' && first.f !== f) return false;
  if (invocation !== undefined && !outcomes.includes(invocation.outcome)) return false;
  if (key !== '' && (invocation === undefined || !view.wording.keys(invocation).includes(key))) return false;
  if (text === '') return true;
  const searchable = `${first.index} ${view.wording.client(first.process)} ${rowText(view, row)} ${stringifyJson(invocation?.completion ?? first)}`;
  return searchable.toLowerCase().includes(text.toLowerCase());
}
