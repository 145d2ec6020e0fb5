import { expect, test } from 'vitest';
import { checkLinearizability } from '../../src/checkers/linearizability/check-linearizability.ts';
import type { Call, Spec } from '../../src/checkers/linearizability/spec.ts';
import { specOf } from '../../src/checkers/linearizability/specs/catalogue.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory } from '../helpers/linearizability/random-history.ts';
import { subjects } from '../helpers/linearizability/subjects.ts';
import { callsOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';

function stepAllows(spec: Spec, order: readonly Call[]): boolean {
  const after = (states: readonly unknown[], call: Call) => states.flatMap((state) => spec.step(state, call));
  return order.reduce(after, [spec.initial]).length > 0;
}

// The comparison with brute force shows the converse: that correct orders are accepted.
test.each(subjects.filter(({ spec }) => specOf(spec).fast !== undefined))(
  'a wrong order from the polynomial checker is never a pass: $name',
  ({ spec: name, subject }) => {
    const spec: Spec = { ...specOf(name), fast: ({ f }) => ({ kind: 'linearizable', order: [...f.keys()] }) };
    let wrong = 0;
    for (let seed = 0; seed < scaled(2_000); seed++) {
      const history = randomHistory(subject, shapeOf(seed), seed);
      if (stepAllows(spec, callsOf(history))) continue;
      wrong++;
      expect(() => checkLinearizability(history, { spec, trustHints: true }), `seed ${seed}`).toThrow('step rejects');
    }
    expect(wrong).toBeGreaterThan(0);
  },
);

test.each([
  ['fifo-queue', 'enqueue'],
  ['priority-queue', 'insert'],
  ['bag', 'add'],
] as const)('the replay of a %s accepts only the right size', (name, f) => {
  const insert: Call = { f, argument: 7, result: null, known: true };
  const sizes = [0, 1, 2].map((result): Call => ({ f: 'size', argument: null, result, known: true }));
  const order = [insert, ...sizes];
  expect(order.map(specOf(name).replay!(order))).toEqual([true, false, true, false]);
});
