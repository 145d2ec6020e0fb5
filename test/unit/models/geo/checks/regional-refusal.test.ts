import { expect, test } from 'vitest';
import { checkRegionalRefusal } from '../../../../../src/models/geo/checks/regional-refusal.ts';
import { History } from '../../../../../src/history/history.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { operationsOf } from '../../../../helpers/operations.ts';

const TOPOLOGY = {
  servers: [
    { name: 'w', votes: true, quorum: 'west' },
    { name: 'e', votes: true, quorum: 'east' },
  ],
  clients: [{ name: 'c1', home: 'w', quorum: 'west' }],
};
const EAST = { trip: 't1', from: 'west', to: 'east' };
const CUT = { fault: 1, shape: 'region', grudge: { w: ['e'], e: ['w'] } };

function check(outcome: 'ok' | 'fail', isHealed: boolean) {
  const stop = isHealed ? [['nemesis', 'info', 'stop-partition', CUT] as const] : [];
  const rows = operationsOf(
    ['nemesis', 'info', 'topology', TOPOLOGY],
    ['nemesis', 'info', 'start-partition', CUT],
    [0, 'invoke', 'travel', EAST],
    ...stop,
    [0, outcome, 'travel', EAST],
  );
  return checkRegionalRefusal(new History(rows));
}

test('a trip into a region that is cut off is refused', () => {
  expect(summaryOf(check('fail', false))).toBe('holds');
  const verdict = check('ok', false);
  expect(summaryOf(verdict)).toBe('violated blind-booking');
  expect(messageOf(verdict)).toBe(
    "client 0's travel with trip t1, from west, to east (operation 2) succeeded, although its client was cut off from every server of that region.",
  );
});

test('a region that came back in the meantime may have been contacted', () => {
  expect(summaryOf(check('ok', true))).toBe('vacuous');
});
