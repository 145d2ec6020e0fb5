import { expect, test } from 'vitest';
import { PLACEMENT_CONVERGENCE } from '../../../../src/models/open-connect/checks/placement-convergence.ts';
import { messageOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

test.each([
  [['c', 'a'], /^Appliance isp-1 \(observation \d+\) lacks b, according to the plan at origin/],
  [['d', 'c', 'b', 'a'], /\) should not have d, according/],
  [['d', 'c'], /\) lacks a and b, and should not have d, according/],
])('of the files %j, the message names only those that differ from the plan', (held, expected) => {
  const reports = [
    ['origin', ['a', 'b', 'c']],
    ['isp-1', held],
  ] as const;
  for (const order of [reports, reports.toReversed()]) {
    const recording = new Recording();
    for (const [server, files] of order) recording.observe(server, 'placement', { 'isp-1': files });
    expect(messageOf(PLACEMENT_CONVERGENCE.check(recording.history()))).toMatch(expected);
  }
});

test('an appliance without a report differs from the plan', () => {
  const history = new Recording().observe('origin', 'placement', { 'isp-1': ['a'] }).history();
  expect(messageOf(PLACEMENT_CONVERGENCE.check(history))).toBe('isp-1 did not list the files of appliance isp-1.');
});
