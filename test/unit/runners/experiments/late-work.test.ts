import { expect, test } from 'vitest';
import type { ActiveRequest } from '../../../../src/runners/experiments/attribution.ts';
import { LateWork } from '../../../../src/runners/experiments/late-work.ts';
import { statement } from '../../../helpers/made-up-trials.ts';

test.for([
  [false, ['close']],
  [true, []],
] as const)('a held call outlasts the reply, and an earlier sender was guessed (%s)', ([isGuessed, operations]) => {
  const [first, second] = [statement(0, 'DELETE FROM tasks'), statement(0, 'DELETE FROM totals')];
  const requests = ['close', 'move'].map((operation, caller): ActiveRequest => ({
    request: { operation, caller, instance: 0 },
    ...{ expected: [first.name, second.name], avoided: new Set(), calls: [], startMillis: 0 },
  }));
  const common = { owner: requests[0]!, occurrence: 0, hasEnded: true };
  common.owner.calls.push(
    { ...common, call: first, atMillis: 1, isGuessed },
    { ...common, call: second, atMillis: 2, isGuessed: false, fate: 'held', outlastsReply: true },
  );
  const lateWork = new LateWork();
  lateWork.learn(requests, false);
  expect(lateWork.operations).toEqual(operations);
});
