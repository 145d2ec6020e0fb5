// Just-in-time linearization for a collection of unique items whose size is read. The items that are present follow
// from the calls that have taken effect, so a state needs only the little that those calls leave open.
import { noteSearchSteps } from '../../core/long-search.ts';
import type { Integer } from '../../core/operations/integer.ts';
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
  /** Of the item of an enqueue. */
  readonly priority: Integer;
}

/** The calls of unknown outcome that the search may use, in the order of their starts. */
export type Spares = Readonly<Record<'enqueue' | 'dequeue', readonly QueueStep[]>>;

export interface SizeConfiguration<Contents> {
  /** The number of calls that have returned. */
  readonly rank: number;
  /** The pending calls that have taken effect. */
  readonly done: readonly QueueStep[];
  readonly contents: Contents;
  /** The positions of the first spares that are left. */
  readonly used: Readonly<Record<keyof Spares, number>>;
  /** The call that led here. */
  readonly call: QueueStep | undefined;
}

/** Each kind of spare, and how many to skip: the first enqueue that is left may have the wrong priority. */
const SPARE_CHOICES: readonly (readonly [keyof Spares, number])[] = [
  ['dequeue', 0],
  ['enqueue', 0],
  ['enqueue', 1],
];

/** The measured size of a configuration, with its entry in `#visited`. */
const STATE_BYTES = 800;

export abstract class SizeSearch<Contents> {
  /** Whether a failure of the search proves that there is no order. */
  isComplete = true;
  protected readonly items: readonly DequeuedItem[];
  protected readonly returns: readonly QueueStep[];
  /** For each rank, the calls that have begun by the next return, the earliest return first. */
  protected readonly pending: QueueStep[][] = [];
  protected abstract readonly empty: Contents;
  /** A spare enqueue is tried for only this many returns after it began, since each of its positions is another state. */
  protected readonly spareReturns: number = 32;
  /** The search backtracks by this many returns before it tries spares, since a needless one is noticed only late. */
  protected readonly patience: number = Infinity;
  readonly #spares: Spares;
  readonly #visited = new Map<string, SizeConfiguration<Contents>[]>();

  /** @param calls those that must take effect, in the order of their starts. Without the sizes they are linearizable. */
  constructor(items: readonly DequeuedItem[], calls: readonly QueueStep[], spares: Spares) {
    this.items = items;
    this.#spares = spares;
    this.returns = calls.toSorted((a, b) => a.end - b.end);
    let open: QueueStep[] = [];
    let next = 0;
    for (const returning of this.returns) {
      while (next < calls.length && calls[next]!.start < returning.end) open.push(calls[next++]!);
      this.pending.push(open.sort((a, b) => a.end - b.end));
      open = open.filter((call) => call !== returning);
    }
  }

  /** Undefined if the call is impossible. */
  protected abstract contentsAfter(before: SizeConfiguration<Contents>, call: QueueStep): Contents | undefined;

  protected abstract keyOf(contents: Contents): string;

  /** Compares contents with equal keys. Default: they are equally good. */
  protected isNoWorse?(contents: Contents, other: Contents): boolean;

  /** The calls in an order in which the sizes are right, or false if none was found. Undefined if the steps ran out. */
  find(budget: FastBudget): readonly QueueStep[] | false | undefined {
    const initial = { rank: 0, done: [], contents: this.empty, used: { enqueue: 0, dequeue: 0 }, call: undefined };
    const path = [{ at: initial as SizeConfiguration<Contents>, tried: 0 }];
    let furthest = 0;
    let sparesUpTo = this.#spares.enqueue.length + this.#spares.dequeue.length > 0 ? this.patience : Infinity;
    for (let states = 0; budget.stepsLeft > 0;) {
      const last = path.at(-1);
      if (last === undefined) return false;
      if (last.at.rank === this.returns.length) return path.flatMap(({ at }) => at.call ?? []);
      furthest = Math.max(furthest, last.at.rank);
      if (sparesUpTo < furthest && last.at.rank < furthest - this.patience) {
        [sparesUpTo, last.tried, this.isComplete] = [furthest, 0, false];
        this.#visited.clear();
      }
      const pending = this.pending[last.at.rank]!;
      const choice = last.tried++;
      if (choice >= pending.length + (last.at.rank > sparesUpTo ? 0 : SPARE_CHOICES.length)) {
        path.pop();
        continue;
      }
      const call = pending[choice] ?? this.#spare(last.at, ...SPARE_CHOICES[choice - pending.length]!);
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

  protected hasHappened({ rank, done }: SizeConfiguration<Contents>, call: QueueStep): boolean {
    return done.includes(call) || (call.end <= this.returns[rank]!.end && !this.pending[rank]!.includes(call));
  }

  #spare({ rank, used }: SizeConfiguration<Contents>, f: keyof Spares, skipped = 0): QueueStep | undefined {
    const spare = this.#spares[f][used[f] + skipped];
    return spare !== undefined && spare.start < this.returns[rank]!.end ? spare : undefined;
  }

  #after(before: SizeConfiguration<Contents>, given: QueueStep): SizeConfiguration<Contents> | undefined {
    const isSpare = given.end > this.returns.at(-1)!.end;
    const spare = isSpare ? given : given.row === undefined ? this.#spare(before, 'dequeue') : null;
    if (spare === undefined) return undefined;
    const contents = this.contentsAfter(before, given);
    if (contents === undefined) return undefined;

    let { rank, done } = before;
    if (!isSpare) done = [...done, given];
    for (; done.includes(this.returns[rank]!); rank++) done = done.filter((call) => call !== this.returns[rank]);
    const used = { ...before.used };
    const f = given.f as keyof Spares;
    if (spare !== null) used[f] = this.#spares[f].indexOf(spare, used[f]) + 1;
    const oldest = this.returns[rank - this.spareReturns]?.end ?? -1;
    for (; (this.#spares.enqueue[used.enqueue]?.start ?? oldest) < oldest; used.enqueue++) this.isComplete = false;
    return { rank, done, contents, used, call: spare === null ? given : { ...given, row: spare.row } };
  }

  /** Returns false if a configuration that was no worse off has failed. */
  #visit(next: SizeConfiguration<Contents>): boolean {
    const done = this.pending[next.rank]?.map((call) => Number(next.done.includes(call))).join('');
    const earlier = this.#visited.getOrInsert(`${next.rank} ${done} ${this.keyOf(next.contents)}`, []);
    const isNoWorse = ({ used, contents }: SizeConfiguration<Contents>): boolean =>
      used.enqueue <= next.used.enqueue &&
      used.dequeue <= next.used.dequeue &&
      this.isNoWorse?.(contents, next.contents) !== false;
    if (earlier.some(isNoWorse)) return false;
    earlier.push(next);
    return true;
  }
}
