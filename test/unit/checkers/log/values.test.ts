import { expect, test } from 'vitest';
import { History } from '../../../../src/history/history.ts';
import { kafka } from '../../../../src/workloads/catalogue/messaging.ts';
import { script, summaryOf, verdictsOn } from '../../../helpers/messaging/script.ts';

const SENT = "0 send [['send','p',7]] [['send','p',[0,7]]]; 0 send [['send','p',8]] [['send','p',[1,8]]]";
const poll = (records: string): string => `1 poll [['poll']] [['poll',${records}]]`;
const FIRST = `${SENT}; ${poll("{'p':[[0,7]]}")}`;

test.each([
  ['an unmarked poll may lag', `${FIRST}; ${poll('{}')}`, 'vacuous'],
  ['a marked poll may not', `${FIRST}; ${poll('{}')} final`, 'unseen'],
  ['it covers the assigned partitions', `1 assign ['p']; ${FIRST}; ${poll('{}')} final`, 'unseen'],
  ['and no others', `${FIRST}; 1 assign ['q']; ${poll('{}')} final`, 'vacuous'],
  ['marked polls may share the backlog', `${FIRST} final; ${poll("{'p':[[1,8]]}")} final`, 'holds'],
])('%s', (_, text, expected) => {
  expect(summaryOf(verdictsOn(kafka(), text))).toBe(expected);
});

test('an assign may ask for the beginning in its invocation alone', () => {
  const { operations } = script(`1 assign ['p']; ${FIRST}; 1 assign ['p']; ${poll("{'p':[[1,8]]}")}`);
  const seeking = new History(operations.with(8, { ...operations[8]!, 'seek-to-beginning?': true }));
  expect(summaryOf(kafka().guarantees.map(({ check }) => check(seeking)))).toBe('poll-skip');
});

test.each([
  ["0 txn [['commit']] [['poll',{}]]", 0],
  ["0 send [['send','p',7,'extra']] fail", 0],
  ["0 send [['send',{},7]] fail", 0],
  ["0 send [['send','p',[0,7]]]", 0],
  ["0 send [['poll']]", 0],
  ["1 poll [['poll',{'max':1}]] [['poll',{}]]", 0],
  ["1 assign 'p'", 0],
  ["1 subscribe [['p']] fail", 0],
  ["0 send [['send','p',7]] 0", 1],
  ["0 send [['send','p',7]] [['send','p',[0,8]]]", 1],
  ["0 send [['send','p',7]] [['send','q',[0,7]]]", 1],
  ["0 send [['send','p',7]] [['send','p',['0',7]]]", 1],
  ["0 send [['send','p',7]] [['send','p',[0,7,1]]]", 1],
  ["0 txn [['send','p',7],['poll']] [['send','p',[0,7]]]", 1],
  [poll("{'p':[[0,7,1]]}"), 1],
  [poll("{'p':[[0.5,7]]}"), 1],
  [poll('{},1'), 1],
])('%s is refused', (text, operation) => {
  expect(() => verdictsOn(kafka(), text)).toThrow(`operation ${operation}, field "value": `);
});
