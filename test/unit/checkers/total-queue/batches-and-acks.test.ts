import { describe, expect, test } from 'vitest';
import { queue } from '../../../../src/workloads/catalogue/messaging.ts';
import { summaryOf, verdictsOn } from '../../../helpers/messaging/script.ts';

const TWO = '0 enqueue 1; 0 enqueue 2';
const redelivering = queue({ atLeastOnce: true });

describe('batches and marks', () => {
  // prettier-ignore
  test.each([
    ['a batch', `${TWO}; 1 dequeue null [1,2]; 1 dequeue null []`, 'holds'],
    ['an empty batch ends the queue', `${TWO}; 1 dequeue null [1]; 1 dequeue null [] final`, 'lost'],
    ['a repetition within a batch', `${TWO}; 1 dequeue null [1,2,2]`, 'duplicated'],
    ['a batch of unknown outcome may take any number', `${TWO}; 0 enqueue 3; 1 dequeue null [1]; 1 dequeue null info; 2 drain null []`, 'holds'],
    ['items that are lists', '0 enqueue [1,2]; 0 enqueue [3]; 1 dequeue null [3]; 1 dequeue null [1,2]', 'holds'],
    ['a batch of lists', '0 enqueue [1,2]; 0 enqueue [3]; 1 dequeue null [[3],[1,2]]; 1 dequeue null []', 'holds'],
    ['an invented list is one item', '0 enqueue [1,2]; 1 dequeue null [3,4]', 'unexpected'],
    ['an interrupted drain', `${TWO}; 1 drain null info [1]; 2 drain null [1,2]`, 'duplicated'],
    ['a marked dequeue ends the queue despite later traffic', '0 enqueue 1; 1 dequeue null null final; 0 enqueue 2; 1 dequeue null 2', 'lost'],
    ['with marks, an unmarked drain does not', `${TWO}; 1 drain null [1]; 1 drain null fail final`, 'vacuous'],
  ])('%s', (_, text, expected) => {
    expect(summaryOf(verdictsOn(queue(), text))).toBe(expected);
  });

  test.each([
    ['0 enqueue 1; 1 dequeue null [1]; 1 dequeue null [[2,3]]', /^item \[2, 3\] was dequeued \(operation 5\), but no/],
    ['0 enqueue 1; 0 enqueue 1; 1 drain null [1]', /but its item 1 was never dequeued/],
    ['0 enqueue 1; 1 drain null [1,null]', /^item null was dequeued/],
  ])('the message for %s names one item', (text, message) => {
    expect(verdictsOn(queue(), text)[0]).toHaveProperty('anomalies.0.message', expect.stringMatching(message));
  });
});

describe('acknowledgements', () => {
  /** Item 1 is settled, and client 1 holds item 2. */
  const HELD = `${TWO}; 1 dequeue null [1,2]; 1 ack 1`;

  test.each([
    ['a redelivery before the ack', `${HELD}; 2 dequeue null 2; 2 ack 2; 2 drain null [] final`, 'holds'],
    ['a redelivery after the ack', `${HELD}; 2 dequeue null 1`, 'redelivered'],
    ['after the ack of a batch', `${HELD}; 1 ack [1,2]; 2 drain null [2]`, 'redelivered'],
    ['during the ack', `${HELD}; 1 ack 2 & 2 dequeue null 2`, 'holds'],
    ['after a failed ack', `${HELD}; 1 ack 2 fail; 2 dequeue null 2`, 'holds'],
    ['after an ack of unknown outcome', `${HELD}; 1 ack 2 info; 2 dequeue null 2`, 'holds'],
    ['no redelivery after an ack of unknown outcome', `${HELD}; 1 ack 2 info; 2 drain null [] final`, 'holds'],
    ['no redelivery after a failed ack', `${HELD}; 1 ack 2 fail; 2 drain null [] final`, 'not-redelivered'],
    ['no redelivery after a nack', `${HELD}; 1 nack 2; 2 drain null []`, 'not-redelivered'],
    ['or after one of unknown outcome', `${HELD}; 1 nack 2 info; 2 drain null []`, 'holds'],
    ['a nack after another consumer got the item', `${HELD}; 2 dequeue null 2; 1 nack 2; 3 drain null []`, 'holds'],
    ['a final dequeue needs no ack', `${HELD}; 2 dequeue null 2 final; 2 dequeue null null final`, 'holds'],
    ['a retry after a failed enqueue', `0 enqueue 2 fail; ${HELD}; 2 drain null [2]`, 'holds'],
  ])('%s', (_, text, expected) => {
    expect(summaryOf(verdictsOn(redelivering, text))).toBe(expected);
  });

  test('an item that a consumer may still hold is named as unchecked', () => {
    expect(verdictsOn(redelivering, `${HELD}; 2 drain null []`)).toMatchObject([
      {
        verdict: 'holds',
        assumed: [{ kind: 'implied', text: expect.stringContaining('1 dequeued item without an ack') }],
      },
    ]);
  });

  test('an ack needs at-least-once delivery', () => {
    expect(() => verdictsOn(queue(), HELD)).toThrow(/^operation 6, field "f": .*--at-least-once/);
  });
});

test.each([
  ['0 enqueue null', 'expected an item other than null'],
  ['1 dequeue 5 null', 'takes no argument'],
  ["1 drain {'max':1} []", 'takes no argument'],
  ['1 drain null 1', 'drain returns a list'],
  [`${TWO}; 0 enqueue [1,2]; 1 dequeue null [1,2]`, 'both an enqueued item and a batch'],
  [`${TWO}; 1 dequeue null 1; 1 ack 2`, 'expected an item that was dequeued before'],
  ['0 enqueue 1; 1 dequeue null 1; 1 nack null', 'expected an item other than null'],
  ['0 enqueue 1; 1 dequeue null 1; 1 ack 1; 0 enqueue 1', 'needs unique items'],
])('%s is refused', (text, problem) => {
  expect(() => verdictsOn(redelivering, text)).toThrow(new RegExp(`^operation \\d+, field "value": .*${problem}`));
});
