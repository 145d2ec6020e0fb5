import { expect, test } from 'vitest';
import { type Spec, workloads } from '../../src/api/index.ts';
import { hasOrder } from '../helpers/linearizability/brute-force.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { callsOf } from '../helpers/linearizability/validate-certificate.ts';
import { scaled } from '../helpers/scale.ts';

type Values = Readonly<Record<string, number>>;

const DEFINITION: Spec<Values> = {
  name: 'monotonic',
  operations: ['inc', 'read'],
  initial: {},
  step(highest, { f, result = {} }) {
    const fits = ([key, value]: [string, number]) => value >= (highest[key] ?? -Infinity) + (f === 'inc' ? 1 : 0);
    return Object.entries(result as Values).every(fits) ? [{ ...highest, ...(result as Values) }] : [];
  },
};

const subject: Subject<Values> = {
  initial: { x: 0, y: 0, z: 0 },
  request: (random) =>
    random.chance(40)
      ? { f: 'inc', argument: random.pick(['x', 'y', 'z']) }
      : { f: 'read', argument: random.pick([null, { x: null, y: null }, { y: null, z: null }, { x: null, z: null }]) },
  answer(state, { f, argument }) {
    if (f === 'read')
      return {
        state,
        result: Object.fromEntries(Object.entries(state).filter(([key]) => Object.hasOwn(argument ?? state, key))),
      };
    const result = { [String(argument)]: state[String(argument)]! + 1 };
    return { state: { ...state, ...result }, result };
  },
  wrong: (random, _, result) =>
    Object.fromEntries(Object.entries(result as Values).map(([key, value]) => [key, value - 1 + random.below(3)])),
};

test('the monotonic check agrees with brute force', () => {
  const kinds = new Set<string>();
  const { check } = workloads.monotonic().guarantees[0]!;
  for (let seed = 0; seed < scaled(20_000); seed++) {
    const history = randomHistory(subject, shapeOf(seed), seed);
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
