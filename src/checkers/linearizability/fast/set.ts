import { canonicalText } from '../../../history/canonical.ts';
import { IntHeap } from '../../core/int-heap.ts';
import { type CallTable, LocalNumbers, NONE, sweepEvents, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';
import { checkGrowOnlySet } from './grow-only-set.ts';

const ADD = 0;
const REMOVE = 1;
const CONTAINS = 2;
const FULL_READ = 3;

/** The effect of a call on its item: it inserts or removes it, or observes its presence or absence. */
const PUTS_IN = 1;
const TAKES_OUT = 0;
const SAW_IN = 3;
const SAW_OUT = 2;
const NO_EFFECT = 4;

/** One item of the set during the sweep. */
class Item {
  isIn = 0;
  /** The pending calls that may still remove or insert the item, ordered by return time. */
  readonly changes: readonly [takeOut: IntHeap, putIn: IntHeap] = [new IntHeap(), new IntHeap()];
  waiting: number[] = [];
}

/**
 * Checks the linearizability of a set in O(n log n). Histories that read the whole set go to `checkGrowOnlySet`, which
 * does not support removals.
 *
 * Otherwise, items may be added and removed repeatedly. The check sweeps through time and applies each change as late
 * as possible: when its call returns, or when a call that saw the change returns. Among pending calls, the first to
 * return takes effect first.
 *
 * Neither choice rules out a linearization. A postponed change can still be applied when a call needs it, and more
 * calls may have begun by then and can see it. Pending calls that make the same change are interchangeable, so using
 * the first to return leaves those that can wait longest. The method is our own.
 *
 *     client 0   |────────────────────── add x ──────────────────────|
 *     client 1      |─ contains x: true ─|  |─ contains x: false ─|
 *
 * When the first `contains` returns, the pending `add` has to take effect. The second one then needs a pending `remove`,
 * and there is none, so it is stale.
 */
export function checkSet(calls: CallTable, values: ValueNumbers): FastOutcome {
  if (calls.f.some((f, row) => f === FULL_READ && calls.hasReturned(row))) return checkGrowOnlySet(calls, values);
  const kinds = kindsOf(calls, values);
  if ('kind' in kinds) return kinds;
  const kindOf = (row: number): number => kinds[row]!;
  const numbers = new LocalNumbers(calls.length, values.count);
  const items: Item[] = [];
  const order: number[] = [];
  const isDone = new Uint8Array(calls.length);
  const itemOf = (row: number): Item => {
    const number = numbers.of(calls.argumentOf(row));
    return (items[number] ??= new Item());
  };
  const done = (row: number): void => {
    isDone[row] = 1;
    order.push(row);
  };
  /** Flips the item with the pending call that returns first among those that can. False if there is none. */
  const change = (item: Item): boolean => {
    const row = item.changes[item.isIn === 1 ? TAKES_OUT : PUTS_IN].pop();
    if (row === undefined) return false;
    done(row);
    item.isIn = 1 - item.isIn;
    // The waiting calls all observed the state that the item has just entered, so they can take effect now.
    item.waiting.forEach(done);
    item.waiting = [];
    return true;
  };
  const found = sweepEvents<FastOutcome>(
    calls,
    (row) => {
      const kind = kindOf(row);
      if (kind === NO_EFFECT) return undefined;
      const item = itemOf(row);
      if (kind === PUTS_IN || kind === TAKES_OUT) item.changes[kind].push(row, calls.endOf(row));
      else if ((kind === SAW_IN) === (item.isIn === 1)) done(row);
      else item.waiting.push(row);
      return undefined;
    },
    (row) => {
      const kind = kindOf(row);
      if (isDone[row] === 1 || kind === NO_EFFECT) return undefined;
      const item = itemOf(row);
      // The call must take effect now. One that observed the item is waiting for the other state, which takes one
      // change. One that changes the item is the first to return, so `change` picks it. It is blocked if the item is
      // already in the state that it leads to, and then an opposite change must come first.
      const isBlocked = (kind === PUTS_IN && item.isIn === 1) || (kind === TAKES_OUT && item.isIn === 0);
      if ((!isBlocked || change(item)) && change(item)) return undefined;
      return violation(kind >= SAW_OUT ? 'stale-read' : 'lost-update', [calls.argumentOf(row)], rowsOn(calls, row));
    },
  );
  return found ?? { kind: 'linearizable', order };
}

function rowsOn(calls: CallTable, row: number): readonly number[] {
  const rows: number[] = [];
  for (let other = 0; other < calls.length; other++)
    if (calls.argumentOf(other) === calls.argumentOf(row)) rows.push(other);
  return rows;
}

function kindsOf(calls: CallTable, values: ValueNumbers): Uint8Array | FastOutcome {
  const { length } = calls;
  const kinds = new Uint8Array(length);
  const yes = values.idOf(true);
  const no = values.idOf(false);
  const numbers = new LocalNumbers(length, values.count);
  const adders = new Int32Array(length).fill(NONE);
  const isSilent = (row: number): boolean =>
    calls.hasReturned(row) && calls.resultOf(row) !== yes && calls.resultOf(row) !== no;
  for (let row = 0; row < length; row++) {
    const f = calls.operationOf(row);
    const result = calls.resultOf(row);
    if (!calls.hasReturned(row) && (f === FULL_READ || f === CONTAINS || result === no)) kinds[row] = NO_EFFECT;
    else if (f === CONTAINS) {
      kinds[row] = result === yes ? SAW_IN : SAW_OUT;
      if (result !== yes && result !== no) return inapplicable('contains did not return a boolean');
    } else if (result === no) kinds[row] = f === ADD ? SAW_IN : SAW_OUT;
    else kinds[row] = f === ADD ? PUTS_IN : TAKES_OUT;
    if (f === REMOVE && isSilent(row)) return inapplicable('remove does not report whether it removed an item');
    if (f !== ADD) continue;
    // An `add` that doesn't report whether it changed the set is assumed to have inserted its item. That is only safe
    // if no other call adds the same item.
    const item = numbers.of(calls.argumentOf(row));
    const other = adders[item]!;
    adders[item] = row;
    if (other !== NONE && (isSilent(row) || isSilent(other)))
      return inapplicable(
        `${canonicalText(values.valueOf(calls.argumentOf(row)))} is added twice, and add does not report whether it changed the set`,
      );
  }
  return kinds;
}
