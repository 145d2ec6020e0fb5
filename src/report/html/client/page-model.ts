import type { Outcome } from '../../../history/history.ts';
import { operationText } from '../../../history/text/operation-text.ts';
import { valueText } from '../../../history/text/values.ts';
import type { TracedRun } from '../../../simulation/trace.ts';
import { partitionPoint } from '../../../support/binary-search.ts';
import { type CaseView, caseViewOf, causesOf } from '../case/case-view.ts';
import { relevantIntervals } from '../case/relevant.ts';
import { allRows, type OperationRow } from '../case/rows.ts';
import type { PageSubject } from '../page-data.ts';
import { activePeriods } from '../timeline/active-periods.ts';
import { type Lane, type LaneItem, lanesOf, lengthOf, type ShownWindow, windowsAround } from '../timeline/layout.ts';

/** Position of an item: its lane, and its index in the lane. */
export interface LanePosition {
  readonly lane: number;
  readonly position: number;
}

const END_MARGIN = 1.01;

/** The immutable data of the run, for all parts of the page's script. */
export class PageModel {
  readonly subject: PageSubject;
  readonly view: CaseView;
  readonly lanes: readonly FastLane[];
  readonly rows: readonly OperationRow[];
  readonly whole: ShownWindow;
  /** The initial window: around the violation or, without one, the longest active period. */
  readonly start: ShownWindow;
  readonly trace: TracedRun | undefined;
  /** Linearization points, by the index of the invocation. */
  readonly points: ReadonlyMap<number, number>;
  #places: ReadonlyMap<number, LanePosition> | undefined;
  #rows: ReadonlyMap<number, OperationRow> | undefined;

  constructor(subject: PageSubject) {
    this.subject = subject;
    this.view = caseViewOf(subject.checked, subject.system);
    this.rows = allRows(this.view);
    this.points = new Map(subject.points.map(({ index, nanos }) => [index, nanos]));
    this.trace = this.view.trace;
    this.lanes = lanesOf(this.view).map((lane) => new FastLane(lane));
    this.whole = { fromNanos: 0, toNanos: Math.max(1, this.view.endNanos * END_MARGIN) };
    this.start = this.#around();
  }

  placeOf(index: number): LanePosition | undefined {
    this.#places ??= new Map(
      this.lanes.flatMap(({ items }, lane) =>
        items.map((item, position) => [item.first.index, { lane, position }] as const),
      ),
    );
    return this.#places.get(index);
  }

  itemAt({ lane, position }: LanePosition): LaneItem | undefined {
    return this.lanes[lane]?.items[position];
  }

  /** The row that contains an entry. A completion shares the row of its invocation. */
  rowOf(index: number): OperationRow | undefined {
    const first = this.view.citations.firstIndexOf(index);
    this.#rows ??= new Map(this.rows.map((row) => [row.first.index, row]));
    return first === undefined ? undefined : this.#rows.get(first);
  }

  /** All keys of client operations, sorted. */
  keys(): readonly string[] {
    const keys = new Set(
      this.rows.flatMap(({ invocation }) => (invocation === undefined ? [] : this.view.wording.keys(invocation))),
    );
    return [...keys].sort();
  }

  #around(): ShownWindow {
    const [around] = windowsAround(relevantIntervals(this.view, causesOf(this.view)), 1);
    const periods = activePeriods(this.view).toSorted((a, b) => lengthOf(b) - lengthOf(a));
    const window = around ?? (periods.length > 1 ? periods[0]! : this.whole);
    const { fromNanos, toNanos } = window;
    return { fromNanos, toNanos: Math.min(toNanos, this.whole.toNanos) };
  }
}

/** A row in short notation, on one line. */
export function rowText({ first, invocation }: OperationRow): string {
  return invocation === undefined ? `${first.f} ${valueText(first.value)}` : operationText(invocation);
}

/** A lane with fast search of items by time. */
export class FastLane {
  readonly name: string;
  readonly detail: string;
  readonly items: readonly LaneItem[];
  /** Start of each item, ascending. */
  readonly begins: Float64Array;
  readonly tally: OutcomeSums;
  /** Positions of the cited items. */
  readonly cited: readonly number[];
  /** Positions of the items that end after the next one begins. */
  readonly #lasting: readonly number[];

  constructor({ name, detail, items }: Lane) {
    this.name = name;
    this.detail = detail;
    this.items = items;
    this.begins = Float64Array.from(items, ({ fromNanos }) => fromNanos);
    this.tally = new OutcomeSums(items);
    this.cited = positionsOf(items, ({ cited }) => cited !== undefined);
    this.#lasting = positionsOf(items, ({ toNanos }, i) => toNanos > (items[i + 1]?.fromNanos ?? Infinity));
  }

  /** Position of the first item that begins at or after a time. */
  firstFrom(nanos: number): number {
    return partitionPoint(0, this.begins.length, (i) => (this.begins[i] ?? 0) < nanos);
  }

  /** Positions of the items that begin in a window: from `first` up to, but not including, `end`. */
  beginningIn({ fromNanos, toNanos }: ShownWindow): { readonly first: number; readonly end: number } {
    return { first: this.firstFrom(fromNanos), end: this.firstFrom(toNanos) };
  }

  /** Positions of earlier items that reach into a window, or end less than `fadeNanos` before it. */
  reachingInto({ fromNanos }: ShownWindow, fadeNanos: number): readonly number[] {
    const next = this.firstFrom(fromNanos);
    const candidates = new Set([...this.#lasting.filter((i) => i < next), next - 2, next - 1]);
    return [...candidates].filter((i) => i >= 0 && (this.items[i]?.toNanos ?? 0) + fadeNanos >= fromNanos);
  }
}

function positionsOf(items: readonly LaneItem[], is: (item: LaneItem, i: number) => boolean): readonly number[] {
  return items.flatMap((item, i) => (is(item, i) ? [i] : []));
}

/** Prefix sums of a lane's operations by outcome, for fast counts over any range. */
export class OutcomeSums {
  readonly #before: Readonly<Record<Outcome, Int32Array>>;

  /** Counts all items, or only those accepted by `isCounted`. */
  constructor(items: readonly LaneItem[], isCounted: (item: LaneItem) => boolean = () => true) {
    const counted = items.map((item) => (isCounted(item) ? item.invocation?.outcome : undefined));
    this.#before = { ok: sumsOf(counted, 'ok'), fail: sumsOf(counted, 'fail'), info: sumsOf(counted, 'info') };
  }

  /** Number of operations with an outcome at positions `first` to `end`, exclusive. */
  count(outcome: Outcome, first: number, end: number): number {
    const before = this.#before[outcome];
    return (before[end] ?? 0) - (before[first] ?? 0);
  }
}

function sumsOf(outcomes: readonly (Outcome | undefined)[], wanted: Outcome): Int32Array {
  const sums = new Int32Array(outcomes.length + 1);
  let sum = 0;
  outcomes.forEach((outcome, i) => {
    if (outcome === wanted) sum++;
    sums[i + 1] = sum;
  });
  return sums;
}
