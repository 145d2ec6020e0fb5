import { expect, test } from 'vitest';
import { checkLinearizability, type Spec } from '../../src/api/index.ts';
import { hasOrder } from '../helpers/linearizability/brute-force.ts';
import { type CellArgument, CELLS, type Cells, cellSubject } from '../helpers/linearizability/cells.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { Random } from '../helpers/linearizability/random.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { callsOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

const HISTORIES = scaled(10_000);

const IN_MAP: Spec<ReadonlyMap<number, number>> = {
  name: 'cells',
  operations: CELLS.operations,
  initial: new Map(),
  step(cells, { f, argument, result, known }) {
    const [cell, other, value] = argument as CellArgument;
    const held = cells.get(cell) ?? 0;
    if (f === 'get') return !known || held === result ? [cells] : [];
    if (f === 'spill') return [held === value ? new Map(cells).set(other, value + 1) : cells];
    return [f === 'put' ? new Map(cells).set(cell, value) : new Map(cells).set(other, held)];
  },
};

const IN_VARIABLE: Spec<Cells> = {
  ...CELLS,
  step(cells, { f, argument, result, known }) {
    const [cell, other, value] = argument as CellArgument;
    const held = Object.hasOwn(cells, cell) ? cells[cell]! : 0;
    if (f === 'get') return !known || held === result ? [cells] : [];
    const next = { ...cells };
    if (f === 'put') next[cell] = value;
    else if (f === 'copy') next[other] = held;
    else if (held === value) next[other] = value + 1;
    return [next];
  },
};

/** It looks up keys in a copy of the state, where that can't be observed. */
const IN_COPY: Spec<Cells> = { ...CELLS, step: (cells, call) => CELLS.step({ ...cells }, call) };

/** A footprint that leaves out the cell that is read or the one that is written, for some operations or for all. */
function randomFootprint(random: Random): NonNullable<Spec['footprint']> {
  const wrong = random.pick([[], ['copy'], ['spill'], ['spill'], CELLS.operations]);
  const kept = random.below(2);
  return (call) => (wrong.includes(call.f) ? [(call.argument as CellArgument)[kept]] : CELLS.footprint!(call));
}

test.each<readonly [string, Spec]>([
  ['a plain object', CELLS],
  ['a Map', IN_MAP],
  ['a copy that is only written to', IN_VARIABLE],
  ['a copy', IN_COPY],
])('true and false footprints give the verdict of brute force: %s', (_, plain) => {
  const subject = cellSubject((random) => [random.below(3), random.below(3), random.below(2)]);
  let misleading = 0;
  for (const seed of seeds(HISTORIES, 0)) {
    const random = new Random(~seed);
    const history = randomHistory(subject, { ...shapeOf(seed), operations: 8 }, seed);
    const spec = { ...plain, footprint: randomFootprint(random), readOnly: random.pick([[], ['get']]) };
    const isValid = hasOrder(CELLS, [{ state: CELLS.initial, left: callsOf(history) }]);
    const { verdict } = checkLinearizability(history, { spec, explain: random.chance(50) });
    expect(isValid ? ['holds', 'vacuous'] : ['violated'], `seed ${seed}`).toContain(verdict);
    const trusted = checkLinearizability(history, { spec, explain: false, trustHints: true });
    if (isValid && trusted.verdict === 'violated') misleading++;
  }
  expect(misleading).toBeGreaterThan(HISTORIES / 100);
});
