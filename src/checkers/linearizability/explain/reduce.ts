import { type Oracle, STEPS_A_CALL } from './oracle.ts';
import { type Subhistory, valuesIn, withoutValues } from './subhistory.ts';

/** Removes pieces from a subhistory: values or rows, by number. */
type Removal = (subhistory: Subhistory, pieces: ReadonlySet<number>) => Subhistory;

/**
 * Shrinks a subhistory while keeping it non-linearizable. Removes individual values, and calls that the spec allows to
 * be omitted, such as reads. Unless the oracle's budget runs out, the result is minimal, in that no single value or
 * omittable call can be removed.
 * @param steps the budget for each linearizability check
 */
export function reduce(subhistory: Subhistory, oracle: Oracle, steps: number): Subhistory {
  const { omittable } = subhistory.model;
  let current = subhistory;
  for (;;) {
    const before = current.calls.length;
    current = shrink(current, removableValues(current), removeValues, oracle, steps);
    const rows = current.calls.filter(({ klass }) => omittable[klass] === true).map(({ row }) => row);
    current = shrink(current, rows, removeRows, oracle, steps);
    if (current.calls.length === before || current.calls.length === 0) return current;
  }
}

/** Delta debugging (Zeller and Hildebrandt, 2002): removes pieces, many at a time first. */
function shrink(
  subhistory: Subhistory,
  pieces: readonly number[],
  remove: Removal,
  oracle: Oracle,
  steps: number,
): Subhistory {
  let current = subhistory;
  let left = pieces;
  for (let size = left.length; size >= 1;) {
    let removed = false;
    for (let start = 0; start < left.length;) {
      if (oracle.stepsLeft <= 0) return current;
      const smaller = remove(current, new Set(left.slice(start, start + size)));
      // Charge only for the removed calls. The oracle charges for the rest.
      oracle.stepsLeft -= STEPS_A_CALL * (current.calls.length - smaller.calls.length);
      if (oracle.isNotLinearizable(smaller, steps)) {
        current = smaller;
        left = [...left.slice(0, start), ...left.slice(start + size)];
        removed = true;
      } else start += size;
    }
    if (size === 1 && !removed) return current;
    size = size === 1 ? 1 : size >>> 1;
  }
  return current;
}

function removeRows(subhistory: Subhistory, rows: ReadonlySet<number>): Subhistory {
  return { ...subhistory, calls: subhistory.calls.filter(({ row }) => !rows.has(row)) };
}

function removeValues(subhistory: Subhistory, values: ReadonlySet<number>): Subhistory {
  return withoutValues(subhistory, (value) => values.has(value));
}

/** The numbers of the values that can be removed from a subhistory. */
function removableValues(subhistory: Subhistory): readonly number[] {
  const { model, roots, overwrite, begin } = subhistory;
  const { separate } = model;
  if (separate === undefined) return [];
  if (!separate.fromAnyState && (roots.length !== 1 || roots[0]!.state !== model.initial)) return [];
  // Keep the overwrite that the subhistory starts with, because it justifies ignoring all earlier calls. It is no
  // longer needed if a window's starting configurations already account for it.
  const kept = overwrite === undefined || begin >= overwrite.ret ? [] : model.valuesOf(overwrite.klass);
  return valuesIn(subhistory).filter((value) => !kept.includes(value));
}
