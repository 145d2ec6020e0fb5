import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isFields } from '../../history/text/values.ts';

/**
 * Selects part of a value: the name of a field, or a function. Annotate the function's first parameter with your own
 * type; the second is the history entry that the value is from.
 */
export type Accessor = string | ((value: never, entry: Operation) => unknown);

/**
 * Applies an accessor; without one, returns the value.
 *
 * @param option the option that the accessor is from, for the error
 * @throws HistoryError if it selects nothing: a misspelled field must not make all requests look alike
 */
export function access(accessor: Accessor | undefined, value: unknown, entry: Operation, option: string): unknown {
  if (accessor === undefined) return value ?? null;
  const field = typeof accessor === 'string' ? accessor : undefined;
  const selected =
    typeof accessor === 'string' ? (isFields(value) ? value[accessor] : undefined) : accessor(value as never, entry);
  if (selected !== undefined) return selected;
  const problem = field === undefined ? 'returned undefined for' : `is "${field}", which is not a field of`;
  throw new HistoryError(`${option} ${problem} ${show(value)} in "${entry.f}"`, {
    operation: entry.index,
    field: 'value',
  });
}
