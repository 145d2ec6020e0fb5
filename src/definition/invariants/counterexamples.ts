// Finds the items for which a check fails by calling it with parts of its lists, so a plain `false` is enough.
import { partitionPoint } from '../../support/binary-search.ts';
import type { Source } from './invariant-context.ts';

/** A failure that takes more items of one list, such as a wrong sum, is not explained by listing them. */
const MAX_ITEMS = 4;

/** The positions of some items of lists, by the keys of their sources. */
export type Positions = ReadonlyMap<string, ReadonlySet<number>>;

/** Items of one list that suffice to make a check fail. */
export interface Counterexample {
  readonly source: Source;
  readonly positions: readonly number[];
}

/** Lists without which the check still fails are left whole: it searches them for something that is missing. */
export function findCounterexamples(
  sources: ReadonlyMap<string, Source>,
  resultWith: (only: Positions) => 'passed' | 'failed' | 'invalid',
): readonly Counterexample[] {
  const chosen = new Map<string, ReadonlySet<number>>();
  return [...sources].flatMap(([key, source]) => {
    const resultOf = (positions: readonly number[]): string => resultWith(new Map(chosen).set(key, new Set(positions)));
    if (source.items.length === 0 || resultOf([]) !== 'passed') return [];
    const positions = earliestFailing(source.items.length, (some) => resultOf(some) === 'failed');
    if (positions === undefined) return [];
    chosen.set(key, new Set(positions));
    return [{ source, positions }];
  });
}

/** The last item of the shortest failing prefix is needed. The others are found in the same way among those before it. */
function earliestFailing(
  length: number,
  fails: (positions: readonly number[]) => boolean,
): readonly number[] | undefined {
  const needed: number[] = [];
  for (let end = length; end > 0 && needed.length < MAX_ITEMS;) {
    end = partitionPoint(0, end - 1, (last) => !fails([...Array(last + 1).keys(), ...needed]));
    needed.unshift(end);
    if (fails(needed)) return needed;
  }
  return undefined;
}
