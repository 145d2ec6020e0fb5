import type { History, Invocation } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';

/** A client operation or a single history entry that an anomaly cites. */
export interface Cited {
  /** Its name in pictures and tables of the page: `A`, `B` … */
  readonly letter: string;
  /** The invocation or the single entry. */
  readonly first: Operation;
  readonly invocation: Invocation | undefined;
  readonly fromNanos: number;
  /** Its end. For an unknown outcome, the time when the client gave up, or the end of the history. */
  readonly toNanos: number;
}

/** Maps the indices that a checker cites to rows of the page, since a client operation has two entries but one row. */
export class Citations {
  /** Sorted by position in the history. */
  readonly cited: readonly Cited[];
  readonly #byFirst = new Map<number, Cited>();
  readonly #history: History;

  constructor(history: History, indices: readonly number[]) {
    this.#history = history;
    const firsts = new Set(indices.map((index) => this.firstIndexOf(index)));
    const invocations = new Map<Operation, Invocation>();
    for (const invocation of history.invocations)
      if (firsts.has(invocation.invoke.index)) invocations.set(invocation.invoke, invocation);
    const lastNanos = history.operations.at(-1)?.time ?? 0;
    this.cited = history.operations
      .filter((op) => firsts.has(op.index))
      .map((first, i) => citedAs(letterOf(i), first, invocations.get(first), lastNanos));
    for (const cited of this.cited) this.#byFirst.set(cited.first.index, cited);
  }

  /** Index of the first entry in the row that contains the entry `index`; undefined if there is no such entry. */
  firstIndexOf(index: number): number | undefined {
    const { operations, pairs } = this.#history;
    // In capcheck's histories, an entry's index equals its position. An excerpt of an external history may have gaps.
    const position = operations[index]?.index === index ? index : operations.findIndex((op) => op.index === index);
    const op = operations[position];
    const counterpart = operations[pairs[position] ?? -1];
    return op !== undefined && op.type !== 'invoke' && counterpart !== undefined ? counterpart.index : op?.index;
  }

  /** The citation of an entry; undefined if the anomaly doesn't cite it. */
  of(first: Operation): Cited | undefined {
    return this.#byFirst.get(first.index);
  }
}

function citedAs(letter: string, first: Operation, invocation: Invocation | undefined, lastNanos: number): Cited {
  const end = invocation === undefined ? first.time : (invocation.completion?.time ?? lastNanos);
  return { letter, first, invocation, fromNanos: first.time, toNanos: end };
}

/** The names `A` … `Z`, then `A2` … `Z2`, and so on. */
function letterOf(i: number): string {
  const letter = String.fromCharCode(65 + (i % 26));
  return i < 26 ? letter : `${letter}${Math.floor(i / 26) + 1}`;
}
