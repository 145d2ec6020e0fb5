import { describe, expect, test } from 'vitest';
import { generate, registers, type Workload } from '../../../../../bench/linearizability/histories.ts';
import { registerCases, textCases } from '../../../../../bench/linearizability/timeout-cases.ts';
import { checkLinearizabilityOfColumns } from '../../../../../src/checkers/linearizability/check-linearizability.ts';
import { problemOf } from '../../../../../src/checkers/linearizability/explain/subhistory.ts';
import { Decision } from '../../../../../src/checkers/linearizability/search/decision.ts';
import { LinearizationSearch } from '../../../../../src/checkers/linearizability/search/search.ts';
import { subhistoryOfHistory } from '../../../../helpers/linearizability/subhistory-of-history.ts';

const STEPS = 1_000_000;

describe('few values and many timeouts', () => {
  const [, staleRead, , staleReads] = registerCases(2_000, 2);

  test.each([...registerCases(2_000, 2), ...textCases(400, 2)])('$name', (one) => {
    const verdict = checkLinearizabilityOfColumns(one.history(), { spec: one.spec, stepBudget: STEPS });
    expect(verdict.verdict).toBe(one.expected);
    const cores = verdict.verdict === 'violated' ? verdict.certificate!.cores : [];
    expect(cores.filter(({ operations }) => operations.length > 10)).toEqual([]);
  });

  test('a stale read is explained by the write that it missed', () => {
    expect(checkLinearizabilityOfColumns(staleRead!.history(), { spec: 'cas-register' })).toMatchObject({
      anomalies: [{ message: expect.stringMatching(/read → -1 .* is stale: .* write 1 .* had completed/) as string }],
    });
  });

  test('a value that is read too often is explained by its spent writes', () => {
    const verdict = checkLinearizabilityOfColumns(staleReads!.history(), { spec: 'cas-register' });
    if (verdict.verdict !== 'violated') throw new Error(verdict.verdict);
    expect(verdict.anomalies[0].steps?.map(({ message }) => message)).toContainEqual(
      expect.stringMatching(/write 2 of unknown outcome .* must already have taken effect/),
    );
  });
});

test('an order that needs most crashed calls is found, although the exact search spends them too early', () => {
  const correct = registers(5, true);
  const states: unknown[] = [];
  // Late reads lag behind, which only crashed calls can explain.
  const lagging: Workload = {
    ...correct,
    answer(request, key) {
      states.push(correct.answer({ f: 'read', argument: null }, key));
      const isLate = request.f === 'read' && states.length > 1_200 && states.length % 3 === 0;
      return isLate ? states.at(-20) : correct.answer(request, key);
    },
  };
  const columns = generate({ operations: 1_500, clients: 10, seed: 2, crashed: 75 }, lagging);
  const problem = problemOf(subhistoryOfHistory(columns, 'cas-register'));
  const decision = new Decision(problem);
  expect(decision.decide(STEPS, Infinity)).toBe('linearizable');
  expect(new LinearizationSearch(problem).decide(decision.steps, Infinity)).toBe('searching');
  const order = decision.order();
  let [state, latestInvocation] = [problem.model.initial, -1];
  const misplaced = order.filter((row) => {
    state = problem.model.step(state, problem.classOf(row));
    latestInvocation = Math.max(latestInvocation, problem.startOf(row));
    return state < 0 || problem.endOf(row) < latestInvocation;
  });
  expect(misplaced).toEqual([]);
  expect(order).toEqual(expect.arrayContaining([...decision.search.timeline.returns]));
});
