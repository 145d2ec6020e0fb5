import { expect, test } from 'vitest';
import { judgeScore, type SearchScope } from '../../../../../src/checkers/core/claims/judge.ts';
import { scoreRuns } from '../../../../../src/checkers/core/claims/scorecard.ts';
import { narrowResult } from '../../../../../src/checkers/core/claims/claim-result.ts';
import type { Guarantee } from '../../../../../src/checkers/core/guarantee.ts';
import { verdictOf } from '../../../../../src/checkers/core/verdict.ts';
import { linearizableRegisters } from '../../../../../src/checkers/linearizability/linearizable-registers.ts';
import { drawPlan } from '../../../../../src/search/plans/draw-plan.ts';
import { simulatePlan } from '../../../../../src/search/plans/run-plan.ts';
import { quorumStore } from '../../../../helpers/cap-designs.ts';

const REGISTERS = linearizableRegisters();
const IDLE: Guarantee = {
  name: 'idle',
  promise: 'Nothing.',
  evidence: 'black-box',
  isPrefixClosed: true,
  anomalies: {},
  check: () => verdictOf([], {}, 'it never applies'),
};
const WHOLE = { isNarrowed: false };
const NARROWED = { isNarrowed: true };

function judge(guarantees: readonly Guarantee[], preset: string, scope: SearchScope) {
  const system = quorumStore({ claim: { cap: 'CP', guarantees } });
  const runs = [1, 2, 3, 4, 5, 6, 7].map((seed) => {
    const { claimResult } = simulatePlan(system, drawPlan(system, { seed, preset, operations: 100 })).result;
    return { seed, claimResult: scope.named ? narrowResult(claimResult, scope.named) : claimResult };
  });
  const { verdict, notTested } = judgeScore(system.claim, scoreRuns(runs), scope);
  return [verdict, ...notTested].join(', ');
}

test('a whole search holds only if it exercised every guarantee', () => {
  expect(judge([REGISTERS], 'dead-node', WHOLE)).toBe('holds');
  expect(judge([REGISTERS, IDLE], 'dead-node', WHOLE)).toBe('vacuous, idle');
  expect(judge([REGISTERS], 'none', WHOLE)).toBe('vacuous, the CP choice, minority-refuses, majority-serves');
});

test('a narrowed search lists what it rules out', () => {
  expect(judge([REGISTERS, IDLE], 'dead-node', NARROWED)).toBe('holds, idle');
  expect(judge([REGISTERS], 'none', NARROWED)).toBe('holds, the CP choice, minority-refuses, majority-serves');
});

test('narrowing rules out neither a required guarantee, nor every property', () => {
  expect(judge([REGISTERS, { ...IDLE, isRequired: true }], 'dead-node', NARROWED)).toBe('vacuous, idle');
  expect(judge([{ ...IDLE, property: REGISTERS.property! }], 'dead-node', NARROWED)).toBe(
    'vacuous, the CP choice, idle',
  );
});

test('each named guarantee must be exercised, and the others are not tested', () => {
  const named = (...names: string[]) => judge([REGISTERS, IDLE], 'dead-node', { ...NARROWED, named: names });
  expect(named(REGISTERS.name)).toBe('holds, the CP choice, idle, minority-refuses, majority-serves');
  expect(named(REGISTERS.name, 'idle')).toMatch(/^vacuous/);
});
