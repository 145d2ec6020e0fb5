import { partitionPoint } from '../../../support/binary-search.ts';
import { type CallTable, NEVER, PointOrder, type ValueNumbers } from '../call-table.ts';
import { rowsWhere } from '../sorted-rows.ts';
import { checkBag } from './bag.ts';
import { type FastBudget, type FastChecker, type FastOutcome, inapplicable, violation } from './fast-checker.ts';
import { checkFifoQueue } from './fifo-queue.ts';
import { checkPriorityQueue, priorityOf } from './priority-queue.ts';
import { BagSearch, PrioritySearch } from './priority-search.ts';
import type { CallTimes, DequeuedItem, QueueStep } from './size-search.ts';
import { QueueSearch } from './unordered-items.ts';

/** The `operations` of the specs, by their names in a FIFO queue. */
const OPERATIONS = ['enqueue', 'dequeue', 'size'] as const;

type Discipline = 'fifo-queue' | 'priority-queue' | 'bag';
const WITHOUT_SIZES = { 'fifo-queue': checkFifoQueue, 'priority-queue': checkPriorityQueue, bag: checkBag };
const SEARCHES = { 'fifo-queue': QueueSearch, 'priority-queue': PrioritySearch, bag: BagSearch };

/**
 * Decides a queue or a bag with `size`, when no item is enqueued twice. Without the sizes it must pass its polynomial
 * checker. The rest is a search whose states hardly depend on the order of the items, so it takes about linear time.
 */
export function sizedQueueChecker(discipline: Discipline): FastChecker {
  return (calls, values, _initial, budget = { stepsLeft: Infinity, bytes: Infinity }) => {
    const updates = rowsWhere(calls.length, (row) => OPERATIONS[calls.operationOf(row)] !== 'size');
    const plain = WITHOUT_SIZES[discipline](calls.pick(updates), values);
    if (plain.kind === 'inapplicable') return plain;
    if (plain.kind === 'violation') return { ...plain, reads: plain.reads.map((row) => updates[row]!) };
    return searchSizes(discipline, calls, values, budget);
  };
}

function searchSizes(discipline: Discipline, calls: CallTable, values: ValueNumbers, budget: FastBudget): FastOutcome {
  const isFifo = discipline === 'fifo-queue';
  const all = Array.from(calls.f, (f, row): QueueStep => {
    const priority = discipline === 'priority-queue' ? priorityOf(values.valueOf(calls.argumentOf(row))) : 0;
    return { f: OPERATIONS[f]!, row, value: undefined, priority, start: calls.startOf(row), end: calls.endOf(row) };
  });
  const enqueues = new Map(all.flatMap((call) => (call.f === 'enqueue' ? [[calls.argumentOf(call.row!), call]] : [])));
  const reported: DequeuedItem[] = [];
  const sizes: QueueStep[] = [];
  for (const call of all.filter(({ f, end }) => f !== 'enqueue' && end !== NEVER)) {
    const result = calls.resultOf(call.row!);
    const enqueue = call.f === 'dequeue' ? enqueues.get(result) : undefined;
    if (enqueue === undefined) sizes.push({ ...call, f: 'size', value: Number(values.valueOf(result) ?? 0) });
    else {
      enqueues.delete(result);
      reported.push({ enqueue, dequeue: call });
    }
  }
  const ended = withEnqueuesEnded(reported, isFifo);
  // Only in a FIFO queue do later items show when an item has left.
  const dequeueOf = unreportedDequeues(isFifo ? ended : []);
  const others = [...enqueues.values()].map((enqueue): DequeuedItem => ({ enqueue, dequeue: dequeueOf(enqueue) }));
  const items = [...ended, ...others.filter(({ dequeue }) => dequeue.end !== NEVER)].map(
    ({ enqueue, dequeue }, value) => ({ enqueue: { ...enqueue, value }, dequeue: { ...dequeue, value } }),
  );
  const anonymous = others.flatMap(({ enqueue, dequeue }) => (dequeue.end === NEVER ? [enqueue] : []));
  const required = [...items.flatMap(({ enqueue, dequeue }) => [enqueue, dequeue]), ...anonymous, ...sizes];
  const spares = {
    enqueue: anonymous.filter(({ end }) => end === NEVER),
    dequeue: all.filter(({ f, end }) => f === 'dequeue' && end === NEVER),
  };
  const sorted = required.filter(({ end }) => end !== NEVER).sort((a, b) => a.start - b.start);
  const search = new SEARCHES[discipline](items, sorted, spares);
  search.isComplete = discipline !== 'priority-queue' || spares.enqueue.length + spares.dequeue.length === 0;
  const found = search.find(budget);
  const sizeRows = sizes.map(({ row }) => row!);
  if (found === false && search.isComplete) return violation('non-linearizable', [], sizeRows);
  if (found === false || found === undefined) return inapplicable('the sizes fit no order that is easy to find');
  return { kind: 'linearizable', order: isFifo ? inFifoOrder(calls, found) : found.map(({ row }) => row!) };
}

