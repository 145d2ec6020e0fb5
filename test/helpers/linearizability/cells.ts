import type { Call, Spec } from '../../../src/checkers/linearizability/spec.ts';
import type { Subject } from './random-history.ts';
import type { Random } from './random.ts';

export type Cells = Readonly<Record<number, number>>;
export type CellArgument = readonly [cell: number, other: number, value: number];

/**
 * Numbered cells, which begin as 0. `get` returns a cell, `put` sets it, and `copy` gives its value to the other cell.
 * `spill` sets the other cell only if the first one has a certain value, so the cells that it touches depend on the state.
 */
export const CELLS: Spec<Cells> = {
  name: 'cells',
  operations: ['get', 'put', 'copy', 'spill'],
  readOnly: ['get'],
  initial: {},
  footprint: ({ f, argument }) => (argument as CellArgument).slice(0, f === 'get' || f === 'put' ? 1 : 2),
  step(cells, { f, argument, result, known }: Call) {
    const [cell, other, value] = argument as CellArgument;
    const held = cells[cell] ?? 0;
    if (f === 'get') return !known || held === result ? [cells] : [];
    if (f === 'spill') return [held === value ? { ...cells, [other]: value + 1 } : cells];
    return f === 'put' ? [{ ...cells, [cell]: value }] : [{ ...cells, [other]: held }];
  },
};

export function cellSubject(argumentOf: (random: Random, unique: number) => CellArgument): Subject<Cells> {
  return {
    initial: {},
    request: (random, unique) => ({
      f: random.pick(['get', 'get', 'get', 'put', 'put', 'copy', 'spill']),
      argument: argumentOf(random, unique),
    }),
    answer(cells, { f, argument }) {
      const [cell, other, value] = argument as CellArgument;
      const state = { ...cells };
      if (f === 'put') state[cell] = value;
      if (f === 'copy') state[other] = cells[cell] ?? 0;
      if (f === 'spill' && (cells[cell] ?? 0) === value) state[other] = value + 1;
      return { state, result: f === 'get' ? (cells[cell] ?? 0) : null };
    },
    wrong: (random, { f }, result) => (f === 'get' ? random.below(3) : result),
  };
}
