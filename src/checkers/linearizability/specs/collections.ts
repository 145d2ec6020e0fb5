import { canonicalText, sameValue } from '../../../history/canonical.ts';
import type { Shape } from '../../core/operations/signatures.ts';
import { checkBag } from '../fast/bag.ts';
import { fromEmpty } from '../fast/fast-checker.ts';
import { checkFifoQueue } from '../fast/fifo-queue.ts';
import { checkPriorityQueue, priorityOf } from '../fast/priority-queue.ts';
import { checkStack } from '../fast/stack.ts';
import {
  type Call,
  exceptFor,
  listAtFirst,
  type Quantity,
  type RejectionCondition,
  type SeparateValues,
  something,
  type Spec,
} from '../spec.ts';
import { replayBag, replayPriorityQueue, replayQueue, replayStack } from './replays.ts';

type Items = readonly unknown[];

const INSERTIONS: ReadonlySet<string> = new Set(['enqueue', 'push', 'insert', 'add']);

/** Each item is a separate value. The result `null` means that the collection was empty. */
const items: SeparateValues = {
  fromAnyState: false,
  initialValues: (initial) => initial as Items,
  of({ f, argument, result, known }: Call): readonly unknown[] {
    if (INSERTIONS.has(f)) return [argument];
    return known && result !== null ? [result] : [];
  },
  without: () => undefined,
};

/** The number of items. A removal that found nothing changes nothing, and shows that there were none. */
export const collectionSize: Quantity<Items> = {
  of: ({ length }) => length,
  change: ({ f }) => (INSERTIONS.has(f) ? 1 : -1),
  shown({ f, result }) {
    if (f === 'size') return result;
    return result === null && !INSERTIONS.has(f) ? 0 : undefined;
  },
};

const conditions: Readonly<Record<string, RejectionCondition<Items>>> = {
  empty: {
    meaning: 'the collection was empty',
    appliesTo: (f) => !INSERTIONS.has(f),
    holds: ({ length }) => length === 0,
  },
};

const item = something('an item other than null, which means that the collection is empty');

const withPriority: Shape = {
  expected: 'a number, or a list that begins with one',
  fits: (value) => {
    const priority: unknown = Array.isArray(value) ? value[0] : value;
    return Number.isFinite(priority) || typeof priority === 'bigint';
  },
};

/** What all collections share: one operation inserts an item, and another removes one. */
function collection(insert: string, remove: string, argument: Shape): Omit<Spec<Items>, 'name' | 'step'> {
  return {
    operations: [insert, remove],
    conditions,
    takesNothing: [remove],
    returnsNothing: [insert],
    changesNothing: ({ f, result, known }) => known && result === null && f !== insert,
    minCallsToFail: exceptFor(insert),
    initial: [],
    shapes: { [insert]: { argument } },
    values: items,
  };
}

/**
 * A FIFO queue: `enqueue item`; `dequeue` returns the oldest item, or `null` if the queue is empty; `drain` dequeues
 * all items.
 */
export const fifoQueueSpec: Spec<Items> = {
  name: 'fifo-queue',
  ...collection('enqueue', 'dequeue', item),
  takesNothing: ['dequeue', 'drain'],
  repeating: { drain: 'dequeue' },
  initialStates: listAtFirst('a list of items, oldest first'),
  fast: fromEmpty(checkFifoQueue),
  replay: replayQueue,
  step: (queue: Items, call: Call) => (call.f === 'enqueue' ? [[...queue, call.argument]] : take(queue, call, 0)),
};

/** A stack (LIFO): `push item`; `pop` returns the newest item, or `null` if the stack is empty. */
export const stackSpec: Spec<Items> = {
  name: 'stack',
  ...collection('push', 'pop', item),
  initialStates: listAtFirst('a list of items, newest last'),
  fast: fromEmpty(checkStack),
  replay: replayStack,
  step: (state: Items, call: Call) =>
    call.f === 'push' ? [[...state, call.argument]] : take(state, call, state.length - 1),
};

/**
 * A priority queue: `insert item`; `delete-min` returns an item with the lowest priority, or `null` if the queue is
 * empty. An item is a number, which is its priority, or a list that starts with its priority.
 */
export const priorityQueueSpec: Spec<Items> = {
  name: 'priority-queue',
  ...collection('insert', 'delete-min', withPriority),
  initialStates: { expected: 'a list of items', from: sorted },
  fast: fromEmpty(checkPriorityQueue),
  replay: replayPriorityQueue,
  step(state: Items, call: Call): readonly Items[] {
    if (call.f === 'insert') return [insertSorted(state, call.argument)];
    if (state.length === 0) return take(state, call, 0);
    const best = priorityOf(state[0]);
    return state.flatMap((item, position) => (priorityOf(item) === best ? take(state, call, position) : []));
  },
};

/** An unordered bag: `add item`; `take` returns any item, or `null` if the bag is empty. */
export const bagSpec: Spec<Items> = {
  name: 'bag',
  ...collection('add', 'take', item),
  initialStates: { expected: 'a list of items', from: sorted },
  fast: fromEmpty(checkBag),
  replay: replayBag,
  step(state: Items, call: Call): readonly Items[] {
    if (call.f === 'add') return [insertSorted(state, call.argument)];
    if (state.length === 0) return take(state, call, 0);
    return state.flatMap((_, position) => take(state, call, position));
  },
};

/** The state after a call took the item at `position`, if that matches the call's result. */
function take(state: Items, { result, known }: Call, position: number): readonly Items[] {
  if (state.length === 0) return known && result === null ? [state] : [];
  if (known && (result === null || !sameValue(state[position], result))) return [];
  return [state.filter((_, other) => other !== position)];
}

/** Inserts an item in sorted order, so that equal contents give equal states regardless of insertion order. */
function insertSorted(state: Items, item: unknown): Items {
  const text = canonicalText(item);
  const before = state.filter((other) => precedes(other, item, text));
  return [...before, item, ...state.slice(before.length)];
}

function precedes(other: unknown, item: unknown, text: string): boolean {
  const a = priorityOf(other);
  const b = priorityOf(item);
  return a < b || (!(a > b) && canonicalText(other) < text);
}

function sorted(given: unknown): Items | undefined {
  return Array.isArray(given) ? given.reduce<Items>(insertSorted, []) : undefined;
}
