import { describe, expect, test } from 'vitest';
import { checkLiveness } from '../../../../src/checkers/recovery/liveness.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

describe('liveness', () => {
  test('operations may fail under faults, but succeed once the recovery time is over', () => {
    const history = new Recording()
      .invoke(0, 'write', ['x', 1])
      .complete(0, 'fail')
      .heal()
      .invoke(0, 'write', ['x', 2])
      .complete(0, 'info')
      .final()
      .perform(1, 'read', ['x', null], ['x', 2])
      .history();
    const verdict = checkLiveness(history);
    expect(summaryOf(verdict)).toBe('holds');
    expect(verdict.exercised).toEqual({ operations: 3, finalOperations: 1 });
  });

  test('an operation that never ends is stuck, whenever it began', () => {
    const verdict = checkLiveness(new Recording().invoke(0, 'write', ['x', 1]).heal().final().history());
    expect(summaryOf(verdict)).toBe('violated stuck');
    expect(messageOf(verdict)).toBe("client 0's write of 1 to x (operation 1) had not completed when the run ended.");
  });

  test('a refusal in the final phase means that the system did not recover', () => {
    const recording = new Recording().heal().final().invoke(0, 'read', ['x', null]);
    const verdict = checkLiveness(recording.complete(0, 'fail', undefined, { error: 'no leader' }).history());
    expect(summaryOf(verdict)).toBe('violated not-recovered');
    expect(messageOf(verdict)).toBe(
      'client 0\'s read of x (operation 3) failed with "no leader" (operation 4), although all faults had ended and the recovery time had passed.',
    );
  });

  test('is vacuous without a final phase', () => {
    expect(summaryOf(checkLiveness(new Recording().perform(0, 'read', ['x', null]).history()))).toBe('vacuous');
  });
});
