import { expect, test } from 'vitest';
import { differences } from '../../../../../src/report/html/sequence/differences.ts';
import { stepLabel } from '../../../../../src/report/html/sequence/label.ts';
import { tracedSteps } from '../../../../../src/report/html/sequence/traced-steps.ts';

function labelOf(text: string, isSql = false): string {
  const calls = isSql ? [{ text, kind: 'read', reads: ['t'], writes: [] }] : undefined;
  const arrivals = [{ micros: 2, isLost: false }];
  const message = { sentMicros: 1, from: 'a', to: 'b', kind: 'request', operation: 0, copies: 1, arrivals, text };
  const [only] = tracedSteps({ messages: [{ ...message, ...(calls && { calls }) }], annotations: [] }, Infinity);
  return stepLabel(only!.step, { names: ['order-7'] });
}

test.each([
  ['POST /raft {"type":"vote","term":3,"granted":false}', 'POST /raft vote term 3, not granted'],
  ['{"src":"n2","body":{"type":"pay","a":1,"b":2,"id":"order-7"}}', 'pay src n2, order-7'],
  ['POST / {"type":"append","term":26,"prev":12,"entries":[{"term":2…', 'POST / append term 26, prev 12'],
  ['200 OK {"term":26,"index":12…', '200 OK term 26'],
  ['200 OK {"expires":1790000000000}', '200 OK expires 1790000000000'],
  ['{"type":"promise","entries":[{"id":"order-7"},{}],"ballot":4}', 'promise entries ×2, order-7, ballot 4'],
  ['{"type":"commit","deps":[4,0,4]}', 'commit deps 4, 0 and 4'],
  ['200 OK {"cell":{"value":null},"accepted":{"value":23}}', '200 OK no cell value'],
  ['200 OK {"ts":1790000000123456}', '200 OK ts …0123456'],
  ['{"type":"txn","txn":[["append",2,6],["r",1,null]]}', 'txn append 2 6; r 1'],
  ['SELECT 0', 'no rows'],
])('the label of %s', (text, label) => {
  expect(labelOf(text)).toBe(label);
});

test.each([
  ["SELECT id, account, amount, created FROM t WHERE key = 'k'", "SELECT … FROM t WHERE key = 'k'"],
  ["INSERT INTO t (idempotency_key, account) VALUES ('k', 2) RETURNING id", "INSERT INTO t VALUES ('k', 2)"],
  [`UPDATE t SET doc = '{"type":"a"} RETURNING b'`, `UPDATE t SET doc = '{"type":"a"} RETURNING b'`],
])('the label of the statement %s', (text, label) => {
  expect(labelOf(text, true)).toBe(label);
});

test.each([
  [{ a: 1, b: { c: 'x' } }, { a: 1, b: { c: 'y' } }, ['c x', 'c y']],
  [{ a: [] }, { a: [7] }, ['no a', 'a 7']],
  [{ id: `${'k'.repeat(40)}1` }, { id: `${'k'.repeat(40)}2` }, ['id …kkkkkkkk1', 'id …kkkkkkkk2']],
  [{ a: 1, timeoutMicros: 5 }, { a: 1, timeoutMicros: 6 }, []],
])('what tells %j from %j', (first, second, expected) => {
  const step = { type: 'message', nanos: 0, node: 'b', text: 'put', operation: -1 } as const;
  expect(differences([first, second].map((body) => ({ ...step, json: JSON.stringify(body) })))).toEqual(expected);
});
