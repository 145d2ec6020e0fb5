// Some operations are other ways to write those that the comparisons with brute force generate.
import { expect, test } from 'vitest';
import { History } from '../../src/history/history.ts';
import { workloadNamed } from '../../src/workloads/catalogue/catalogue.ts';
import { expectEveryOperation, operationsOf } from '../helpers/declared-operations.ts';
import { shapeOf } from '../helpers/linearizability/compare-with-brute-force.ts';
import { randomHistory, type Subject } from '../helpers/linearizability/random-history.ts';
import { scaled } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';

type Rewrite = (f: string, value: unknown) => { f: string; value: unknown };

/** Expects the same verdicts for random histories, and for the same histories with each operation in its long form. */
function expectSameVerdicts(
  name: string,
  options: object,
  subject: Subject,
  rewrite: Rewrite,
  record = (entry) => entry,
): History[] {
  const { guarantees } = workloadNamed(name, options);
  const verdictsOn = (history: History) => guarantees.map(({ check }) => check(history).verdict === 'violated');
  const [histories, verdicts] = [[], new Set()];
  for (const seed of seeds(scaled(3_000))) {
    const { operations } = randomHistory(subject, shapeOf(seed), seed);
    const history = new History(operations.map(record));
    const long = new History(operations.map((entry) => record({ ...entry, ...rewrite(entry.f, entry.value) })));
    expect(verdictsOn(history), `seed ${seed}`).toEqual(verdictsOn(long));
    histories.push(history);
    verdicts.add(verdictsOn(long).includes(true));
  }
  expect(verdicts.size).toBe(2);
  return histories;
}

const STEPS = {
  read: ([key, value]) => [['r', key, value]],
  get: ([key, values]) => [['r', key, values?.[0] ?? null]],
  write: ([key, value]) => [['w', key, value]],
  put: ([key, value]) => [['w', key, value]],
  cas: ([key, [old, value]]) => [['cas', key, old, value]],
  inc: ([key, amount]) => [['inc', key, amount]],
  delete: ([key]) => [['delete', key]],
  txn: (steps) => steps,
};

/** @param keyOf the key that a request writes */
function store(names: readonly string[], keyOf = (unique: number) => ['x', 'y'][unique % 2]): Subject<object> {
  return {
    initial: {},
    request(random, unique) {
      const [f, key, other, value] = [random.pick(names), keyOf(unique), keyOf(random.below(3)), 100 * (unique + 1)];
      const pairs = {
        read: [other, null],
        get: [other, null],
        write: [key, value],
        put: [key, value],
        inc: [key, 1],
        delete: [key, null],
      };
      const reads = [0, 1].map((i) => ['r', keyOf(i), null]);
      const txn = random.chance(60) ? reads : [['w', key, value]];
      return { f, argument: { ...pairs, cas: [key, [value - 200 > 0 ? value - 200 : null, value]], txn }[f] };
    },
    answer(state, { f, argument }) {
      const next = { ...state };
      const steps = STEPS[f](argument).map(([step, key, first, second]) => {
        const found = next[key] ?? null;
        next[key] = { r: found, w: first, cas: second, inc: found + first, delete: null }[step];
        return [step, key, step === 'r' ? found : first];
      });
      const [[, key, found]] = steps;
      if (f === 'cas' && (state[key] ?? null) !== found) return { state, result: argument, failed: true };
      return {
        state: next,
        result: { txn: steps, read: [key, found], get: [key, found === null ? [] : [found]] }[f] ?? argument,
      };
    },
    wrong: (random, { f, argument }, result) => {
      const value = random.pick([null, 100, 200, 300]);
      if (f === 'txn')
        return result.map(([step, key, found]) => [step, key, step === 'r' && random.chance(50) ? value : found]);
      return { read: [argument[0], value], get: [argument[0], value === null ? [] : [value]] }[f] ?? result;
    },
  };
}

const asTransaction: Rewrite = (f, value) => ({ f: 'txn', value: STEPS[f](value) });

test.each(['strict-serializable', 'snapshot-isolation', 'read-committed'])(
  'single operations are transactions at %s',
  (isolation) => {
    const withoutCas: Rewrite = (f, [key, pair]) => ({
      f: 'txn',
      value: [
        ['r', key, pair[0]],
        ['w', key, pair[1]],
      ],
    });
    const rewrites = {
      'key-value': asTransaction,
      'rw-register': (f, value) => (f === 'cas' ? withoutCas : asTransaction)(f, value),
    };
    for (const [name, rewrite] of Object.entries(rewrites))
      expectEveryOperation(name, expectSameVerdicts(name, { isolation }, store(operationsOf(name)), rewrite));
  },
);

test('single operations are transactions in long-fork', () => {
  const subject = store(operationsOf('long-fork'), (unique) => `k${unique}`);
  expectEveryOperation('long-fork', expectSameVerdicts('long-fork', {}, subject, asTransaction));
});

test('get is read in convergence', () => {
  const subject = store([...operationsOf('convergence'), 'cas', 'delete']);
  const rewrite: Rewrite = (f, value) => ({
    f: f === 'get' ? 'read' : f,
    value: f === 'get' ? STEPS.get(value)[0].slice(1) : value,
  });
  const record = ({ f, value: [key, value], ...entry }) => ({
    ...entry,
    f,
    key,
    value: f === 'get' ? (value?.[0] ?? null) : value,
    ...(['read', 'get'].includes(f) && { 'final?': true }),
  });
  const histories = expectSameVerdicts('convergence', { conflicts: 'last-writer-wins' }, subject, rewrite, record);
  expectEveryOperation('convergence', histories);
});

test('read is balances in bank', () => {
  const names = operationsOf('bank');
  const subject: Subject<{ a: number; b: number }> = {
    initial: { a: 50, b: 50 },
    request(random) {
      const f = random.pick(names);
      return {
        f,
        argument: { transfer: { from: 'a', to: 'b', amount: 1 + random.below(3) }, read: null, balances: null }[f],
      };
    },
    answer: (state, { f, argument }) =>
      f === 'transfer'
        ? { state: { a: state.a - argument.amount, b: state.b + argument.amount }, result: argument }
        : { state, result: state },
    wrong: (random, { f }, result) => (f === 'transfer' ? result : { a: result.a + 1, b: result.b - random.below(2) }),
  };
  const rewrite: Rewrite = (f, value) => ({ f: f === 'read' ? 'balances' : f, value });
  expectEveryOperation('bank', expectSameVerdicts('bank', {}, subject, rewrite));
});
