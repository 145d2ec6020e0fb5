// Brute force for converged-values: enumerates the executions of a store, and collects the values that they end with.
import type { History } from '../../../src/history/history.ts';
import { historyFrom, type OperationRecord } from '../../../src/history/read.ts';

/** An operation on the one key. Times are distinct integers, in microseconds. */
export interface Call {
  readonly f: 'write' | 'cas' | 'delete' | 'add' | 'remove' | 'read';
  /** The value that is written or read, or whether a read found the set's one element. */
  readonly value: number | boolean | null;
  readonly process: number;
  readonly node: string;
  readonly start: number;
  readonly end: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly replaces?: readonly number[];
  readonly expected?: number | null;
}

export const ELEMENT = 7;

/** The calls, followed by a final read at a replica that took no part in them. */
export function historyOfCalls(calls: readonly Call[], final: unknown): History {
  const recorded = ({ f, value, expected }: Call): unknown =>
    f === 'cas' ? [expected, value] : typeof value === 'boolean' ? (value ? [ELEMENT] : []) : value;
  const records = calls.flatMap((call): OperationRecord[] => {
    const { f, process, node, start, end, type, replaces } = call;
    return [
      { process, f, node, type: 'invoke', time: start * 1000, value: f === 'read' ? null : recorded(call) },
      { process, f, type, time: end * 1000, value: recorded(call), replaces },
    ];
  });
  const read = { process: 99, f: 'read', node: 'last', 'final?': true };
  return historyFrom([
    ...records.sort((a, b) => Number(a.time) - Number(b.time)),
    { ...read, type: 'invoke', time: 1e6, value: null },
    { ...read, type: 'ok', time: 2e6, value: final },
  ]);
}

export function subsets<Item>(items: readonly Item[]): Item[][] {
  return items.reduce<Item[][]>((all, item) => all.flatMap((some) => [some, [...some, item]]), [[]]);
}

function permutations<Item>(items: readonly Item[]): Item[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, i) => permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest]));
}

/** Every order of every set of updates that may have happened. */
function orders(calls: readonly Call[]): Call[][] {
  const updates = calls.filter(({ f }) => f !== 'read');
  const acknowledged = updates.filter(({ type }) => type === 'ok');
  return subsets(updates.filter(({ type }) => type === 'info')).flatMap((some) =>
    permutations([...acknowledged, ...some]),
  );
}

const deadlineOf = ({ type, end }: Call): number => (type === 'ok' ? end : Infinity);

/** Whether the calls can get instants in this order, each between its start and its `latest`. */
function fits(order: readonly Call[], latest: (call: Call) => number): boolean {
  let now = -Infinity;
  return order.every((call) => (now = Math.max(now, call.start)) <= latest(call));
}

/** A register keeps the write with the highest timestamp. Each clock is ahead by at most `error`. */
export function registerOutcomes(calls: readonly Call[], error: number, timestamps: 'server' | 'client'): unknown[] {
  const keepsClientOrder = (order: readonly Call[]): boolean =>
    order.every((a, i) => order.slice(i).every((b) => a.process !== b.process || a.start <= b.start));
  return orders(calls)
    .filter((order) =>
      timestamps === 'server'
        ? fits(order, (call) => deadlineOf(call) + error)
        : fits(order, ({ start }) => start + error) && keepsClientOrder(order),
    )
    .map((order) => order.at(-1)?.value ?? null);
}

/** A write's timestamp exceeds those of the writes that its node had acknowledged or shown before it began. */
export function logicalOutcomes(calls: readonly Call[]): unknown[] {
  const precedes = (a: Call, b: Call): boolean => a.node === b.node && deadlineOf(a) < b.start;
  const reads = calls.filter(({ f, value }) => f === 'read' && value !== null);
  const isPossible = (order: readonly Call[]): boolean => {
    const isBeatenAfter = (write: Call, event: Call): boolean =>
      order.slice(0, order.indexOf(write) + 1).every((lower) => !precedes(event, lower));
    const explains = (write: Call, read: Call): boolean =>
      write.value === read.value && write.start < read.end && isBeatenAfter(write, read);
    return (
      order.every((write) => isBeatenAfter(write, write)) &&
      reads.every((read) => order.some((write) => explains(write, read)))
    );
  };
  return orders(calls)
    .filter(isPossible)
    .map((order) => order.at(-1)?.value ?? null);
}

