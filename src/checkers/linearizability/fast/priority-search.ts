// The rules of a priority queue for the search with sizes. A bag is a priority queue whose priorities are all equal.
import type { Integer } from '../../core/operations/integer.ts';
import { NEVER } from '../call-table.ts';
import { type QueueStep, type SizeConfiguration, SizeSearch } from './size-search.ts';

/** A weight-biased leftist heap (Cho and Sahni, 1998). States share most of their nodes, so a step takes O(log n). */
interface PriorityHeap {
  readonly min: Integer;
  readonly size: number;
  readonly children: readonly PriorityHeap[];
}

/** The priorities of the items that some call returns, and of those that only a spare dequeue can remove. */
type Priorities = Readonly<Record<'returned' | 'anonymous', PriorityHeap>>;

const EMPTY: PriorityHeap = { min: Infinity, size: 0, children: [] };

export class PrioritySearch extends SizeSearch<Priorities> {
  protected readonly empty: Priorities = { returned: EMPTY, anonymous: EMPTY };

  protected contentsAfter(before: SizeConfiguration<Priorities>, call: QueueStep): Priorities | undefined {
    const { contents } = before;
    const { f, value, priority } = call;
    if (f === 'size') return contents.returned.size + contents.anonymous.size === value ? contents : undefined;
    const kind = value === undefined ? 'anonymous' : 'returned';
    const heap = contents[kind];
    if (f === 'enqueue') return { ...contents, [kind]: merged(heap, { min: priority, size: 1, children: [] }) };
    const enqueue = value === undefined ? undefined : this.items[value]!.enqueue;
    if (enqueue === undefined ? heap.size === 0 : !this.hasHappened(before, enqueue)) return undefined;
    const taken = enqueue?.priority ?? heap.min;
    if (contents.returned.min < taken || contents.anonymous.min < taken) return undefined;
    return { ...contents, [kind]: heap.children.reduce(merged, EMPTY) };
  }

  /** Spares may leave different priorities under one key. The search can then miss an order. */
  protected keyOf({ anonymous }: Priorities): string {
    return `${anonymous.size} ${anonymous.min}`;
  }
}

/** The position of an item does not matter in a bag, so a spare can wait until a pending size needs it. */
export class BagSearch extends PrioritySearch {
  protected override readonly spareReturns: number = Infinity;
  protected override readonly patience: number = 24;

  protected override contentsAfter(before: SizeConfiguration<Priorities>, call: QueueStep): Priorities | undefined {
    if (call.end !== NEVER) return super.contentsAfter(before, call);
    const { rank, done, contents } = before;
    const size = contents.returned.size + contents.anonymous.size;
    const needsIt = (other: QueueStep): boolean =>
      other.f === 'size' && !done.includes(other) && (call.f === 'enqueue' ? other.value! > size : other.value! < size);
    return this.pending[rank]!.some(needsIt) ? super.contentsAfter(before, call) : undefined;
  }
}

function merged(one: PriorityHeap, other: PriorityHeap): PriorityHeap {
  if (one.size === 0 || other.size === 0) return one.size === 0 ? other : one;
  if (other.min < one.min) return merged(other, one);
  const [heavy = EMPTY, light = EMPTY] = one.children;
  const rest = merged(light, other);
  return {
    min: one.min,
    size: one.size + other.size,
    children: rest.size > heavy.size ? [rest, heavy] : [heavy, rest],
  };
}
