// Links the entries of a history by the ids and names in their values. A link is a guess, so no verdict may depend on it.
import { declarationsOf } from './declarations.ts';
import type { History, Invocation } from './history.ts';
import { isFields } from './text/values.ts';

/** A string or number within a value, with its field name (empty if it is not in an object). */
export interface Scalar {
  readonly field: string;
  readonly text: string;
}

const NUMBER = /^-?[\d.]+$/;
const ID_FIELD = /^$|(?:^|_|uu)ids?$|I[dD]s?$/;

/** All strings and numbers in a value. Numbers become strings, since drivers return large integers that way. */
export function scalarsOf(value: unknown, field = ''): readonly Scalar[] {
  if (Array.isArray(value)) return value.flatMap((item) => scalarsOf(item, field));
  if (isFields(value)) return Object.entries(value).flatMap(([name, item]) => scalarsOf(item, name));
  return typeof value === 'number' || (typeof value === 'string' && value !== '')
    ? [{ field, text: String(value) }]
    : [];
}

/** Whether a scalar's field name suggests that it is an id. */
export function isId({ field }: Scalar): boolean {
  return ID_FIELD.test(field);
}

/** An index of items by the scalars in their values. */
export class Mentions<Item> {
  readonly #byText: ReadonlyMap<string, readonly (Scalar & { readonly item: Item })[]>;

  constructor(items: readonly Item[], valueOf: (item: Item) => unknown) {
    const all = items.flatMap((item) => scalarsOf(valueOf(item)).map((scalar) => ({ ...scalar, item })));
    this.#byText = Map.groupBy(all, ({ text }) => text);
  }

  /** The items that mention a scalar, in order. Numbers often match by chance, so field names must match too. */
  of(scalar: Scalar): readonly Item[] {
    const equal = this.#byText.get(scalar.text) ?? [];
    const named = equal.filter(({ field }) => field === scalar.field);
    const fitting = NUMBER.test(scalar.text)
      ? equal.filter((one) => one.field === scalar.field || (isId(one) && (isId(scalar) || named.length === 0)))
      : equal;
    return [...new Set(fitting.map(({ item }) => item))];
  }
}

/** Indexes a history's writes by their inputs and results, in completion order. */
export function indexWrites(history: History): Mentions<Invocation> {
  const declarations = declarationsOf(history);
  const endOf = ({ invoke, completion = invoke }: Invocation): number => completion.index;
  const writes = history.invocations.filter(({ invoke }) => declarations?.[invoke.f]?.access !== 'read');
  return new Mentions(
    writes.sort((a, b) => endOf(a) - endOf(b)),
    ({ invoke, completion }) => [invoke.value, completion?.value],
  );
}
