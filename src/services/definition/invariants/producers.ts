import { isInvocation } from '../../../checkers/core/findings.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { indexWrites, isId, Mentions, type Scalar, scalarsOf } from '../../../history/mentions.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import type { Counterexample } from './counterexamples.ts';
import type { Source } from './invariant-context.ts';

/** A value that appears in more entries than this is too common to identify any of them. */
const MAX_RELATED = 6;

/** The entries that share an id or a name with the values for which a check fails. */
export interface Producers {
  readonly operations: readonly Invocation[];
  readonly effects: readonly Operation[];
  /** The shared values. */
  readonly links: readonly Scalar[];
}

/**
 * Finds the writes that produced the counterexamples' items or, if there are none, the asserted values.
 *
 * @param sources everything that the check read
 * @param fields the names of the fields that it read
 */
export function findProducers(
  history: History,
  sources: readonly Source[],
  counterexamples: readonly Counterexample[],
  fields: readonly string[],
  asserted: readonly Scalar[],
): Producers {
  const writes = indexWrites(history);
  const operations = new Set<Invocation>();
  const links: Scalar[] = [];
  const cited = new Set(
    counterexamples.flatMap(({ source, positions }) =>
      isListOfEntries(source) ? positions.map((at) => source.entries[at]) : [],
    ),
  );
  for (const { source, positions } of counterexamples) {
    const values = valuesOf(source);
    const peers = new Mentions([...values.keys()], (position) => values[position]);
    const linked = positions.flatMap((position) => {
      const link = identify(values[position], fields, peers, writes);
      return link === undefined ? [] : [{ position, link, all: writes.of(link) }];
    });
    // Match the items with the fewest candidate writes first, so that other items don't take their writes.
    for (const { position, link, all } of linked.sort((a, b) => a.all.length - b.all.length)) {
      links.push(link);
      const entry = isListOfEntries(source) ? source.entries[position] : undefined;
      // A stored item comes from the first write with its id, and an effect from the last one before it.
      const likely =
        entry === undefined
          ? all
          : isInvocation(entry)
            ? []
            : all.filter(({ invoke }) => invoke.index < entry.index).reverse();
      const [producer] = likely.filter((one) => !operations.has(one));
      // When several items conflict, the writes that created them explain the conflict. A single bad item may have been
      // corrupted by any later write, so cite those writes too.
      for (const one of [...(producer ? [producer] : []), ...(positions.length === 1 ? ifFew(all) : [])])
        operations.add(one);
    }
  }
  if (counterexamples.length === 0) {
    links.push(...asserted.filter((scalar) => ifFew(writes.of(scalar)).length > 0).slice(0, 1));
    for (const one of links.flatMap((link) => writes.of(link))) operations.add(one);
  }
  const read = sources.flatMap(({ kind, entries }) => (kind === 'effects' ? (entries as readonly Operation[]) : []));
  const effects = new Mentions(read, ({ value }) => value);
  return {
    operations: [...operations].filter((one) => !cited.has(one)).sort((a, b) => a.invoke.index - b.invoke.index),
    effects: ifFew([...new Set(links.flatMap((link) => effects.of(link)))].filter((one) => !cited.has(one))),
    links,
  };
}

function isListOfEntries({ kind }: Source): boolean {
  return kind !== 'final' && kind !== 'rows';
}

function valuesOf(source: Source): readonly unknown[] {
  if (!isListOfEntries(source)) return source.items;
  return source.entries.map((entry) =>
    isInvocation(entry) ? [entry.invoke.value, entry.completion?.value] : entry.value,
  );
}

/**
 * Picks the scalar in `value`, such as an id, that best distinguishes it from the rest of its list. Only scalars that
 * also appear in a write qualify.
 */
function identify(
  value: unknown,
  fields: readonly string[],
  peers: Mentions<number>,
  writes: Mentions<Invocation>,
): Scalar | undefined {
  const rank = (scalar: Scalar): number =>
    [isId(scalar), fields.includes(scalar.field), Number.isNaN(Number(scalar.text)), true].indexOf(true);
  const [best] = scalarsOf(value)
    .filter((scalar) => writes.of(scalar).length > 0)
    .map((scalar) => ({ scalar, cost: peers.of(scalar).length + rank(scalar) }))
    .sort((a, b) => a.cost - b.cost);
  return best?.scalar;
}

function ifFew<T>(items: readonly T[]): readonly T[] {
  return items.length <= MAX_RELATED ? items : [];
}
