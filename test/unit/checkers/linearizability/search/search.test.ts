import { describe, expect, test } from 'vitest';
import { generate, registers } from '../../../../../bench/linearizability/histories.ts';
import { checkLinearizability } from '../../../../../src/checkers/linearizability/check-linearizability.ts';
import { problemOf, type Subhistory } from '../../../../../src/checkers/linearizability/explain/subhistory.ts';
import { LinearizationSearch } from '../../../../../src/checkers/linearizability/search/search.ts';
import type { Spec } from '../../../../../src/checkers/linearizability/spec.ts';
import type { SpecName } from '../../../../../src/checkers/linearizability/specs/catalogue.ts';
import { columnsOf } from '../../../../../src/history/columns.ts';
import { historyOf } from '../../../../helpers/linearizability/history-of.ts';
import { subhistoryOfHistory } from '../../../../helpers/linearizability/subhistory-of-history.ts';

describe('more pending calls than bits in a word', () => {
  const clients = Array.from({ length: 40 }, (_, client) => client);

  /** All clients call at once; before any of them returns, another client reads. */
  function verdictOf(spec: SpecName, call: (client: number) => string, reads: readonly number[]): string {
    const history = historyOf(
      ...clients.map((client) => `${client} invoke ${call(client)}`),
      ...reads.flatMap((value) => ['99 invoke read', `99 ok read ${value}`]),
      ...clients.map((client) => `${client} ok ${call(client)}`),
    );
    return checkLinearizability(history, { spec, initial: 0, generic: true }).verdict;
  }

  test('each write takes effect once', () => {
    const write = (client: number): string => `write ${client + 1}`;
    expect(verdictOf('register', write, [40, 8, 1])).toBe('holds');
    expect(verdictOf('register', write, [40, 8, 40])).toBe('violated');
    expect(verdictOf('register', write, [8, 40, 8])).toBe('violated');
  });

  test('compare-and-sets follow one another', () => {
    const step = (client: number): string => `cas [${client},${client + 1}]`;
    expect(verdictOf('cas-register', step, [0, 8, 33, 40])).toBe('holds');
    expect(verdictOf('cas-register', step, [0, 33, 8])).toBe('violated');
  });
});

test.each([3, 4])('a breadth-first search that drops old entries still reconstructs its path (seed %i)', (seed) => {
  const columns = generate({ operations: 6_000, clients: 12, seed }, registers(5, true));
  const subhistory = subhistoryOfHistory(columns, 'cas-register');
  const { model, calls } = subhistory;
  const problem = problemOf(subhistory);
  const search = new LinearizationSearch(problem);
  expect(search.run('wide', Infinity, Infinity)).toBe('linearizable');
  const order = search.order();
  expect(order).toHaveLength(calls.length);
  let state = model.initial;
  let latestInvocation = -1;
  const misplaced = order.filter((row) => {
    state = model.step(state, problem.classOf(row));
    latestInvocation = Math.max(latestInvocation, calls[row]!.call);
    return state < 0 || calls[row]!.ret < latestInvocation;
  });
  expect(misplaced).toEqual([]);
});

function draftFrom(name: SpecName, ...lines: readonly string[]): Subhistory {
  return subhistoryOfHistory(columnsOf(historyOf(...lines)), name);
}

function decide(subhistory: Subhistory): string {
  const problem = problemOf(subhistory);
  return new LinearizationSearch(problem).run('deep', Infinity, Infinity);
}

test('a crashed call that enabled a read is needed, even if later calls do not observe it', () => {
  const history = historyOf(
    '0 invoke read',
    '1 invoke write 2',
    '0 ok read 2',
    '2 invoke cas [2,3]',
    '3 invoke read',
    '4 invoke write 7',
    '4 ok write 7',
    '3 ok read 3',
  );
  expect(checkLinearizability(history, { spec: 'cas-register', generic: true }).verdict).toBe('holds');
});

test('of identical calls, an optional one does not precede a required one', () => {
  const subhistory = draftFrom(
    'counter',
    '0 invoke add 1',
    '1 invoke add 1',
    '2 invoke read',
    '2 ok read 1',
    '0 ok add 1',
    '1 ok add 1',
    '2 invoke read',
    '2 ok read 1',
  );
  const calls = subhistory.calls.map((call) => ({ ...call, skippable: call.row === 0 }));
  expect(decide(subhistory)).toBe('violation');
  expect(decide({ ...subhistory, calls })).toBe('linearizable');
});

test('a crashed call that took effect before the start does not take effect again', () => {
  const subhistory = draftFrom('counter', '0 invoke add 1', '1 invoke read', '1 ok read 2');
  const one = subhistory.model.step(subhistory.model.initial, subhistory.calls[0]!.klass);
  const from = (done: readonly number[]): string => decide({ ...subhistory, roots: [{ state: one, done }] });
  expect(from([])).toBe('linearizable');
  expect(from([0])).toBe('violation');
});

test.each([[[]], [['roll']]])('a crashed call may lead to any of several states (overwriting: %j)', (overwriting) => {
  const dice: Spec<number> = {
    name: 'dice',
    operations: ['roll', 'read'],
    readOnly: ['read'],
    overwriting,
    initial: 0,
    step: (state, { f, result }) => (f === 'roll' ? [1, 2, 3] : result === state ? [state] : []),
  };
  const verdictOf = (read: number): string =>
    checkLinearizability(historyOf('0 invoke roll', '1 invoke read', `1 ok read ${read}`), { spec: dice }).verdict;
  expect([verdictOf(3), verdictOf(4)]).toEqual(['holds', 'violated']);
});
