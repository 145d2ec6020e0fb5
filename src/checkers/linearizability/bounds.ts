// Refutes a result that no order could give, in O(n log n), from the quantities that a spec declares. After many timeouts
// a search may never finish, because it has to try every subset of them.
//
//     client 0   |─ size → 2 ─|                |─ size → 5 ─|
//     client 1                   |─ add a ─|
//     client 2          |─ add b ─ ─ ─ ─ ─ ─ ─ ─ ─ ─ ─ ─ ─ ─ ─ ─
//
// Between the two sizes, `add a` must take effect and `add b` may. So the second size is 3 or 4, whatever the order is.
// This generalises the bounds of Jepsen's counter checker, which start from the initial value only.
import { add, type Integer, isInteger } from '../core/operations/integer.ts';
import { type CallTable, NONE, sweepEvents } from './call-table.ts';
import { callOfRow } from './partition.ts';
import { rowsWhere } from './sorted-rows.ts';
import type { Quantity, Spec } from './spec.ts';
import { isReadOnly } from './states.ts';

/** A call that shows a value which its quantity can't have. */
export interface BrokenBound {
  /** The name of the quantity. */
  readonly name: string;
  readonly side: 'at least' | 'at most';
  readonly limit: Integer;
  /** The row of the call. */
  readonly failing: number;
  /** The row of an earlier call that showed the quantity, or NONE for the initial state. */
  readonly anchor: number;
  /** The value of the quantity at the anchor. */
  readonly from: Integer;
  /** The rows whose changes lead from that value to the limit. */
  readonly changing: Int32Array;
}

/** What the calls say about a quantity's lower bound, by row. An upper bound is a lower bound of the negated quantity. */
interface Readings {
  readonly initial: Integer;
  /** The least that each call adds if it takes effect. */
  readonly least: readonly Integer[];
  readonly shown: readonly (Integer | undefined)[];
}

/**
 * Finds the first call on one object that breaks a bound. Later ones may be right, and only contradict that call. If
 * there is none, the calls may still have no valid order.
 */
export function findBrokenBound(
  spec: Spec,
  initial: unknown,
  calls: CallTable,
  values: readonly unknown[],
): BrokenBound | undefined {
  const broken: BrokenBound[] = [];
  for (const [name, quantity] of Object.entries(spec.quantities ?? {})) {
    const [lower, upper] = readingsOf(quantity);
    const low = findTooLow(calls, lower);
    if (low !== undefined) broken.push({ ...low, name, side: 'at least' });
    const high = findTooLow(calls, upper);
    if (high !== undefined)
      broken.push({ ...high, name, side: 'at most', limit: negate(high.limit), from: negate(high.from) });
  }
  return broken.sort((a, b) => calls.endOf(a.failing) - calls.endOf(b.failing))[0];

  function readingsOf(quantity: Quantity): readonly [Readings, Readings] {
    const least: Integer[] = [];
    const most: Integer[] = [];
    const shown: (Integer | undefined)[] = [];
    for (let row = 0; row < calls.length; row++) {
      const call = callOfRow(calls, row, spec, values);
      const change = isReadOnly(spec, call) ? 0 : quantity.change(call);
      least.push(typeof change === 'object' ? change[0] : change);
      most.push(typeof change === 'object' ? change[1] : change);
      const value = call.known ? quantity.shown(call) : undefined;
      shown.push(isInteger(value) ? value : undefined);
    }
    const first = quantity.of(initial);
    return [
      { initial: first, least, shown },
      { initial: negate(first), least: most.map(negate), shown: shown.map((value) => value && negate(value)) },
    ];
  }
}

/**
 * Finds the first call to return with a value below its bound. The bound is the value at an anchor, plus every fall that
 * may lie between the two, plus the rises that must. Both sums are differences of running totals, so each anchor has an
 * offset from those totals, and the highest offset gives the best bound for all later calls.
 */
function findTooLow(calls: CallTable, readings: Readings): Omit<BrokenBound, 'name' | 'side'> | undefined {
  const { initial, least, shown } = readings;
  // An infinite change leaves no bound, and a sum of fractions depends on its order.
  if (!isInteger(initial) || !least.every(isInteger)) return undefined;
  const falls = { begun: 0 as Integer, ended: 0 as Integer };
  const rises = { begun: 0 as Integer, ended: 0 as Integer };
  const atStart: { readonly fallen: Integer; readonly risen: Integer; readonly best: Integer }[] = [];
  const anchors: { readonly row: number; readonly offset: Integer }[] = [];
  let best = initial;

  function onCall(row: number): undefined {
    const change = least[row]!;
    atStart[row] = { fallen: falls.ended, risen: rises.ended, best };
    if (change < 0) falls.begun = add(falls.begun, change);
    // A rise of unknown outcome may never happen.
    else if (calls.hasReturned(row)) rises.begun = add(rises.begun, change);
  }

  function onReturn(row: number): ReturnType<typeof findTooLow> {
    const change = least[row]!;
    const totals = change < 0 ? falls : rises;
    totals.ended = add(totals.ended, change);
    const value = shown[row];
    if (value === undefined) return undefined;
    // A call shows the quantity after its own change.
    const before = atStart[row]!;
    const moved = add(add(before.risen, falls.begun), change > 0 ? change : 0);
    if (value < add(before.best, moved)) {
      // The latest anchor that is enough gives the shortest proof.
      const anchor = anchors.findLast((one) => calls.precedes(one.row, row) && value < add(one.offset, moved));
      return boundBetween(calls, readings, anchor?.row ?? NONE, row);
    }
    const included = add(add(rises.begun, before.fallen), change < 0 ? change : 0);
    const offset = add(value, negate(included));
    anchors.push({ row, offset });
    if (offset > best) best = offset;
    return undefined;
  }

  return sweepEvents(calls, onCall, onReturn);
}

/** The bound that one anchor puts on a later call, with the calls that it follows from. */
function boundBetween(
  calls: CallTable,
  { initial, least, shown }: Readings,
  anchor: number,
  failing: number,
): Omit<BrokenBound, 'name' | 'side'> {
  const mayBeBetween = (row: number): boolean =>
    !calls.precedes(failing, row) && (anchor === NONE || (row !== anchor && !calls.precedes(row, anchor)));
  const mustBeBetween = (row: number): boolean =>
    row === failing || (calls.precedes(row, failing) && (anchor === NONE || calls.precedes(anchor, row)));
  const changing = rowsWhere(calls.length, (row) =>
    least[row]! < 0 ? mayBeBetween(row) : least[row]! > 0 && mustBeBetween(row),
  );
  const from = anchor === NONE ? initial : shown[anchor]!;
  const limit = changing.reduce<Integer>((sum, row) => add(sum, least[row]!), from);
  return { failing, anchor, from, limit, changing };
}

/** Avoids -0. */
function negate(value: Integer): Integer {
  return value === 0 ? 0 : -value;
}
