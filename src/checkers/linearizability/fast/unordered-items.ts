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
import { type CallTimes, type QueueStep, type SizeConfiguration, SizeSearch } from './size-search.ts';

interface QueueContents {
  /** From the head on, the lengths of runs of items: negative for items without identity. */
  readonly runs: readonly number[];
  /** The pairs that cuts have ordered, until the first is dequeued. */
  readonly pairs: readonly number[];
}

type Configuration = SizeConfiguration<QueueContents>;

export class QueueSearch extends SizeSearch<QueueContents> {
  protected readonly empty: QueueContents = { runs: [], pairs: [] };
  /** The pairs that have ever kept an item from being dequeued. No failure has depended on any other. */
  readonly #obstacles = new Set<number>();

  protected contentsAfter(before: Configuration, call: QueueStep): QueueContents | undefined {
    const { f, value } = call;
    const runs = runsAfter(before.contents.runs, call);
    if (runs === undefined) return undefined;
    let pairs: readonly number[] | undefined = before.contents.pairs;
    if (f === 'size' || (f === 'enqueue' && value === undefined)) pairs = this.#cut(before);
    else if (f === 'dequeue' && value !== undefined) pairs = this.#dequeue(before, value);
    return pairs && { runs, pairs };
  }

  protected keyOf({ runs }: QueueContents): string {
    return runs.join();
  }

  protected override isNoWorse({ pairs }: QueueContents, other: QueueContents): boolean {
    return pairs.every((pair) => !this.#obstacles.has(pair) || other.pairs.includes(pair));
  }

  /** Puts each enqueued item ahead of those whose enqueue has begun and not taken effect. */
  #cut(at: Configuration): readonly number[] | undefined {
    const pairs = [...at.contents.pairs];
    for (const second of this.#upcoming(at, 'enqueue', Math.max(0, ...at.done.map(({ end }) => end)))) {
      for (const first of this.#enqueuedDuring(at, this.items[second]!.enqueue)) {
        const [earlier, later] = [this.items[first]!.dequeue, this.items[second]!.dequeue];
        if (later.end < earlier.start) return undefined;
        const pair = this.#pair(first, second);
        if (earlier.end > later.start && !this.hasHappened(at, earlier) && !pairs.includes(pair)) pairs.push(pair);
      }
    }
    return pairs;
  }

  /** The items that are enqueued, and whose enqueue overlaps a pending call. */
  #enqueuedDuring({ rank, done }: Configuration, { start }: CallTimes): readonly number[] {
    const since = partitionPoint(0, rank, (i) => this.returns[i]!.end < start);
    return [...this.returns.slice(since, rank), ...done].flatMap(({ f, value }) =>
      f === 'enqueue' ? (value ?? []) : [],
    );
  }

  #dequeue(at: Configuration, item: number): readonly number[] | undefined {
    const { enqueue, dequeue } = this.items[item]!;
    if (!this.hasHappened(at, enqueue)) return undefined;
    const obstacle = at.contents.pairs.find((pair) => pair % this.items.length === item);
    if (obstacle !== undefined) return void this.#obstacles.add(obstacle);
    for (const other of this.#upcoming(at, 'dequeue', dequeue.end))
      if (this.items[other]!.enqueue.end < enqueue.start) return undefined;
    return at.contents.pairs.filter((pair) => Math.floor(pair / this.items.length) !== item);
  }

  /** The items whose call has not taken effect, and begins by the next return or before `until`. */
  #upcoming(at: Configuration, f: QueueStep['f'], until: number): ReadonlySet<number> {
    const items = new Set<number>();
    for (let rank = at.rank; rank === at.rank || (this.returns[rank]?.end ?? Infinity) <= until; rank++)
      for (const call of this.pending[rank]!)
        if (call.f === f && call.value !== undefined && !at.done.includes(call)) items.add(call.value);
    return items;
  }

  #pair(first: number, second: number): number {
    return first * this.items.length + second;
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
