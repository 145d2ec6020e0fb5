import { expect, onTestFinished, test, vi } from 'vitest';
import { recorder, Refused } from '../../../../../src/api/index.ts';
import { checkLinearizability } from '../../../../../src/checkers/linearizability/check-linearizability.ts';
import { registerSpec } from '../../../../../src/checkers/linearizability/specs/register.ts';

const refuse = (): Promise<never> => Promise.reject(new Refused('no'));
const lose = (): Promise<never> => Promise.reject(new Error('socket hang up'));

test('a call is recorded as an invocation and a completion', async () => {
  const record = recorder();
  const client = record.client();
  const written = await client.record({ f: 'write', value: 1, perform: async () => 'OK', fields: { node: 'n1' } });
  const read = await client.record({ f: 'read', value: null, perform: async () => 1, resultOf: (value) => value });
  expect([written, read]).toEqual([
    { type: 'ok', value: 'OK' },
    { type: 'ok', value: 1 },
  ]);
  expect(record.operations).toMatchObject([
    { index: 0, process: 0, type: 'invoke', f: 'write', value: 1, node: 'n1' },
    { index: 1, process: 0, type: 'ok', f: 'write', value: 1, node: 'n1' },
    { index: 2, process: 0, type: 'invoke', f: 'read', value: null },
    { index: 3, process: 0, type: 'ok', f: 'read', value: 1 },
  ]);
});

test('an error leaves the outcome unknown, and the client continues as another process', async () => {
  const record = recorder();
  const client = record.client();
  await client.record({ f: 'write', value: 1, perform: refuse });
  await client.record({ f: 'write', value: 2, perform: lose });
  await client.record({ f: 'read', value: null, perform: lose, isRead: true });
  expect(record.operations.filter(({ type }) => type !== 'invoke')).toMatchObject([
    { process: 0, type: 'fail', error: 'no' },
    { process: 0, type: 'info', error: 'socket hang up' },
    { process: 1, type: 'fail', error: 'socket hang up' },
  ]);
});

test('later mutations by the client do not change the history', async () => {
  const record = recorder();
  const requested = [['r', 'x', null]];
  const elements = [1];
  const resultOf = (value: unknown) => ({ elements: value });
  await record.client().record({ f: 'txn', value: requested, perform: async () => elements, resultOf });
  requested[0]![2] = 'changed';
  elements.push(2);
  expect(record.operations.map(({ value }) => value)).toEqual([[['r', 'x', null]], { elements: [1] }]);
});

test('an answer after the timeout changes nothing', async () => {
  const record = recorder();
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const perform = (): Promise<void> => new Promise((resolve) => void setTimeout(resolve, 50));
  const outcome = record.client().record({ f: 'write', value: 1, perform, timeoutMillis: 5 });
  await vi.runAllTimersAsync();
  expect((await outcome).type).toBe('info');
  expect(record.operations.map(({ type }) => type)).toEqual(['invoke', 'info']);
});

test('a read without resultOf is recorded with its response, so a value from nowhere is a violation', async () => {
  const record = recorder();
  const client = record.client();
  await client.record({ f: 'write', value: 1, perform: async () => 'OK' });
  await client.record({ f: 'read', value: null, isRead: true, perform: async () => 42 });
  expect(record.operations.map(({ value }) => value)).toEqual([1, 1, null, 42]);
  expect(checkLinearizability(record.history(), { spec: registerSpec }).verdict).toBe('violated');
});

test('an error whose cause is null is recorded', async () => {
  const record = recorder();
  await record
    .client()
    .record({ f: 'write', value: 1, perform: () => Promise.reject(new Error('x', { cause: null })) });
  expect(record.operations[1]).toMatchObject({ type: 'info', error: 'x: null' });
});

test('the history works with any checker', async () => {
  const record = recorder();
  const writer = record.client();
  await writer.record({ f: 'write', value: 1, perform: async () => undefined });
  await record.client().record({ f: 'read', value: null, perform: async () => null, resultOf: (value) => value });
  expect(checkLinearizability(record.history(), { spec: registerSpec }).verdict).toBe('violated');
});
