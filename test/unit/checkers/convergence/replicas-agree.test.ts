import { expect, test } from 'vitest';
import { workloads } from '../../../../src/api/index.ts';
import { replicasAgree } from '../../../../src/checkers/convergence/replicas-agree.ts';
import { History } from '../../../../src/history/history.ts';
import type { Operation } from '../../../../src/history/operation.generated.ts';
import { Random } from '../../../../src/workloads/random.ts';
import type { Workload } from '../../../../src/workloads/workload.ts';

/** The verdict if a client's first final read returns `read`, and the replicas return `stored`. */
function verdictOf(workload: Workload<unknown>, read: unknown, ...stored: readonly unknown[]): string {
  const [f, argument] = workload.generator(new Random('final')).final(0)[0]!;
  const entries = [
    { process: 0, type: 'invoke', f, value: argument, 'final?': true },
    { process: 0, type: 'ok', f, value: read },
    ...stored.map((result, i) => ({
      process: `n${i + 1}`,
      type: 'info',
      f: 'replica',
      value: { role: 'n', reads: [{ f, argument, result }] },
    })),
  ];
  const history = new History(entries.map((entry, index) => ({ index, time: index, ...entry }) as Operation));
  return replicasAgree(2, workload.copies).check(history).verdict;
}

const txn = (...lists: readonly unknown[]) => lists.map((list, key) => ['r', key, list]);
const charge = (idempotencyKey: string, id: number) => ({ idempotencyKey, amount: 5, id });

test.for([
  ['register', workloads.register(), 1, 1, null],
  ['lin-kv', workloads.named('lin-kv'), ['x', 1], ['x', 1], ['x', 2]],
  ['sessions', workloads.sessions(), ['x', 1], ['x', 1], ['x', null]],
  ['cache', workloads.sessions({ cache: true }), ['x', 1], ['x', null], ['x', 2]],
  ['set', workloads.set(), [1, 2], [2, 1], [1, 2, 2]],
  ['counter', workloads.counter(), 3, 3, 0],
  ['convergent', workloads.convergent({ unordered: true }), { a: [1, 2] }, { a: [2, 1] }, { a: [1] }],
  ['causal-reverse', workloads.causalReverse(), [1, 2], [2, 1], [2]],
  ['bank', workloads.bank(), { 0: 1, 1: -1 }, { 1: -1, 0: 1 }, { 0: 0, 1: 0 }],
  ['payments', workloads.payments(), [charge('a', 1), charge('b', 2)], [charge('b', 3), charge('a', 4)], []],
  ['list-append', workloads.listAppend(), txn([1, 2], [], null), txn([1, 2], null, []), txn([2, 1], [], null)],
  ['too few steps', workloads.rwRegister(), txn(1, 2, null), txn(1, 2, null), txn(1)],
] as const)('%s', ([, workload, read, equivalent, different]) => {
  expect(verdictOf(workload, read, read, equivalent)).toBe('holds');
  expect(verdictOf(workload, read, read, different)).toBe('violated');
  // Replicas that agree with each other can still have lost what clients read.
  expect(verdictOf(workload, read, different, different)).toBe('violated');
});

test('is vacuous if nothing was read or stored', () => {
  expect(verdictOf(workloads.set(), [1])).toBe('vacuous');
  expect(verdictOf(workloads.set(), [], [], null)).toBe('vacuous');
});

test('is vacuous if only one of several hosts was read', () => {
  expect(verdictOf(workloads.set(), [1], [1])).toBe('vacuous');
});

/** The verdict for the states of hosts such as `n1`, whose role is their first letter. */
function verdictOfStates(states: Readonly<Record<string, unknown>>): string {
  const entries = Object.entries(states).map(([process, state], index): Operation => {
    return { index, time: index, process, type: 'info', f: 'replica', value: { role: process[0], reads: [], state } };
  });
  return replicasAgree(entries.length).check(new History(entries)).verdict;
}

test.for([
  [{ n1: { a: 1 }, n2: { a: 1 } }, 'holds'],
  [{ n1: { a: 1 }, n2: { a: 1, b: null } }, 'violated'],
  [{ n1: { a: 1 }, n2: { a: 1 }, m1: { b: 2 }, m2: { b: 2 } }, 'holds'],
  [{ n1: 1, n2: 1, m1: 2, m2: 3 }, 'violated'],
  [{ n1: [], n2: [] }, 'vacuous'],
  [{ n1: { rows: [], count: 0, sum: '' }, n2: { rows: [], count: 0, sum: '' } }, 'vacuous'],
] as const)('the states %j give %s', ([states, verdict]) => {
  expect(verdictOfStates(states)).toBe(verdict);
});
