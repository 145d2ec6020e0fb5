import { canonicalText, sameValue } from '../../../history/canonical.ts';
import { type CallShape, listOf } from '../../core/operations/signatures.ts';
import { fromEmpty } from '../fast/fast-checker.ts';
import { checkSet } from '../fast/set.ts';
import { type Call, type Spec } from '../spec.ts';
import { replaySet } from './replays.ts';

type Items = readonly unknown[];

const readOnly: readonly string[] = ['contains', 'read'];

/**
 * `add` and `remove` must return a boolean. A count, as Redis returns, couldn't be told apart from an echoed argument.
 */
const CHANGE: CallShape = {
  result: { expected: 'true or false for whether the set changed, not a count', fits: () => true },
  repeats: (argument, result) =>
    (typeof result !== 'number' && typeof result !== 'bigint') || sameValue(argument, result),
};

/**
 * A set. `add item` and `remove item` may return whether they changed it, `contains item`
 * returns whether the item is in the set, `read` returns all items in any order.
 */
export const setSpec: Spec<Items> = {
  name: 'set',
  operations: ['add', 'remove', 'contains', 'read'],
  readOnly,
  takesNothing: ['read'],
  changesNothing: ({ f, result, known }) => known && result === false && (f === 'add' || f === 'remove'),
  minCallsToFail: ({ f, result }) => (readOnly.includes(f) || typeof result === 'boolean' ? 1 : Infinity),
  initial: [],
  shapes: {
    add: CHANGE,
    remove: CHANGE,
    contains: { result: { expected: 'true or false', fits: (value) => typeof value === 'boolean' } },
    read: { result: listOf('a list of items') },
  },
  initialStates: {
    expected: 'a list of items',
    from: (given) => (Array.isArray(given) ? [...(given as Items)].sort(byText) : undefined),
  },
  values: {
    fromAnyState: false,
    initialValues: (initial) => initial as Items,
    of: ({ f, argument, result, known }: Call) => (f !== 'read' ? [argument] : known ? (result as Items) : []),
    without: (call: Call, item: unknown) =>
      call.f === 'read'
        ? { ...call, result: (call.result as Items).filter((other) => !sameValue(other, item)) }
        : undefined,
  },
  fast: fromEmpty(checkSet),
  replay: replaySet,
  step(state: Items, { f, argument, result, known }: Call): readonly Items[] {
    if (f === 'read') return !known || sameItems(state, result as Items) ? [state] : [];
    const isIn = state.some((item) => sameValue(item, argument));
    if (f === 'contains') return !known || result === isIn ? [state] : [];
    const isChange = isIn === (f === 'remove');
    if (typeof result === 'boolean' && result !== isChange) return [];
    if (!isChange) return [state];
    return [f === 'add' ? [...state, argument].sort(byText) : state.filter((item) => !sameValue(item, argument))];
  },
};

function sameItems(state: Items, read: Items): boolean {
  return sameValue(state, [...read].sort(byText));
}

function byText(a: unknown, b: unknown): number {
  return canonicalText(a) < canonicalText(b) ? -1 : 1;
}
