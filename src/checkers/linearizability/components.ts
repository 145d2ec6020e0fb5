import { canonicalText } from '../../history/canonical.ts';
import { type CallTable, pointOf, PointOrder, type ValueNumbers } from './call-table.ts';
import { callOfRow, type Partition } from './partition.ts';
import type { Spec } from './spec.ts';

/** A subset of the calls on an object, connected through the parts of the state that they read or write. */
export interface CallComponent {
  readonly partition: Partition;
  /** The object's row for each row of the component. Undefined if the component is the whole object. */
  readonly rows?: Int32Array;
}

/**
 * Splits an object's calls into components that touch disjoint parts of the state, according to the spec's `footprint`.
 * Each component can then be checked as a separate object.
 *
 * For example, a transaction on the keys x and y joins all calls on x and all calls on y into one component, while the
 * calls on z form another. This is P-compositionality (Horn and Kroening, "Faster linearizability checking via
 * P-compositionality", 2015).
 */
export function componentsOf(partition: Partition, spec: Spec, values: ValueNumbers): readonly CallComponent[] {
  const { key, calls } = partition;
  const groups = new Groups(calls.length);
  const firstOf = new Map<string, number>();
  for (let row = 0; row < calls.length; row++) {
    for (const part of footprintOf(calls, row, spec, values)) {
      const first = firstOf.get(part);
      if (first === undefined) firstOf.set(part, row);
      else groups.join(first, row);
    }
  }
  const rowsOf = Map.groupBy(calls.call.keys(), (row) => groups.of(row));
  if (rowsOf.size === 1) return [{ partition }];
  return [...rowsOf.values()].map((list) => {
    const rows = Int32Array.from(list);
    return { partition: { key, calls: calls.pick(rows) }, rows };
  });
}

/**
 * Merges the linearizations of an object's components into one. Each call is placed at the latest invocation time seen
 * so far in its component's order. That time is always before the call's own return, so the result respects real time.
 */
export function mergeOrders(
  calls: CallTable,
  orders: readonly { readonly component: CallComponent; readonly order: ArrayLike<number> }[],
): Int32Array {
  const merged = new PointOrder(calls.length);
  for (const { component, order } of orders) {
    let time = -1;
    for (const own of Array.from(order)) {
      const row = component.rows?.[own] ?? own;
      time = Math.max(time, calls.startOf(row));
      merged.place(row, pointOf(time));
    }
  }
  return merged.finish();
}

/**
 * Returns a key for each part of the state that a call reads or writes. Calls that touch no state get the empty key, so
 * they share one component.
 */
function footprintOf(calls: CallTable, row: number, spec: Spec, values: ValueNumbers): readonly string[] {
  const parts = spec.footprint!(callOfRow(calls, row, spec, values.values));
  return parts.length === 0 ? [''] : parts.map((part) => canonicalText(part));
}

/** Disjoint sets of the numbers from 0 on (union-find with path halving). */
class Groups {
  readonly #parents: Int32Array;

  constructor(count: number) {
    this.#parents = Int32Array.from({ length: count }, (_, number) => number);
  }

  /** The representative of a number's set, which is its smallest member. */
  of(number: number): number {
    const parents = this.#parents;
    let at = number;
    while (parents[at] !== at) at = parents[at] = parents[parents[at]!]!;
    return at;
  }

  join(a: number, b: number): void {
    const first = this.of(a);
    const second = this.of(b);
    this.#parents[Math.max(first, second)] = Math.min(first, second);
  }
}
