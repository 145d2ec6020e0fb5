import { expect, test } from 'vitest';
import { ValueNumbers } from '../../../../../src/checkers/linearizability/call-table.ts';
import { MemoizedModel } from '../../../../../src/checkers/linearizability/search/memoized-model.ts';
import type { Spec } from '../../../../../src/checkers/linearizability/spec.ts';
import { specOf } from '../../../../../src/checkers/linearizability/specs/catalogue.ts';

test('later classes do not change the results of earlier ones', () => {
  const model = new MemoizedModel(specOf('register'), new ValueNumbers([]));
  const classes: number[] = [];
  for (let value = 0; value < 200; value++) {
    classes.push(model.classOf({ f: 'write', argument: value, result: value, known: true }));
    for (const state of [model.initial, model.step(model.initial, classes[0]!)]) {
      const next = classes.map((klass) => model.stateOf(model.step(state, klass)));
      expect(next).toEqual(classes.map((_, written) => written));
    }
  }
});

test('a spec runs once for each pair of a state and a class, however many there are; each takes memory', () => {
  const STATES = 40_000;
  let runs = 0;
  const counted: Spec<number> = {
    name: 'counted',
    operations: ['add'],
    initial: 0,
    key: (sum) => sum,
    step: (sum) => (runs++, [sum + 1]),
  };
  const model = new MemoizedModel(counted, new ValueNumbers([]));
  const walk = (name: string): unknown => {
    const klass = model.classOf({ f: 'add', argument: name, result: name, known: true });
    let state = model.initial;
    for (let i = 0; i < STATES; i++) state = model.step(state, klass);
    return model.stateOf(state);
  };
  expect(walk('one')).toBe(STATES);
  expect(walk('one')).toBe(STATES);
  expect(runs).toBe(STATES);
  const { bytes } = model;
  // No state is new.
  expect(walk('another')).toBe(STATES);
  expect(runs).toBe(2 * STATES);
  expect(model.bytes).toBeGreaterThan(bytes);
});

test('several next states are stored as a list, which counts as memory', () => {
  const choosing: Spec<number> = {
    name: 'choosing',
    operations: ['draw', 'pick', 'lose'],
    initial: 0,
    step: (_, { f }) => (f === 'lose' ? [] : [1, 2, 1]),
  };
  const model = new MemoizedModel(choosing, new ValueNumbers([]));
  const nextOf = (f: string): readonly unknown[] => {
    const klass = model.classOf({ f, argument: null, result: null, known: true });
    return model.nextOf(model.step(model.initial, klass)).map((state) => model.stateOf(state));
  };
  expect(nextOf('lose')).toEqual([]);
  expect(nextOf('draw')).toEqual([1, 2]);
  const { bytes } = model;
  // No state is new.
  expect(nextOf('pick')).toEqual([1, 2]);
  expect(model.bytes).toBeGreaterThan(bytes);
});
