// Links the entries of a history by the ids and names in their values. A link is a guess, so no verdict may depend on it.
import { groupBy } from '../support/group-by.ts';
import { declarationsOf } from './declarations.ts';
import type { History, Invocation } from './history.ts';
import { isFields } from './text/values.ts';

/** A text or a number in a value, with the name of its field; that is empty outside of objects. */
export interface Scalar {
  readonly field: string;
  readonly text: string;
}

const NUMBER = /^-?[\d.]+$/;
const ID_FIELD = /^$|(?:^|_|uu)ids?$|I[dD]s?$/;

/** The texts and numbers in a value, at any depth. Numbers become texts, since drivers return large integers that way. */
export function scalarsOf(value: unknown, field = ''): readonly Scalar[] {
  if (Array.isArray(value)) return value.flatMap((item) => scalarsOf(item, field));
  if (isFields(value)) return Object.entries(value).flatMap(([name, item]) => scalarsOf(item, name));
  return typeof value === 'number' || (typeof value === 'string' && value !== '')
    ? [{ field, text: String(value) }]
    : [];
}

/** Whether the name of its field suggests that a scalar identifies something. */
export function isId({ field }: Scalar): boolean {
  return ID_FIELD.test(field);
}

/** An index of items by the scalars in their values. */
export class Mentions<Item> {
  readonly #byText: ReadonlyMap<string, readonly (Scalar & { readonly item: Item })[]>;

  constructor(items: readonly Item[], valueOf: (item: Item) => unknown) {
    const all = items.flatMap((item) => scalarsOf(valueOf(item)).map((scalar) => ({ ...scalar, item })));
    this.#byText = groupBy(all, ({ text }) => text);
  }

  /** The items with a scalar, in their order. Numbers are often equal by chance, so their fields must fit too. */
  of(scalar: Scalar): readonly Item[] {
    const equal = this.#byText.get(scalar.text) ?? [];
    const named = equal.filter(({ field }) => field === scalar.field);
    const fitting = NUMBER.test(scalar.text)
      ? equal.filter((one) => one.field === scalar.field || (isId(one) && (isId(scalar) || named.length === 0)))
      : equal;
    return [...new Set(fitting.map(({ item }) => item))];
  }
}

/** The writes of a history by their inputs and results, in the order in which they ended. */
export function indexWrites(history: History): Mentions<Invocation> {
  const declarations = declarationsOf(history);
  const endOf = ({ invoke, completion = invoke }: Invocation): number => completion.index;
  const writes = history.invocations.filter(({ invoke }) => declarations?.[invoke.f]?.access !== 'read');
  return new Mentions(
    writes.sort((a, b) => endOf(a) - endOf(b)),
    ({ invoke, completion }) => [invoke.value, completion?.value],
  );
}