/** With any clocks and any lag, a read or a cas finds a value that some earlier update stored, and any update may win. */
export function laggingOutcomes(calls: readonly Call[]): unknown[] {
  const certain = calls.filter(({ type }) => type === 'ok');
  const mayLoseAll = certain.every(({ f }) => f === 'read');
  const findsItsValue = ({ f, value, expected }: Call, i: number, order: readonly Call[]): boolean => {
    const found = f === 'read' ? value : (expected ?? null);
    return found === null || order.slice(0, i).some((earlier) => earlier.f !== 'read' && earlier.value === found);
  };
  return subsets(calls.filter(({ type }) => type === 'info'))
    .flatMap((some) => permutations([...certain, ...some]))
    .filter((order) => fits(order, deadlineOf) && order.every(findsItsValue))
    .map((order) => order.filter(({ f }) => f !== 'read').map(({ value }) => value))
    .flatMap((values) => (mayLoseAll ? [null, ...values] : values));
}

/** Each write removes the siblings that it lists, which must have been written, or else any siblings. */
export function siblingOutcomes(calls: readonly Call[]): number[][] {
  return orders(calls)
    .filter((order) => fits(order, deadlineOf))
    .flatMap((order) => {
      let states: number[][] = [[]];
      for (const [i, { value, replaces }] of order.entries()) {
        if (replaces?.some((seen) => order.slice(0, i).every((earlier) => earlier.value !== seen))) return [];
        states = states
          .flatMap((state) => (replaces ? [state.filter((one) => !replaces.includes(one))] : subsets(state)))
          .map((kept) => (typeof value === 'number' ? [...kept, value] : kept));
      }
      return states;
    });
}

/** For each update, the updates that it has seen. */
type Visibility = ReadonlyMap<Call, readonly Call[]>;

/**
 * Whether the element can end up present, and whether it can end up absent. Each update and read sees some updates,
 * together with everything that those have seen. It sees what its node has acknowledged or read before.
 */
export function setOutcomes(calls: readonly Call[], winners: readonly string[]): ReadonlySet<boolean> {
  const outcomes = new Set<boolean>();
  const reads = calls.filter(({ f, type }) => f === 'read' && type === 'ok');
  const precedes = (a: Call, b: Call): boolean => a.node === b.node && deadlineOf(a) < b.start;
  const results = (state: readonly Call[], seen: Visibility): boolean[] => {
    const latest = state.filter((call) => state.every((other) => !seen.get(other)!.includes(call)));
    const kinds = new Set(latest.map(({ f }) => f));
    return kinds.size === 2 ? winners.map((f) => f === 'add') : [kinds.has('add')];
  };
  const viewsFor = (call: Call, known: readonly Call[], seen: Visibility): Call[][] =>
    subsets(known.filter(({ start }) => start < deadlineOf(call))).filter((view) =>
      view.every((one) => seen.get(one)!.every((earlier) => view.includes(earlier))),
    );
  const respectsNodes = (seen: Visibility): boolean =>
    [...seen].every(([b, view]) =>
      [...seen].every(
        ([a, before]) => !precedes(a, b) || (a.f === 'read' ? before : [a]).every((one) => view.includes(one)),
      ),
    );
  const extend = (updates: readonly Call[], rest: readonly Call[], seen: Visibility): void => {
    const [next, ...others] = rest;
    if (outcomes.size === 2 || !respectsNodes(seen)) return;
    if (next === undefined) {
      for (const result of results(updates, seen)) outcomes.add(result);
      return;
    }
    const known = updates.filter((update) => seen.has(update));
    for (const view of viewsFor(next, known, seen))
      if (next.f !== 'read' || results(view, seen).includes(next.value === true))
        extend(updates, others, new Map(seen).set(next, view));
  };
  for (const order of orders(calls)) extend(order, [...order, ...reads], new Map());
  return outcomes;
}
