import { expect, test } from 'vitest';
import { type Spec, workloads } from '../../src/api/index.ts';
import { operationsOf } from '../helpers/declared-operations.ts';
import { hasOrder } from '../helpers/linearizability/brute-force.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { callsOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';

type Values = Readonly<Record<string, number>>;

const DEFINITION: Spec<Values> = {
  name: 'monotonic',
  operations: operationsOf('monotonic'),
  initial: {},
  step(highest, { f, result = {} }) {
    const values = typeof result === 'number' ? { single: result } : (result as Values);
    const fits = ([key, value]: [string, number]) => value >= (highest[key] ?? -Infinity) + (f === 'read' ? 0 : 1);
    return Object.entries(values).every(fits) ? [{ ...highest, ...values }] : [];
  },
};

const ARGUMENTS = {
  inc: ['x', 'y', 'z'],
  read: [null, { x: null, y: null }, { y: null, z: null }, { x: null, z: null }],
};

const keyed: Subject<Values> = {
  initial: { x: 0, y: 0, z: 0 },
  request(random) {
    const f = random.pick(['read', ...DEFINITION.operations.filter((name) => name !== 'generate')]);
    return { f, argument: random.pick(ARGUMENTS[f]) };
  },
  answer(state, { f, argument }) {
    if (f === 'read')
      return {
        state,
        result: Object.fromEntries(Object.entries(state).filter(([key]) => Object.hasOwn(argument ?? state, key))),
      };
    const key = String(argument);
    const result = { [key]: state[key]! + 1 };
    return { state: { ...state, ...result }, result };
  },
  wrong: (random, _, result) =>
    Object.fromEntries(Object.entries(result as Values).map(([key, value]) => [key, value - 1 + random.below(3)])),
};

const single: Subject<number> = {
  initial: 0,
  request: (random) => ({ f: random.pick(DEFINITION.operations.filter((name) => name !== 'inc')), argument: null }),
  answer: (last, { f }) => (f === 'read' ? { state: last, result: last } : { state: last + 1, result: last + 1 }),
  wrong: (random, _, result) => Number(result) - 1 + random.below(3),
};

test('the monotonic check agrees with brute force', () => {
  const kinds = new Set<string>();
  const { check } = workloads.monotonic().guarantees[0]!;
  for (let seed = 0; seed < scaled(20_000); seed++) {
    const history = randomHistory(seed % 4 === 0 ? single : keyed, shapeOf(seed), seed);
    const verdict = check(history);
    const calls = callsOf(history);
    expect(verdict.verdict !== 'violated', `seed ${seed}`).toBe(hasOrder(DEFINITION, [{ state: {}, left: calls }]));
    for (const { kind, operations } of verdict.verdict === 'violated' ? verdict.anomalies : []) {
      kinds.add(kind);
      const cited = calls.filter(({ call }) => operations.includes(call));
      expect(hasOrder(DEFINITION, [{ state: {}, left: cited }]), `the witness of seed ${seed}`).toBe(false);
    }
  }
  expect(kinds).toEqual(new Set(['non-monotonic', 'duplicate-value', 'monotonic-cycle']));
});
