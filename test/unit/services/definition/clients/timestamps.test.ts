import { node, withTimestamps, workloads } from 'capcheck';
import { expect, test } from 'vitest';
import { ClientContract } from '../../../../../src/services/definition/clients/client-functions.ts';
import { serviceTest } from '../../../../helpers/service-test.ts';

const STEPS = [['append', 0, 1]];

function completionOf(value: unknown, steps: unknown = STEPS, padding = false) {
  const definition = {
    nodes: { db: node('none.js') },
    workload: workloads.listAppend({ padding }),
    client: () => ({}),
  };
  const contract = new ClientContract(serviceTest(definition), { connects: 0, writes: 0 });
  return contract.completionOf('txn', steps, { status: 'fulfilled', value }, false);
}

test.each([
  [{ commitTimestamp: 0 }, { commitTimestamp: 0 }],
  [
    { commit_timestamp: 7, start_timestamp: 5, read_timestamp: null, other: 1 },
    { commitTimestamp: 7, startTimestamp: 5 },
  ],
  [{ readTimestamp: 2n ** 60n }, { readTimestamp: '1152921504606846976' }],
  [{ commitTimestamp: new Date(0) }, { commitTimestamp: '1970-01-01T00:00:00.000Z' }],
  [{}, undefined],
])('timestamps go beside the result, not into it (%#)', (timestamps, extra) => {
  expect(completionOf(withTimestamps(STEPS, timestamps))).toEqual({ type: 'ok', value: STEPS, extra });
});

test('a result that merely has such fields is left alone', () => {
  const value = { result: STEPS, timestamps: { commitTimestamp: 1 }, commitTimestamp: 1 };
  expect(completionOf(value)).toEqual({ type: 'ok', value });
});

test('the result is unpadded and checked like any other', () => {
  const stamp = { commitTimestamp: 3 };
  expect(completionOf(withTimestamps([['append', 0, 'v1']], stamp), STEPS, true).value).toEqual(STEPS);
  expect(completionOf(withTimestamps(undefined, stamp))).toEqual({ type: 'ok', value: STEPS, extra: stamp });
  expect(() => completionOf(withTimestamps(undefined, stamp), [['r', 0, null]])).toThrow('returned undefined');
  expect(() => completionOf(withTimestamps(STEPS, { commitTimestamp: NaN }))).toThrow('must return JSON data');
});
