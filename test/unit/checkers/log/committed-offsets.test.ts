import { expect, test } from 'vitest';
import { COMMITTED_OFFSETS } from '../../../../src/checkers/log/committed-offsets.ts';
import { HistoryError } from '../../../../src/history/history-error.ts';
import { historyFrom } from '../../../../src/history/read.ts';
import { calls } from '../../../helpers/calls.ts';

/** The server lists a committed offset for partition 7, although no consumer has polled. */
function check(assigned: string): string {
  const records = calls("send [['send',7,1]] → [['send',7,[0,1]]]", `assign ${assigned}`);
  return COMMITTED_OFFSETS.check(historyFrom(records.with(3, { ...records[3]!, committed: { 7: 1 } }))).verdict;
}

test.each(["['7']", '[7]'])('the partitions %s are checked', (assigned) => {
  expect(check(assigned)).toBe('violated');
});

test('null assigns no partition', () => {
  expect(check('null')).toBe('vacuous');
});

test.each(['7', "'7'", '{}', '[null]'])('%s is not a list of partitions', (assigned) => {
  expect(() => check(assigned)).toThrow(HistoryError);
});
