// A FIFO queue whose state leaves the order of its items open for as long as no call can tell.
//
// The plain state is a list, and two overlapping enqueues give two lists that differ until the items are dequeued. A
// backlog thus has exponentially many states. But two enqueues can change places unless a *cut* lies between them: a
// call, such as `size`, that saw one and not the other. And their order matters only if their dequeues overlap too:
//
//     client 0   |── enqueue a ──|                |── dequeue a ──|
//     client 1      |── enqueue b ──|          |── dequeue b ──|
//     client 2    |─ size 1 ─|                                          a cut after a: then a must be dequeued first
//
// So the state is the length of the queue, and the pairs that cuts have ordered. An item that need never have left the
// queue has no identity. It is a cut, so its position is known. The search is just-in-time linearization that learns
// which of the pairs its failures depend on, and ignores the others when it compares states. The method is our own.
import { partitionPoint } from '../../../support/binary-search.ts';
import { noteSearchSteps } from '../../core/long-search.ts';
import type { FastBudget } from './fast-checker.ts';

export interface CallTimes {
  readonly start: number;
  readonly end: number;
}

/** An item that has certainly left the queue. If no call returned it, a dequeue of unknown outcome must have taken it. */
export interface DequeuedItem {
  readonly enqueue: QueueStep;
  readonly dequeue: QueueStep;
}

export interface QueueStep extends CallTimes {
  readonly f: 'enqueue' | 'dequeue' | 'size';
  /** In the table of calls. Undefined for a dequeue that no call has reported. */
  readonly row: number | undefined;
  /** The position of the item among all, or the size. Undefined for an item without identity. */
  readonly value: number | undefined;
}

/** The calls of unknown outcome that the search may use, in the order of their starts. */
export type Spares = Readonly<Record<'enqueue' | 'dequeue', readonly QueueStep[]>>;

interface Configuration {
  /** The number of calls that have returned. */
  readonly rank: number;
  /** The pending calls that have taken effect. */
  readonly done: readonly QueueStep[];
  /** From the head on, the lengths of runs of items: negative for items without identity. */
  readonly runs: readonly number[];
  /** The pairs that cuts have ordered, until the first is dequeued. */
  readonly pairs: readonly number[];
  /** The positions of the first spares that are left. */
  readonly used: Readonly<Record<keyof Spares, number>>;
  /** The call that led here. */
  readonly call: QueueStep | undefined;
}

/** A spare enqueue is tried for only this many returns after it began, since each of its positions is another state. */
const SPARE_RETURNS = 32;

/** The measured size of a configuration, with its entry in `#visited`. */
const STATE_BYTES = 800;

export class QueueSearch {
  /** Whether a failure of the search proves that there is no order. */
  isComplete = true;
  readonly #items: readonly DequeuedItem[];
  readonly #spares: Spares;
  readonly #returns: readonly QueueStep[];
  /** For each rank, the calls that have begun by the next return, the earliest return first. */
  readonly #pending: QueueStep[][] = [];
  /** The pairs that have ever kept an item from being dequeued. No failure has depended on any other. */
  readonly #obstacles = new Set<number>();
  readonly #visited = new Map<string, Configuration[]>();

  /** @param calls those that must take effect, in the order of their starts. Without the sizes they are linearizable. */
  constructor(items: readonly DequeuedItem[], calls: readonly QueueStep[], spares: Spares) {
    this.#items = items;
    this.#spares = spares;
    this.#returns = calls.toSorted((a, b) => a.end - b.end);
    let open: QueueStep[] = [];
    let next = 0;
    for (const returning of this.#returns) {
      while (next < calls.length && calls[next]!.start < returning.end) open.push(calls[next++]!);
      this.#pending.push(open.sort((a, b) => a.end - b.end));
      open = open.filter((call) => call !== returning);
    }
  }