/**
 * An enqueue of unknown outcome would overlap all later ones. But its item was dequeued, so it took effect by then, and
 * in a FIFO queue before the enqueue of any item that was dequeued later.
 *
 * @param items in the order in which their dequeues began
 */
function withEnqueuesEnded(items: readonly DequeuedItem[], isFifo: boolean): readonly DequeuedItem[] {
  const earliestEnds = minimaFrom(items.map(({ enqueue }) => (isFifo ? enqueue.end : NEVER)));
  return items.map((item) => {
    const { enqueue, dequeue } = item;
    if (enqueue.end !== NEVER) return item;
    const firstLater = partitionPoint(0, items.length, (i) => items[i]!.dequeue.start < dequeue.end);
    return { dequeue, enqueue: { ...enqueue, end: Math.min(dequeue.end, earliestEnds[firstLater]!) } };
  });
}

/**
 * Returns a function that says when an item has left the queue although no call returned it: after the items that were
 * certainly enqueued before it, and before those after it. The interval has no end if there are no later items.
 */
function unreportedDequeues(items: readonly DequeuedItem[]): (enqueue: CallTimes) => QueueStep {
  const byEnd = items.toSorted((a, b) => a.enqueue.end - b.enqueue.end);
  const latestStarts = [0];
  for (const { dequeue } of byEnd) latestStarts.push(Math.max(latestStarts.at(-1)!, dequeue.start));
  const byStart = items.toSorted((a, b) => a.enqueue.start - b.enqueue.start);
  const earliestEnds = minimaFrom(byStart.map(({ dequeue }) => dequeue.end));
  return (enqueue) => {
    const earlier = partitionPoint(0, byEnd.length, (i) => byEnd[i]!.enqueue.end < enqueue.start);
    const notLater = partitionPoint(0, byStart.length, (i) => byStart[i]!.enqueue.start < enqueue.end);
    const start = Math.max(enqueue.start, latestStarts[earlier]!);
    return { f: 'dequeue', row: undefined, value: undefined, priority: 0, start, end: earliestEnds[notLater]! };
  };
}

/** For each position, the least of the times from there on. NEVER for the position after the last. */
function minimaFrom(times: readonly number[]): readonly number[] {
  const minima = [...times, NEVER];
  for (let i = times.length - 1; i >= 0; i--) minima[i] = Math.min(minima[i]!, minima[i + 1]!);
  return minima;
}

/** Turns an order of the search into a linearization: between two cuts, items are enqueued in the order of their dequeues. */
function inFifoOrder(calls: CallTable, found: readonly QueueStep[]): Int32Array {
  const dequeuedAt = new Map(found.flatMap(({ f, value }, at) => (f === 'dequeue' ? [[value, at]] : [])));
  const enqueuedAt = new Map<number | undefined, number>();
  const order = new PointOrder(found.length);
  const place = ({ row }: QueueStep, earliest: number): number => {
    const point = Math.max(earliest, calls.startOf(row!));
    order.place(row!, point);
    return point;
  };
  let between: QueueStep[] = [];
  let cutAt = 0;
  const placeBetween = (): void => {
    const { enqueue = [], dequeue = [] } = Object.groupBy(between, ({ f }) => f);
    let [enqueueAt, dequeueAt] = [cutAt, cutAt];
    for (const call of enqueue.sort((a, b) => dequeuedAt.get(a.value)! - dequeuedAt.get(b.value)!)) {
      enqueueAt = place(call, enqueueAt);
      enqueuedAt.set(call.value, enqueueAt);
    }
    for (const call of dequeue) dequeueAt = place(call, Math.max(dequeueAt, enqueuedAt.get(call.value) ?? 0));
    cutAt = Math.max(enqueueAt, dequeueAt);
    between = [];
  };
  for (const call of found) {
    if (call.f === 'dequeue' || (call.f === 'enqueue' && call.value !== undefined)) between.push(call);
    else {
      placeBetween();
      cutAt = place(call, cutAt);
    }
  }
  placeBetween();
  return order.finish();
}
