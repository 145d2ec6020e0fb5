import { expect, test } from 'vitest';
import { externalConsistency } from '../../../../src/checkers/external-consistency/external-consistency.ts';
import { summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

test.each([
  [20, 'holds'],
  [19, 'violated commit-below-prepare'],
])('a commit at %i after prepares at 10 and 20: %s', (commitTimestamp, summary) => {
  const recording = new Recording()
    .perform(0, 'write', ['x', 1], ['x', 1], { commitTimestamp, prepareTimestamps: [10, 20] })
    .perform(1, 'read', ['x', null], ['x', 1], { readTimestamp: 30 });
  expect(summaryOf(externalConsistency({ read: 'read', write: 'write' }).check(recording.history()))).toBe(summary);
});