  /** The calls in an order in which the sizes are right, or false if none was found. Undefined if the steps ran out. */
  find(budget: FastBudget): readonly QueueStep[] | false | undefined {
    const used = { enqueue: 0, dequeue: 0 };
    const initial = { rank: 0, done: [], runs: [], pairs: [], used, call: undefined };
    const path = [{ at: initial as Configuration, tried: 0 }];
    for (let states = 0; budget.stepsLeft > 0;) {
      const last = path.at(-1);
      if (last === undefined) return false;
      if (last.at.rank === this.#returns.length) return path.flatMap(({ at }) => at.call ?? []);
      const pending = this.#pending[last.at.rank]!;
      if (last.tried === pending.length + 2) {
        path.pop();
        continue;
      }
      const choice = last.tried++;
      const call = pending[choice] ?? this.#spare(last.at, choice === pending.length ? 'dequeue' : 'enqueue');
      if (call === undefined || last.at.done.includes(call)) continue;
      budget.stepsLeft--;
      noteSearchSteps(1);
      const next = this.#after(last.at, call);
      if (next === undefined || !this.#visit(next)) continue;
      path.push({ at: next, tried: 0 });
      if (++states * STATE_BYTES < budget.bytes) continue;
      // Forgetting failures costs only time, and the search seldom returns to old ones.
      this.#visited.clear();
      states = 0;
    }
    return undefined;
  }

  #spare({ rank, used }: Configuration, f: keyof Spares): QueueStep | undefined {
    const spare = this.#spares[f][used[f]];
    return spare !== undefined && spare.start < this.#returns[rank]!.end ? spare : undefined;
  }

  #after(before: Configuration, given: QueueStep): Configuration | undefined {
    const { f, value } = given;
    const isSpare = given.end > this.#returns.at(-1)!.end;
    const spare = isSpare ? given : given.row === undefined ? this.#spare(before, 'dequeue') : null;
    const runs = runsAfter(before.runs, given);
    if (runs === undefined || spare === undefined) return undefined;
    let pairs: readonly number[] | undefined = before.pairs;
    if (f === 'size' || (f === 'enqueue' && value === undefined)) pairs = this.#cut(before);
    else if (f === 'dequeue' && value !== undefined) pairs = this.#dequeue(before, value);
    if (pairs === undefined) return undefined;

    let { rank, done } = before;
    if (!isSpare) done = [...done, given];
    for (; done.includes(this.#returns[rank]!); rank++) done = done.filter((call) => call !== this.#returns[rank]);
    const used = { ...before.used };
    if (spare !== null) used[f as keyof Spares]++;
    const oldest = this.#returns[rank - SPARE_RETURNS]?.end ?? -1;
    for (; (this.#spares.enqueue[used.enqueue]?.start ?? oldest) < oldest; used.enqueue++) this.isComplete = false;
    return { rank, done, runs, pairs, used, call: spare === null ? given : { ...given, row: spare.row } };
  }

  /** Puts each enqueued item ahead of those whose enqueue has begun and not taken effect. */
  #cut(at: Configuration): readonly number[] | undefined {
    const pairs = [...at.pairs];
    for (const second of this.#upcoming(at, 'enqueue', Math.max(0, ...at.done.map(({ end }) => end)))) {
      for (const first of this.#enqueuedDuring(at, this.#items[second]!.enqueue)) {
        const [earlier, later] = [this.#items[first]!.dequeue, this.#items[second]!.dequeue];
        if (later.end < earlier.start) return undefined;
        const pair = this.#pair(first, second);
        if (earlier.end > later.start && !this.#hasHappened(at, earlier) && !pairs.includes(pair)) pairs.push(pair);
      }
    }
    return pairs;
  }

  /** The items that are enqueued, and whose enqueue overlaps a pending call. */
  #enqueuedDuring({ rank, done }: Configuration, { start }: CallTimes): readonly number[] {
    const since = partitionPoint(0, rank, (i) => this.#returns[i]!.end < start);
    return [...this.#returns.slice(since, rank), ...done].flatMap(({ f, value }) =>
      f === 'enqueue' ? (value ?? []) : [],
    );
  }

  #dequeue(at: Configuration, item: number): readonly number[] | undefined {
    const { enqueue, dequeue } = this.#items[item]!;
    if (!this.#hasHappened(at, enqueue)) return undefined;
    const obstacle = at.pairs.find((pair) => pair % this.#items.length === item);
    if (obstacle !== undefined) return void this.#obstacles.add(obstacle);
    for (const other of this.#upcoming(at, 'dequeue', dequeue.end))
      if (this.#items[other]!.enqueue.end < enqueue.start) return undefined;
    return at.pairs.filter((pair) => Math.floor(pair / this.#items.length) !== item);
  }

  /** The items whose call has not taken effect, and begins by the next return or before `until`. */
  #upcoming(at: Configuration, f: QueueStep['f'], until: number): ReadonlySet<number> {
    const items = new Set<number>();
    for (let rank = at.rank; rank === at.rank || (this.#returns[rank]?.end ?? Infinity) <= until; rank++)
      for (const call of this.#pending[rank]!)
        if (call.f === f && call.value !== undefined && !at.done.includes(call)) items.add(call.value);
    return items;
  }

  #pair(first: number, second: number): number {
    return first * this.#items.length + second;
  }

  #hasHappened({ rank, done }: Configuration, call: QueueStep): boolean {
    return done.includes(call) || (call.end <= this.#returns[rank]!.end && !this.#pending[rank]!.includes(call));
  }

  /** Returns false if a configuration that was no worse off has failed. */
  #visit(next: Configuration): boolean {
    const done = this.#pending[next.rank]?.map((call) => Number(next.done.includes(call))).join('');
    const earlier = this.#visited.getOrInsert(`${next.rank} ${done} ${next.runs.join()}`, []);
    const isNoWorse = ({ used, pairs }: Configuration): boolean =>
      used.enqueue <= next.used.enqueue &&
      used.dequeue <= next.used.dequeue &&
      pairs.every((pair) => !this.#obstacles.has(pair) || next.pairs.includes(pair));
    if (earlier.some(isNoWorse)) return false;
    earlier.push(next);
    return true;
  }
}

/** Undefined if the runs don't allow the call. */
function runsAfter(runs: readonly number[], { f, value }: QueueStep): readonly number[] | undefined {
  if (f === 'size') return runs.reduce((size, run) => size + Math.abs(run), 0) === value ? runs : undefined;
  const sign = value === undefined ? -1 : 1;
  if (f === 'enqueue') {
    const last = runs.at(-1) ?? 0;
    return Math.sign(last) === sign ? runs.with(runs.length - 1, last + sign) : [...runs, sign];
  }
  const [first = 0] = runs;
  if (Math.sign(first) !== sign) return undefined;
  return first === sign ? runs.slice(1) : runs.with(0, first - sign);
}
