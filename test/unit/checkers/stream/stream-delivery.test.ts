import { expect, test } from 'vitest';
import { stream } from '../../../../src/workloads/catalogue/messaging.ts';
import { summaryOf, verdictsOn } from '../../../helpers/messaging/script.ts';

const IN_ORDER = '0 publish 1; 0 publish 2; 0 publish 3';
/** 1 and 2 may be in either order, and precede 3. */
const RACING = '0 publish 1 & 9 publish 2; 0 publish 3';

// prettier-ignore
test.each([
  ['a resumption', `${RACING}; 1 fetch null [2]; 1 fetch {'after':2} [1,3]`, 'holds', 'holds'],
  ['a loss across a resumption', `${RACING}; 1 fetch null [2]; 1 fetch {'after':2} [3]`, 'lost', 'lost'],
  ['a loss between two consumers', `${RACING}; 1 fetch null [2]; 2 fetch {'after':2} [3]`, 'lost', 'lost'],
  ['a concurrent item may lie before a resumption', `${RACING}; 1 fetch {'after':2} [3]`, 'holds', 'holds'],
  ['but not before both', `${RACING}; 1 fetch {'after':2} [3]; 2 fetch {'after':1} [3]`, 'lost', 'lost'],
  ['going back', `${IN_ORDER}; 1 fetch null [1]; 2 fetch {'after':3} [2]`, 'reordered', 'holds'],
  ['going back and on', `${IN_ORDER}; 0 publish 4; 1 fetch {'after':3} [2,4]`, 'reordered', 'holds'],
  ['a cycle', `${RACING}; 1 fetch {'after':1} [2]; 2 fetch {'after':2} [1]`, 'divergent-order', 'holds'],
  ['a redelivery', `${IN_ORDER}; 1 fetch null [1,2]; 1 fetch null [1,3]`, 'duplicate', 'holds'],
  ['a redelivery does not hide a loss', `${IN_ORDER}; 1 fetch null [1,1,3]`, 'duplicate lost', 'lost'],
  ['nor reordered first deliveries', `${IN_ORDER}; 1 fetch null [2,1,2,3]`, 'duplicate reordered', 'reordered'],
  ['consumers disagree', `${RACING}; 1 fetch null [1,2]; 2 fetch null [2,1]`, 'divergent-order', 'divergent-order'],
  ['an invented item', `${IN_ORDER}; 1 fetch null [1,7,2]`, 'phantom', 'phantom'],
  ['an invented position', `${IN_ORDER}; 1 fetch {'after':0} [1,2,3]`, 'phantom', 'phantom'],
  ['a failed publish', '0 publish 1 fail; 1 fetch null [1]', 'failed', 'failed'],
  ['a seen item of unknown outcome', `8 publish 0 info; 1 fetch {'from':'end'} [0]; ${IN_ORDER}; 2 fetch null [1]`, 'lost', 'lost'],
  ['a marked fetch that a later one corrects', '0 publish 1; 1 fetch null [] final; 1 fetch null [1] final', 'stalled', 'stalled'],
  ['an unmarked fetch may lag', '0 publish 1; 1 fetch null []; 2 fetch null [1] final', 'holds', 'holds'],
  ['a silent subscription', "1 fetch {'from':'end'} []; 0 publish 1; 1 fetch null [] final", 'lost', 'lost'],
  ['no fetch', IN_ORDER, 'vacuous', 'vacuous'],
])('%s', (_, text, exactlyOnce, atLeastOnce) => {
  expect(summaryOf(verdictsOn(stream({ allowUnreadWrites: true }), text))).toBe(exactlyOnce);
  expect(summaryOf(verdictsOn(stream({ atLeastOnce: true, allowUnreadWrites: true }), text))).toBe(atLeastOnce);
});

test('a consumer that goes back is not said to have skipped its position', () => {
  const message =
    "client 1's fetch with after 3 (operation 8) returned 2 directly after 3, although client 0's publish of 2 (operation 2) was acknowledged before client 0's publish of 3 (operation 4) began.";
  expect(verdictsOn(stream(), `${IN_ORDER}; 0 publish 4; 1 fetch {'after':3} [2,4]`)).toMatchObject([
    { anomalies: [{ message }] },
  ]);
});

test('every lost item is counted', () => {
  const text = `${IN_ORDER}; 0 publish 4; 0 publish 5; 0 publish 6; 1 fetch null [2,6]`;
  expect(verdictsOn(stream(), text)[0]).toHaveProperty('anomalies.0.count', 4);
});

test('an unmarked empty fetch may lag, unless it is declared final', () => {
  const text = '0 publish 1; 1 fetch null []';
  expect(summaryOf(verdictsOn(stream(), text))).toBe('unknown');
  expect(summaryOf(verdictsOn(stream({ lastReadsFinal: true }), text))).toBe('lost');
});

test.each([
  "1 fetch {'after':1,'limit':2} []",
  "1 fetch {'after':1,'from':'start'} []",
  "1 fetch {'from':'middle'} fail",
  '1 fetch 3 []',
  '1 fetch null 3',
  '0 publish null',
])('%s is refused', (text) => {
  expect(() => verdictsOn(stream(), text)).toThrow(
    /^operation \d, field "value": invalid value .*(; expected|: fetch returns) /,
  );
});
